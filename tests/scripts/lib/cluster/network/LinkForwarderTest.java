package scripts.lib.cluster.network;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.ConnectException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import support.MockServerSocket;
import support.Ports;
import support.TestCluster;

/** Tests the forwarder with an echo server as node 1. The tests connect to it as node 2 or as a client. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "other systems have no loopback address for each link")
class LinkForwarderTest {
    private static final Link LINK = new Link(2, 1);
    private static final Link CLIENT_LINK = new Link(Link.CLIENTS, 1);
    private static final int TIMEOUT_MS = 60_000;
    private static final int NO_RESPONSE_TIMEOUT_MS = 100;

    @TempDir
    Path directory;

    private final List<Socket> acceptedSockets = new CopyOnWriteArrayList<>();
    private ServerSocket node;
    private Thread forwarder;
    private LinkRules rules;

    @BeforeEach
    void startNodeAndForwarder() throws Exception {
        node = startEchoServer(Ports.reserve());
        rules = LinkRules.withoutFaults(
                LinkRouting.BY_ADDRESS, new TreeMap<>(Map.of(1, List.of(node.getLocalPort()), 2, List.of())));
        Files.writeString(directory.resolve(LinkRules.RULES_FILE), rules.text());

        forwarder = new Thread(() -> assertDoesNotThrow(() -> LinkForwarder.main(directory.toString())));
        forwarder.start();
        awaitListening(LINK, true);
        awaitListening(CLIENT_LINK, true);
    }

    @AfterEach
    void stopForwarderAndNode() throws Exception {
        Files.deleteIfExists(directory.resolve(LinkRules.RULES_FILE));
        forwarder.join(TIMEOUT_MS);
        assertFalse(forwarder.isAlive(), "the forwarder should exit when the rules file is deleted");
        killNode();
    }

    /** Closes all of the node's sockets, as if its process had died. */
    private void killNode() throws IOException {
        node.close();
        for (Socket socket : acceptedSockets) {
            socket.close();
        }
    }

    private ServerSocket startEchoServer(int port) throws IOException {
        ServerSocket server = new MockServerSocket("127.0.1.1", port);

        Thread thread = new Thread(() -> serve(server));
        thread.setDaemon(true);
        thread.start();
        return server;
    }

    private void serve(ServerSocket server) {
        while (!server.isClosed()) {
            try {
                Socket socket = server.accept();
                acceptedSockets.add(socket);
                if (server.isClosed()) {
                    // The node was killed while it was accepting this connection.
                    socket.close();
                }
                new Thread(() -> echo(socket)).start();
            } catch (IOException closed) {
                return;
            }
        }
    }

    private static void echo(Socket socket) {
        try (socket) {
            socket.getInputStream().transferTo(socket.getOutputStream());
        } catch (IOException ignored) {
            // The tests break connections on purpose.
        }
    }

    private void changeRules(UnaryOperator<LinkRules> change) throws Exception {
        rules = change.apply(rules);
        Path temporary = Files.writeString(directory.resolve("fresh"), rules.text());
        Files.move(temporary, directory.resolve(LinkRules.RULES_FILE), StandardCopyOption.ATOMIC_MOVE);

        Path appliedFile = directory.resolve(LinkRules.APPLIED_FILE);
        TestCluster.await(
                "the rules to be applied", () -> Files.readString(appliedFile).equals(rules.text()));
    }

    private void cut(Link link) throws Exception {
        changeRules(current -> current.cut(List.of(link)));
    }

    private void heal() throws Exception {
        changeRules(current -> current.heal(current.faultedLinks()));
    }

    private Socket connect(Link link) throws IOException {
        Socket socket = new Socket(link.address(), node.getLocalPort());
        socket.setSoTimeout(TIMEOUT_MS);
        return socket;
    }

    private void awaitListening(Link link, boolean shouldListen) throws Exception {
        TestCluster.await(shouldListen ? "the link to accept connections" : "the link to refuse connections", () -> {
            try (Socket socket = connect(link)) {
                return shouldListen;
            } catch (ConnectException refused) {
                return !shouldListen;
            } catch (SocketException resetWhileClosing) {
                return false;
            }
        });
    }

    private static void send(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
    }

    private static String receive(Socket socket, int length) throws IOException {
        return new String(socket.getInputStream().readNBytes(length), StandardCharsets.UTF_8);
    }

    private static void assertNoResponse(Socket socket) throws IOException {
        socket.setSoTimeout(NO_RESPONSE_TIMEOUT_MS);
        assertThrows(SocketTimeoutException.class, () -> socket.getInputStream().read());
        socket.setSoTimeout(TIMEOUT_MS);
    }

    @Test
    void forwardsAllBytesAndTheEndOfTheStream() throws Exception {
        byte[] payload = new byte[20_000_000];
        new Random(1).nextBytes(payload);

        try (Socket socket = connect(LINK)) {
            Thread writer = new Thread(() -> assertDoesNotThrow(() -> {
                socket.getOutputStream().write(payload);
                socket.shutdownOutput();
            }));
            writer.start();

            assertArrayEquals(payload, socket.getInputStream().readAllBytes());
        }
    }

    @Test
    void cutDiscardsTrafficOnlyOnThatLink() throws Exception {
        try (Socket openedBeforeCut = connect(LINK);
                Socket idle = connect(LINK);
                Socket client = connect(CLIENT_LINK)) {
            send(idle, "a");
            assertEquals("a", receive(idle, 1));

            cut(LINK);
            send(openedBeforeCut, "lost");
            assertNoResponse(openedBeforeCut);

            try (Socket openedDuringCut = connect(LINK)) {
                send(openedDuringCut, "lost");
                assertNoResponse(openedDuringCut);
                send(client, "heard");
                assertEquals("heard", receive(client, 5));

                heal();
                assertThrows(
                        IOException.class,
                        () -> receive(openedDuringCut, 1),
                        "healing should reset a connection that lost traffic");
                assertThrows(
                        IOException.class,
                        () -> receive(openedBeforeCut, 1),
                        "healing should reset a connection that lost traffic");
            }

            send(idle, "nothing was lost here");
            assertEquals("nothing was lost here", receive(idle, 21));
        }

        try (Socket openedAfterHeal = connect(LINK)) {
            send(openedAfterHeal, "again");
            assertEquals("again", receive(openedAfterHeal, 5));
        }
    }

    /** If the delays accumulated, they would add up to five minutes, which exceeds the timeout. */
    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void delaysOnASlowLinkDoNotAccumulate() throws Exception {
        int delayMs = 1_500;
        int requestCount = 200;
        changeRules(current -> current.slow(List.of(LINK), delayMs));

        try (Socket socket = connect(LINK)) {
            socket.setTcpNoDelay(true);
            long startNanos = System.nanoTime();
            for (int i = 0; i < requestCount; i++) {
                send(socket, "request");
                // The pause keeps the requests from being forwarded as one chunk.
                Thread.sleep(2);
            }

            assertEquals("request", receive(socket, 7));
            assertTrue(
                    System.nanoTime() - startNanos >= TimeUnit.MILLISECONDS.toNanos(delayMs),
                    "the first request should be delayed");
            assertEquals("request".repeat(requestCount - 1), receive(socket, 7 * (requestCount - 1)));
        }
    }

    /** Clients and the lab's commands treat a closed port as a sign that the node is down. */
    @Test
    void linkToADeadNodeRefusesConnectionsUnlessItIsCut() throws Exception {
        int port = node.getLocalPort();
        try (Socket open = connect(LINK)) {
            cut(LINK);
            killNode();
            connect(LINK).close();

            heal();
            awaitListening(LINK, false);
        }

        node = startEchoServer(port);
        awaitListening(LINK, true);
    }

    @Test
    void aLinkOpensOnceItsAddressIsFree() throws Exception {
        int port = node.getLocalPort();
        killNode();
        awaitListening(LINK, false);

        try (ServerSocket blocker = new MockServerSocket(LINK.address(), port)) {
            node = startEchoServer(port);
            awaitListening(CLIENT_LINK, true);

            // The forwarder has only one thread, so it has tried both links by the time that it confirms a rule.
            changeRules(current -> current.slow(List.of(CLIENT_LINK), 1));
        }

        awaitListening(LINK, true);
    }

    @Test
    void disconnectingANodeCutsAllOfItsLinks() {
        LinkRules disconnected = LinkRules.parse("node 1 29192\nnode 2 29292\nnode 3 29392\noff 2\n");

        assertTrue(disconnected.isCut(new Link(2, 1))
                && disconnected.isCut(new Link(1, 2))
                && disconnected.isCut(new Link(Link.CLIENTS, 2)));
        assertFalse(disconnected.isCut(new Link(1, 3)) || disconnected.isCut(new Link(Link.CLIENTS, 3)));
        assertEquals(List.of(), disconnected.tableRows());
    }

    @Test
    void parsesAndFormatsRules() {
        String text = "node 1 29192 29193\nnode 11 30193\ncut 1 11\nslow 11 1 200\noff 11\n";

        LinkRules parsed = LinkRules.parse(text);

        assertEquals(text, parsed.text());
        assertEquals(
                List.of(List.of("LINK", "STATE"), List.of("1->11", "cut"), List.of("11->1", "slow by 200 ms")),
                parsed.tableRows());
        assertEquals("127.0.1.1", new Link(1, 11).address());
        assertEquals("127.0.0.1", new Link(Link.CLIENTS, 11).address());
    }
}
