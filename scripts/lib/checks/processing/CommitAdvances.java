package scripts.lib.checks.processing;

import java.util.Arrays;
import java.util.Optional;

/**
 * The commits that advanced a partition's offset beyond all earlier commits. A group may commit after every record, so
 * the commits are stored in primitive arrays at 16 bytes each.
 */
final class CommitAdvances {
    /** A packed line holds the file index in its low bits and the line number in the remaining bits. */
    private static final int FILE_BITS = 16;

    private static final int FILE_MASK = (1 << FILE_BITS) - 1;
    private static final int MIN_CAPACITY = 4;

    private long[] offsets = {};
    private long[] packedLines = {};
    private int count;

    /** Adds a commit, unless an earlier commit has the same or a higher offset. */
    void add(ProcessedRange.Line line, long offset) {
        if (count > 0 && offset <= offsets[count - 1]) {
            return;
        }

        if (count == offsets.length) {
            int capacity = Math.max(MIN_CAPACITY, count + count / 4);
            offsets = Arrays.copyOf(offsets, capacity);
            packedLines = Arrays.copyOf(packedLines, capacity);
        }

        offsets[count] = offset;
        packedLines[count] = ((long) line.number() << FILE_BITS) | line.file();
        count++;
    }

    /** Returns the ledger line of the first commit past the offset. */
    Optional<ProcessedRange.Line> firstCommitPast(long offset) {
        int searchResult = Arrays.binarySearch(offsets, 0, count, offset + 1);
        int index = searchResult < 0 ? -searchResult - 1 : searchResult;
        if (index == count) {
            return Optional.empty();
        }

        int lineNumber = (int) (packedLines[index] >> FILE_BITS);
        int file = (int) (packedLines[index] & FILE_MASK);
        return Optional.of(new ProcessedRange.Line(lineNumber, file));
    }
}
