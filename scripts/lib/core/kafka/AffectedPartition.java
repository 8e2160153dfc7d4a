package scripts.lib.core.kafka;

import java.util.*;

/**
 * A partition that isn't healthy.
 *
 * @param liveIsr the in-sync replicas on live brokers
 * @param missing the replicas that are out of sync or down
 */
public record AffectedPartition(
        PartitionReplicas replicas, PartitionState state, List<Integer> liveIsr, List<Integer> missing) {
    /**
     * Returns the unhealthy partitions, with the most severe first. One with only a leader has no known state.
     *
     * @param canElectLeader whether an active controller is available to replace a dead leader
     */
    public static List<AffectedPartition> worstFirst(
            List<PartitionReplicas> partitions, Set<Integer> downBrokers, boolean canElectLeader) {
        List<AffectedPartition> affected = new ArrayList<>();
        for (PartitionReplicas partition : partitions) {
            PartitionState state = partition.state(downBrokers, canElectLeader);
            if (state != PartitionState.HEALTHY && !(partition.replicas().isEmpty() && partition.isOnline())) {
                affected.add(new AffectedPartition(
                        partition, state, partition.liveIsr(downBrokers), partition.missing(downBrokers)));
            }
        }

        affected.sort(Comparator.comparing(AffectedPartition::state)
                .thenComparing(AffectedPartition::topic)
                .thenComparing(AffectedPartition::partition));
        return affected;
    }

    public String topic() {
        return replicas.topic();
    }

    public int partition() {
        return replicas.partition().partition();
    }

    /** Returns Kafka's name for the partition, such as orders-0. */
    public String name() {
        return replicas.partition().toString();
    }

    /** Returns the partition's entry in the list "partitionFaults" of an event. */
    public Map<String, Object> eventFields() {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("topic", topic());
        fields.put("partition", partition());
        fields.put("state", state.toString());
        fields.put("leader", replicas.leader());
        fields.put("isr", liveIsr);
        fields.put("missing", missing);
        fields.put("minIsr", replicas.minIsr());
        return fields;
    }
}
