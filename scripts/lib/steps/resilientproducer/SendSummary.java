package scripts.lib.steps.resilientproducer;

import java.util.List;
import java.util.Map;
import scripts.lib.core.writes.Stall;

/**
 * The totals of a run. A duplicate is a further acknowledged attempt of one record. The gaps are the longest ones, by
 * partition.
 */
public record SendSummary(
        long messages,
        long acknowledged,
        long failed,
        long indeterminate,
        long errors,
        long duplicates,
        Map<Integer, Stall> gaps) {
    /** Returns the number of attempts. */
    public long sent() {
        return acknowledged + failed + indeterminate;
    }

    public Stall longestGap() {
        return gaps.get(Stall.ALL_PARTITIONS);
    }

    public List<Stall> partitionGaps() {
        return gaps.values().stream().filter(gap -> gap.partition() >= 0).toList();
    }
}
