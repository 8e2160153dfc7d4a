package scripts.lib.analysis.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.LongToDoubleFunction;
import java.util.stream.IntStream;

/**
 * Counts values, with their sum and maximum, in time bins of one width. When more bins are needed than there may be,
 * the width doubles, so that memory has a limit, whatever the times and their order.
 */
final class TimeBins {
    private static final int MOST = 4_096;

    private static final class Bin {
        private long count;
        private long sum;
        private long max;

        private void add(long addedCount, long addedSum, long addedMax) {
            count += addedCount;
            sum += addedSum;
            max = Math.max(max, addedMax);
        }
    }

    private long width;
    private long first;
    private List<Bin> bins = new ArrayList<>();

    TimeBins(long widthUs) {
        width = widthUs;
    }

    long widthUs() {
        return width;
    }

    /** Returns when the first bin begins. */
    long fromUs() {
        return first * width;
    }

    /** Returns how much each bin has counted. */
    long[] counts() {
        return bins.stream().mapToLong(bin -> bin.count).toArray();
    }

    void add(long us, long value) {
        binOf(us).add(1, value, value);
    }

    /** Counts what happened several times at once and has no value. */
    void count(long us, long times) {
        binOf(us).count += times;
    }

    private Bin binOf(long us) {
        if (bins.isEmpty()) {
            first = Math.floorDiv(us, width);
        }
        while (binsTo(Math.floorDiv(us, width)) > MOST) doubleWidth();

        long bin = Math.floorDiv(us, width);
        for (; first > bin; first--) {
            bins.add(0, new Bin());
        }
        while (first + bins.size() <= bin) {
            bins.add(new Bin());
        }
        return bins.get((int) (bin - first));
    }

    private long binsTo(long bin) {
        return Math.max(bin, first + bins.size() - 1) - Math.min(bin, first) + 1;
    }

    private void doubleWidth() {
        List<Bin> narrowBins = bins;
        long us = fromUs();
        bins = new ArrayList<>();
        width *= 2;
        for (Bin narrow : narrowBins) {
            binOf(us).add(narrow.count, narrow.sum, narrow.max);
            us += width / 2;
        }
    }

    /** Returns the bins that are not empty, their times in the page's seconds. */
    Map<String, Object> forPage(LongToDoubleFunction seconds) {
        List<Bin> filled = bins.stream().filter(bin -> bin.count > 0).toList();
        double[] times = IntStream.range(0, bins.size())
                .filter(i -> bins.get(i).count > 0)
                .mapToDouble(i -> seconds.applyAsDouble((first + i) * width))
                .toArray();
        return Map.of(
                "width", width / 1e6,
                "x", times,
                "n", filled.stream().mapToLong(bin -> bin.count).toArray(),
                "mean", filled.stream().mapToLong(bin -> bin.sum / bin.count).toArray(),
                "max", filled.stream().mapToLong(bin -> bin.max).toArray());
    }
}
