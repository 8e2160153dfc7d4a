package scripts.lib.steps.perftest;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which waits perf reports as stalls. */
class StallsTest {
    private static final long MS = 1_000_000;

    private final Stalls stalls = new Stalls("t", 2);

    private List<String> found() {
        return stalls.found.stream()
                .map(stall -> stall.partition() + ": " + stall.fromNanos() / MS + "-" + stall.toNanos() / MS
                        + (stall.hasEnded() ? "" : "+"))
                .toList();
    }

    @Test
    void onePartitionStallsWhileAnotherContinues() {
        for (long ms = 0; ms < 3_000; ms += 100) {
            stalls.acknowledged(0, ms * MS, (ms + 5) * MS);
        }
        stalls.acknowledged(1, 500 * MS, 3_000 * MS);
        stalls.acknowledged(1, 600 * MS, 3_000 * MS);

        assertEquals(List.of("1: 500-3000"), found());
    }

    @Test
    void idleTimeIsNoStall() {
        stalls.acknowledged(0, 0, 5 * MS);
        stalls.acknowledged(0, 9_000 * MS, 9_005 * MS);
        stalls.finish(20_000 * MS);

        assertEquals(List.of(), found());
    }

    @Test
    void aStallOutlastsItsExpiredRecords() {
        stalls.unanswered(0, 100 * MS);
        stalls.unanswered(1, 200 * MS);
        stalls.acknowledged(0, 4_000 * MS, 4_005 * MS);
        stalls.finish(5_000 * MS);

        assertEquals(List.of("-1: 100-4005", "0: 100-4005", "1: 200-5000+"), found());
    }
}
