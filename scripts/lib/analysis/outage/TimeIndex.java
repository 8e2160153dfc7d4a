package scripts.lib.analysis.outage;

import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;

/** Searches a list that is sorted by time, so that a run with many faults isn't read again for each of them. */
final class TimeIndex {
    private TimeIndex() {}

    /** Returns the elements whose time is later than the given one. */
    static <T> List<T> after(List<T> sorted, long at, ToLongFunction<T> time) {
        int low = 0;
        for (int high = sorted.size(); low < high; ) {
            int middle = (low + high) >>> 1;
            if (time.applyAsLong(sorted.get(middle)) <= at) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return sorted.subList(low, sorted.size());
    }

    /** Returns the elements whose time is later than the first one, but not later than the second. */
    static <T> List<T> between(List<T> sorted, long from, long until, ToLongFunction<T> time) {
        List<T> later = after(sorted, from, time);
        return later.subList(0, later.size() - after(later, until, time).size());
    }

    /** Returns the last element whose time isn't later than the given one. */
    static <T> Optional<T> lastUntil(List<T> sorted, long at, ToLongFunction<T> time) {
        int count = sorted.size() - after(sorted, at, time).size();
        return count == 0 ? Optional.empty() : Optional.of(sorted.get(count - 1));
    }
}
