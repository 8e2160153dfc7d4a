package scripts.crashtest.input;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.ConnectException;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.InputTable;
import scripts.lib.checks.reported.RecordId;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Secrets;
import scripts.lib.core.util.Daemons;

/**
 * Sends each input record as one HTTP request, and never repeats it. Like a load balancer, it waits until an instance
 * accepts connections.
 */
public final class HttpChannel implements InputChannel {
    private static final int PARALLEL_REQUESTS = 4;
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(20);

    /** This outlasts the time for which a fault holds the application's writes. */
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(40);

    private static final int MAX_BODY_CHARACTERS = 200;
    private static final int SUCCESS_CLASS = 2;
    private static final int STATUSES_PER_CLASS = 100;

    private final HttpInput target;
    private final InputRecords records;
    private final InputTable inputs;
    private final Consumer<Entry> history;
    private final Supplier<List<Integer>> readyInstances;
    private final Secrets secrets;

    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .proxy(HttpClient.Builder.NO_PROXY)
            .connectTimeout(CONNECT_TIMEOUT)
            .build();
    private final ThreadPoolExecutor senders;
    private final Set<Integer> unfinished = ConcurrentHashMap.newKeySet();
    private final Set<Integer> seenStatuses = ConcurrentHashMap.newKeySet();
    private final Set<Integer> withheld = ConcurrentHashMap.newKeySet();
    private volatile RuntimeException failure;

    /** @param readyInstances returns the numbers of the instances that accept connections */
    public HttpChannel(
            InputPlan plan,
            InputTable inputs,
            Consumer<Entry> history,
            Supplier<List<Integer>> readyInstances,
            Secrets secrets) {
        target = plan.http().orElseThrow();
        records = plan.records();
        this.inputs = inputs;
        this.history = history;
        this.readyInstances = readyInstances;
        this.secrets = secrets;

        int threads = target.isOrdered() ? 1 : PARALLEL_REQUESTS;
        var daemons = Daemons.named("crash-test-requests");
        senders = new ThreadPoolExecutor(threads, threads, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), daemons);
    }

    /** A reference run must not get a request that had no effect in the original run. */
    public void withhold(int index) {
        withheld.add(index);
    }

    @Override
    public void send(int index, long timestampMs) {
        if (withheld.contains(index)) {
            finish(index, timestampMs, Entry.Outcome.FAILED);
            return;
        }

        unfinished.add(index);
        inputs.put(describe(index, timestampMs, Entry.Outcome.INDETERMINATE));
        AppRecord record = Template.withTime(records.get(index), timestampMs);
        senders.execute(() -> {
            try {
                finish(index, timestampMs, request(index, record, timestampMs));
            } catch (InterruptedException e) {
                finish(index, timestampMs, Entry.Outcome.INDETERMINATE);
            } catch (RuntimeException e) {
                failure = e;
            }
        });
    }

    private Entry.Outcome request(int index, AppRecord record, long timestampMs) throws InterruptedException {
        // A repeated event has the ID of the record that it repeats.
        int source = records.isAltered(index) ? records.sourceOf(record, RecordId.KEY) : index;
        String id = records.id(source == InputRecords.NOT_FOUND ? index : source);
        for (int attempt = 0; ; attempt++) {
            List<Integer> ready = readyInstances.get();
            if (!ready.isEmpty()) {
                int instance = ready.get((index + attempt) % ready.size());
                Optional<Entry.Outcome> outcome = exchange(index, target.toRequest(instance, id, record, timestampMs));
                if (outcome.isPresent()) {
                    return outcome.get();
                }
            }
            Thread.sleep(RETRY_INTERVAL.toMillis());
        }
    }

    /** Returns nothing if no connection was made, so that sending the request again isn't a repetition. */
    private Optional<Entry.Outcome> exchange(int index, HttpRequest request) throws InterruptedException {
        // The status is a promise even if a crash cuts off the body.
        CompletableFuture<Integer> status = new CompletableFuture<>();
        CompletableFuture<HttpResponse<byte[]>> response = http.sendAsync(request, head -> {
            status.complete(head.statusCode());
            return HttpResponse.BodySubscribers.ofByteArray();
        });

        byte[] body = new byte[0];
        try {
            body = response.get(RESPONSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .body();
        } catch (ExecutionException | TimeoutException e) {
            response.cancel(true);
            if (e.getCause() instanceof ConnectException || e.getCause() instanceof HttpConnectTimeoutException) {
                return Optional.empty();
            }
        }
        return Optional.of(status.isDone() ? outcomeOf(index, status.join(), body) : Entry.Outcome.INDETERMINATE);
    }

    private Entry.Outcome outcomeOf(int index, int status, byte[] body) {
        if (status / STATUSES_PER_CLASS == SUCCESS_CLASS) {
            return Entry.Outcome.ACKNOWLEDGED;
        }

        if (!records.isAltered(index) && seenStatuses.add(status)) {
            String text = secrets.hide(new String(body, UTF_8)).strip().replaceAll("\\s+", " ");
            history.accept(new Entry.Rejection(
                    index, status, text.substring(0, Math.min(text.length(), MAX_BODY_CHARACTERS))));
        }
        return Entry.Outcome.FAILED;
    }

    private void finish(int index, long timestampMs, Entry.Outcome outcome) {
        Entry.Input input = describe(index, timestampMs, outcome);
        history.accept(input);
        inputs.put(input);
        unfinished.remove(index);
    }

    private Entry.Input describe(int index, long timestampMs, Entry.Outcome outcome) {
        return new Entry.Input(index, records.id(index), "", 0, -1, timestampMs, outcome);
    }

    /** Returns true once the request has a response, or will never get one. */
    public boolean isFinished(int index) {
        return index < inputs.count() && !unfinished.contains(index);
    }

    @Override
    public boolean isBusy() {
        return !senders.getQueue().isEmpty();
    }

    @Override
    public Optional<Cli.Exit> failure() {
        return Optional.ofNullable(failure)
                .map(error -> new Cli.Exit(Cli.INCOMPLETE, "A request couldn't be sent: " + Cli.reason(error) + "."));
    }

    public void close() {
        senders.shutdownNow();
    }
}
