package scripts.lib.analysis.report;

import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.LongToDoubleFunction;
import java.util.stream.Stream;
import scripts.lib.analysis.outage.Track;

/** The longest of many gaps, and how many shorter ones were left out. */
final class LongestGaps {
    /** The times are in microseconds. */
    record Gap(long from, long to) {
        long length() {
            return to - from;
        }

        double[] forPage(LongToDoubleFunction seconds) {
            return new double[] {seconds.applyAsDouble(from), seconds.applyAsDouble(to)};
        }

        /** Returns the time from the begin of this one to the end of the later one. */
        Gap with(Gap next) {
            return new Gap(from, Math.max(to, next.to));
        }
    }

    private final PriorityQueue<Gap> longest = new PriorityQueue<>(4, Comparator.comparingLong(Gap::length));
    private final int most;
    private long leftOut;

    LongestGaps(int most) {
        this.most = most;
    }

    static LongestGaps of(Track track, int most) {
        LongestGaps gaps = new LongestGaps(most);
        track.waits().forEach(wait -> gaps.add(wait.from(), wait.to()));
        return gaps;
    }

    long leftOut() {
        return leftOut;
    }

    void add(long from, long to) {
        longest.add(new Gap(from, to));
        if (longest.size() > most) {
            longest.remove();
            leftOut++;
        }
    }

    Stream<Gap> inOrder() {
        return longest.stream().sorted(Comparator.comparingLong(Gap::from));
    }

    List<double[]> forPage(LongToDoubleFunction seconds) {
        return inOrder().map(gap -> gap.forPage(seconds)).toList();
    }
}
