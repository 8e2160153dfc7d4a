package scripts.lib.core.connection;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.*;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.*;
import java.time.Duration;
import java.util.*;
import java.util.Properties;
import java.util.concurrent.FutureTask;
import java.util.stream.*;
import org.apache.kafka.common.Node;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.FindController;
import scripts.common.connection.ReachTest;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Connection;
import scripts.lib.core.kafka.PortState;
import support.TestCluster;

/** Proves that addresses are read as Kafka's clients read them, and that one that is dead hides none that lives. */
@Isolated("It sets a system property.")
class EndpointTest {
    private static final int HANG_TIMEOUT_MS = 60_000;
    private static final Clients PLAINTEXT = new Clients(new Properties(), Duration.ofMinutes(1), "test");

    /** In the option, the environment and the file, also the blanks of a web page. */
    @Test
    void blanksAroundAddressesAreAllowedWhereverTheyAreGiven(@TempDir Path folder) throws Exception {
        Path file = folder.resolve("client.properties");
        Files.writeString(file, "bootstrap.servers=localhost:1,\u00a0localhost:2");
        String expected = "10 Cannot connect to Kafka at localhost:1, localhost:2: nothing is listening there";
        assertStartsWith(expected, "-b", "localhost:1, localhost:2");
        System.setProperty("KAFKA_BOOTSTRAP", "localhost:1, localhost:2");
        try {
            assertStartsWith(expected);
        } finally {
            System.clearProperty("KAFKA_BOOTSTRAP");
        }
        assertStartsWith(
                expected.replace(": nothing", " with the settings in " + file + ": nothing"),
                "--command-config",
                "" + file);
    }

    /** {@code KAFKA_BOOTSTRAP= ./jbang ...} is how a shell does without it for one command. */
    @Test
    void anEmptyVariableIsNone() throws Exception {
        System.setProperty("KAFKA_BOOTSTRAP", "");
        try {
            Cli.Common common = Connection.of("test", TestCluster.quiet(), event -> {}, List.of());
            assertEquals(Cli.Common.LAB_NODES, common.client().getProperty("bootstrap.servers"));
        } finally {
            System.clearProperty("KAFKA_BOOTSTRAP");
        }
        assertStartsWith("2 ''", "-b", "");
    }

    @ParameterizedTest
    @CsvSource({"127.0.0.1", "localhost:", "'localhost:1,,localhost:2'", "localhost:70000"})
    void whatIsNoAddressIsAnsweredWithWhatToWrite(String address) {
        assertStartsWith("2 '", "-b", address);
        assertTrue(find("-b", address).contains("' is not a broker address. Use HOST:PORT"), find("-b", address));
    }

    /** The name has two addresses, as in the DNS of many a cluster; the JVM reads them from a file. */
    @Test
    void aNameIsUsableWhenOneOfItsAddressesIs(@TempDir Path folder) throws Exception {
        Path hosts = Files.writeString(folder.resolve("hosts"), "127.0.0.2 kafka.test\n127.0.0.1 kafka.test\n");
        try (ReachTest.Planted port = new ReachTest.Planted(ReachTest.Kind.SASL)) {
            Process process = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-XX:TieredStopAtLevel=1",
                            "-Djdk.net.hosts.file=" + hosts,
                            "-cp",
                            System.getProperty("java.class.path"),
                            FindController.class.getName(),
                            "-b",
                            "kafka.test:" + port.server.getLocalPort())
                    .redirectErrorStream(true)
                    .start();
            String output = new String(process.getInputStream().readAllBytes(), UTF_8);
            assertTrue(output.contains(ReachTest.Kind.SASL.reason), output);
        }
    }

    @Test
    void anotherProgramAtANodesPortIsNotTheNode() throws Exception {
        for (ReachTest.Kind kind : ReachTest.Kind.values()) {
            try (ReachTest.Planted port = new ReachTest.Planted(kind)) {
                int timeoutMs = kind == ReachTest.Kind.MUTE ? 300 : HANG_TIMEOUT_MS;
                PortState expected = switch (kind) {
                    case TLS, SASL -> PortState.REJECTS;
                    case STRANGE -> PortState.CLOSED;
                    case MUTE -> PortState.SILENT;
                    case CONTROLLER, LOST, REFUSING -> PortState.RESPONDS;
                };
                assertEquals(
                        expected,
                        NodeClient.check(
                                PLAINTEXT, Endpoint.parse(port.address()).get(0), timeoutMs),
                        "" + kind);
            }
        }
    }

    /** On a small machine, a common pool has one thread. All probes must connect while none has a response yet. */
    @Test
    void deadAddressesDoNotQueue() throws Exception {
        List<ServerSocket> servers = new ArrayList<>();
        List<Socket> probes = new ArrayList<>();
        List<Node> nodes = new ArrayList<>();
        for (int id = 0; id < 30; id++) {
            ServerSocket server = new ServerSocket(0, 1, InetAddress.getByName("localhost"));
            server.setSoTimeout(HANG_TIMEOUT_MS);
            servers.add(server);
            nodes.add(new Node(id, "localhost", server.getLocalPort()));
        }

        var obstacles = new FutureTask<>(() -> NodeClient.checkAll(PLAINTEXT, nodes, 10 * HANG_TIMEOUT_MS));
        new Thread(obstacles).start();
        try {
            for (ServerSocket server : servers) {
                probes.add(server.accept());
            }
        } finally {
            for (Socket probe : probes) {
                probe.close();
            }
            for (ServerSocket server : servers) {
                server.close();
            }
        }

        var ports = obstacles.get();
        assertEquals(
                nodes,
                nodes.stream().filter(node -> ports.get(node).hasFailed()).toList());
    }

    private static void assertStartsWith(String expected, String... args) {
        String found = find(args);
        assertTrue(found.startsWith(expected), found);
    }

    private static String find(String... args) {
        TestCluster.Run run = TestCluster.run(FindController::run, args);
        return run.code() + " " + run.err();
    }
}
