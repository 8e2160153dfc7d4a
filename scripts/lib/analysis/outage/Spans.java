package scripts.lib.analysis.outage;

import static scripts.lib.faults.timeline.FaultTimeline.NEVER;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The union of many times in which something happened. There may be millions, so they get no objects. */
final class Spans {
    private long[] starts = new long[4];
    private long[] ends = new long[4];
    private int count;
    private boolean isMerged = true;

    void add(long from, long to) {
        if (count == starts.length) {
            starts = Arrays.copyOf(starts, 2 * count);
            ends = Arrays.copyOf(ends, 2 * count);
        }

        starts[count] = from;
        ends[count++] = to;
        isMerged = false;
    }

    /** The union doesn't depend on which end belongs to which start, so both are sorted separately. */
    private void merge() {
        if (isMerged) {
            return;
        }

        Arrays.sort(starts, 0, count);
        Arrays.sort(ends, 0, count);
        int last = 0;
        for (int i = 1; i < count; i++) {
            if (starts[i] > ends[last]) {
                starts[++last] = starts[i];
            }
            ends[last] = ends[i];
        }

        count = last + 1;
        isMerged = true;
    }

    /** Returns the index of the first span that ends at this time or later. */
    private int indexAt(long at) {
        merge();
        int found = Arrays.binarySearch(ends, 0, count, at);
        return found >= 0 ? found : -found - 1;
    }

    /** Returns the first covered time from this one on, or {@code NEVER}. */
    long next(long at) {
        int index = indexAt(at);
        return index == count ? NEVER : Math.max(at, starts[index]);
    }

    /** Returns the last covered time up to this one, or Long.MIN_VALUE. */
    long previous(long at) {
        int index = indexAt(at);
        if (index < count && starts[index] <= at) {
            return at;
        }

        return index == 0 ? Long.MIN_VALUE : ends[index - 1];
    }

    boolean hasAny(long from, long to) {
        return next(from) < to;
    }

    /**
     * Returns the uncovered times that begin between two moments. The last one ends at {@code NEVER} if nothing
     * follows.
     */
    List<Wait> holes(long from, long until) {
        List<Wait> holes = new ArrayList<>();
        long start = from;
        for (int i = indexAt(from); start < until; i++) {
            long end = i < count ? starts[i] : NEVER;
            if (end > start) {
                holes.add(new Wait(start, end, end != NEVER));
            }
            start = i < count ? ends[i] : NEVER;
        }

        return holes;
    }

    int count() {
        merge();
        return count;
    }

    long totalLength() {
        merge();
        long total = 0;
        for (int i = 0; i < count; i++) {
            total += ends[i] - starts[i];
        }

        return total;
    }
}
