package scripts.lib.checks.processing;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Predicate;

/**
 * Stores the processed ranges of one partition. A slow member writes a separate ledger line for each record, so
 * consecutive single-record ranges are stored in primitive arrays at 12 bytes each.
 */
final class ProcessedRanges {
    private static final int MIN_CAPACITY = 4;

    /** One range, followed by a tail of single-record ranges that the same member processed next. */
    private static final class Run {
        private final ProcessedRange first;
        private long[] tailHashes = {};
        private int[] tailLineNumbers = {};
        private int tailLength;

        Run(ProcessedRange first) {
            this.first = first;
        }

        boolean canAppend(ProcessedRange range) {
            ProcessedRange.Span span = range.span();
            return span.recordCount() == 1
                    && span.first() == first.span().last() + tailLength + 1
                    && span.epoch() == first.span().epoch()
                    && range.member().equals(first.member())
                    && range.line().file() == first.line().file()
                    && first.batch() == null
                    && range.batch() == null;
        }

        void append(ProcessedRange range) {
            if (tailLength == tailHashes.length) {
                int capacity = Math.max(MIN_CAPACITY, tailLength + tailLength / 4);
                tailHashes = Arrays.copyOf(tailHashes, capacity);
                tailLineNumbers = Arrays.copyOf(tailLineNumbers, capacity);
            }

            tailHashes[tailLength] = range.span().hash();
            tailLineNumbers[tailLength] = range.line().number();
            tailLength++;
        }

        /** Reconstructs a range of the tail. The index starts at 1. */
        ProcessedRange tailRange(int index) {
            long offset = first.span().last() + index;
            var span = new ProcessedRange.Span(offset, offset, first.span().epoch(), tailHashes[index - 1]);
            var line = new ProcessedRange.Line(
                    tailLineNumbers[index - 1], first.line().file());
            return new ProcessedRange(first.member(), line, span, null);
        }
    }

    /** Steps through the ranges of one run. */
    private static final class Cursor {
        private final Run run;
        private int index;
        private ProcessedRange range;

        Cursor(Run run) {
            this.run = run;
            this.range = run.first;
        }

        long offset() {
            return range.span().first();
        }

        int lineNumber() {
            return range.line().number();
        }

        /** Moves to the next range. Returns false at the end of the run. */
        boolean advance() {
            if (index == run.tailLength) {
                return false;
            }
            index++;
            range = run.tailRange(index);
            return true;
        }
    }

    private final List<Run> runs = new ArrayList<>();

    void add(ProcessedRange range) {
        Run lastRun = runs.isEmpty() ? null : runs.getLast();
        if (lastRun != null && lastRun.canAppend(range)) {
            lastRun.append(range);
        } else {
            runs.add(new Run(range));
        }
    }

    /** Returns the ranges sorted by first offset and then by ledger line, omitting the ranges of aborted batches. */
    Iterator<ProcessedRange> inOrder(Predicate<String> isAborted) {
        PriorityQueue<Cursor> cursors =
                new PriorityQueue<>(Comparator.comparingLong(Cursor::offset).thenComparingInt(Cursor::lineNumber));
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
