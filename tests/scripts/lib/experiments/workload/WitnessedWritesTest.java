package scripts.lib.experiments.workload;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests the producer statistics that are derived from the witness proxy's events. */
class WitnessedWritesTest {
    private static final Instant START = Instant.parse("2026-12-21T08:00:00Z");

    private final WitnessedWrites writes = new WitnessedWrites("t");

    @Test
    void countsOnlyWritesSentAfterFault() {
        writes.accept(ack(0, 100, 5));
        writes.accept(ack(1, 100, 5));
        long faultNanos = System.nanoTime();
        Instant now = Instant.now();

        // Both records were sent before the fault. The first was acknowledged late, and the second's event is late.
        writes.accept(ackAt(now, 0, 60_000));
        writes.accept(ackAt(now.minusSeconds(60), 0, 0));
        assertEquals(0, writes.countWrittenSince(faultNanos, writes.partitions()));

        writes.accept(ackAt(Instant.now(), 1, 0));
        assertEquals(1, writes.countWrittenSince(faultNanos, writes.partitions()));
        assertEquals(10, writes.acknowledged());
    }

    @Test
    void sendWithAcksZeroCountsAsWriteInsteadOfError() {
        writes.accept(producerStart("0"));
        writes.accept(sendError("0", 3, 100, 1));
        assertEquals(List.of(Set.of(3), 0L, 0L), List.of(writes.partitions(), writes.acknowledged(), writes.errors()));

        writes.accept(producerStart("1"));
        writes.accept(sendError("1", 4, 100, 1));
        assertEquals(List.of(Set.of(3), 1L), List.of(writes.partitions(), writes.errors()));

        writes.accept(sendError("0", 5, 100, 1));
        assertEquals(
                List.of(Set.of(3, 5), 1L),
                List.of(writes.partitions(), writes.errors()),
                "the first producer still uses acks=0");
        assertEquals("acks=0, not idempotent (x 1)", writes.settings().get(0).toString());
    }

    private static Map<String, Object> producerStart(String acks) {
        return Map.ofEntries(
                Map.entry("type", "producer"),
                Map.entry("topic", "t"),
                Map.entry("state", "start"),
                Map.entry("acks", acks),
                Map.entry("software", "x 1"),
                Map.entry("producer", "with " + acks));
    }

    private static Map<String, Object> ack(int partition, int atMs, int latencyMs) {
        return sendResult("ack", partition, START.plusMillis(atMs), latencyMs);
    }

    private static Map<String, Object> ackAt(Instant time, int partition, int latencyMs) {
        return sendResult("ack", partition, time, latencyMs);
    }

    private static Map<String, Object> sendError(String acks, int partition, int atMs, int latencyMs) {
        Map<String, Object> event =
                new HashMap<>(sendResult("send-error", partition, START.plusMillis(atMs), latencyMs));
        event.put("producer", "with " + acks);
        return event;
    }

    private static Map<String, Object> sendResult(String type, int partition, Instant time, int latencyMs) {
        return Map.ofEntries(
                Map.entry("type", type),
                Map.entry("topic", "t"),
                Map.entry("partition", partition),
                Map.entry("records", 2),
                Map.entry("ts", time.toString()),
                Map.entry("latencyUs", latencyMs * 1000L));
    }
}
