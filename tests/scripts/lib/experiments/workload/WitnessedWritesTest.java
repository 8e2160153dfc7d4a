package scripts.lib.experiments.workload;

import static org.junit.jupiter.api.Assertions.*;

import java.time.Instant;
import java.util.*;
import org.junit.jupiter.api.Test;

/** Tests what is known of a producer by what a witness reports. */
class WitnessedWritesTest {
    private static final Instant BEGIN = Instant.parse("2026-12-21T08:00:00Z");

    private final WitnessedWrites writes = new WitnessedWrites("t");

    private static Map<String, Object> event(String type, int partition, int atMs, int waitedMs) {
        return Map.of(
                "type",
                type,
                "topic",
                "t",
                "partition",
                partition,
                "records",
                2,
                "ts",
                BEGIN.plusMillis(atMs).toString(),
                "latencyUs",
                waitedMs * 1000L);
    }

    private static Map<String, Object> producer(String acks) {
        return Map.of(
                "type",
                "producer",
                "topic",
                "t",
                "state",
                "start",
                "acks",
                acks,
                "software",
                "x 1",
                "producer",
                "with " + acks);
    }

    private static Map<String, Object> unanswered(String acks, int partition, int atMs, int waitedMs) {
        Map<String, Object> event = new HashMap<>(event("send-error", partition, atMs, waitedMs));
        event.put("producer", "with " + acks);
        return event;
    }

    private long gap(int partition) {
        return writes.gaps().get(partition).length().toMillis();
    }

    /** A record that waited for a leader was there before it was sent; a program that pauses waits for nothing. */
    @Test
    void aGapIsTheTimeInWhichARecordWaited() {
        writes.accept(event("ack", 0, 100, 5));
        writes.accept(event("ack", 1, 3000, 10));
        assertEquals(List.of(5L, 10L, 10L), List.of(gap(0), gap(1), gap(-1)), "nothing was sent in between");
        writes.accept(event("ack", 0, 8000, 6000));
        assertEquals(List.of(6000L, 5000L), List.of(gap(0), gap(-1)), "another partition took a record meanwhile");
        assertEquals(6, writes.acknowledged());
    }

    /** The gap so far is never longer than the one that is said in the end. */
    @Test
    void whatIsNeverAcknowledgedHasWaitedAsWell() {
        writes.accept(producer("all"));
        writes.accept(event("ack", 0, 100, 5));
        writes.accept(unanswered("all", 0, 30_000, 29_000));
        assertEquals(List.of(29_000L, 29_000L), List.of(gap(0), gap(-1)));
        writes.accept(event("ack", 0, 31_000, 30_000));
        assertEquals(List.of(30_000L, 30_000L), List.of(gap(0), gap(-1)));
    }

    @Test
    void onlyWhatWasSentAfterAFaultCountsAsWrittenSince() {
        writes.accept(event("ack", 0, 100, 5));
        writes.accept(event("ack", 1, 100, 5));
        long fault = System.nanoTime();
        Instant now = Instant.now();
        writes.accept(answeredAt(now, 0, 60_000));
        writes.accept(answeredAt(now.minusMillis(300), 0, 0)); // its event comes late
        assertEquals(0, writes.countSince(fault, writes.partitions()));
        writes.accept(answeredAt(Instant.now(), 1, 0));
        assertEquals(1, writes.countSince(fault, writes.partitions()));
    }

    private static Map<String, Object> answeredAt(Instant time, int partition, int waitedMs) {
        Map<String, Object> event = new HashMap<>(event("ack", partition, 0, waitedMs));
        event.put("ts", time.toString());
        return event;
    }

    @Test
    void withoutAcknowledgementsWhatWasSentCounts() {
        writes.accept(producer("0"));
        writes.accept(unanswered("0", 3, 100, 1));
        assertEquals(List.of(Set.of(3), 0L, 0L), List.of(writes.partitions(), writes.acknowledged(), writes.errors()));
        writes.accept(producer("1"));
        writes.accept(unanswered("1", 4, 100, 1));
        assertEquals(List.of(Set.of(3), 1L), List.of(writes.partitions(), writes.errors()));
        writes.accept(unanswered("0", 5, 100, 1));
        assertEquals(List.of(Set.of(3, 5), 1L), List.of(writes.partitions(), writes.errors()), "it asks for none");
        assertEquals("acks=0, not idempotent (x 1)", writes.settings().get(0).toString());
    }
}
