package scripts.lib.clients.perf;

import static org.junit.jupiter.api.Assertions.*;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import org.junit.jupiter.api.Test;

/** Checks what consumer-perf makes of known rebalances and records. */
class TopicRunTest {
    private static final TopicPartition ZERO = new TopicPartition("t", 0);
    private static final TopicPartition ONE = new TopicPartition("t", 1);
    private static final long START_MS = 1_000_000;

    // ---- Rebalances ----

    private final AtomicLong now = new AtomicLong(50);
    private final RebalanceClock clock = new RebalanceClock(now::get);

    private long rebalanceAt(long time) {
        now.set(time);
        return clock.nanosUntil(time);
    }

    @Test
    void aRebalanceLastsUntilThereArePartitionsAgain() {
        assertEquals(100, rebalanceAt(150), "one that has not ended counts as well");
        clock.onPartitionsAssigned(List.of());
        assertEquals(200, rebalanceAt(250), "it got no partition");
        clock.onPartitionsAssigned(List.of(ZERO, ONE));
        assertEquals(200, rebalanceAt(1000));
        clock.onPartitionsRevoked(List.of(ZERO, ONE));
        assertEquals(230, rebalanceAt(1030));
        clock.onPartitionsRevoked(List.of());
        clock.onPartitionsAssigned(List.of(ONE));
        assertEquals(230, rebalanceAt(9000));
    }

    @Test
    void whoKeepsPartitionsGoesOnReading() {
        clock.onPartitionsAssigned(List.of(ZERO, ONE));
        now.set(500);
        clock.onPartitionsRevoked(List.of(ONE));
        assertEquals(0, rebalanceAt(900));
        clock.onPartitionsLost(List.of(ZERO));
        assertEquals(100, rebalanceAt(1000));
        assertEquals(2, clock.partitions());
    }

    @Test
    void theRatesOfFetchingLeaveOutRebalances() {
        Consumption first = new Consumption(2_000_000_000L, 1_000_000_000L, 1000, 1 << 20);
        assertEquals("1.0000, 0.5000, 1000, 500.0000", first.amounts(first));
        assertEquals("1000, 1000, 1.0000, 1000.0000", first.times());
        Consumption second = new Consumption(3_000_000_000L, 1_000_000_000L, 1500, 3 << 19);
        assertEquals("1.5000, 0.5000, 1500, 500.0000", second.since(first).amounts(second));
        assertEquals("0, 1000, 0.5000, 500.0000", second.since(first).times());
        assertEquals("0, 0, 0.0000, 0.0000", Consumption.NONE.times(), "no time has passed");
    }

    @Test
    void aRebalanceAfterTheLastRecordIsNotPartOfTheRun() {
        TopicRun run = new TopicRun();
        MockConsumer<String, String> consumer = new MockConsumer<>("earliest");
        consumer.assign(List.of(ZERO));
        consumer.updateBeginningOffsets(Map.of(ZERO, 0L));
        consumer.addRecord(new ConsumerRecord<>("t", 0, 0, "key", "value"));
        run.onPartitionsAssigned(List.of(ZERO));
        run.read(consumer, 2, Duration.ofMillis(100), now -> {});
        Consumption before = run.whole();

        run.onPartitionsRevoked(List.of(ZERO));

        assertEquals(1, before.records());
        assertEquals(before, run.whole());
    }

    // ---- Records ----

    private final RecordCheck check = new RecordCheck(START_MS);

    private void poll(TopicPartition partition, long nowMs, long[]... offsetsAndTimes) {
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        for (long[] record : offsetsAndTimes) {
            records.add(new ConsumerRecord<>(
                    partition.topic(),
                    partition.partition(),
                    record[0],
                    record[1],
                    TimestampType.CREATE_TIME,
                    -1,
                    10,
                    null,
                    "0123456789",
                    new RecordHeaders(),
                    Optional.empty()));
        }
        check.add(new ConsumerRecords<>(Map.of(partition, records), Map.of()), nowMs);
    }

    @Test
    void anOffsetThatIsNotAboveTheOneBeforeIsOutOfOrder() {
        poll(ZERO, START_MS, new long[] {7, 0}, new long[] {9, 0});
        poll(ONE, START_MS, new long[] {3, 0});
        assertEquals(0, check.outOfOrder(), "partitions have offsets of their own, and gaps are legal");
        poll(ZERO, START_MS, new long[] {9, 0}, new long[] {10, 0}, new long[] {8, 0});
        assertEquals(2, check.outOfOrder());
        assertEquals(
                "offset 9 of t-0 arrived after offset 9",
                check.firstOutOfOrder().orElseThrow());
        assertEquals(List.of(6L, 60L), List.of(check.records(), check.bytes()));
    }

    @Test
    void afterARebalanceAPartitionMayBeginEarlier() {
        poll(ZERO, START_MS, new long[] {7, 0});
        check.forget(List.of(ZERO));
        poll(ZERO, START_MS, new long[] {5, 0});
        assertEquals(0, check.outOfOrder());
    }

    @Test
    void latencyIsThatOfRecordsWrittenDuringTheRun() {
        poll(ZERO, START_MS + 500, new long[] {0, START_MS - 1}, new long[] {1, START_MS}, new long[] {2, START_MS + 400
        });
        var latencies = check.takeLatencies();
        assertEquals(2, latencies.getTotalCount());
        assertEquals(100, latencies.getMinNonZeroValue() / 1000.0, 1);
        assertEquals(500, latencies.getMaxValue() / 1000.0, 1);
        poll(ZERO, START_MS + 500, new long[] {3, START_MS + 500});
        assertEquals(1, check.takeLatencies().getTotalCount());
        assertEquals(List.of(3L, 0L), List.of(check.allLatencies().getTotalCount(), check.aheadMs()));
    }

    @Test
    void aRecordFromTheFutureShowsThatThereAreTwoClocks() {
        poll(ZERO, START_MS + 500, new long[] {0, START_MS + 800}, new long[] {1, START_MS + 600});
        assertEquals(300, check.aheadMs());
    }
}
