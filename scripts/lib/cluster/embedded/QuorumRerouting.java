package scripts.lib.cluster.embedded;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.QuorumInfo;
import scripts.lib.cluster.network.LinkRules;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Session;
import scripts.lib.core.connection.QuorumRequests;
import scripts.lib.core.os.LocalProcess;
import scripts.lib.core.os.OwnFiles;
import scripts.lib.core.util.Await;

/**
 * Moves the metadata quorum's connections onto the links when a cluster that last ran without links starts with them.
 *
 * <p>A dynamic quorum stores the voters' addresses in the metadata log. The voters first connect to the stored address,
 * 127.0.0.1, which the forwarder treats as a client's address. They soon store their new addresses, but they keep those
 * connections. So an isolated controller would keep its followers and stay active. A broker even keeps the old address
 * for its later connections to the controller, so only a restart helps.
 */
final class QuorumRerouting {
    private static final String DIRECT_HOST = "127.0.0.1";
    private static final int POLL_INTERVAL_MS = 100;

    private QuorumRerouting() {}

    /**
     * Records whether rerouting is needed. Call this before the nodes start, because a start overwrites the settings
     * that tell. The record is a file, so that the next command completes an interrupted rerouting.
     */
    static void scheduleIfNeeded(LocalCluster cluster) throws IOException {
        // A forwarder that routes by client ID recognizes the voters at either address.
        if (storesDirectAddresses(cluster) && !cluster.links().routesByClientId()) {
            OwnFiles.replace(marker(cluster), "");
        }
    }

    private static Path marker(LocalCluster cluster) {
        return cluster.dataDir.resolve(LinkRules.DIRECTORY).resolve("rerouting-needed");
    }

    private static boolean storesDirectAddresses(LocalCluster cluster) throws IOException {
        if (!cluster.shape().isDynamic()) {
            return false;
        }

        for (LocalNode node : cluster.nodes()) {
            if (Files.exists(node.settings)
                    && LocalNode.properties(node.settings)
                            .getProperty("listeners", "")
                            .contains("CONTROLLER://" + DIRECT_HOST + ":")) {
                return true;
            }
        }
        return false;
    }

    /** Waits until the quorum has stored the new addresses, and then restarts all nodes. */
    static void runIfScheduled(NodeSettings settings, Session session, Duration timeout) throws Exception {
        LocalCluster cluster = settings.cluster();
        if (Files.notExists(marker(cluster))) {
            return;
        }

        try (Admin admin = cluster.admin(session, timeout)) {
            if (!Await.within(timeout, POLL_INTERVAL_MS, () -> hasOnlyLinkedAddresses(admin))) {
                throw new Cli.Exit(
                        Cli.MISSED,
                        "The voters didn't start using the --links proxy within " + timeout.toSeconds() + " s."
                                + " If a node is paused, start it, and try again. Otherwise, create a new cluster with "
                                + DataDirs.quotedCommand(cluster.dataDir, "up", "--fresh", "--links") + ".");
            }
        }

        session.say("Restarting the nodes once, so that all their connections use the links ...");
        Set<ProcessHandle> running = LocalNode.processes(cluster.nodes());
        LocalProcess.terminate(running);
        boolean isInterrupted = LocalProcess.awaitEnd(running);
        for (LocalNode node : cluster.nodes()) {
            node.forget();
        }
        if (isInterrupted) {
            throw new InterruptedException();
        }

        new NodeStart(settings, session, cluster.nodes()).run(cluster.nodes(), timeout);
        Files.delete(marker(cluster));
    }

    /** Returns true once every node's metadata log has the new addresses. */
    private static boolean hasOnlyLinkedAddresses(Admin admin) throws InterruptedException {
        try {
            QuorumInfo quorum = QuorumRequests.describe(admin);
            long logLengths = Stream.concat(quorum.voters().stream(), quorum.observers().stream())
                    .map(QuorumInfo.ReplicaState::logEndOffset)
                    .distinct()
                    .count();
            return logLengths == 1
                    && quorum.nodes().values().stream()
                            .flatMap(voter -> voter.endpoints().stream())
                            .noneMatch(endpoint -> endpoint.host().equals(DIRECT_HOST));
        } catch (ExecutionException noActiveControllerYet) {
            return false;
        }
    }
}
