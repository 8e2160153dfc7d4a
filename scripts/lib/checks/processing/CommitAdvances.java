package scripts.lib.checks.processing;

import java.util.*;

/** The commits of a partition that were beyond all earlier ones, in 16 bytes each: there may be one for each record. */
final class CommitAdvances {
    private static final int FILE_BITS = 16;

    private long[] offsets = {};
    private long[] lines = {};
    private int count;

    void add(ProcessedRange.Line line, long offset) {
        if (count > 0 && offset <= offsets[count - 1]) {
            return;
        }
        if (count == offsets.length) {
            int length = Math.max(4, count + count / 4);
            offsets = Arrays.copyOf(offsets, length);
            lines = Arrays.copyOf(lines, length);
        }
        offsets[count] = offset;
        lines[count++] = (long) line.number() << FILE_BITS | line.file();
    }

    /** Returns where the first commit past an offset stands. */
    Optional<ProcessedRange.Line> past(long offset) {
        int found = Arrays.binarySearch(offsets, 0, count, offset + 1);
        int index = found < 0 ? -found - 1 : found;
        if (index == count) {
            return Optional.empty();
        }
        int file = (int) (lines[index] & (1 << FILE_BITS) - 1);
        return Optional.of(new ProcessedRange.Line((int) (lines[index] >> FILE_BITS), file));
    }
}
