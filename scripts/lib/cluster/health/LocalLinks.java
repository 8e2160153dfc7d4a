package scripts.lib.cluster.health;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import scripts.lib.cluster.embedded.HiddenFaults;
import scripts.lib.core.kafka.ImpactModel.LinkFaults;

/** Reads the link faults of the local cluster. Kafka itself doesn't report whether two followers reach each other. */
final class LocalLinks {
    private LocalLinks() {}

    /** The result is empty if the data directory belongs to another cluster, or if a mystery hides the faults. */
    static Optional<LinkFaults> read(Path dataDir, String clusterId) throws IOException, InterruptedException {
        if (!storesCluster(dataDir, clusterId) || HiddenFaults.areHidden(dataDir)) {
            return Optional.empty();
        }

        Path rules = dataDir.resolve("links/rules");
        return Optional.of(Files.exists(rules) ? LinkFaults.parse(Files.readAllLines(rules)) : LinkFaults.NONE);
    }

    private static boolean storesCluster(Path dataDir, String clusterId) throws IOException {
        if (!Files.isDirectory(dataDir) || !Files.isReadable(dataDir)) {
            return false;
        }

        try (DirectoryStream<Path> nodes = Files.newDirectoryStream(dataDir)) {
            for (Path node : nodes) {
                Path identity = node.resolve("data/meta.properties");
                if (Files.isReadable(identity) && Files.readAllLines(identity).contains("cluster.id=" + clusterId)) {
                    return true;
                }
            }
        }
        return false;
    }
}
