package scripts.lib.checks.replicas;

import java.io.IOException;
import java.util.*;
import org.apache.kafka.common.Node;
import scripts.lib.core.connection.ClusterConnection;

/**
 * The nodes themselves, each asked for its own replicas: for clusters of which the disks are elsewhere. Of the lab's
 * containers, the disks of those are read that the cluster has fenced.
 */
final class FetchSource implements ReplicaSource {
    private final ClusterConnection connection;
    private final Map<Integer, ReplicaBroker> connections = new HashMap<>();

    private final ContainerDisks disks;

    FetchSource(ClusterConnection connection, String clusterId) throws IOException {
        this.connection = connection;
        disks = new ContainerDisks(clusterId);
    }

    @Override
    public Optional<ReplicaLog> open(ReplicaQuery.Partition partition, Node node)
            throws IOException, InterruptedException {
        if (partition.task().end() < 0) return Optional.empty();
        if (node.port() < 0) { // the cluster has no address of a fenced one
            return disks.open(partition.task().partition(), node.id());
        }
        if (!connections.containsKey(node.id())) {
            connections.put(node.id(), new ReplicaBroker(connection.clients(), node));
        }
        return Optional.of(new FetchedReplica(connections.get(node.id()), partition.range()));
    }

    @Override
    public ReplicaFinding absent(ReplicaQuery.Partition partition, Node node) {
        var kind = ReplicaFinding.Kind.UNREACHABLE;
        return new ReplicaFinding(partition.task().partition(), node.id(), kind, 0, "node " + node.id());
    }

    @Override
    public void close() throws IOException {
        connections.values().forEach(ReplicaBroker::close);
        disks.close();
    }
}
