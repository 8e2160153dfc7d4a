package scripts.crashtest.app;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import scripts.crashtest.history.Entry;
import scripts.lib.clients.group.ConsumerStallMeter;
import scripts.lib.core.events.Event;

/** Ends the run once a stall exceeds --max-stall. The time counts only while no fault excuses it. */
public final class StallWatch {
    private static final Duration POLL_OUTPUT_AFTER = Duration.ofSeconds(1);

    /** The state of a partition and of the whole application when that partition last made progress. */
    private record Mark(InputProgress.Position position, long handled, long outputSize) {}

    private final RunningApp app;
    private final Duration limit;
    private final Map<TopicPartition, Mark> marks = new HashMap<>();
    private final ConsumerStallMeter meter = new ConsumerStallMeter();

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
        if (app.state().stalls.isFollowedClosely()) {
            app.pollOutput();
        }

        InputProgress progress = app.progress();
        long nowMicros = Event.micros(app.state().clock.now());
        if (isExcused) {
            meter.countFrom(nowMicros);
            return;
        }

        Map<TopicPartition, InputProgress.Position> waiting = progress.waitingPartitions();
        long handled = progress.handled();
        waiting.forEach((partition, position) -> {
            Mark now = new Mark(position, handled, progress.output.size());
            if (!marks.containsKey(partition) || hasProgressed(marks.get(partition), now)) {
                marks.put(partition, now);
                meter.handled(partition, nowMicros, nowMicros, nowMicros);
            }
        });

        Optional<ConsumerStallMeter.Stall> longest = waiting.entrySet().stream()
                .sorted(Comparator.comparingInt(each -> each.getValue().firstUnhandled()))
                .map(each -> meter.waiting(
                        each.getKey(),
                        progress.inputs.timestampMs(each.getValue().firstUnhandled()) * 1_000,
                        nowMicros))
                .max(Comparator.comparingLong(ConsumerStallMeter.Stall::durationMicros));
        if (longest.isEmpty()) {
            return;
        }

        Duration stall = Duration.of(longest.get().durationMicros(), ChronoUnit.MICROS);
        Duration commitDelay = progress.output.tracksIds()
                ? Duration.ZERO
                : app.state().timeouts.usualDelay().orElse(Duration.ZERO);
        if (stall.compareTo(limit.plus(commitDelay)) > 0) {
            int input = waiting.get(longest.get().partition()).firstUnhandled();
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
