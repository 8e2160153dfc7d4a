package scripts.lib.analysis.outage;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.*;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.core.events.EventFields;

/**
 * What a fault cost a consumer group. What did not happen, or was not seen, is null.
 *
 * @param all the longest time in which records waited and none at all was processed
 * @param partitions the longest stall of each partition
 * @param lags how far behind the group was after each of these
 */
public record GroupOutage(String group, Moments moments, Gap all, List<Gap> partitions, Map<TopicPartition, Lag> lags) {
    /** Returns the longest stall of a partition. */
    Gap worst() {
        return Collections.max(partitions, Comparator.comparing(Gap::ms));
    }

    /** Returns the one whose records waited for longer. */
    GroupOutage worse(GroupOutage other) {
        return other.worst().ms() > worst().ms() ? other : this;
    }

    /** Returns an item of the field {@code consumers} of the event {@code outage}. */
    EventFields fields(Instant fault) {
        return new EventFields()
                .with("group", group)
                .with("committedMs", since(fault, moments.committed))
                .with("stableMs", since(fault, moments.stable))
                .with("firstProcessedMs", since(fault, moments.firstProcessed))
                .with("lastProcessedMs", since(fault, moments.lastProcessed))
                .with("stall", fields(worst(), fault))
                .with("all", all == null ? null : fields(all, fault))
                .with(
                        "partitions",
                        partitions.stream().map(stall -> fields(stall, fault)).toList());
    }

    private EventFields fields(Gap stall, Instant fault) {
        Lag lag = lags.get(stall.of());
        return stall.fields().with("behind", lag.behind).with("drainedMs", since(fault, lag.drained));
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
