package scripts.lib.cluster.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringReader;
import java.io.StringWriter;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Connection;
import scripts.lib.options.cluster.ClusterOptions;
import support.TestCluster;

/** Tests how a cluster's ports are chosen, stored and reported. */
class NodePortsTest {
    @TempDir
    Path dataDir;

    private static ClusterSettings options(String... args) {
        return CommandLine.populateCommand(new ClusterOptions(), args).toSettings();
    }

    private Properties nodeProperties(int node) throws IOException {
        LocalCluster cluster = new LocalCluster(dataDir);
        Properties properties = new Properties();
        properties.load(new StringReader(new ClusterSettings().settings(cluster).properties(cluster.node(node))));
        return properties;
    }

    /** Later commands and clients must be able to read the ports from the data directory. */
    @Test
    void storesTheChosenPortsWithTheCluster() throws Exception {
        ClusterShape shape = options("--port-base", "28192", "--brokers", "2", "--controllers", "1")
                .make();
        new LocalCluster(dataDir).reshape(shape);

        assertEquals("CLIENT://127.0.0.1:28292", nodeProperties(2).get("listeners"));
        assertEquals("CLIENT://localhost:28292", nodeProperties(2).get("advertised.listeners"));
        assertEquals("CONTROLLER://127.0.0.1:29193", nodeProperties(11).get("listeners"));
        assertEquals("127.0.0.1:29193", nodeProperties(2).get("controller.quorum.bootstrap.servers"));

        LocalCluster cluster = new LocalCluster(dataDir);
        cluster.writeClients();
        Properties client = LocalNode.properties(cluster.clientProperties());
        assertEquals("localhost:28192,localhost:28292", client.get("bootstrap.servers"));
    }

    @Test
    void usesTheDefaultPortsIfClusterJsonHasNone() throws Exception {
        String json = options().make().json().replaceAll(".*\"port\".*\n", "");
        assertFalse(json.contains("port"), json);

        Files.writeString(dataDir.resolve("cluster.json"), json);
        assertEquals(Cli.Common.LAB_NODES, new LocalCluster(dataDir).shape().bootstrap());
    }

    @Test
    void rejectsAChangedOrOutOfRangePortBase() {
        ClusterShape existing = options("--port-base", "28192").make();
        options().requireSame(existing);
        options("--port-base", "28192").requireSame(existing);

        Cli.Exit mismatch = assertThrows(
                Cli.Exit.class, () -> options("--port-base", "27192").requireSame(existing));
        assertTrue(mismatch.getMessage().contains("(3 combined nodes, --port-base 28192)"), mismatch.getMessage());

        for (String outOfRange : List.of("80", "65000")) {
            Cli.Exit exit = assertThrows(
                    Cli.Exit.class, () -> options("--port-base", outOfRange).make());
            assertEquals("--port-base must be between 1024 and 63500.", exit.getMessage());
        }
    }

    @Tag("shapes")
    @Test
    void newClusterChoosesOtherPortsIfTheDefaultsAreInUse() throws Exception {
        ClusterShape requested = options().make();

        try (ServerSocket blocker = new ServerSocket()) {
            try {
                blocker.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 29292));
            } catch (BindException alreadyInUse) {
                // Another process already uses the port, which has the same effect.
            }

            StringWriter stderr = new StringWriter();
            Cli.Common common = Connection.of("test", new PrintWriter(stderr, true), event -> {}, List.of());
            int base =
                    NodePorts.chooseAlternativeBase(requested.nodes(), common).orElseThrow();

            assertEquals(findFreeBase(), base);
            assertTrue(
                    stderr.toString().endsWith(". The new cluster will use ports starting at " + base + " instead.\n"),
                    "" + stderr);
        }
    }

    @Tag("shapes")
    @Test
    void portConflictNamesThePortAndSuggestsAFreePortBase() throws Exception {
        int freeBase = findFreeBase();

        try (ServerSocket blocker = new ServerSocket()) {
            blocker.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), freeBase + 100));
            int nextFreeBase = findFreeBase();
            assertNotEquals(freeBase, nextFreeBase);

            ClusterShape requested = options("--port-base", "" + freeBase).make();
            Cli.Exit conflict = assertThrows(
                    Cli.Exit.class, () -> NodePorts.requireFree(requested.nodes(), NodePorts.NEW_CLUSTER_ADVICE));

            assertTrue(
                    conflict.getMessage().startsWith("Port " + (freeBase + 100) + " is in use by "),
                    conflict.getMessage());
            assertTrue(
                    conflict.getMessage()
                            .endsWith(
                                    ". To use other ports, run './jbang cluster up --port-base " + nextFreeBase + "'."),
                    conflict.getMessage());
        }
    }

    /** Only a user who passed {@code --fresh} gets advice that deletes data, and that advice includes a warning. */
    @Tag("shapes")
    @Test
    void stoppedClusterKeepsItsDataIfItsPortsAreInUse() throws Exception {
        HomeTest.plant(dataDir);
        int freeBase = findFreeBase();
        new LocalCluster(dataDir).reshape(options("--port-base", "" + freeBase).make());

        try (ServerSocket blocker = new ServerSocket()) {
            blocker.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), freeBase + 100));

            TestCluster.Run up = TestCluster.cluster(dataDir, "up").exits(Cli.FAILED);
            assertTrue(up.err().contains("Port " + (freeBase + 100) + " is in use by "), up.err());
            assertTrue(
                    up.err()
                            .endsWith(". The port must be free, because an existing cluster can't change its ports. To"
                                    + " create a second cluster instead, set KRAFT_LAB_HOME to another"
                                    + " directory.\n"),
                    up.err());

            TestCluster.Run fresh = TestCluster.cluster(dataDir, "up", "--fresh", "--port-base", "" + freeBase)
                    .exits(Cli.FAILED);
            assertTrue(
                    fresh.err()
                            .matches("(?s).*\\. To delete this cluster and create a new one on other ports, run"
                                    + " '\\./jbang cluster up --fresh --port-base \\d+ --data-dir \\Q" + dataDir
                                    + "\\E'\\.\n"),
                    fresh.err());
        }

        assertEquals(Set.of("critical_data"), new LocalCluster(dataDir).topics());
    }

    /** Nodes take seconds to bind their ports. Without a claim, the ports would look free during that time. */
    @Tag("shapes")
    @Test
    void claimReservesThePortBaseUntilItIsClosed() throws Exception {
        int freeBase = findFreeBase();

        try (ServerSocket claim = NodePorts.claim(freeBase).orElseThrow()) {
            assertTrue(claim.isBound());
            assertNotEquals(freeBase, findFreeBase());
            assertEquals(Optional.empty(), NodePorts.claim(freeBase));
        }

        assertEquals(freeBase, findFreeBase());
    }

    private static int findFreeBase() {
        return NodePorts.findFreeBaseFor(ClusterShape.before().nodes());
    }
}
