package scripts.lib.checks.processing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.checks.processing.ProcessedRange.Line;
import scripts.lib.checks.processing.ProcessedRange.Span;

/** A possible loss excuses a group that goes back, so it must not extend to intact offsets. */
class PossibleLossTest {
    private static final int UNKNOWN_EPOCH = -1;
    private static final int LOG_END = 20;

    private final List<ProcessedRange> credited = new ArrayList<>();

    /** The hash of this range matches no records in the log. */
    private static ProcessedRange range(int line, long first, long last, int epoch) {
        return new ProcessedRange("m-1", new Line(line, 0), new Span(first, last, epoch, 4711), null);
    }

    /** Reads a log that has only transaction markers after its records. */
    private LogSweep sweep(int records, int epoch, ProcessedRange... ranges) {
        LogSweep.Judge judge = (offset, recordEpoch, key, processing) -> credited.addAll(processing.by());
        var sweep = new LogSweep(List.of(ranges).iterator(), 0, false, judge);
        for (int offset = 0; offset < records; offset++) {
            sweep.record(offset, epoch, new byte[] {1}, offset);
        }
        sweep.end(LOG_END, false, UNKNOWN_EPOCH);
        return sweep;
    }

    private static List<String> findings(LogSweep sweep) {
        return sweep.findings().stream()
                .map(finding -> finding.records() + " " + finding.anomaly().name())
                .toList();
    }

    @ParameterizedTest
    @CsvSource({"0, 4, false", "0, 5, true", "9, 12, true", "10, 19, false", "10, 20, true"})
    void onlyReplacedAndUnreadOffsetsMayBeLost(long first, long last, boolean mayBeLost) {
        LogSweep sweep = sweep(LOG_END, 1, range(1, 5, 9, 0));

        assertEquals(List.of("5 LOST_SINCE"), findings(sweep));
        assertEquals(mayBeLost, sweep.mayHaveLost(first, last, 1));
    }

    @ParameterizedTest
    @CsvSource({"-1, false", "0, true", "1, false"})
    void aLaterEpochInTheLogShowsALoss(int processedEpoch, boolean mayBeLost) {
        assertEquals(mayBeLost, sweep(LOG_END, 1).mayHaveLost(5, 9, processedEpoch));
    }

    @Test
    void recordsAreLostIfAnUncleanElectionRestoresAnEarlierEpoch() {
        assertEquals(List.of("5 LOST_SINCE"), findings(sweep(LOG_END, 0, range(1, 5, 9, 1))));
    }

    @Test
    void aPhantomIsNotALoss() {
        LogSweep sweep = sweep(LOG_END, 0, range(1, 5, 9, 0));

        assertEquals(List.of("5 PHANTOM"), findings(sweep));
        assertFalse(sweep.mayHaveLost(5, 9, 0));
    }

    @Test
    void anUnexplainedGapAtTheEndPutsAllLaterOffsetsInDoubt() {
        LogSweep sweep = sweep(5, 0, range(1, 5, 9, 0));

        assertEquals(List.of(), findings(sweep));
        assertTrue(sweep.isEndUnclear());
        assertTrue(sweep.mayHaveLost(12, 15, 0));
        assertFalse(sweep.mayHaveLost(0, 4, 0));
    }

    @Test
    void aGapBeforeTheLastRecordOfTheSameEpochIsAPhantom() {
        var sweep = new LogSweep(List.of(range(1, 0, 1, 0)).iterator(), 0, false, (offset, epoch, key, by) -> {});
        sweep.record(1, 0, new byte[] {1}, 1);
        sweep.end(2, false, 0);

        assertEquals(List.of("2 PHANTOM"), findings(sweep));
    }

    @Test
    void withoutEpochsTheLatestLedgerLineGetsTheRecord() {
        ProcessedRange earlier = range(1, 1, 1, UNKNOWN_EPOCH);
        ProcessedRange later = range(2, 0, 1, UNKNOWN_EPOCH);

        sweep(LOG_END, 0, later, earlier);

        assertEquals(List.of(later, later), credited);
    }

    @Test
    void withoutEpochsRangesThatDifferFromTheLogDoNotProveRepeatedProcessing() {
        ProcessedRange earlier = range(1, 0, 2, UNKNOWN_EPOCH);
        ProcessedRange later = range(2, 0, 2, UNKNOWN_EPOCH);

        sweep(LOG_END, 0, earlier, later);

        assertEquals(List.of(later, later, later), credited);
    }
}
