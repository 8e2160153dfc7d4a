package scripts.lib.cluster.health;

import java.util.List;

/**
 * An unhealthy partition.
 *
 * @param liveIsr the in-sync replicas on live brokers
 * @param missing the replicas that are out of sync or down
 * @param advice the suggested fix, such as "start node 2"
 */
public record PartitionProblem(
        PartitionReplicas replicas, PartitionState state, List<Integer> liveIsr, List<Integer> missing, String advice) {
    String topic() {
        return replicas.topic();
    }

    int partition() {
        return replicas.partition().partition();
    }
}
