package scripts.lib.clients.witness;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/**
 * Merges consecutive offset ranges of one partition, so that the ledger needs few lines. A consumer that reads
 * sequentially needs only one range. Several ranges stay open because several consumers may share a client ID.
 */
final class GrowingRanges {
    /** Writes a range to the ledger. The end offset is exclusive. */
    interface Writer {
        void write(long startOffset, long endOffset);
    }

    private static final int MAX_OPEN_RANGES = 8;

    private static final class Range {
        private long startOffset;
        private long endOffset;
        private boolean wasWritten;

        Range(long offset) {
            startOffset = offset;
            endOffset = offset;
        }

        /** Writes the part that hasn't been written yet. A new range is written even if it is empty. */
        void flush(Writer writer) {
            if (!wasWritten || endOffset > startOffset) {
                writer.write(startOffset, endOffset);
            }
            wasWritten = true;
            startOffset = endOffset;
        }
    }

    private final Deque<Range> ranges = new ArrayDeque<>();
    private final Writer writer;

    GrowingRanges(Writer writer) {
        this.writer = writer;
    }

    /** Opens an empty range at the offset, unless a range already ends there. Returns true if it opened a range. */
    boolean openIfAbsent(long offset) {
        if (endingAt(offset).isPresent()) {
            return false;
        }

        if (ranges.size() == MAX_OPEN_RANGES) {
            ranges.removeFirst().flush(writer);
        }
        ranges.add(new Range(offset));
        return true;
    }

    /** Adds the offsets from {@code startOffset} (inclusive) to {@code endOffset} (exclusive). */
    void add(long startOffset, long endOffset) {
        openIfAbsent(startOffset);
        endingAt(startOffset).orElseThrow().endOffset = Math.max(startOffset, endOffset);
    }

    private Optional<Range> endingAt(long offset) {
        return ranges.stream().filter(range -> range.endOffset == offset).findFirst();
    }

    /** Writes the offsets that were added since the previous flush. */
    void flush() {
        ranges.forEach(range -> range.flush(writer));
    }
}
