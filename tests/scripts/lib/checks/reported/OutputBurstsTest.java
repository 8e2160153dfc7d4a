package scripts.lib.checks.reported;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the limits within which bursts of lines show that a program flushes before each commit. */
class OutputBurstsTest {
    private static final int BLOCK_BYTES = 4096;

    private final OutputBursts bursts = new OutputBursts();

    private boolean areInStep(long commitIntervalMs) {
        var commitsMs = LongStream.range(0, 10)
                .map(commit -> commit * commitIntervalMs)
                .boxed()
                .toList();
        return bursts.areInStepWith(new TreeSet<>(commitsMs), BLOCK_BYTES);
    }

    @ParameterizedTest
    @CsvSource({
        "1000, 801 1801 2801 3801, true",
        "1000, 800 1800 2800 3800, false", // The lines come too early.
        "1000, 1020 2020 3020 4020, true", // The reader is slightly late.
        "200, 199 399 599 799, true",
        "199, 397 596 795 994, false", // The commits are too frequent.
        "1000, 999 2999 4999 6999, false", // A buffer may overflow before every second commit.
        "1000, 999 1999 2999 3999 4999 5999 6500 7500, false" // A quarter of the bursts precede no commit.
    })
    void mostBurstsMustDirectlyPrecedeACommit(long commitIntervalMs, String timesMs, boolean expected) {
        Stream.of(timesMs.split(" ")).map(Long::valueOf).forEach(timeMs -> bursts.addRead(timeMs, timeMs, 10, true));

        assertEquals(expected, areInStep(commitIntervalMs));
    }

    @ParameterizedTest
    @CsvSource({"100, true", "2048, false"})
    void addsUpTheReadsOfOneBurst(int bytesPerRead, boolean expected) {
        for (long timeMs = 950; timeMs < 5000; timeMs += 1000) {
            bursts.addRead(timeMs, timeMs, bytesPerRead, false);
            bursts.addRead(timeMs + 30, timeMs + 30, bytesPerRead, true);
        }

        assertEquals(expected, areInStep(1000));
    }
}
