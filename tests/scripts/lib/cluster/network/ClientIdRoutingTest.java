package scripts.lib.cluster.network;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import support.MockServerSocket;
import support.Ports;
import support.TestCluster;

/** Tests {@link LinkRouting#BY_CLIENT_ID}. Two echo servers are the client port and the controller port of node 1. */
class ClientIdRoutingTest {
    private static final int TIMEOUT_MS = 60_000;
    private static final int NO_RESPONSE_TIMEOUT_MS = 100;
    private static final int DELAY_MS = 300;

    @TempDir
    Path directory;

    private final List<AutoCloseable> nodeSockets = new CopyOnWriteArrayList<>();
    private int clientPort;
    private int controllerPort;
    private Thread forwarder;

    @BeforeEach
    void startNodeAndForwarder() throws Exception {
        clientPort = startEchoServer();
        controllerPort = startEchoServer();
        writeRules("");

        forwarder = new Thread(() -> assertDoesNotThrow(() -> LinkForwarder.main(directory.toString())));
        forwarder.start();
        TestCluster.await("both ports to open", () -> isOpen(clientPort) && isOpen(controllerPort));
    }

    @AfterEach
    void stopForwarderAndNode() throws Exception {
        Files.deleteIfExists(directory.resolve(LinkRules.RULES_FILE));
        forwarder.join(TIMEOUT_MS);
        killNode();
    }

    private void killNode() throws Exception {
        for (AutoCloseable socket : nodeSockets) {
            socket.close();
        }
    }

    /** Returns the advertised port, at which the forwarder will listen. */
    private int startEchoServer() throws IOException {
        int portOffset = LinkRouting.BY_CLIENT_ID.nodeAddress(1, 0).getPort();
        int advertisedPort = Ports.reserve();
        while (!Ports.tryReserve(advertisedPort + portOffset)) {
            advertisedPort = Ports.reserve();
        }

        ServerSocket server = new MockServerSocket("127.0.0.1", advertisedPort + portOffset);
        nodeSockets.add(server);
        new Thread(() -> serve(server)).start();
        return advertisedPort;
    }

    private void serve(ServerSocket server) {
        try {
            while (true) {
                Socket socket = server.accept();
                nodeSockets.add(socket);
                if (server.isClosed()) {
                    socket.close();
                }
                new Thread(() -> echo(socket)).start();
            }
        } catch (IOException closed) {
            // The node has been killed.
        }
    }

    private static void echo(Socket socket) {
        try (socket) {
            socket.getInputStream().transferTo(socket.getOutputStream());
        } catch (IOException ignored) {
            // The tests break connections on purpose.
        }
    }

    private String writeRules(String faults) throws IOException {
        String text = "by-client-id\nnode 1 " + clientPort + " " + controllerPort + "\nnode 2\nnode 3\n" + faults;
        Path temporary = Files.writeString(directory.resolve("fresh"), text);
        Files.move(temporary, directory.resolve(LinkRules.RULES_FILE), StandardCopyOption.ATOMIC_MOVE);
        return text;
    }

    private void setFaults(String faults) throws Exception {
        String text = writeRules(faults);
        Path applied = directory.resolve(LinkRules.APPLIED_FILE);
        TestCluster.await(
                "the rules to be applied",
                () -> Files.exists(applied) && Files.readString(applied).equals(text));
    }

    private static Socket connect(int port) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(TIMEOUT_MS);
        socket.setTcpNoDelay(true);
        return socket;
    }

    private static boolean isOpen(int port) throws IOException {
        try {
            connect(port).close();
            return true;
        } catch (ConnectException refused) {
            return false;
        } catch (SocketException resetWhileClosing) {
            return true;
        }
    }

    private static byte[] request(String clientId) {
        ApiVersionsRequest request = new ApiVersionsRequest.Builder().build();
        ByteBuffer body =
                request.serializeWithHeader(new RequestHeader(ApiKeys.API_VERSIONS, request.version(), clientId, 1));
        return ByteBuffer.allocate(Integer.BYTES + body.remaining())
                .putInt(body.remaining())
                .put(body)
                .array();
    }

    private static void assertForwarded(int port, byte[] bytes) throws IOException {
        try (Socket socket = connect(port)) {
            socket.getOutputStream().write(bytes);
            assertArrayEquals(bytes, socket.getInputStream().readNBytes(bytes.length));
        }
    }

    private static void assertNoResponse(Socket socket) throws IOException {
        socket.setSoTimeout(NO_RESPONSE_TIMEOUT_MS);
        assertThrows(SocketTimeoutException.class, () -> socket.getInputStream().read());
        socket.setSoTimeout(TIMEOUT_MS);
    }

    private static void assertDiscarded(int port, byte[] bytes) throws IOException {
        try (Socket socket = connect(port)) {
            socket.getOutputStream().write(bytes);
            assertNoResponse(socket);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "2, 2",
        "raft-client-11, 11",
        "broker-2-fetcher-0, 2",
        "broker-3-txn-marker-sender, 3",
        "AddPartitionsManager-client-2, 2",
        "Persister-client-2, 2",
        "ShareGroupDLQManager-client-2, 2",
        "NetworkPartitionMetadataClient-client-2, 2",
        "adminclient-2, 0",
        "producer-2, 0",
        "my-client-2, 0",
        "99999999999, 0",
        "'', 0"
    })
    void recognizesTheClientIdsOfNodes(String clientId, int callerId) {
        assertEquals(callerId, FirstRequest.callerId(clientId));
    }

    @Test
    void cutAffectsOnlyOneCallerUntilItIsHealed() throws Exception {
        setFaults("cut 2 1\n");

        try (Socket cut = connect(controllerPort)) {
            // The header may arrive in pieces.
            for (byte each : request("raft-client-2")) {
                cut.getOutputStream().write(each);
            }
            assertNoResponse(cut);
            assertForwarded(controllerPort, request("raft-client-3"));
            assertForwarded(controllerPort, request("adminclient-2"));

            setFaults("");
            assertThrows(SocketException.class, () -> cut.getInputStream().read(), "healing should reset it");
        }
        assertForwarded(controllerPort, request("raft-client-2"));
    }

    @Test
    void isolatedNodeIsReachedByClientsWhateverTheirIds() throws Exception {
        setFaults("alone 1\n");

        assertDiscarded(controllerPort, request("2"));
        assertForwarded(clientPort, request("2"));
        assertForwarded(controllerPort, request("77"));
        assertForwarded(controllerPort, request("x".repeat(1_000)));
        assertForwarded(controllerPort, "GET /this-is-not-kafka HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void disconnectedNodeStillReachesItself() throws Exception {
        setFaults("off 1\n");

        assertForwarded(controllerPort, request("1"));
        assertDiscarded(controllerPort, request("2"));
        assertDiscarded(controllerPort, request("adminclient-1"));
        assertDiscarded(clientPort, request("adminclient-1"));
    }

    @Test
    void slowLinkDelaysTheFirstRequest() throws Exception {
        setFaults("slow 2 1 " + DELAY_MS + "\n");

        long startNanos = System.nanoTime();
        assertForwarded(controllerPort, request("2"));

        assertTrue(System.nanoTime() - startNanos >= TimeUnit.MILLISECONDS.toNanos(DELAY_MS));
    }

    /** The lab's commands treat a closed port as a sign that the node is down. */
    @Test
    void deadNodeRefusesConnectionsEvenIfAnotherNodesLinkIsCut() throws Exception {
        setFaults("cut 2 1\n");

        killNode();

        TestCluster.await("both ports to close", () -> !isOpen(clientPort) && !isOpen(controllerPort));
    }

    @Test
    void changesOfTheRulesKeepTheRouting() {
        LinkRules rules = LinkRules.parse("by-client-id\nnode 1 29192 29193\nnode 11 30193\n");

        LinkRules changed = rules.cut(List.of(new Link(1, 11))).withPorts(rules.ports());

        assertEquals("by-client-id\nnode 1 29192 29193\nnode 11 30193\ncut 1 11\n", changed.text());
        assertFalse(changed.isClientPort(11, 30_193), "a dedicated controller has no client port");
    }
}
