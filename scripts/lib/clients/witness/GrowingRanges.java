package scripts.lib.clients.witness;

import java.util.*;

/**
 * Ranges of offsets that grow at their ends. One is enough for a consumer that goes on where it was; there are a few,
 * because several consumers of a partition may have one name.
 */
final class GrowingRanges {
    /** Takes a range that is to be written down. @param next the offset after its last */
    interface Writer {
        void write(long first, long next);
    }

    private static final int MOST = 8;

    private static final class Range {
        private long first;
        private long next;
        private boolean isWritten;

        Range(long offset) {
            first = offset;
            next = offset;
        }

        void write(Writer writer) {
            if (!isWritten || next > first) {
                writer.write(first, next);
            }
            isWritten = true;
            first = next;
        }
    }

    private final Deque<Range> ranges = new ArrayDeque<>();
    private final Writer writer;

    GrowingRanges(Writer writer) {
        this.writer = writer;
    }

    /** Returns whether a range ended at an offset already; else one begins there. */
    boolean isContinuedAt(long offset) {
        for (Range range : ranges) {
            if (range.next == offset) {
                return true;
            }
        }
        if (ranges.size() == MOST) {
            ranges.removeFirst().write(writer);
        }
        ranges.add(new Range(offset));
        return false;
    }

    /** Adds the offsets from one on that are before another. */
    void add(long first, long next) {
        isContinuedAt(first);
        for (Range range : ranges) {
            if (range.next != first) {
                continue;
            }
            range.next = Math.max(first, next);
            return;
        }
    }

    /** Writes what has been added since the last time. */
    void write() {
        ranges.forEach(range -> range.write(writer));
    }
}
