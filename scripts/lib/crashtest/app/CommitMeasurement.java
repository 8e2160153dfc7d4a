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
    /** A consumer that hasn't joined a group may keep its offsets elsewhere, and never commit. */
    private static final Duration FIRST_COMMIT_TIMEOUT_WITHOUT_GROUP = Duration.ofSeconds(10);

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
            boolean usesGroup = traffic.hasJoinedGroup() || traffic.usesGroupOffsets();
            await(
                    "the application's first commit",
                    usesGroup ? AppTimeouts.LONGEST_COMMIT_INTERVAL : FIRST_COMMIT_TIMEOUT_WITHOUT_GROUP,
                    traffic::commitsOffsets);
        }

        InputProgress progress = state.input.progress();
        if (traffic.commitsOffsets()) {
            awaitCommitInEachPartition();

            // Another group may read a further topic, and commit later. A table has no commits at all.
            await(
                    "a commit in each input topic",
                    FIRST_COMMIT_TIMEOUT_WITHOUT_GROUP,
                    () -> traffic.commitsOffsetsOfAll(state.plan.input().topicNames()));
            measureCommitInterval();
        }
        state.timeouts.setUsualDelay(traffic.commitsOffsets() ? progress.longestCommitDelay() : progress.longestWait());
    }

    private void await(String subject, Duration timeout, Callable<Boolean> condition) throws Exception {
        try (Hook wait = state.awaited.begin(subject)) {
            waits.within(timeout, condition);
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
    private void measureCommitInterval() throws Exception {
        InputProgress progress = state.input.progress();
        if (!traffic.hasCommittedRepeatedly()) {
            state.input.feeder().feedUpTo(progress.fed() + 1);
            await(
                    "a second commit, which shows the commit interval",
                    AppTimeouts.LONGEST_COMMIT_INTERVAL,
                    () -> progress.committedPrefix() == progress.fed());
        }
    }
}
