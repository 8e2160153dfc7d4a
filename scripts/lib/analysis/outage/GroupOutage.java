package scripts.lib.analysis.outage;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.*;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.core.events.EventFields;

/**
 * What a fault cost a consumer group. What did not happen, or was not seen, is null.
 *
 * @param stall the length of its longest stall
 * @param all the longest time in which records waited and none at all was processed
 * @param partitions the longest stall of each partition
 * @param lags how far behind the group was after each of these
 */
public record GroupOutage(
        String group, Range stall, Moments moments, Gap all, List<Gap> partitions, Map<TopicPartition, Lag> lags) {
    GroupOutage withStall(Range range) {
        return new GroupOutage(group, range, moments, all, partitions, lags);
    }

    /** Returns the longest stall of any partition. */
    public Optional<Gap> worst() {
        return partitions.stream().max(Comparator.comparing(Gap::ms));
    }

    /** Returns an item of the field {@code consumers} of the event {@code outage}. */
    EventFields fields(Instant fault) {
        return new EventFields()
                .with("group", group)
                .with("committedMs", since(fault, moments.committed))
                .with("stableMs", since(fault, moments.stable))
                .with("firstProcessedMs", since(fault, moments.firstProcessed))
                .with("lastProcessedMs", since(fault, moments.lastProcessed))
                .with("range", stall.fields())
                .with("stall", worst().map(worst -> fields(worst, fault)).orElse(null))
                .with("all", all == null ? null : fields(all, fault))
                .with(
                        "partitions",
                        partitions.stream().map(gap -> fields(gap, fault)).toList());
    }

    private EventFields fields(Gap gap, Instant fault) {
        Lag lag = lags.get(gap.of());
        return gap.fields().with("behind", lag.behind).with("drainedMs", since(fault, lag.drained));
    }

    static Double since(Instant fault, Instant moment) {
        return moment == null ? null : ChronoUnit.MICROS.between(fault, moment) / 1e3;
    }

    /**
     * When the group had recovered, step by step.
     *
     * @param committed when the commit that was the latest had its answer
     * @param stable when every partition had an owner again
     */
    record Moments(Instant committed, Instant stable, Instant firstProcessed, Instant lastProcessed) {}

    /** Whether records were processed 1 s or more after they were sent, and until when; null: to the stream's end. */
    public record Lag(boolean behind, Instant drained) {}
}
