//DEPS org.apache.kafka:kafka-clients:4.4.0

package scripts.lib.cluster.health;

import java.util.List;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.core.cli.ImpactModel;
import scripts.lib.core.cli.MinIsrCap;

/**
 * A partition's leader and replicas, according to the cluster metadata.
 *
 * @param leader the leader's ID, or {@link #NO_LEADER_ID} if the metadata doesn't name a leader
 * @param replicas the replicas in the order of their assignment
 * @param eligibleLeaders the replicas that can become leader without data loss. These are the in-sync replicas or, if
 *     the ISR is empty, the eligible leader replicas (ELR) that Kafka tracks since version 4.0.
 * @param minIsr the number of in-sync replicas that a write with acks=all needs, or {@link #UNKNOWN_MIN_ISR}
 * @param adding the replicas that a reassignment is adding. They are also in {@code replicas}.
 */
public record PartitionReplicas(
        TopicPartition partition,
        int leader,
        List<Integer> isr,
        List<Integer> replicas,
        List<Integer> eligibleLeaders,
        int minIsr,
        List<Integer> adding) {
    static final int NO_LEADER_ID = -1;

    /** The min ISR wasn't fetched, or the principal isn't allowed to read it. */
    static final int UNKNOWN_MIN_ISR = 0;

    String topic() {
        return partition.topic();
    }

    PartitionReplicas withMinIsr(int configuredMinIsr, MinIsrCap cap) {
        int effectiveMinIsr = cap.effectiveMinIsr(configuredMinIsr, replicas.size());
        return new PartitionReplicas(partition, leader, isr, replicas, eligibleLeaders, effectiveMinIsr, adding);
    }

    PartitionReplicas withAdding(List<Integer> addingReplicas) {
        return new PartitionReplicas(partition, leader, isr, replicas, eligibleLeaders, minIsr, addingReplicas);
    }

    /** Returns the in-sync replicas on live brokers. A dead broker stays in the ISR until it is fenced. */
    List<Integer> liveIsr(Set<Integer> downBrokers) {
        return isr.stream().filter(id -> !downBrokers.contains(id)).toList();
    }

    /** Returns the replicas that are out of sync or down. A new replica that is still being filled isn't missing. */
    List<Integer> missing(Set<Integer> downBrokers) {
        List<Integer> liveIsr = liveIsr(downBrokers);
        return replicas.stream()
                .filter(id -> !liveIsr.contains(id))
                .filter(id -> !adding.contains(id) || downBrokers.contains(id))
                .sorted()
                .toList();
    }

    /** Returns true if the partition accepts writes with acks=all once the cluster has reacted to its faults. */
    boolean isWritableIn(ImpactModel cluster) {
        return cluster.inSyncReplicas(leader, isr, replicas) >= Math.max(1, minIsr);
    }

    /**
     * Returns the partition's state while the given brokers are down.
     *
     * @param canElectLeader whether an active controller is available to replace a dead leader
     */
    PartitionState state(Set<Integer> downBrokers, boolean canElectLeader) {
        if (!hasLeader(downBrokers, canElectLeader)) {
            return PartitionState.NO_LEADER;
        }

        int liveCount = liveIsr(downBrokers).size();
        if (liveCount < minIsr) {
            return PartitionState.UNDER_MIN_ISR;
        }
        if (missing(downBrokers).isEmpty()) {
            return PartitionState.HEALTHY;
        }
        if (liveCount == 1) {
            return PartitionState.ONE_COPY_LEFT;
        }
        return liveCount == minIsr ? PartitionState.AT_MIN_ISR : PartitionState.UNDER_REPLICATED;
    }

    private boolean hasLeader(Set<Integer> downBrokers, boolean canElectLeader) {
        boolean isLeaderNamed = leader >= 0;
        if (!canElectLeader) {
            return isLeaderNamed && !downBrokers.contains(leader);
        }

        // An ISR with several members has a leader. The metadata omits that leader if it lacks the client's listener.
        return (isLeaderNamed || isr.size() > 1) && !liveIsr(downBrokers).isEmpty();
    }
}
