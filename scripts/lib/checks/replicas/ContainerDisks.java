package scripts.lib.checks.replicas;

import java.io.*;
import java.nio.file.*;
import java.util.*;
import scripts.lib.cluster.embedded.LocalNode;
import scripts.lib.cluster.runtime.LabContainers;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.os.DockerCommand;
import scripts.lib.core.os.OwnFiles;

/** The disks of the lab's containers: a replica of a node that does not serve is copied from there to be read. */
final class ContainerDisks implements Closeable {
    private static final String DATA = "/var/lib/kafka/data/";

    private final String clusterId;
    /** The container of each node that was asked for; empty where there is none of the cluster. */
    private final Map<Integer, String> containers = new TreeMap<>();

    private final Path copies;

    ContainerDisks(String clusterId) throws IOException {
        this.clusterId = clusterId;
        copies = Files.createTempDirectory("kraft-lab-replicas");
    }

    /** Copies a node's replica of a partition, in place of the node's copy before it. */
    Optional<ReplicaLog> open(String partition, int node) throws IOException, InterruptedException {
        if (!containers.containsKey(node)) containers.put(node, find(node));
        String container = containers.get(node);
        if (container.isEmpty()) return Optional.empty();
        try {
            Path copy = copy(container, partition, node);
            return Optional.of(new DiskReplica(copy, "container of node " + node + ": " + DATA + partition));
        } catch (Cli.Exit notThere) { // it was fenced when the partition was made, say
            return Optional.empty();
        }
    }

    private String find(int node) throws InterruptedException, IOException {
        try {
            List<String> command = LabContainers.listCommand("kraft-lab.node=" + node, "{{.ID}}");
            List<String> found = LabContainers.valuesOfNodes(DockerCommand.run(Map.of(), command));
            String container = found.size() == 1 ? found.get(0) : "";
            boolean isOfTheCluster = !container.isEmpty()
                    && LocalNode.properties(copy(container, "meta.properties", node))
                            .getProperty("cluster.id")
                            .equals(clusterId);
            return isOfTheCluster ? container : "";
        } catch (IOException | Cli.Exit noDocker) {
            return "";
        }
    }

    private Path copy(String container, String name, int node) throws IOException, InterruptedException {
        Path folder = copies.resolve("" + node);
        OwnFiles.delete(folder);
        Files.createDirectory(folder);
        DockerCommand.run(Map.of(), List.of("docker", "cp", container + ":" + DATA + name, folder.toString()));
        return folder.resolve(name);
    }

    @Override
    public void close() throws IOException {
        OwnFiles.delete(copies);
    }
}
