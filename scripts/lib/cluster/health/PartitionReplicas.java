//DEPS org.apache.kafka:kafka-clients:4.4.0

package scripts.lib.cluster.health;

import java.util.*;
import org.apache.kafka.common.TopicPartition;

/**
 * A partition as the metadata has it.
 *
 * @param leader -1: none is named
 * @param eligible dead replicas that may lead without a loss: the ISR, or since Kafka 4.0 the ELR
 * @param minIsr the one that applies, which is never above the number of replicas; 0: the principal may not see it
 */
public record PartitionReplicas(
        TopicPartition partition,
        int leader,
        List<Integer> isr,
        List<Integer> replicas,
        List<Integer> eligible,
        int minIsr) {
    /** Returns the same with the topic's min ISR, of which a broker asks no more than there are replicas. */
    PartitionReplicas withMinIsr(int minIsr) {
        int applied = Math.min(minIsr, replicas.size());
        return new PartitionReplicas(partition, leader, isr, replicas, eligible, applied);
    }

    /** Returns the in-sync replicas without those on dead brokers, which stay in the ISR until they are fenced. */
    List<Integer> inSync(Set<Integer> dead) {
        return isr.stream().filter(id -> !dead.contains(id)).toList();
    }

    /** Returns the replicas that are not in sync, or dead. */
    List<Integer> missing(Set<Integer> dead) {
        List<Integer> inSync = inSync(dead);
        return replicas.stream().filter(id -> !inSync.contains(id)).toList();
    }

    /**
     * Returns the state while some brokers are dead.
     *
     * @param canElect whether a quorum elects another leader in place of a dead one
     */
    PartitionState state(Set<Integer> dead, boolean canElect) {
        int live = inSync(dead).size();
        if (!hasLeader(dead, canElect)) {
            return PartitionState.NO_LEADER;
        }
        if (live < minIsr) {
            return PartitionState.UNDER_MIN_ISR;
        }
        if (live == replicas.size()) {
            return PartitionState.HEALTHY;
        }
        if (live == 1) {
            return PartitionState.ONE_COPY_LEFT;
        }
        return live == minIsr ? PartitionState.AT_MIN_ISR : PartitionState.UNDER_REPLICATED;
    }

    private boolean hasLeader(Set<Integer> dead, boolean canElect) {
        boolean isNamed = leader >= 0;
        // Of several replicas in sync one leads, also where none is named: it lacks the listener that was asked.
        if (canElect) {
            return (isNamed || isr.size() > 1) && !inSync(dead).isEmpty();
        }
        return isNamed && !dead.contains(leader);
    }
}
