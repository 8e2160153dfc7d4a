package scripts.lib.experiments.matrix;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests how write stalls and out-of-order records are derived from a topic and a program's reported records. */
class ProgramHistoryTest {
    private static final int PARTITIONS = 3;
    private static final int FAULTED_PARTITION = 2;
    private static final int RUN_SECONDS = 40;

    /** The fault starts at 10 s, the cluster has recovered at 30 s, and the program stops at 40 s. */
    private static final ProgramHistory.Timeline TIMELINE =
            new ProgramHistory.Timeline(FAULTED_PARTITION, 10_000, 30_000, 40_000);

    @Test
    void uninterruptedProgramHasResumedAndIsInOrder() {
        assertEquals(new ProgramHistory.Result(0L, 1000, true), resultWithStalledSeconds());
    }

    @Test
    void reportsLongestStallOfAnyPartition() {
        assertEquals(new ProgramHistory.Result(0L, 6000, true), resultWithStalledSeconds(12, 13, 14, 15, 16));
        assertEquals(1000, resultWithStalledSeconds(3, 4, 5).longestStallMs(), "stalls before the fault don't count");
    }

    @Test
    void programThatAbandonsAPartitionHasNotResumed() {
        int[] secondsAfterFault = IntStream.rangeClosed(11, RUN_SECONDS).toArray();

        assertEquals(new ProgramHistory.Result(0L, 30_000, false), resultWithStalledSeconds(secondsAfterFault));
    }

    /** Otherwise, a client that loses records would also appear to have stalled during that time. */
    @Test
    void assignsLostRecordsToFaultedPartition() {
        ProgramHistory history = new ProgramHistory();
        history.addRecord(FAULTED_PARTITION, "1");
        Map<String, Long> reportTimesMs = new LinkedHashMap<>();
        for (int second = 1; second <= RUN_SECONDS; second++) {
            reportTimesMs.put(String.valueOf(second), 1000L * second);
        }

        assertEquals(new ProgramHistory.Result(0L, 1000, true), history.result(reportTimesMs, TIMELINE));
    }

    @Test
    void countsRecordsThatFollowAHigherSequenceNumber() {
        assertEquals(2, countReordered("a1", "a2", "a5", "a3", "a4", "a6"));
        assertEquals(0, countReordered("a1", "a2", "a3", "a1", "a2"), "duplicates are counted separately");
    }

    @Test
    void orderIsUnknownIfIdsDoNotFormASequence() {
        assertNull(countReordered("b1", "a2", "a1"));
        assertNull(countReordered("9314", "211", "8113", "17", "40", "3"));
        assertNull(countReordered("x", "y"));
    }

    @Test
    void programWithoutReportedRecordsStallsUntilItStops() {
        assertEquals(new ProgramHistory.Result(null, 30_000, false), new ProgramHistory().result(Map.of(), TIMELINE));
    }

    /** Simulates one record per second and partition, but omits the faulted partition's records in these seconds. */
    private static ProgramHistory.Result resultWithStalledSeconds(int... seconds) {
        List<Integer> stalledSeconds = IntStream.of(seconds).boxed().toList();
        ProgramHistory history = new ProgramHistory();
        Map<String, Long> reportTimesMs = new LinkedHashMap<>();

        for (int sequence = 0; sequence < PARTITIONS * RUN_SECONDS; sequence++) {
            int partition = sequence % PARTITIONS;
            int second = sequence / PARTITIONS + 1;
            if (partition == FAULTED_PARTITION && stalledSeconds.contains(second)) {
                continue;
            }
            history.addRecord(partition, "order-" + sequence);
            reportTimesMs.put("order-" + sequence, 1000L * second);
        }
        return history.result(reportTimesMs, TIMELINE);
    }

    private static Long countReordered(String... ids) {
        ProgramHistory history = new ProgramHistory();
        for (String id : ids) {
            history.addRecord(0, id);
        }
        return history.result(Map.of(), TIMELINE).reordered();
    }
}
