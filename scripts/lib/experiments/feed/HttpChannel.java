package scripts.lib.experiments.feed;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.ConnectException;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import scripts.lib.checks.history.Entry;
import scripts.lib.checks.history.InputTable;
import scripts.lib.checks.output.AlterableInput;
import scripts.lib.checks.output.AppRecord;
import scripts.lib.checks.output.InputRecords;
import scripts.lib.checks.output.Template;
import scripts.lib.checks.reported.RecordId;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.util.Secrets;

/**
 * Sends each input record as one HTTP request, and never repeats it. Like a load balancer, it waits until an instance
 * accepts connections.
 */
public final class HttpChannel implements InputChannel {
    private static final int PARALLEL_REQUESTS = 4;
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(20);
    private static final int MAX_BODY_CHARACTERS = 200;
    private static final int SUCCESS_CLASS = 2;
    private static final int STATUSES_PER_CLASS = 100;

    private final HttpInput target;
    private final AlterableInput records;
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
        senders = new ThreadPoolExecutor(threads, threads, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> {
            Thread thread = new Thread(task, "crash-test-requests");
            thread.setDaemon(true);
            return thread;
        });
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
            try {
                if (!ready.isEmpty()) {
                    var request =
                            target.toRequest(ready.get((index + attempt) % ready.size()), id, record, timestampMs);
                    return outcomeOf(index, http.send(request, HttpResponse.BodyHandlers.ofByteArray()));
                }
            } catch (ConnectException | HttpConnectTimeoutException e) {
                // The application hasn't received the request, so this isn't a repetition.
            } catch (IOException e) {
                return Entry.Outcome.INDETERMINATE;
            }
            Thread.sleep(RETRY_INTERVAL.toMillis());
        }
    }

    private Entry.Outcome outcomeOf(int index, HttpResponse<byte[]> response) {
        if (response.statusCode() / STATUSES_PER_CLASS == SUCCESS_CLASS) {
            return Entry.Outcome.ACKNOWLEDGED;
        }

        if (!records.isAltered(index) && seenStatuses.add(response.statusCode())) {
            String body =
                    secrets.hide(new String(response.body(), UTF_8)).strip().replaceAll("\\s+", " ");
            history.accept(new Entry.Rejection(
                    index, response.statusCode(), body.substring(0, Math.min(body.length(), MAX_BODY_CHARACTERS))));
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
                .map(error -> new Cli.Exit(
                        Cli.INCOMPLETE, "A request couldn't be sent: " + secrets.hide(Cli.reason(error)) + "."));
    }

    @Override
    public void close() {
        senders.shutdownNow();
    }
}
