package scripts.crashtest.run;

import java.time.Duration;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import scripts.crashtest.app.AppTimeouts;
import scripts.crashtest.app.CommitHabit;
import scripts.crashtest.app.InputProgress;
import scripts.crashtest.faults.Stage;
import scripts.crashtest.history.Entry;

/** Learns how the application commits, so that later waits can be long enough. */
record CommitMeasurement(Stage stage) {
    /** A consumer that hasn't asked for its group's offsets keeps its position elsewhere, and may never commit. */
    private static final Duration UNLIKELY_COMMIT_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration MIN_LAST_COMMIT_TIMEOUT = Duration.ofSeconds(3);

    /** Finds out whether and how often the application commits. Call this after the first input has drained. */
    void run() throws Exception {
        if (!stage.traffic.usesShareGroup() && !stage.plan.input().isHttp()) {
            stage.waits.await(
                    "the application's first commit",
                    stage.traffic.usesGroupOffsets() ? AppTimeouts.LONGEST_COMMIT_INTERVAL : UNLIKELY_COMMIT_TIMEOUT,
                    stage.traffic::commitsOffsets);
        }

        if (stage.traffic.commitsOffsets()) {
            awaitCommitInEachPartition();

            // Another group may read a further topic, and commit later. A table has no commits at all.
            stage.waits.await(
                    "a commit in each input topic",
                    UNLIKELY_COMMIT_TIMEOUT,
                    () -> stage.traffic.commitsOffsetsOfAll(stage.plan.input().topicNames()));
        }
        stage.timeouts.setUsualDelay(
                stage.traffic.commitsOffsets() ? measureCommitDelay() : stage.progress.longestHandlingDelay());
    }

    /** With auto.offset.reset=latest, a restart would skip the records of a partition that has no commit yet. */
    private void awaitCommitInEachPartition() throws Exception {
        Map<TopicPartition, Long> fed = IntStream.range(0, stage.progress.fed())
                .mapToObj(stage.progress.inputs::partition)
                .collect(Collectors.groupingBy(Function.identity(), Collectors.counting()));
        LongSupplier committed = () -> fed.keySet().stream()
                .filter(partition -> hasCommittedWork(partition, fed.get(partition)))
                .count();

        stage.waits.await(
                "a commit in each partition", stage.plan.limits().timeout(), () -> committed.getAsLong() == fed.size());
        if (committed.getAsLong() < fed.size()) {
            stage.record(new Entry.Note("Warning: Without a fault, the application committed offsets in only "
                    + committed.getAsLong() + " of the " + fed.size() + " partitions that got records. After a restart,"
                    + " it repeats or skips all records of the others."));
        }
    }

    /** An idle consumer may commit the offset 0, so that counts only in a partition with one record. */
    private boolean hasCommittedWork(TopicPartition partition, long records) {
        return stage.topics.committedOffset(partition).orElseThrow() > 0
                || (records == 1 && stage.topics.hasCommit(partition));
    }

    /**
     * A commit timer starts with the consumer, so the first commit says little about its interval. A record that is fed
     * just after a commit waits for a whole one.
     */
    private Duration measureCommitDelay() throws Exception {
        Duration firstDelay = stage.progress.longestCommitDelay();
        if (stage.traffic.hasCommittedRepeatedly() && !mayCommitLastOffsets(firstDelay)) {
            return firstDelay;
        }

        CommitHabit.Kind before;
        do {
            before = stage.progress.commitHabit();
            if (!feedAndAwaitCommit(before)) {
                // A wait without a result isn't an interval, and must not lengthen all later waits.
                stage.record(new Entry.CommitOverdue());
                return firstDelay;
            }
        } while (stage.progress.commitHabit() != before
                && stage.progress.commitHabit() != CommitHabit.Kind.NEXT_OFFSET);
        return stage.progress.longestCommitDelay();
    }

    /** Returns true if the commits have come to rest at the last record of each partition, instead of behind it. */
    private boolean mayCommitLastOffsets(Duration commitDelay) throws Exception {
        stage.waits.await(
                "the commit of the last records",
                AppTimeouts.max(MIN_LAST_COMMIT_TIMEOUT, commitDelay.multipliedBy(2)),
                () -> stage.progress.commitHabit() != CommitHabit.Kind.UNKNOWN);
        CommitHabit.Kind habit = stage.progress.commitHabit();
        return habit == CommitHabit.Kind.SUSPECTED || habit == CommitHabit.Kind.LAST_OFFSET;
    }

    /** Also returns true at the first sign that the application commits the last record's offset. */
    private boolean feedAndAwaitCommit(CommitHabit.Kind before) throws Exception {
        InputProgress progress = stage.progress;
        if (before == CommitHabit.Kind.LAST_OFFSET) {
            // The earlier records have only waited for the run to understand their commits.
            progress.forgetCommitDelays();
        }

        stage.feeder.feedUpTo(progress.fed() + 1);
        return stage.waits.await(
                "a second commit, which shows the commit interval",
                AppTimeouts.LONGEST_COMMIT_INTERVAL,
                () -> progress.committedPrefix() == progress.fed()
                        || (before == CommitHabit.Kind.UNKNOWN
                                && progress.commitHabit() == CommitHabit.Kind.SUSPECTED));
    }
}
