package scripts.lib.checks.processing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import scripts.lib.checks.processing.ProcessedRange.Line;
import scripts.lib.checks.processing.ProcessedRange.Span;

/** The compact storage must return exactly the ranges that were added. */
class ProcessedRangesTest {
    private static ProcessedRange single(int line, long offset) {
        return new ProcessedRange("m-1", new Line(line, 1), new Span(offset, offset, 2, 100L + line), null);
    }

    private static List<ProcessedRange> stored(List<ProcessedRange> added) {
        var ranges = new ProcessedRanges();
        added.forEach(ranges::add);

        List<ProcessedRange> result = new ArrayList<>();
        ranges.inOrder(batch -> false).forEachRemaining(result::add);
        return result;
    }

    @Test
    void consecutiveRecordsKeepTheirLinesAndHashes() {
        List<ProcessedRange> added = new ArrayList<>();
        added.add(new ProcessedRange("m-1", new Line(1, 1), new Span(0, 4, 2, 7), null));
        for (int offset = 5; offset < 30; offset++) {
            added.add(single(2 * offset, offset));
        }

        assertEquals(added, stored(added));
    }

    @Test
    void aRangeKeepsEveryDifferenceFromItsNeighbors() {
        var line = new Line(2, 1);
        var span = new Span(6, 6, 2, 7);
        List<ProcessedRange> variants = List.of(
                new ProcessedRange("m-2", line, span, null),
                new ProcessedRange("m-1", new Line(2, 0), span, null),
                new ProcessedRange("m-1", line, new Span(6, 7, 2, 7), null),
                new ProcessedRange("m-1", line, new Span(7, 7, 2, 7), null),
                new ProcessedRange("m-1", line, new Span(6, 6, 3, 7), null),
                new ProcessedRange("m-1", line, span, "m-1:1"));

        for (ProcessedRange variant : variants) {
            List<ProcessedRange> added = List.of(single(1, 5), variant, single(3, 7));
            assertEquals(added, stored(added));
        }
    }

    @Test
    void repeatedRecordsAreSortedByOffsetAndThenByLine() {
        assertEquals(
                List.of(single(5, 4), single(1, 5), single(3, 5), single(6, 5), single(2, 6), single(4, 6)),
                stored(List.of(single(1, 5), single(2, 6), single(3, 5), single(4, 6), single(5, 4), single(6, 5))));
    }

    @Test
    void anAbortedBatchDoesNotHideTheNextRecord() {
        var ranges = new ProcessedRanges();
        ranges.add(new ProcessedRange("m-1", new Line(1, 1), new Span(5, 5, 2, 7), "m-1:1"));
        ranges.add(single(2, 6));

        List<ProcessedRange> remaining = new ArrayList<>();
        ranges.inOrder("m-1:1"::equals).forEachRemaining(remaining::add);

        assertEquals(List.of(single(2, 6)), remaining);
    }
}
