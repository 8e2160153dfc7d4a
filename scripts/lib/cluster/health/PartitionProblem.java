package scripts.lib.cluster.health;

import java.util.List;

/**
 * A partition that is not healthy.
 *
 * @param inSync the in-sync replicas on live brokers
 * @param help what would help, such as "start node 2"
 */
public record PartitionProblem(
        PartitionReplicas replicas, PartitionState state, List<Integer> inSync, List<Integer> missing, String help) {
    String topic() {
        return replicas.partition().topic();
    }

    int number() {
        return replicas.partition().partition();
    }
}
