//DEPS org.apache.kafka:kafka-clients:4.4.0

package scripts.lib.core.kafka;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;

/**
 * A partition's leader and replicas, according to the cluster metadata. All commands derive a partition's state
 * from the rules in this record.
 *
 * @param leader the leader's ID, or {@link #NO_LEADER_ID} if the metadata doesn't name a leader
 * @param replicas the replicas in the order of their assignment
 * @param eligibleLeaders the replicas that can become leader without data loss. These are the in-sync replicas or,
 *     if the ISR is empty, the eligible leader replicas (ELR) that Kafka tracks since version 4.0.
 * @param minIsr the number of in-sync replicas that a write with acks=all needs, or {@link #UNKNOWN_MIN_ISR}
 * @param adding the replicas that a reassignment is adding. They are also in {@code replicas}.
 * @param removing the replicas that a reassignment will remove once it is complete
 */
public record PartitionReplicas(
        TopicPartition partition,
        int leader,
        List<Integer> isr,
        List<Integer> replicas,
        List<Integer> eligibleLeaders,
        int minIsr,
        List<Integer> adding,
        List<Integer> removing) {
    public static final int NO_LEADER_ID = -1;

    /** The min ISR wasn't fetched, or the principal isn't allowed to read it. */
    public static final int UNKNOWN_MIN_ISR = 0;

    /** The metadata includes neither the min ISR nor the reassignments, so the caller adds them. */
    public static PartitionReplicas of(String topic, TopicPartitionInfo partition) {
        boolean isLeaderNamed =
                partition.leader() != null && !partition.leader().isEmpty();
        List<Integer> isr = sortedIds(partition.isr());

        return new PartitionReplicas(
                new TopicPartition(topic, partition.partition()),
                isLeaderNamed ? partition.leader().id() : NO_LEADER_ID,
                isr,
                ClusterNodes.ids(partition.replicas()),
                isr.isEmpty() ? sortedIds(partition.elr()) : isr,
                UNKNOWN_MIN_ISR,
                List.of(),
                List.of());
    }

    private static List<Integer> sortedIds(List<Node> nodes) {
        List<Integer> ids = new ArrayList<>();
        if (nodes != null) {
            nodes.forEach(node -> ids.add(node.id()));
        }
        ids.sort(null);
        return List.copyOf(ids);
    }

    public String topic() {
        return partition.topic();
    }

    public PartitionReplicas withMinIsr(int configuredMinIsr, MinIsrCap cap) {
        int effectiveMinIsr = cap.effectiveMinIsr(configuredMinIsr, replicas.size());
        return new PartitionReplicas(
                partition, leader, isr, replicas, eligibleLeaders, effectiveMinIsr, adding, removing);
    }

    public PartitionReplicas withReassignment(List<Integer> added, List<Integer> removed) {
        return new PartitionReplicas(partition, leader, isr, replicas, eligibleLeaders, minIsr, added, removed);
    }

    public boolean isBeingReassigned() {
        return !adding.isEmpty() || !removing.isEmpty();
    }

    /** Like Kafka's own tools, this leaves out the replicas that a reassignment is adding. */
    public int replicationFactor() {
        return withoutAdding(replicas).size();
    }

    /** Returns how many of the replicas that {@link #replicationFactor} counts are alive and in the ISR. */
    public int inSyncCount(Set<Integer> downBrokers) {
        return withoutAdding(liveIsr(downBrokers)).size();
    }

    private List<Integer> withoutAdding(List<Integer> ids) {
        return adding.isEmpty()
                ? ids
                : ids.stream().filter(id -> !adding.contains(id)).toList();
    }

    /** Returns false even if the ISR lacks only a replica that is being added. */
    public boolean hasFullIsr() {
        return isr.size() == replicas.size();
    }

    /**
     * An ISR with several members has a leader. The metadata omits that leader if it lacks the client's listener.
     */
    public boolean isOnline() {
        return leader >= 0 || isr.size() > 1;
    }

    /** Returns the in-sync replicas on live brokers. A dead broker stays in the ISR until it is fenced. */
    public List<Integer> liveIsr(Set<Integer> downBrokers) {
        return downBrokers.isEmpty()
                ? isr
                : isr.stream().filter(id -> !downBrokers.contains(id)).toList();
    }

    /**
     * Returns the replicas that are out of sync or down. A new replica that is still being filled isn't missing.
     */
    public List<Integer> missing(Set<Integer> downBrokers) {
        List<Integer> liveIsr = liveIsr(downBrokers);
        return replicas.stream()
                .filter(id -> !liveIsr.contains(id))
                .filter(id -> !adding.contains(id) || downBrokers.contains(id))
                .sorted()
                .toList();
    }

    /**
     * Other servers may name no replicas, or leave a dead broker in the ISR. Apache Kafka omits an in-sync broker
     * from its list only if that broker lacks the client's listener.
     */
    public boolean followsKafkasRules(boolean isApacheKafka, Collection<Integer> listedBrokers) {
        return !replicas.isEmpty() && (isApacheKafka || !isOnline() || listedBrokers.containsAll(isr));
    }

    /** Returns true if the fault leaves only replicas that are behind, which an unclean election would promote. */
    public boolean leavesOnlyStaleReplicas(ImpactModel before, ImpactModel after) {
        List<Integer> current = liveIsr(Set.copyOf(before.downBrokers()));
        return !current.isEmpty()
                && current.size() < replicas.size()
                && after.downBrokers().containsAll(current);
    }

    /** Returns the state once the cluster has reacted to its faults. Any state that allows writes counts as healthy. */
    public PartitionState stateIn(ImpactModel cluster) {
        int inSync = cluster.inSyncReplicas(leader, isr, replicas);
        if (inSync == 0) {
            return PartitionState.NO_LEADER;
        }

        // Once the quorum is lost, no ISR can shrink, so a write waits for every replica in it.
        boolean losesQuorum = cluster.controller() != ImpactModel.NONE && !cluster.hasQuorum();
        int needed = losesQuorum ? Math.max(minIsr, isr.size()) : minIsr;
        return inSync < needed ? PartitionState.UNDER_MIN_ISR : PartitionState.HEALTHY;
    }

    /** Returns true if the partition accepts writes with acks=all once the cluster has reacted to its faults. */
    public boolean isWritableIn(ImpactModel cluster) {
        return !stateIn(cluster).blocksWrites();
    }

    /** Returns the partition as it will be if these brokers leave its ISR. */
    public PartitionReplicas withoutInSync(Set<Integer> brokers) {
        return new PartitionReplicas(
                partition, leader, liveIsr(brokers), replicas, eligibleLeaders, minIsr, adding, removing);
    }

    /**
     * Returns the partition's state while the given brokers are down.
     *
     * @param canElectLeader whether an active controller is available to replace a dead leader
     */
    public PartitionState state(Set<Integer> downBrokers, boolean canElectLeader) {
        if (!hasLeader(downBrokers, canElectLeader)) {
            return PartitionState.NO_LEADER;
        }

        int liveCount = liveIsr(downBrokers).size();
        if (liveCount < minIsr) {
            return PartitionState.UNDER_MIN_ISR;
        }
        if (liveCount == replicas.size() || missing(downBrokers).isEmpty()) {
            return PartitionState.HEALTHY;
        }
        if (liveCount == 1) {
            return PartitionState.ONE_COPY_LEFT;
        }
        return liveCount == minIsr ? PartitionState.AT_MIN_ISR : PartitionState.UNDER_REPLICATED;
    }

    private boolean hasLeader(Set<Integer> downBrokers, boolean canElectLeader) {
        if (!canElectLeader) {
            return leader >= 0 && !downBrokers.contains(leader);
        }
        return isOnline() && !liveIsr(downBrokers).isEmpty();
    }
}
