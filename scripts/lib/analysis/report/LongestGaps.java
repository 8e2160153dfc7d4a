package scripts.lib.analysis.report;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.LongToDoubleFunction;
import java.util.stream.Stream;
import scripts.lib.analysis.outage.Wait;

/** The longest of many gaps, and how many shorter ones were left out. */
final class LongestGaps {
    private final PriorityQueue<Wait> longest = new PriorityQueue<>(4, Comparator.comparingLong(Wait::length));
    private final int most;
    private long leftOut;

    LongestGaps(int most) {
        this.most = most;
    }

    static LongestGaps of(Collection<Wait> all, int most) {
        LongestGaps gaps = new LongestGaps(most);
        all.forEach(gaps::add);
        return gaps;
    }

    long leftOut() {
        return leftOut;
    }

    void add(Wait gap) {
        longest.add(gap);
        if (longest.size() > most) {
            longest.remove();
            leftOut++;
        }
    }

    Stream<Wait> inOrder() {
        return longest.stream().sorted(Comparator.comparingLong(Wait::from));
    }

    List<double[]> forPage(LongToDoubleFunction seconds) {
        return inOrder()
                .map(gap -> new double[] {seconds.applyAsDouble(gap.from()), seconds.applyAsDouble(gap.to())})
                .toList();
    }
}
