package scripts.lib.clients.perf;

import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.function.LongSupplier;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.common.TopicPartition;

/**
 * Measures how long rebalances kept a consumer without partitions, up to any moment: also while one lasts.
 *
 * <p>Apache's tool counts as rebalance that the client connects and finds its coordinator (1.4 s where the group took
 * 63 ms), and as fetching a rebalance that has not ended.
 */
final class RebalanceClock implements ConsumerRebalanceListener {
    private final LongSupplier nanoTime;
    private final Set<TopicPartition> owned = new HashSet<>();
    private long waitingSince;
    private long finishedNanos;
    private int partitions;

    /** Starts the clock: a consumer that has just subscribed has no partitions yet. */
    RebalanceClock(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        waitingSince = nanoTime.getAsLong();
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> revoked) {
        boolean hadSome = !owned.isEmpty();
        owned.removeAll(revoked);
        if (hadSome && owned.isEmpty()) waitingSince = nanoTime.getAsLong();
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> assigned) {
        if (owned.isEmpty() && !assigned.isEmpty()) finishedNanos += nanoTime.getAsLong() - waitingSince;
        owned.addAll(assigned);
        partitions = Math.max(partitions, owned.size());
    }

    /** Returns the time without partitions until now. */
    long nanosUntil(long now) {
        return finishedNanos + (owned.isEmpty() ? now - waitingSince : 0);
    }

    /** Returns the most partitions that the consumer had at a time. */
    int partitions() {
        return partitions;
    }
}
