package scripts.lib.checks.log;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.connection.NodeClient;
import scripts.lib.core.connection.OffsetRequests;

/**
 * Asks every replica for its log end offset. Unlike the high watermark, that offset includes the records that aren't
 * replicated yet. No record that was acknowledged earlier can therefore lie beyond it, unless the record is lost.
 */
final class ReplicaEnds {

    private ReplicaEnds() {}

    /** Returns the highest log end offset of each partition, and omits a partition if one of its replicas is silent. */
    static Map<TopicPartition, Long> fetch(Map<TopicPartition, List<Node>> replicas, Clients clients, int timeoutMs)
            throws InterruptedException {
        Map<Node, List<TopicPartition>> partitionsByNode = new HashMap<>();
        replicas.forEach((partition, nodes) -> nodes.forEach(node ->
                partitionsByNode.computeIfAbsent(node, key -> new ArrayList<>()).add(partition)));

        Map<TopicPartition, Long> highest = new HashMap<>();
        Set<TopicPartition> unknown = new HashSet<>();
        for (Map.Entry<Node, List<TopicPartition>> node : partitionsByNode.entrySet()) {
            List<TopicPartition> partitions = node.getValue();
            Map<TopicPartition, Long> ends = ask(node.getKey(), partitions, clients, timeoutMs);
            ends.forEach((partition, end) -> highest.merge(partition, end, Math::max));
            partitions.stream()
                    .filter(partition -> !ends.containsKey(partition))
                    .forEach(unknown::add);
        }

        highest.keySet().removeAll(unknown);
        return highest;
    }

    private static Map<TopicPartition, Long> ask(
            Node node, List<TopicPartition> partitions, Clients clients, int timeoutMs) throws InterruptedException {
        Map<TopicPartition, Integer> epochs = new HashMap<>();
        partitions.forEach(partition -> epochs.put(partition, OffsetRequests.ANY_EPOCH));

        // The handshake may take as long as the request.
        Map<TopicPartition, Long> ends = new HashMap<>();
        try (NodeClient client = new NodeClient(clients, node)) {
            OffsetRequests.ask(client, OffsetRequests.End.LOG_END, epochs, 2 * timeoutMs)
                    .forEach((partition, answer) -> {
                        if (answer.hasOffset()) {
                            ends.put(partition, answer.offset());
                        }
                    });
        } catch (NodeClient.Failure | UnsupportedVersionException silent) {
            return Map.of();
        }
        return ends;
    }
}
