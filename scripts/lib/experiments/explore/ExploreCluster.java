package scripts.lib.experiments.explore;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.common.ElectionType;
import scripts.lib.cluster.embedded.ClusterSettings;
import scripts.lib.cluster.embedded.EmbeddedCluster;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.ConnectionOptions;
import scripts.lib.core.cli.Session;
import scripts.lib.core.os.OwnFiles;

/** The cluster of an exploration. It has its own directory, so the user's cluster and data are never touched. */
final class ExploreCluster {
    /** The cluster is replaced once its topics and server logs exceed this size. */
    private static final long MAX_BYTES = 1L << 30;

    private final Path dataDir;
    private final ClusterSettings options;
    private final Session connection;
    private EmbeddedCluster cluster;

    ExploreCluster(Path dataDir, ClusterSettings options, Cli.Common common) {
        this.dataDir = dataDir;
        this.options = options;
        connection = common.forStep("cluster", ExperimentCluster.quiet(), event -> {})
                .withTimeoutOfAtLeast(ConnectionOptions.DEFAULT_TIMEOUT);
        options.fresh = true;
        options.links = true;
        options.avoidsDefaultPorts = true;
    }

    Path dataDir() {
        return dataDir;
    }

    boolean needsStart() throws IOException {
        return cluster == null || OwnFiles.size(dataDir) > MAX_BYTES;
    }

    /** Starts a new cluster, and deletes the previous one. */
    void start() throws Exception {
        delete();

        // The previous start has stored its choice of ports here.
        options.portBase = null;
        cluster = new EmbeddedCluster(dataDir, options, connection);
        cluster.up();
    }

    /** Earlier schedules have moved the leaders, so a fault could otherwise hit a node that leads no partition. */
    void electPreferredLeaders() throws InterruptedException {
        try (Admin admin = newAdmin()) {
            admin.electLeaders(ElectionType.PREFERRED, null).partitions().get();
        } catch (ExecutionException e) {
            // The schedule is valid with any placement of the leaders.
        }
    }

    /** Deletes all topics and groups. If that fails, it deletes the cluster instead. */
    void clear() throws Exception {
        try (Admin admin = newAdmin()) {
            admin.deleteConsumerGroups(admin.listGroups().all().get().stream()
                            .map(GroupListing::groupId)
                            .toList())
                    .all()
                    .get();
            admin.deleteTopics(admin.listTopics().names().get()).all().get();
        } catch (ExecutionException e) {
            delete();
        }
    }

    private Admin newAdmin() {
        cluster.local().connect(connection);
        return connection.admin();
    }

    void delete() throws Exception {
        if (cluster != null) {
            cluster.down(true);
            cluster.deleteData();
            cluster = null;
        }
    }
}
