package scripts.lib.crashtest.app;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.crashtest.calls.Hook;
import scripts.lib.crashtest.history.Entry;

/** Learns how the application commits, so that later waits can be long enough. */
public final class CommitMeasurement {
    /** A consumer that hasn't asked for its group's offsets keeps its position elsewhere, and may never commit. */
    private static final Duration UNLIKELY_COMMIT_TIMEOUT = Duration.ofSeconds(10);

    private final RunState state;
    private final Traffic traffic;
    private final AppWaits waits;
    private final Consumer<Entry> history;

    public CommitMeasurement(RunningApp app) {
        state = app.state();
        traffic = state.traffic;
        waits = new AppWaits(app);
        history = app::record;
    }

    /** Finds out whether and how often the application commits. Call this after the first input has drained. */
    public void run() throws Exception {
        if (!traffic.usesShareGroup() && !state.plan.input().isHttp()) {
            await(
                    "the application's first commit",
                    traffic.usesGroupOffsets() ? AppTimeouts.LONGEST_COMMIT_INTERVAL : UNLIKELY_COMMIT_TIMEOUT,
                    traffic::commitsOffsets);
        }

        InputProgress progress = state.input.progress();
        if (traffic.commitsOffsets()) {
            awaitCommitInEachPartition();

            // Another group may read a further topic, and commit later. A table has no commits at all.
            await(
                    "a commit in each input topic",
                    UNLIKELY_COMMIT_TIMEOUT,
                    () -> traffic.commitsOffsetsOfAll(state.plan.input().topicNames()));
        }
        state.timeouts.setUsualDelay(traffic.commitsOffsets() ? measureCommitDelay() : progress.longestWait());
    }

    private boolean await(String subject, Duration timeout, Callable<Boolean> condition) throws Exception {
        try (Hook wait = state.awaited.begin(subject)) {
            return waits.within(timeout, condition);
        }
    }

    /** With auto.offset.reset=latest, a restart would skip the records of a partition that has no commit yet. */
    private void awaitCommitInEachPartition() throws Exception {
        InputProgress progress = state.input.progress();
        Set<TopicPartition> fed = IntStream.range(0, progress.fed())
                .mapToObj(progress.inputs::partition)
                .collect(Collectors.toSet());
        LongSupplier committed = () -> fed.stream()
                .filter(partition ->
                        state.input.topics().committedOffset(partition).orElseThrow() > 0)
                .count();

        await("a commit in each partition", state.plan.limits().timeout(), () -> committed.getAsLong() == fed.size());
        if (committed.getAsLong() < fed.size()) {
            history.accept(new Entry.Note("Warning: Without a fault, the application committed offsets in only "
                    + committed.getAsLong() + " of the " + fed.size() + " partitions that got records. After a restart,"
                    + " it repeats or skips all records of the others."));
        }
    }

    /**
     * A commit timer starts with the consumer, so the first commit says little about its interval. A record that is fed
     * just after a commit waits for a whole one.
     */
    private Duration measureCommitDelay() throws Exception {
        InputProgress progress = state.input.progress();
        Duration firstDelay = progress.longestCommitDelay();
        if (!traffic.hasCommittedRepeatedly()) {
            state.input.feeder().feedUpTo(progress.fed() + 1);
            if (!await(
                    "a second commit, which shows the commit interval",
                    AppTimeouts.LONGEST_COMMIT_INTERVAL,
                    () -> progress.committedPrefix() == progress.fed())) {
                // A wait without a result isn't an interval, and must not lengthen all later waits.
                history.accept(new Entry.CommitOverdue());
                return firstDelay;
            }
        }
        return progress.longestCommitDelay();
    }
}
