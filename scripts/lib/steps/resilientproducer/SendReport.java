package scripts.lib.steps.resilientproducer;

import static java.util.concurrent.TimeUnit.MICROSECONDS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static scripts.lib.core.util.ExitCodes.ALL_FAILED;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.TimeoutException;
import scripts.lib.core.cli.ClientHints;
import scripts.lib.core.cli.Output;
import scripts.lib.core.cli.StandardStream;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.observer.StallDiagnosis;
import scripts.lib.core.os.EarlierResult;
import scripts.lib.core.util.Daemons;
import scripts.lib.core.util.ExitCodes.Exit;
import scripts.lib.core.util.Phrases;

/** Prints the records to stdout, and the notices and the summary to stderr. */
final class SendReport extends SendEvents {
    /** Above this rate, one line per second replaces the lines for the records. */
    private static final int MAX_LINES_PER_SECOND = 1_000;

    private static final int MAX_LISTED_PARTITIONS = 16;
    private static final long NOTICE_DELAY_MS = 1_500;

    /** By default, the metadata shows the effect of a dead broker only after nine seconds. */
    private static final long SECOND_LOOK_DELAY_MS = 11_000;

    private final Output output;
    private final SendSettings settings;
    private final String topic;
    private final boolean printsEachRecord;

    /** Without its partition, a late record looks reordered. Programs rely on the piped lines, though. */
    private final boolean showsPartition;

    private Clients clients;
    private volatile Optional<String> clientFinding = Optional.empty();
    private volatile Stall currentStall;
    private volatile String reportedState;
    private volatile CompletableFuture<String> secondLook = new CompletableFuture<>();
    private volatile boolean isPipeClosed;
    private boolean hasReportedSlowEvents;
    private CompletableFuture<String> stallCause = CompletableFuture.completedFuture("");
    private CompletableFuture<Void> noticeDelay = CompletableFuture.completedFuture(null);
    private CompletableFuture<?> stallNotice = stallCause;
    private volatile SendResult lastError;
    private volatile boolean hasOverdueRecord;
    private Reading start;
    private Reading printed;
    private double sendingSeconds;
    private long maxDeliveryUs = Long.MAX_VALUE;

    private record Reading(long acknowledged, long nanos) {
        double ageSeconds() {
            return (System.nanoTime() - nanos) / 1e9;
        }
    }

    /** If no event is wanted, the records don't pay for the output's lock. */
    SendReport(Output output, Clients clients, SendSettings settings) {
        super(settings, output.json || output.events != null ? output::emit : (type, event) -> {});
        this.output = output;
        this.clients = clients;
        this.settings = settings;
        topic = settings.topic();
        printsEachRecord = !output.json && settings.pace().recordsPerSecond() <= MAX_LINES_PER_SECOND;
        showsPartition = printsEachRecord && StandardStream.isTerminal(output.out);
        output.writer = this::writeLater;
    }

    /** Only the writing thread may check the stream, because that waits for a blocked write. */
    @Override
    public void writeLater(Runnable write) {
        super.writeLater(() -> {
            write.run();
            isPipeClosed = output.out.checkError();
        });
    }

    @Override
    public void onEnd(SendSummary summary) throws Exception {
        sendingSeconds = start.ageSeconds();
        printTotal(summary.acknowledged());
        super.onEnd(summary);
    }

    @Override
    public void onLedgerKept(EarlierResult earlier) {
        output.say(earlier.describe());
    }

    @Override
    public void onStart(SendSettings.EffectiveSettings effective, String clusterId) {
        super.onStart(effective, clusterId);
        clients = new Clients(effective.properties(), clients.timeout(), clients.clusterName());
        maxDeliveryUs = MICROSECONDS.convert(ClientHints.maxDeliveryTime(effective.properties()));
        start = new Reading(0, System.nanoTime());

        printed = start;
        if (effective.acks().equals("0")) {
            output.say("With acks=0, the brokers don't acknowledge records, so every record counts as indeterminate.");
        }
    }

    @Override
    public void onResult(SendResult result) {
        super.onResult(result);
        if (result.error() != null) {
            lastError = result;
            if (result.latencyUs() >= maxDeliveryUs) {
                hasOverdueRecord = true;
            }
        }

        if (printsEachRecord) {
            String id = result.seq()
                    + (settings.pace().producers() == 1 ? "" : " of " + result.producer())
                    + (showsPartition ? " (partition " + result.partition() + ")" : "");
            String error = result.error() == null ? null : Output.printable(explain(result));
            writeLater(() -> output.out.println(error == null ? "Sent: " + id : "Error sending " + id + ": " + error));
        }
    }

    @Override
    public void onNewPartitions(int total) {
        output.say("Topic %s now has %d partitions. The new partitions get records too.", topic, total);
    }

    @Override
    public void onClientFinding(Optional<String> finding) {
        if (clientFinding.isEmpty()) {
            finding.ifPresent(output::say);
        }
        clientFinding = finding;
    }

    @Override
    public boolean isKeepingUp() {
        boolean isKeepingUp = super.isKeepingUp();
        if (!isKeepingUp && !hasReportedSlowEvents) {
            hasReportedSlowEvents = true;
            output.say("The output can't be written fast enough, so the producer is sending below --rate.");
        }
        return isKeepingUp;
    }

    @Override
    public void onStall(Stall stall) {
        if (stall.phase() == Stall.Phase.ENDED) {
            reportEnd(stall);
            currentStall = null;
            return;
        }

        boolean isNew = currentStall == null;
        currentStall = stall;
        if (isNew) {
            prepareNotice(stall.longestWait());
        }
    }

    /**
     * The search for the cause has its own thread, because it would delay the ledger for seconds. The partitions
     * take turns, so the notice also waits a moment for others that are about to stall.
     */
    private void prepareNotice(Duration firstWait) {
        Instant since = Instant.now().minus(firstWait);
        Executor newThread = task -> Daemons.start("stall-cause", task);
        stallCause = CompletableFuture.supplyAsync(() -> " " + findCause(), newThread)
                .exceptionally(e -> "");
        noticeDelay = new CompletableFuture<Void>().completeOnTimeout(null, NOTICE_DELAY_MS, MILLISECONDS);
        stallNotice = stallCause.thenAcceptBoth(noticeDelay, (cause, elapsed) -> {
            String names = namesOf(currentStall);
            reportedState = names + "." + cause;
            output.say(
                    "Writes stalled: %s acknowledged no record for at least %s, starting at %s.%s",
                    names, seconds(firstWait), Output.timestamp(since), cause);
        });

        Executor later = CompletableFuture.delayedExecutor(SECOND_LOOK_DELAY_MS, MILLISECONDS, newThread);
        secondLook = CompletableFuture.supplyAsync(this::findCause, later);
        secondLook.thenAcceptBoth(stallNotice, (cause, printed) -> reportChange(cause));
    }

    private void reportChange(String cause) {
        Stall stall = currentStall;
        if (stall != null && !reportedState.equals(namesOf(stall) + ". " + cause)) {
            output.say("The stall continues in %s. %s", namesOf(stall), cause);
        }
    }

    private String findCause() {
        return StallDiagnosis.explain(clients, List.of(topic), clientFinding);
    }

    private String namesOf(Stall stall) {
        String numbers = Phrases.firstOf(stall.partitions(), MAX_LISTED_PARTITIONS);
        return (stall.partitions().size() == 1 ? "partition " : "partitions ") + numbers + " of " + topic;
    }

    private void reportEnd(Stall stall) {
        flushStallNotice();
        String wait = seconds(stall.longestWait());
        String excluded = " The summary excludes the " + seconds(stall.beforeFirstAck())
                + " before the producer's first acknowledgement.";
        output.say("The stall has ended. The longest wait was " + wait + ". It affected " + namesOf(stall) + "."
                + (stall.beforeFirstAck().isZero() ? "" : excluded));
    }

    /** If the cause hasn't been found yet, this prints the notice without it. */
    private void flushStallNotice() {
        secondLook.cancel(false);
        stallCause.complete("");
        noticeDelay.complete(null);
        stallNotice.join();
    }

    @Override
    public boolean onProgress(long acknowledged) {
        if (printed.ageSeconds() >= 1) {
            printTotal(acknowledged);
        }
        return super.onProgress(acknowledged) && !isPipeClosed;
    }

    private void printTotal(long total) {
        if (!printsEachRecord && total > printed.acknowledged) {
            long perSecond = Math.round((total - printed.acknowledged) / printed.ageSeconds());
            writeLater(() -> output.print("Sent: " + total + " (" + perSecond + " a second)"));
            printed = new Reading(total, System.nanoTime());
        }
    }

    /** Prints the summary, and fails if every send has failed. */
    void conclude(SendSummary summary) {
        flushStallNotice();

        boolean hasResent = summary.sent() > summary.messages();
        String attempts = hasResent ? " (" + Phrases.countOf(summary.sent(), "attempt") + ")" : "";
        String sent = Phrases.countOf(summary.messages(), "record") + attempts;
        String counts = "Sent %s in %.1f s: %d acknowledged, %d failed, %d indeterminate.";
        output.say(counts, sent, sendingSeconds, summary.acknowledged(), summary.failed(), summary.indeterminate());
        if (hasResent && summary.failed() < summary.sent()) {
            output.say("The acknowledged attempts include " + Phrases.countOf(summary.duplicates(), "duplicate")
                    + " from resending. Indeterminate attempts and the client's own retries can also create"
                    + " duplicates. With a ledger, check-delivery counts them all.");
        }

        if (!summary.gaps().isEmpty()) {
            reportLongestStalls(summary);
        }

        if (summary.sent() > 0 && summary.errors() == summary.sent()) {
            String cause = isTimeout(lastError) ? ". " + findCause() : "";
            throw new Exit(ALL_FAILED, "Every send failed: " + explain(lastError) + cause);
        }
    }

    private void reportLongestStalls(SendSummary summary) {
        List<Gaps.Gap> gaps = new ArrayList<>(summary.partitionGaps());
        if (gaps.size() > MAX_LISTED_PARTITIONS) {
            gaps.sort(Comparator.comparing(Gaps.Gap::length).reversed());
        }
        List<String> stalls = gaps.stream()
                .map(gap -> gap.partition() + ": " + seconds(gap.length()))
                .toList();

        Gaps.Gap whole = summary.longestGap();
        output.say("The longest time without an acknowledgement from any partition was " + seconds(whole.length())
                + ", starting at "
                + whole.from() + ". Longest stall per partition (excluding the wait for the producer's first"
                + " acknowledgement): " + Phrases.firstOf(stalls, MAX_LISTED_PARTITIONS) + ".");
    }

    /** A full buffer is a TimeoutException too. A record that outlasts every timeout is aborted instead. */
    private boolean isTimeout(SendResult result) {
        return result.error() instanceof TimeoutException
                || (hasOverdueRecord && result.error().getClass() == KafkaException.class);
    }

    private String explain(SendResult result) {
        Exception error = result.error();
        if (isTimeout(result)) {
            return String.format(Locale.ROOT, "no acknowledgement for %.1f s", result.latencyUs() / 1e6);
        }
        boolean isDenied =
                error instanceof AuthorizationException || error.getCause() instanceof AuthorizationException;
        return isDenied ? TopicStart.missingPermission(topic) : error.getMessage();
    }

    private static String seconds(Duration length) {
        return String.format(Locale.ROOT, "%.2f s", length.toMillis() / 1e3);
    }
}
