package scripts.lib.core.kafka;

import java.util.*;
import org.apache.kafka.common.Node;

/**
 * One node's own view of its cluster, which it can give without a quorum.
 *
 * @param offset the node's position in the metadata log, or -1 if it reports none
 * @param nodes the brokers in the order of their IDs. A controller's port lists the controllers instead.
 * @param isApacheKafka whether the node knows a request that belongs to KRaft or to Kafka with ZooKeeper
 * @param listsFenced whether the nodes include the fenced brokers, as they do since Kafka 4.0
 */
public record NodeView(
        String clusterId,
        long offset,
        List<Node> nodes,
        boolean isController,
        boolean isApacheKafka,
        boolean listsFenced) {
    /** A server that reports no ID may belong to any cluster. */
    public boolean isOtherCluster(NodeView other) {
        return !clusterId.isEmpty() && !other.clusterId.isEmpty() && !clusterId.equals(other.clusterId);
    }

    /** A broker that doesn't list this ID is another node. A controller may not have registered yet. */
    public boolean mayComeFrom(int id) {
        return isController || nodes.isEmpty() || nodes.stream().anyMatch(node -> node.id() == id);
    }
}
