package scripts.crashtest.run;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.stream.IntStream;
import scripts.crashtest.app.RunPlan;
import scripts.crashtest.calls.Server;
import scripts.crashtest.faults.AppTraits;
import scripts.crashtest.faults.Stage;
import scripts.crashtest.history.Entry;
import scripts.crashtest.input.AppRecord;
import scripts.crashtest.output.OutputAdvice;
import scripts.crashtest.output.OutputRecorder;
import scripts.lib.checks.verdict.Quantity;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.core.cli.Cli;

/** Runs the period without a fault, which shows whether the options fit the application, and how fast it is. */
final class Baseline {
    /** A second measurement of an application that is slower than this would take too long. */
    private static final Duration MAX_WARM_UP_TIME = Duration.ofSeconds(10);

    private final Stage stage;
    private final TableSurvey survey;
    private final RunPlan plan;
    private final OutputRecorder output;

    /** A sink may write to Kafka only at its start, as a Kafka Connect worker does. */
    private boolean writesToKafka;

    Baseline(Stage stage, TableSurvey survey) {
        this.survey = survey;
        this.stage = stage;
        plan = stage.plan;
        output = stage.progress.output;
    }

    AppTraits traits() {
        // A dead-letter topic gets no writes without a fault.
        Optional<String> written = plan.header().outputs().stream()
                .filter(stage.traffic.writtenTopics()::contains)
                .findFirst();
        boolean usesRegistry = plan.servers()
                .registryProxy()
                .map(stage.calls::server)
                .filter(Server::isUsed)
                .isPresent();
        return new AppTraits(
                plan,
                writesToKafka,
                written,
                stage.traffic.writesWithoutAllAcks(),
                usesRegistry,
                stage.traffic.commitsOffsets());
    }

    /** Feeds the first records, and lets the application drain them. */
    void run() throws Exception {
        Duration processing = measure(stage.pacing.startBaseline());
        if (survey.hasFoundMisfit()) {
            return;
        }

        // A JVM needs the first records to warm up, so a slow start says little about the application's speed.
        if (stage.pacing.isReduced()
                && !plan.header().faultless()
                && processing.compareTo(MAX_WARM_UP_TIME) < 0
                && !hasMissingIds()
                && stage.pacing.isUnlimited()) {
            measure(stage.pacing.repeatBaseline());
        }
        stage.pacing.describeReduction().ifPresent(stage::record);

        Families.onFirstRecords(stage);
        recognizeMirror();
        requireProxiedWrites();
        if (hasMissingIds()) {
            stage.record(new Entry.Hint(suggest()));
        } else if (!plan.header().faultless()) {
            new CommitMeasurement(stage).run();
            stage.drain();
        }
        survey.repeatMissingRecords();
    }

    /** Returns how long the application took to handle the records up to the given number. */
    private Duration measure(int end) throws Exception {
        Instant start = stage.clock.now();
        int first = stage.feeder.count();
        stage.waits.within(ExperimentCluster.PATIENCE, () -> stage.feeder.count() >= (first + end) / 2);
        long halfwayNanos = stage.clock.nanoTime();
        stage.waits.within(ExperimentCluster.PATIENCE, () -> stage.feeder.count() >= end);
        Duration feeding = Duration.between(start, stage.clock.now());

        // The records that probe the sink say nothing about the speed, so their time doesn't count.
        Optional<Instant> caughtUpAt = first == 0 ? survey.confirm() : Optional.empty();
        if (survey.hasFoundMisfit()) {
            // A drain would wait for records that the table isn't meant to keep.
            return Duration.ZERO;
        }
        stage.drain();
        Duration processing = Duration.between(
                start, caughtUpAt.or(stage.progress::lastOutputAt).orElseGet(stage.clock::now));

        // The input of a keyed table waits for the application anyway.
        stage.pacing.onBaselineDrained(end - first, feeding, output.isKeyed() ? feeding : processing);
        writesToKafka = !plan.header().sink() || stage.traffic.hasWrittenSince(halfwayNanos);
        return processing;
    }

    private boolean hasMissingIds() {
        return output.tracksIds() && IntStream.range(0, stage.feeder.count()).anyMatch(stage.progress::awaitsOutput);
    }

    /** Finds out whether the application stores each record and also publishes it, as in a dual write or an outbox. */
    private void recognizeMirror() throws Exception {
        Entry.Header header = plan.header();
        if (!header.sink() || !output.tracksIds() || !output.mayPublishResults(header.outputs())) {
            return;
        }

        int[] stored = IntStream.range(0, stage.feeder.count())
                .filter(stage.progress.inputs::isAcknowledged)
                .filter(index -> !output.isDeadLettered(index))
                .toArray();
        boolean isMirrored = stage.waits.within(plan.limits().outputDelay(), () -> {
            stage.pollOutput();
            return IntStream.of(stored).allMatch(output::isInSinkAndTopic);
        });
        long inBoth = IntStream.of(stored).filter(output::isInSinkAndTopic).count();

        // With --compare ids, the user has said that each request must arrive, so a gap is a loss.
        boolean isRequired = stage.progress.hasRequests && header.compareChosen();
        if (inBoth > 0 && (isMirrored || isRequired)) {
            output.requireMirror();
        } else if (stage.progress.hasRequests && stored.length > 0 && !hasMissingIds()) {
            throw new Cli.Exit(
                    Cli.INCOMPLETE,
                    "Even without a fault, only " + Quantity.of(inBoth) + " of " + Quantity.of(stored.length)
                            + " accepted requests reached both the sink and a topic. If one of them gets its records"
                            + " late, increase --output-delay. If it needn't get every record, leave it out."
                            + (inBoth > 0 ? " If it must, --compare ids makes this a FAIL." : ""));
        }
    }

    private void requireProxiedWrites() {
        if (!plan.header().sink()
                && !plan.servers().hasCompanions()
                && output.size() > 0
                && Collections.disjoint(
                        stage.traffic.writtenTopics(), plan.header().outputs())) {
            throw new Cli.Exit(
                    Cli.INCOMPLETE,
                    "The application's producer bypasses the proxy. Make all of its clients connect to"
                            + " $KAFKA_BOOTSTRAP.");
        }
    }

    private String suggest() {
        SortedSet<String> others = stage.traffic.writtenTopics();
        others.removeAll(plan.header().outputs());
        others.removeIf(topic -> topic.matches(".*-(changelog|repartition)") || output.isRead(topic));

        boolean isAllMissing = output.size() == 0;
        List<AppRecord> unmatched = output.unmatched();

        boolean isFramed = unmatched.stream()
                .anyMatch(record ->
                        record.value() != null && record.value().length > Long.BYTES && record.value()[0] == 0);
        if (isFramed && !plan.servers().hasRegistry()) {
            return "The output seems to come from a serializer with a schema registry. Add --registry built-in, so that"
                    + " it can be decoded.";
        }

        // A sink usually contains other rows too.
        if (!unmatched.isEmpty() && (isAllMissing || !plan.header().sink())) {
            String advice = OutputAdvice.suggest(plan.records(), unmatched);
            return plan.header().outputs().isEmpty() ? describeFirstLine(unmatched.get(0)) + " " + advice : advice;
        }
        if (!others.isEmpty()) {
            return "The application wrote to " + String.join(", ", others) + ". Add --output " + others.first()
                    + " if that is an output, or --compare records if the application filters records.";
        }
        if (!isAllMissing) {
            boolean mayBeKeyed = plan.header().sink() && plan.header().keys().isPresent() && !plan.isKeyedTable();
            return (mayBeKeyed ? "If the sink is meant to keep one row for each key, add --keyed-table. " : "")
                    + "If the application filters records, add --compare records.";
        }
        return plan.header().sink()
                ? "The output command printed nothing. Check it, and whether the application accepts the input"
                        + " (--input-value)."
                : "The proxy saw no writes. Either the producer bypasses it and needs $KAFKA_BOOTSTRAP, or the"
                        + " application rejects the input and needs --input-value or --input-file.";
    }

    /** Some commands print an error instead of rows, and still exit with 0. */
    private String describeFirstLine(AppRecord line) {
        return "The output command's first line was '" + AppRecord.summarize(line.value(), plan.secrets()::hide) + "'.";
    }
}
