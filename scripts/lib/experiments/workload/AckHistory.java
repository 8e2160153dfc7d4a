package scripts.lib.experiments.workload;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import scripts.lib.core.events.Event;
import scripts.lib.core.parsed.RunEvent;

/** Keeps the times of a topic's acknowledgements, because writes can resume before a scenario waits for them. */
public final class AckHistory {
    private static final long TICK_MICROS = 10_000;

    /** This covers at least five minutes. */
    private static final int MAX_TICKS = 30_000;

    private final String topic;

    /** For each partition, maps the end of a tick to the latest send that was acknowledged in it, in microseconds. */
    private final Map<Integer, NavigableMap<Long, Long>> ticksByPartition = new HashMap<>();

    public AckHistory(String topic) {
        this.topic = topic;
    }

    public synchronized void accept(RunEvent event) {
        if (!(event instanceof RunEvent.Ack ack)
                || !topic.equals(ack.send().partition().topic())) {
            return;
        }

        RunEvent.Send send = ack.send();
        var ticks = ticksByPartition.computeIfAbsent(send.partition().partition(), partition -> new TreeMap<>());
        ticks.merge((send.at() / TICK_MICROS + 1) * TICK_MICROS, send.sent(), Math::max);
        if (ticks.size() > MAX_TICKS) {
            ticks.pollFirstEntry();
        }
    }

    /**
     * Returns how long ago all partitions had first acknowledged a record that was sent after the given {@link
     * System#nanoTime}. The result is zero if the events don't show that yet.
     */
    public synchronized Duration sinceResumed(long sentAfterNanos, int partitions) {
        Instant now = Instant.now();
        long sentAfterMicros = Event.micros(now.minusNanos(System.nanoTime() - sentAfterNanos));
        List<Instant> resumed = ticksByPartition.values().stream()
                .flatMap(ticks -> ticks.entrySet().stream()
                        .filter(tick -> tick.getValue() > sentAfterMicros)
                        .limit(1))
                .map(tick -> Event.instant(tick.getKey()))
                .sorted()
                .toList();
        return resumed.size() < partitions ? Duration.ZERO : Duration.between(resumed.get(partitions - 1), now);
    }
}
