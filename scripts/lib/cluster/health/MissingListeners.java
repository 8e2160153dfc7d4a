package scripts.lib.cluster.health;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntFunction;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import scripts.lib.core.connection.Endpoint;
import scripts.lib.core.connection.NodeClient;
import scripts.lib.core.forecast.Progress;
import scripts.lib.core.kafka.ClusterNodes;
import scripts.lib.core.kafka.NodeView;
import scripts.lib.core.kafka.PartitionReplicas;

/**
 * Finds the brokers that lack this client's listener. Kafka leaves them out of its list of brokers, as versions before
 * 4.0 also do with a broker that is dead or starting.
 */
final class MissingListeners {
    /** The metadata of a large cluster exceeds the usual limit for one response. */
    private static final int MAX_RESPONSE_BYTES = 1 << 28;

    private MissingListeners() {}

    /** Returns the running brokers that host a replica, but have no address for this client. */
    static Set<Integer> find(
            HealthConnection connection,
            NodeView view,
            List<PartitionReplicas> partitions,
            Collection<Integer> listed,
            IntFunction<Progress> progress)
            throws InterruptedException {
        if (!view.isApacheKafka()) {
            return Set.of();
        }

        Set<Integer> found = new TreeSet<>(findInService(connection, partitions, listed));
        if (view.listsFenced()) {
            // A broker that is starting would be listed as fenced.
            partitions.stream()
                    .flatMap(partition -> partition.replicas().stream())
                    .distinct()
                    .filter(id -> !listed.contains(id)
                            && !ClusterNodes.ids(view.nodes()).contains(id))
                    .filter(id -> progress.apply(id).provesAlive())
                    .forEach(found::add);
        }
        return found;
    }

    /** The brokers and the ISRs must come from one response, because a broker may have joined between two. */
    private static Set<Integer> findInService(
            HealthConnection connection, List<PartitionReplicas> partitions, Collection<Integer> listed)
            throws InterruptedException {
        List<String> topics = partitions.stream()
                .filter(partition -> !listed.containsAll(partition.isr()))
                .map(PartitionReplicas::topic)
                .distinct()
                .toList();
        if (topics.isEmpty()) {
            return Set.of();
        }

        Node source = Endpoint.parse(connection.addresses()).get(0);
        try (NodeClient client = new NodeClient(connection.cluster().clients(), source, MAX_RESPONSE_BYTES)) {
            var request = new MetadataRequest.Builder(topics, false);
            return findIn((MetadataResponse) client.send(request, connection.totalTimeoutMs()));
        } catch (NodeClient.Failure e) {
            // Such a broker's partitions are then reported as unchecked.
            return Set.of();
        }
    }

    /** The last member of an ISR stays in it when it dies, so it counts only if Kafka says that it is the leader. */
    private static Set<Integer> findIn(MetadataResponse metadata) {
        Set<Integer> inService = new TreeSet<>();
        for (var topic : metadata.topicMetadata()) {
            for (var partition : topic.partitionMetadata()) {
                if (partition.inSyncReplicaIds.size() > 1 || partition.error == Errors.LISTENER_NOT_FOUND) {
                    inService.addAll(partition.inSyncReplicaIds);
                }
            }
        }

        inService.removeAll(metadata.brokersById().keySet());
        return inService;
    }
}
