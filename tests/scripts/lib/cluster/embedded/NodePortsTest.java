package scripts.lib.cluster.embedded;

import static org.junit.jupiter.api.Assertions.*;

import java.io.*;
import java.net.*;
import java.nio.file.*;
import java.util.*;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Connection;
import support.TestCluster;

/** Tests which ports the nodes of a cluster have, and how others learn them. */
class NodePortsTest {
    @TempDir
    Path data;

    private static ClusterOptions options(String... args) {
        ClusterOptions options = new ClusterOptions();
        new CommandLine(options).parseArgs(args);
        return options;
    }

    private Properties settings(int node) throws IOException {
        LocalCluster cluster = new LocalCluster(data);
        Properties settings = new Properties();
        settings.load(new StringReader(new ClusterOptions().settings(cluster).properties(cluster.node(node))));
        return settings;
    }

    /** The next command knows them from the folder alone, and so do clients. */
    @Test
    void chosenPortsAreThoseOfTheClusterFromThenOn() throws Exception {
        ClusterShape shape = options("--port-base", "28192", "--brokers", "2", "--controllers", "1")
                .make();
        new LocalCluster(data).reshape(shape);
        assertEquals("CLIENT://127.0.0.1:28292", settings(2).get("listeners"));
        assertEquals("CLIENT://localhost:28292", settings(2).get("advertised.listeners"));
        assertEquals("CONTROLLER://127.0.0.1:29193", settings(11).get("listeners"));
        assertEquals("127.0.0.1:29193", settings(2).get("controller.quorum.bootstrap.servers"));
        LocalCluster cluster = new LocalCluster(data);
        cluster.writeClients();
        Properties client = LocalNode.properties(cluster.clientProperties());
        assertEquals("localhost:28192,localhost:28292", client.get("bootstrap.servers"));
    }

    @Test
    void aClusterThatWasMadeBeforePortsCouldBeChosenHasTheUsualOnes() throws Exception {
        String json = options().make().json().replaceAll(".*\"port\".*\n", "");
        assertFalse(json.contains("port"), json);
        Files.writeString(data.resolve("cluster.json"), json);
        assertEquals(Cli.Common.LAB_NODES, new LocalCluster(data).shape().bootstrap());
    }

    @Test
    void otherPortsNeedAnotherCluster() {
        ClusterShape there = options("--port-base", "28192").make();
        options().requireSame(there);
        options("--port-base", "28192").requireSame(there);
        Cli.Exit refused = assertThrows(
                Cli.Exit.class, () -> options("--port-base", "27192").requireSame(there));
        assertTrue(refused.getMessage().contains("(combined nodes: 3, port base: 28192)"), refused.getMessage());
        for (String wrong : List.of("80", "65000")) {
            Cli.Exit exit = assertThrows(
                    Cli.Exit.class, () -> options("--port-base", wrong).make());
            assertEquals("--port-base must be between 1024 and 63500.", exit.getMessage());
        }
    }

    @Test
    void aNewClusterHasOtherPortsWhereItsOwnAreTaken() throws Exception {
        ClusterShape asked = options().make();
        try (ServerSocket neighbour = new ServerSocket()) {
            try {
                neighbour.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 29292));
            } catch (BindException another) {
                // which does as well
            }
            StringWriter said = new StringWriter();
            Cli.Common common = Connection.of("test", new PrintWriter(said, true), event -> {}, List.of());
            int base = NodePorts.chooseOthers(asked.nodes(), common).orElseThrow();
            assertEquals(NodePorts.freeBase(), base);
            assertTrue(said.toString().endsWith(". This cluster has other ports, from " + base + " on.\n"), "" + said);
        }
    }

    @Test
    void aTakenPortIsNamedWithTheOptionThatChoosesOthers() throws Exception {
        int free = NodePorts.freeBase();
        try (ServerSocket neighbour = new ServerSocket()) {
            neighbour.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), free + 100));
            int next = NodePorts.freeBase();
            assertNotEquals(free, next);
            ClusterShape asked = options("--port-base", "" + free).make();
            Cli.Exit taken = assertThrows(Cli.Exit.class, () -> NodePorts.requireFree(asked.nodes(), NodePorts.OTHERS));
            assertTrue(taken.getMessage().startsWith("Port " + (free + 100) + " is in use by "), taken.getMessage());
            assertTrue(
                    taken.getMessage().endsWith("; './jbang cluster up --port-base " + next + "' uses other ports."),
                    taken.getMessage());
        }
    }

    /** Advice that costs the data says so, and is given only to who asked for that. */
    @Test
    void whereAStoppedClusterFindsItsPortsTakenItsDataStays() throws Exception {
        HomeTest.plant(data);
        int free = NodePorts.freeBase();
        new LocalCluster(data).reshape(options("--port-base", "" + free).make());
        try (ServerSocket neighbour = new ServerSocket()) {
            neighbour.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), free + 100));
            TestCluster.Run up = TestCluster.cluster(data, "up").exits(1);
            assertTrue(up.err().contains("Port " + (free + 100) + " is in use by "), up.err());
            assertTrue(
                    up.err()
                            .endsWith("; this cluster cannot move to other ports with its data: free that port, or set"
                                    + " KRAFT_LAB_HOME to another folder for a second cluster.\n"),
                    up.err());
            TestCluster.Run fresh = TestCluster.cluster(data, "up", "--fresh", "--port-base", "" + free)
                    .exits(1);
            assertTrue(fresh.err().endsWith("' deletes this cluster and makes another on other ports.\n"), fresh.err());
        }
        assertEquals(Set.of("critical_data"), new LocalCluster(data).topics());
    }

    /** Nodes have their ports only seconds after they were started: until then, those look free to others. */
    @Test
    void whoStartsNodesKeepsOthersFromTheirPorts() throws Exception {
        int free = NodePorts.freeBase();
        try (ServerSocket claim = NodePorts.claim(free).orElseThrow()) {
            assertTrue(claim.isBound());
            assertNotEquals(free, NodePorts.freeBase());
            assertEquals(Optional.empty(), NodePorts.claim(free));
        }
        assertEquals(free, NodePorts.freeBase());
    }
}
