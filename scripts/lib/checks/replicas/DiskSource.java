package scripts.lib.checks.replicas;

import java.io.*;
import java.nio.file.*;
import java.util.*;
import org.apache.kafka.common.Node;
import scripts.lib.cluster.embedded.LocalCluster;
import scripts.lib.cluster.embedded.LocalNode;

/** The disks of the lab's own nodes, which can be read whether the nodes run or not. */
final class DiskSource implements ReplicaSource {
    private final Map<Integer, Path> disks = new TreeMap<>();

    /** Takes the disks in a data directory that are of a cluster. */
    DiskSource(Path dataDir, String clusterId) throws IOException {
        for (LocalNode node : new LocalCluster(dataDir).nodes()) {
            if (node.spec.isBroker() && node.isFormatted() && node.clusterId().equals(clusterId)) {
                disks.put(node.id, node.data);
            }
        }
    }

    boolean isEmpty() {
        return disks.isEmpty();
    }

    @Override
    public Optional<ReplicaLog> open(ReplicaQuery.Partition partition, Node node) throws IOException {
        Path folder = folder(partition, node);
        return Files.isDirectory(folder) ? Optional.of(new DiskReplica(folder)) : Optional.empty();
    }

    private Path folder(ReplicaQuery.Partition partition, Node node) {
        return disks.getOrDefault(node.id(), Path.of("/"))
                .resolve(partition.task().partition());
    }

    @Override
    public ReplicaFinding absent(ReplicaQuery.Partition partition, Node node) {
        String place = folder(partition, node).toString();
        var kind = partition.task().kind(node.id(), ReplicaFinding.Kind.MISSING);
        return new ReplicaFinding(partition.task().partition(), node.id(), kind, 0, place);
    }

    @Override
    public void close() {}
}
