package scripts.lib.checks.processing;

import java.util.*;
import java.util.function.Predicate;

/**
 * What was processed of a partition. A member that works slowly notes its records one by one: those that follow each
 * other take 12 bytes each.
 */
final class ProcessedRanges {
    /** A range, and further ones of a record each that the same member processed next. */
    private static final class Run {
        private final ProcessedRange first;
        private long[] hashes = {};
        private int[] lines = {};
        private int further;

        Run(ProcessedRange first) {
            this.first = first;
        }

        boolean continuesWith(ProcessedRange range) {
            ProcessedRange.Span span = range.span();
            return span.records() == 1
                    && span.first() == first.span().last() + further + 1
                    && span.epoch() == first.span().epoch()
                    && range.member().equals(first.member())
                    && range.line().file() == first.line().file()
                    && first.batch() == null
                    && range.batch() == null;
        }

        void add(ProcessedRange range) {
            if (further == hashes.length) {
                int length = Math.max(4, further + further / 4);
                hashes = Arrays.copyOf(hashes, length);
                lines = Arrays.copyOf(lines, length);
            }
            hashes[further] = range.span().hash();
            lines[further++] = range.line().number();
        }

        ProcessedRange get(int index) {
            if (index == 0) {
                return first;
            }
            long offset = first.span().last() + index;
            var span = new ProcessedRange.Span(offset, offset, first.span().epoch(), hashes[index - 1]);
            var line = new ProcessedRange.Line(lines[index - 1], first.line().file());
            return new ProcessedRange(first.member(), line, span, null);
        }
    }

    /** A place in a run. */
    private static final class Cursor {
        private final Run run;
        private int index;
        private ProcessedRange range;

        Cursor(Run run) {
            this.run = run;
            range = run.first;
        }

        long offset() {
            return range.span().first();
        }

        boolean advance() {
            if (index == run.further) {
                return false;
            }
            range = run.get(++index);
            return true;
        }
    }

    private final List<Run> runs = new ArrayList<>();

    void add(ProcessedRange range) {
        Run last = runs.isEmpty() ? null : runs.get(runs.size() - 1);
        if (last != null && last.continuesWith(range)) {
            last.add(range);
        } else {
            runs.add(new Run(range));
        }
    }

    /** Returns the ranges in the order of their first offsets, without those of batches that were aborted. */
    Iterator<ProcessedRange> inOrder(Predicate<String> isAborted) {
        PriorityQueue<Cursor> cursors = new PriorityQueue<>(Comparator.comparingLong(Cursor::offset)
                .thenComparingInt(c -> c.range.line().number()));
        runs.stream()
                .filter(run -> run.first.batch() == null || !isAborted.test(run.first.batch()))
                .forEach(run -> cursors.add(new Cursor(run)));
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return !cursors.isEmpty();
            }

            @Override
            public ProcessedRange next() {
                Cursor cursor = cursors.remove();
                ProcessedRange range = cursor.range;
                if (cursor.advance()) {
                    cursors.add(cursor);
                }
                return range;
            }
        };
    }
}
