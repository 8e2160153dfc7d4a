package scripts.lib.experiments.matrix;

import static org.junit.jupiter.api.Assertions.*;

import java.util.*;
import org.junit.jupiter.api.Test;

/** How long programs waited, and whether their records are in order, by logs and words that are known. */
class ProgramHistoryTest {
    /** The leader of partition 2 was broken in the tenth second, all was well in the 30th, and the end in the 40th. */
    private static final ProgramHistory.Moments MOMENTS = new ProgramHistory.Moments(2, 10_000, 30_000, 40_000);

    /** Returns what comes of records that were said to be stored each second, one in each partition. */
    private static ProgramHistory.Result result(int... missingSeconds) {
        ProgramHistory history = new ProgramHistory();
        Map<String, Long> said = new LinkedHashMap<>();
        Set<Integer> missing = new HashSet<>();
        for (int second : missingSeconds) {
            missing.add(second);
        }
        for (int n = 0; n < 3 * 40; n++) {
            int second = n / 3 + 1;
            boolean isMissing = n % 3 == 2 && missing.contains(second);
            if (isMissing) {
                continue;
            }
            history.record(n % 3, "order-" + n);
            said.put("order-" + n, 1000L * second);
        }
        return history.result(said, MOMENTS);
    }

    @Test
    void aProgramThatGoesOnIsBackAndInOrder() {
        assertEquals(new ProgramHistory.Result(0L, 1000, true), result());
    }

    @Test
    void theSilenceIsThatOfThePartitionThatWaitedLongest() {
        assertEquals(new ProgramHistory.Result(0L, 6000, true), result(12, 13, 14, 15, 16));
        assertEquals(1000, result(3, 4, 5).silenceMs(), "what was before the fault does not count");
    }

    @Test
    void aProgramThatNeverWritesToAPartitionAgainIsNotBack() {
        int[] rest = new int[30];
        Arrays.setAll(rest, i -> 11 + i);
        assertEquals(new ProgramHistory.Result(0L, 30_000, false), result(rest));
    }

    /** Else a client that loses records would seem to have waited while it lost them. */
    @Test
    void aRecordThatIsNowhereWasTakenByTheBrokenLeader() {
        ProgramHistory history = new ProgramHistory();
        history.record(2, "1");
        Map<String, Long> said = new LinkedHashMap<>();
        for (int second = 1; second <= 40; second++) {
            said.put("" + second, 1000L * second);
        }
        assertEquals(new ProgramHistory.Result(0L, 1000, true), history.result(said, MOMENTS));
    }

    private static Long reordered(String... ids) {
        ProgramHistory history = new ProgramHistory();
        for (String id : ids) {
            history.record(0, id);
        }
        return history.result(Map.of(), MOMENTS).reordered();
    }

    @Test
    void aRecordIsOutOfOrderBehindOneThatWasSentLater() {
        assertEquals(2, reordered("a1", "a2", "a5", "a3", "a4", "a6"));
        assertEquals(0, reordered("a1", "a2", "a3", "a1", "a2"), "copies are counted elsewhere");
    }

    @Test
    void idsWithoutAnOrderProveNothing() {
        assertNull(reordered("b1", "a2", "a1"));
        assertNull(reordered("9314", "211", "8113", "17", "40", "3"));
        assertNull(reordered("x", "y"));
    }

    @Test
    void aProgramThatSaidNothingIsSilentToTheEnd() {
        assertEquals(new ProgramHistory.Result(null, 30_000, false), new ProgramHistory().result(Map.of(), MOMENTS));
    }
}
