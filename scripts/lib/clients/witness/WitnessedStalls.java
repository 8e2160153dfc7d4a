package scripts.lib.clients.witness;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import scripts.lib.core.util.Daemons;
import scripts.lib.core.util.Reporter;
import scripts.lib.core.writes.Coverage;
import scripts.lib.core.writes.Stall;
import scripts.lib.core.writes.StallMeter;

/** Measures the write stalls of the proxy's clients, who count as one writer for each topic. */
public final class WitnessedStalls {
    private static final long TICK_MS = 100;

    /** Measures one batch. */
    interface Send {
        void end(boolean isAcknowledged);
    }

    private record Metered(TopicIncarnation topic, StallMeter meter) {}

    final String writer;
    private final Reporter reporter;
    private final Map<String, Metered> byTopic = new HashMap<>();
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(Daemons.named("witness-stalls"));

    WitnessedStalls(String runId, Reporter reporter) {
        writer = "witness-" + runId;
        this.reporter = reporter;
    }

    /** @param waitedUs how long the batch had waited in the client before it reached the proxy */
    synchronized Send sent(Batch batch, long waitedUs) {
        // Without acknowledgements, a client can't tell that a broker has stopped.
        if (batch.acks() == 0 || timer.isShutdown()) {
            return _ -> {};
        }
        if (byTopic.isEmpty()) {
            timer.scheduleWithFixedDelay(this::reportDue, TICK_MS, TICK_MS, MILLISECONDS);
        }

        StallMeter meter = byTopic.computeIfAbsent(
                        batch.topic().name, _ -> new Metered(batch.topic(), StallMeter.live()))
                .meter();
        int partition = batch.partition();
        long sentNanos = System.nanoTime() - waitedUs * 1000;

        // A broker rejects a partition that doesn't exist, and the meter must not grow to that number.
        int metered = partition < Math.max(batch.topic().partitionCount(), Short.MAX_VALUE) ? partition : -1;
        StallMeter.Cohort cohort = meter.sent(Math.max(metered, Stall.ALL_PARTITIONS), sentNanos);
        return isAcknowledged -> {
            cohort.leave();
            if (isAcknowledged && metered >= 0) {
                meter.acknowledged(metered, sentNanos, System.nanoTime());
            } else {
                meter.failed(metered, sentNanos, System.nanoTime());
            }
        };
    }

    /** Returns the longest wait of each partition, and of the whole topic. */
    public synchronized Map<Integer, Stall> longest(String topic) {
        return byTopic.containsKey(topic) ? byTopic.get(topic).meter().longest() : Map.of();
    }

    private synchronized void reportDue() {
        for (Metered each : byTopic.values()) {
            if (!timer.isShutdown() && each.meter().isDue(System.nanoTime())) {
                emit(each.topic(), each.meter().report(System.nanoTime()));
            }
        }
    }

    synchronized void finish() {
        if (!timer.isShutdown()) {
            timer.shutdown();
            byTopic.values().forEach(each -> emit(each.topic(), each.meter().finish(System.nanoTime())));
        }
    }

    private void emit(TopicIncarnation topic, Coverage coverage) {
        coverage.emit(new Coverage.Writer(writer, topic.name, topic.partitionCount(), null), reporter::emit);
    }
}
