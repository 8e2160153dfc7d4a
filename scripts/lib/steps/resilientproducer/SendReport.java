package scripts.lib.steps.resilientproducer;

import static java.util.concurrent.TimeUnit.MICROSECONDS;
import static scripts.lib.core.util.ExitCodes.ALL_FAILED;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.TimeoutException;
import scripts.lib.core.cli.ClientHints;
import scripts.lib.core.cli.Output;
import scripts.lib.core.cli.StandardStream;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.observer.StallDiagnosis;
import scripts.lib.core.os.EarlierResult;
import scripts.lib.core.util.ExitCodes.Exit;
import scripts.lib.core.util.Phrases;
import scripts.lib.core.writes.Coverage;
import scripts.lib.core.writes.Stall;

/** Prints the records to stdout, and the notices and the summary to stderr. */
final class SendReport extends SendEvents {
    /** Above this rate, one line per second replaces the lines for the records. */
    private static final int MAX_LINES_PER_SECOND = 1_000;

    private final Output output;
    private final SendSettings settings;
    private final String topic;
    private final boolean printsEachRecord;

    /** Without its partition, a late record looks reordered. Programs rely on the piped lines, though. */
    private final boolean showsPartition;

    private final StallNotices stallNotices;
    private Clients clients;
    private volatile Optional<String> clientFinding = Optional.empty();
    private volatile boolean isPipeClosed;
    private boolean hasReportedSlowEvents;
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
        stallNotices = new StallNotices(output, topic, settings.delivery().sendTimeout(), this::findCause);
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
    public void onCoverage(Coverage coverage, int partitions) {
        super.onCoverage(coverage, partitions);
        if (settings.delivery().mode() == SendSettings.Mode.RESILIENT) {
            stallNotices.accept(coverage);
        }
    }

    private String findCause() {
        return StallDiagnosis.explain(clients, List.of(topic), clientFinding);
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
        stallNotices.flush();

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

        if (summary.acknowledged() > 0) {
            reportLongestStalls(summary);
        }

        if (summary.sent() > 0 && summary.errors() == summary.sent()) {
            String cause = isTimeout(lastError) ? ". " + findCause() : "";
            throw new Exit(ALL_FAILED, "Every send failed: " + explain(lastError) + cause);
        }
    }

    private void reportLongestStalls(SendSummary summary) {
        List<Stall> gaps = new ArrayList<>(summary.partitionGaps());
        if (gaps.size() > StallNotices.MAX_LISTED_PARTITIONS) {
            gaps.sort(Comparator.comparing(Stall::length).reversed());
        }
        List<String> stalls = gaps.stream()
                .map(gap -> gap.partition() + ": " + StallNotices.seconds(gap.length()))
                .toList();

        Stall whole = summary.longestGap();
        output.say(
                "The longest wait in which no partition acknowledged a record was %s, starting at %s. The longest wait"
                        + " of each partition was %s.",
                StallNotices.seconds(whole.length()),
                Output.timestamp(whole.from()),
                Phrases.firstOf(stalls, StallNotices.MAX_LISTED_PARTITIONS));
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
}
