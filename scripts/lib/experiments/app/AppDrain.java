package scripts.lib.experiments.app;

import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.checks.output.IdTally;
import scripts.lib.core.cli.Cli;

/** Decides when the application has caught up with its input, and when its output is complete. */
public final class AppDrain {
    /** An application may produce output this long after its commit, for example through an outbox table. */
    private static final Duration MAX_OUTPUT_DELAY = Duration.ofSeconds(6);

    private static final Duration SINK_INTERVAL = Duration.ofSeconds(1);
    private static final Duration QUIET_TIME = Duration.ofMillis(300);
    private static final int REQUEST_TIMEOUT_MS = 2_000;

    private static final Duration MIN_NUDGE_DELAY = Duration.ofSeconds(3);
    private static final int NUDGE_RECORDS = 24;
    private static final int MAX_NUDGES = 2;

    private final AppSession session;
    private final AppWaits waits;
    private final InputFeeder feeder;
    private final InputProgress progress;
    private final AppTraffic traffic;

    private int drainedCount;
    private long sinkReadAtNanos = System.nanoTime();

    public AppDrain(AppSession session, AppWaits waits) {
        this.session = session;
        this.waits = waits;
        feeder = session.feeder;
        progress = session.progress;
        traffic = session.traffic;
    }

    /** Waits until every instance works, and the application has committed a record that was fed after this call. */
    public void awaitCaughtUp() throws Exception {
        int end = feeder.count() + (feeder.willFeedMore() ? 1 : 0);
        Callable<Boolean> isCaughtUp = () -> waits.startingInstance().isEmpty()
                && (traffic.commitsOffsets() ? progress.committedPrefix() >= end : hasOutputFrom(end - 1));

        // With a continuous input, one partition may be stuck while the others make progress for ever.
        LongSupplier relevantProgress = () -> progress.handledBefore(end);
        if (!waits.whileProgressing(waits::patience, relevantProgress, isCaughtUp)
                && (waits.startingInstance().isPresent() || progress.handledPrefix() < end)) {
            throw notDrained();
        }
    }

    private boolean hasOutputFrom(int firstIndex) throws Exception {
        pollSink();
        return IntStream.range(firstIndex, feeder.count()).anyMatch(session.tally::contains);
    }

    /** Pauses the input, and waits until all of it has been handled and the tally contains its output. */
    public void drain() throws Exception {
        feeder.pause();
        session.outputTopics.refreshPartitions(session.admin);
        awaitHandled();
        if (!isAllInOutput()) {
            awaitIntermediateTopics();
        }

        readOutput();
        if (!isAllInOutput()) {
            // Only IDs show that something is missing. For other tallies, finish() waits once.
            awaitLateOutput(session.tally instanceof IdTally ? MAX_OUTPUT_DELAY : QUIET_TIME);
        }
        drainedCount = feeder.count();
    }

    /** One pass isn't enough, because a record may move to a topic that the pass has already checked. */
    private void awaitIntermediateTopics() throws Exception {
        for (int pass = 0; pass < 2; pass++) {
            if (!waits.whileProgressing(waits::patience, this::areIntermediateTopicsDrained)) {
                throw new Cli.Exit(
                        Cli.INCOMPLETE,
                        "The input never drained. Records remained in a topic that the application both writes and"
                                + " reads.");
            }
        }
    }

    /** An application may skip the last records of a partition, and commit past them only when more arrive. */
    private void awaitHandled() throws Exception {
        Callable<Boolean> isHandled = () -> {
            if (progress.handledPrefix() < feeder.count()) {
                pollSink();
            }
            return progress.handledPrefix() == feeder.count();
        };

        Duration nudgeDelay = AppWaits.max(MIN_NUDGE_DELAY, waits.commitDelay().multipliedBy(2));
        for (int nudge = 0; nudge < MAX_NUDGES && waits.hasMeasuredCommits(); nudge++) {
            if (waits.whileProgressing(() -> nudgeDelay, isHandled)) {
                return;
            }
            feeder.feedUpTo(feeder.count() + NUDGE_RECORDS);
        }
        if (!waits.whileProgressing(waits::patience, isHandled)
                && (traffic.commitsOffsets() || !progress.skipOvertakenRecords())) {
            throw notDrained();
        }
    }

    private void awaitLateOutput(Duration grace) throws Exception {
        long deadlineNanos = System.nanoTime() + waits.reactionTimeout().toNanos();
        long size;
        do {
            size = session.tally.size();
            waits.within(grace, () -> {
                pollSink();
                return isAllInOutput();
            });
            readOutput();
        } while (session.tally.size() != size && !isAllInOutput() && System.nanoTime() - deadlineNanos < 0);
    }

    /** Checks only the records since the previous drain. */
    private boolean isAllInOutput() {
        return IntStream.range(drainedCount, feeder.count()).allMatch(session.tally::contains);
    }

    /** Awaits any late output, stops the application, and reads what it has flushed. Call this after a drain. */
    public void finish() throws Exception {
        if (!(session.tally instanceof IdTally)) {
            drainedCount = 0;
            awaitLateOutput(MAX_OUTPUT_DELAY);
        }

        session.stopApplication();
        readTopics();
        if (session.sink.isPresent()
                && session.sink.get().tryRead(session.instances()).isPresent()) {
            session.note(
                    "The output command failed after the application had stopped, so its previous result was used.");
        }
    }

    private void readOutput() throws Exception {
        readTopics();
        if (session.sink.isPresent()) {
            session.sink.get().read(session.instances());
        }
    }

    private void readTopics() throws Exception {
        session.outputTopics.refreshPartitions(session.admin);
        Map<TopicPartition, Long> ends = new HashMap<>();
        boolean isRead = waits.within(waits.patience(), () -> {
            if (ends.isEmpty()) {
                highWatermarks(session.outputTopics.partitions()).ifPresent(ends::putAll);
            }
            return ends.size() == session.outputTopics.partitions().size() && session.outputTopics.hasReached(ends);
        });
        if (!isRead) {
            throw new Cli.Exit(
                    Cli.INCOMPLETE,
                    "The output couldn't be read to its end, because a transaction stayed open or a partition was"
                            + " offline.");
        }
    }

    private void pollSink() throws IOException, InterruptedException {
        if (session.sink.isPresent() && System.nanoTime() - sinkReadAtNanos > SINK_INTERVAL.toNanos()) {
            session.sink.get().tryRead(session.instances());
            sinkReadAtNanos = System.nanoTime();
        }
    }

    private boolean areIntermediateTopicsDrained() throws InterruptedException {
        Map<TopicPartition, Long> committed = session.intermediateTopics.committedOffsets();
        return highWatermarks(committed.keySet())
                .filter(ends -> !session.intermediateTopics.hasUnreadRecords(committed, ends))
                .isPresent();
    }

    /** The result is empty if a leader doesn't respond. */
    private Optional<Map<TopicPartition, Long>> highWatermarks(Collection<TopicPartition> partitions)
            throws InterruptedException {
        Map<TopicPartition, Long> ends = new HashMap<>();
        try {
            if (!partitions.isEmpty()) {
                var request = partitions.stream()
                        .collect(Collectors.toMap(partition -> partition, partition -> OffsetSpec.latest()));
                session.admin
                        .listOffsets(request, new ListOffsetsOptions().timeoutMs(REQUEST_TIMEOUT_MS))
                        .all()
                        .get()
                        .forEach((partition, end) -> ends.put(partition, end.offset()));
            }
            return Optional.of(ends);
        } catch (ExecutionException e) {
            return Optional.empty();
        }
    }

    private Cli.Exit notDrained() {
        Optional<AppInstance> starting = waits.startingInstance();
        starting.ifPresent(session::suspect);
        String problem = starting.map(
                        instance -> "Instance " + instance.number + " didn't read its input again after its start.")
                .orElse(String.format(
                        Locale.ROOT,
                        "%,d records were neither committed nor found in the output, and the application made no"
                                + " progress for %d s.",
                        progress.backlog(),
                        waits.patience().toSeconds()));
        return new Cli.Exit(Cli.INCOMPLETE, "The input never drained. " + problem);
    }
}
