package scripts.crashtest.app;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import scripts.crashtest.history.Entry;

/** Enforces --max-stall. It measures each partition's time without progress whenever no fault is active. */
public final class StallWatch {
    private static final Duration POLL_OUTPUT_AFTER = Duration.ofSeconds(1);

    /** The state of a partition and of the whole application when that partition last made progress. */
    private record Mark(InputProgress.Position position, long handled, long outputSize, long atNanos) {}

    private final RunningApp app;
    private final Duration limit;
    private final Map<TopicPartition, Mark> marks = new HashMap<>();

    public StallWatch(RunningApp app, Duration limit) {
        this.app = app;
        this.limit = limit;
    }

    /**
     * Call this several times a second. It throws {@link Stalled} once the limit is exceeded.
     *
     * @param isExcused true during a fault, and before the first one
     */
    public void poll(boolean isExcused) throws Exception {
        InputProgress progress = app.progress();
        Map<TopicPartition, InputProgress.Position> waiting = isExcused ? Map.of() : progress.waitingPartitions();
        long handled = progress.handled();
        marks.keySet().retainAll(waiting.keySet());
        waiting.forEach((partition, position) -> marks.merge(
                partition,
                new Mark(position, handled, progress.output.size(), app.nanoTime()),
                (earlier, now) -> hasProgressed(earlier, now) ? now : earlier));

        Optional<Mark> oldest = marks.values().stream()
                .min(Comparator.comparingLong(Mark::atNanos).thenComparingInt(mark -> mark.position.firstUnhandled()));
        if (oldest.isEmpty()) {
            return;
        }

        Duration stall = Duration.ofNanos(app.nanoTime() - oldest.get().atNanos);
        Duration commitDelay = progress.output.tracksIds()
                ? Duration.ZERO
                : app.state().timeouts.usualDelay().orElse(Duration.ZERO);
        if (stall.compareTo(limit.plus(commitDelay)) > 0) {
            int input = oldest.get().position.firstUnhandled();
            throw Stalled.record(
                    app,
                    new Entry.Stall(
                            Entry.StallKind.TOO_LONG,
                            stall.toMillis(),
                            input,
                            progress.backlog(),
                            app.isKafkaHealthy()));
        }
        if (stall.compareTo(POLL_OUTPUT_AFTER) > 0) {
            app.pollOutput();
        }
    }

    /**
     * Without IDs, a record counts as handled only at the next commit. Any output is then progress too, until a commit
     * shows that it belonged to other partitions.
     */
    private boolean hasProgressed(Mark earlier, Mark now) {
        boolean hasUncommittedOutput = !app.progress().output.tracksIds()
                && now.handled == earlier.handled
                && now.outputSize != earlier.outputSize;
        return hasUncommittedOutput || !now.position.equals(earlier.position);
    }
}
