package scripts.lib.cluster.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.os.LocalProcess;

class FailedLogsTest {
    @TempDir
    Path dataDir;

    @Test
    void theLogOfAFailedStartOutlivesTheCleanupOfARun() throws Exception {
        LocalCluster cluster = new LocalCluster(dataDir);
        Cli.Exit failure = failToStart(cluster);
        Path named = Path.of(failure.getMessage().replaceFirst(".* log is in (.*)\\.", "$1"));
        assertEquals(Cli.MISSED, failure.code, failure.getMessage());

        cluster.delete();
        assertEquals("the reason", Files.readString(named));

        new ClusterEnd(cluster, new Cli.Common()).delete();
        assertFalse(Files.exists(named));
    }

    @Test
    void deletesTheCopiesOfNodesOutsideTheDefaultShape() throws Exception {
        Path copy = Files.createFile(dataDir.resolve("failed-kafka05.log"));
        Path foreign = Files.createFile(dataDir.resolve("failed-orders.log"));

        new ClusterEnd(new LocalCluster(dataDir), new Cli.Common()).delete();

        assertEquals(List.of(false, true), List.of(Files.exists(copy), Files.exists(foreign)));
    }

    /** A process that only waits stands in for a node that never opens its port. */
    private Cli.Exit failToStart(LocalCluster cluster) throws Exception {
        try (Socket closedPort = new Socket()) {
            closedPort.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            var spec = new NodeSpec(1, NodeSpec.Role.COMBINED, closedPort.getLocalPort(), "", "", BrokerJars.OWN);
            cluster.reshape(new ClusterShape(List.of(spec), ClusterShape.Security.NONE));

            LocalNode node = cluster.node(1);
            node.prepare("");
            Files.writeString(node.log, "the reason");
            ProcessHandle process = node.start(List.of("sh", "-c", "while sleep 1; do :; done"), Timeouts.FAST);
            try {
                var start = new NodeStart(new ClusterSettings().settings(cluster), new Cli.Common(), List.of(node));
                return assertThrows(Cli.Exit.class, () -> start.run(List.of(), Duration.ZERO));
            } finally {
                process.destroyForcibly();
                LocalProcess.awaitEnd(List.of(process));
            }
        }
    }
}
