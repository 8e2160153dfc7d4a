//DEPS org.apache.kafka:kafka-clients:4.4.0

package scripts.lib.cluster.health;

import java.util.List;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * A partition's leader and replicas, according to the cluster metadata.
 *
 * @param leader the leader's ID, or {@link #NO_LEADER_ID} if the metadata doesn't name a leader
 * @param eligibleLeaders the replicas that can become leader without data loss. These are the in-sync replicas or, if
 *     the ISR is empty, the eligible leader replicas (ELR) that Kafka tracks since version 4.0.
 * @param minIsr the effective min ISR, which never exceeds the number of replicas, or {@link #UNKNOWN_MIN_ISR}
 */
public record PartitionReplicas(
        TopicPartition partition,
        int leader,
        List<Integer> isr,
        List<Integer> replicas,
        List<Integer> eligibleLeaders,
        int minIsr) {
    static final int NO_LEADER_ID = -1;

    /** The min ISR wasn't fetched, or the principal isn't allowed to read it. */
    static final int UNKNOWN_MIN_ISR = 0;

    String topic() {
        return partition.topic();
    }

    /** Returns a copy with the topic's min ISR. Like a broker, this caps the value at the number of replicas. */
    PartitionReplicas withMinIsr(int configuredMinIsr) {
        int effectiveMinIsr = Math.min(configuredMinIsr, replicas.size());
        return new PartitionReplicas(partition, leader, isr, replicas, eligibleLeaders, effectiveMinIsr);
    }

    /** Returns the in-sync replicas on live brokers. A dead broker stays in the ISR until it is fenced. */
    List<Integer> liveIsr(Set<Integer> downBrokers) {
        return isr.stream().filter(id -> !downBrokers.contains(id)).toList();
    }

    /** Returns the replicas that are out of sync or down. */
    List<Integer> missing(Set<Integer> downBrokers) {
        List<Integer> liveIsr = liveIsr(downBrokers);
        return replicas.stream().filter(id -> !liveIsr.contains(id)).toList();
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
        if (liveCount == replicas.size()) {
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
