package scripts.lib.crashtest.run;

import java.time.Duration;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.crashtest.app.AppTimeouts;
import scripts.lib.crashtest.faults.Stage;
import scripts.lib.crashtest.history.Entry;

/** Learns how the application commits, so that later waits can be long enough. */
record CommitMeasurement(Stage stage) {
    /** A consumer that hasn't asked for its group's offsets keeps its position elsewhere, and may never commit. */
    private static final Duration UNLIKELY_COMMIT_TIMEOUT = Duration.ofSeconds(10);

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
                stage.traffic.commitsOffsets() ? measureCommitDelay() : stage.progress.longestWait());
    }

    /** With auto.offset.reset=latest, a restart would skip the records of a partition that has no commit yet. */
    private void awaitCommitInEachPartition() throws Exception {
        Set<TopicPartition> fed = IntStream.range(0, stage.progress.fed())
                .mapToObj(stage.progress.inputs::partition)
                .collect(Collectors.toSet());
        LongSupplier committed = () -> fed.stream()
                .filter(partition -> stage.topics.committedOffset(partition).orElseThrow() > 0)
                .count();

        stage.waits.await(
                "a commit in each partition", stage.plan.limits().timeout(), () -> committed.getAsLong() == fed.size());
        if (committed.getAsLong() < fed.size()) {
            stage.record(new Entry.Note("Warning: Without a fault, the application committed offsets in only "
                    + committed.getAsLong() + " of the " + fed.size() + " partitions that got records. After a restart,"
                    + " it repeats or skips all records of the others."));
        }
    }

    /**
     * A commit timer starts with the consumer, so the first commit says little about its interval. A record that is fed
     * just after a commit waits for a whole one.
     */
    private Duration measureCommitDelay() throws Exception {
        Duration firstDelay = stage.progress.longestCommitDelay();
        if (!stage.traffic.hasCommittedRepeatedly()) {
            stage.feeder.feedUpTo(stage.progress.fed() + 1);
            if (!stage.waits.await(
                    "a second commit, which shows the commit interval",
                    AppTimeouts.LONGEST_COMMIT_INTERVAL,
                    () -> stage.progress.committedPrefix() == stage.progress.fed())) {
                // A wait without a result isn't an interval, and must not lengthen all later waits.
                stage.record(new Entry.CommitOverdue());
                return firstDelay;
            }
        }
        return stage.progress.longestCommitDelay();
    }
}
