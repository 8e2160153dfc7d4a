package scripts.lib.core.util;

import java.util.*;

/** Offsets, as ranges that neither overlap nor adjoin. */
public final class OffsetRanges {
    private final NavigableMap<Long, Long> lastByFirst = new TreeMap<>();
    private long count;

    /** Offsets from the first to the last. */
    public record Range(long first, long last) {
        public long count() {
            return last - first + 1;
        }
    }

    /** Adds a range, and merges it with those that it overlaps or adjoins. @return how many offsets are new */
    public long add(Range range) {
        long before = count;
        long first = range.first;
        long last = range.last;
        Map.Entry<Long, Long> lower = lastByFirst.floorEntry(first);
        if (lower != null && lower.getValue() >= first - 1) {
            first = lower.getKey();
            last = Math.max(last, lower.getValue());
            count -= lower.getValue() - lower.getKey() + 1;
        }
        Map.Entry<Long, Long> next = lastByFirst.higherEntry(first);
        while (next != null && next.getKey() <= last + 1) {
            last = Math.max(last, next.getValue());
            count -= next.getValue() - next.getKey() + 1;
            lastByFirst.remove(next.getKey());
            next = lastByFirst.higherEntry(first);
        }
        lastByFirst.put(first, last);
        count += last - first + 1;
        return count - before;
    }

    public void addAll(OffsetRanges others) {
        others.lastByFirst.forEach((first, last) -> add(new Range(first, last)));
    }

    /** Returns how many offsets there are. */
    public long count() {
        return count;
    }

    public boolean isEmpty() {
        return lastByFirst.isEmpty();
    }

    public long first() {
        return lastByFirst.firstKey();
    }

    public long last() {
        return lastByFirst.lastEntry().getValue();
    }

    public boolean contains(long offset) {
        Map.Entry<Long, Long> range = lastByFirst.floorEntry(offset);
        return range != null && offset <= range.getValue();
    }

    /** Returns the first range from an offset on that is before an end, cut to these; null if there is none. */
    public Range firstBetween(long from, long end) {
        if (from >= end) return null;
        Map.Entry<Long, Long> range = lastByFirst.floorEntry(from);
        if (range == null || range.getValue() < from) range = lastByFirst.ceilingEntry(from);
        if (range == null || range.getKey() >= end) return null;
        return new Range(Math.max(from, range.getKey()), Math.min(end - 1, range.getValue()));
    }

    /** Returns the offsets that are not among others. */
    public OffsetRanges without(OffsetRanges others) {
        OffsetRanges rest = new OffsetRanges();
        lastByFirst.forEach((first, last) -> {
            long next = first;
            for (Range other = others.firstBetween(next, last + 1);
                    other != null;
                    other = others.firstBetween(next, last + 1)) {
                if (other.first > next) rest.add(new Range(next, other.first - 1));
                next = other.last + 1;
            }
            if (next <= last) rest.add(new Range(next, last));
        });
        return rest;
    }
}
