package scripts.lib.cluster.network;

import static org.junit.jupiter.api.Assertions.*;

import java.io.*;
import java.net.*;
import java.nio.charset.StandardCharsets;
import java.nio.file.*;
import java.util.*;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.condition.*;
import org.junit.jupiter.api.io.TempDir;
import support.TestCluster;

/** Node 1 is a server that answers what it gets; node 2 and clients reach it by the forwarder. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "other systems have no loopback address for each link")
class LinkForwarderTest {
    private static final Link LINK = new Link(2, 1);

    @TempDir
    Path folder;

    private final List<Socket> opened = new CopyOnWriteArrayList<>();
    private ServerSocket node;
    private Thread forwarder;
    private LinkRules rules;

    @BeforeEach
    void start() throws Exception {
        node = listen(0);
        rules = LinkRules.of(new TreeMap<>(Map.of(1, List.of(node.getLocalPort()), 2, List.of())));
        Files.writeString(folder.resolve(LinkRules.FILE), rules.text());
        forwarder = new Thread(() -> assertDoesNotThrow(() -> LinkForwarder.main(folder.toString())));
        forwarder.start();
        awaitOpen(true);
    }

    @AfterEach
    void end() throws Exception {
        Files.deleteIfExists(folder.resolve(LinkRules.FILE));
        forwarder.join(10_000);
        assertFalse(forwarder.isAlive(), "it ends with the file");
        die();
    }

    /** Closes everything, as the end of a process does. */
    private void die() throws IOException {
        node.close();
        for (Socket socket : opened) {
            socket.close();
        }
    }

    private ServerSocket listen(int port) throws IOException {
        ServerSocket server = new ServerSocket();
        server.setReuseAddress(true);
        server.bind(new InetSocketAddress("127.0.1.1", port));
        Thread thread = new Thread(() -> serve(server));
        thread.setDaemon(true);
        thread.start();
        return server;
    }

    private void serve(ServerSocket server) {
        while (!server.isClosed()) {
            try {
                Socket socket = server.accept();
                opened.add(socket);
                if (server.isClosed()) {
                    socket.close(); // it may have died in between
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
        } catch (IOException ended) {
            // as a test does it
        }
    }

    private void change(UnaryOperator<LinkRules> change) throws Exception {
        rules = change.apply(rules);
        Path fresh = Files.writeString(folder.resolve("fresh"), rules.text());
        Files.move(fresh, folder.resolve(LinkRules.FILE), StandardCopyOption.ATOMIC_MOVE);
        Path done = folder.resolve(LinkRules.DONE);
        TestCluster.await("the change", () -> Files.readString(done).equals(rules.text()));
    }

    private void cut(Link link) throws Exception {
        change(now -> now.cut(List.of(link)));
    }

    private void heal() throws Exception {
        change(now -> now.heal(now.broken()));
    }

    private Socket connect(Link link) throws IOException {
        Socket socket = new Socket(link.address(), node.getLocalPort());
        socket.setSoTimeout(10_000);
        return socket;
    }

    private void awaitOpen(boolean isOpen) throws Exception {
        TestCluster.await("open: " + isOpen, () -> {
            try (Socket socket = connect(LINK)) {
                return isOpen;
            } catch (ConnectException refused) {
                return !isOpen;
            }
        });
    }

    private static void say(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
    }

    private static String hear(Socket socket, int length) throws IOException {
        return new String(socket.getInputStream().readNBytes(length), StandardCharsets.UTF_8);
    }

    private static void assertSilent(Socket socket) throws IOException {
        socket.setSoTimeout(100);
        assertThrows(SocketTimeoutException.class, () -> socket.getInputStream().read());
        socket.setSoTimeout(10_000);
    }

    @Test
    void everythingPassesWholeAndSoDoesTheEnd() throws Exception {
        byte[] much = new byte[20_000_000];
        new Random(1).nextBytes(much);
        try (Socket socket = connect(LINK)) {
            Thread writer = new Thread(() -> assertDoesNotThrow(() -> {
                socket.getOutputStream().write(much);
                socket.shutdownOutput();
            }));
            writer.start();
            assertArrayEquals(much, socket.getInputStream().readAllBytes());
        }
    }

    @Test
    void aCutLinkIsSilentAndOthersAreNot() throws Exception {
        try (Socket before = connect(LINK);
                Socket idle = connect(LINK);
                Socket client = connect(new Link(Link.CLIENTS, 1))) {
            say(idle, "a");
            assertEquals("a", hear(idle, 1));
            cut(LINK);
            say(before, "lost");
            assertSilent(before);
            try (Socket meanwhile = connect(LINK)) {
                say(meanwhile, "lost");
                assertSilent(meanwhile);
                say(client, "heard");
                assertEquals("heard", hear(client, 5));
                heal();
                assertThrows(IOException.class, () -> hear(meanwhile, 1), "it ends with an error");
                assertThrows(IOException.class, () -> hear(before, 1), "it ends with an error");
            }
            say(idle, "nothing was lost here");
            assertEquals("nothing was lost here", hear(idle, 21));
        }
        try (Socket after = connect(LINK)) {
            say(after, "again");
            assertEquals("again", hear(after, 5));
        }
    }

    @Test
    void requestsOnASlowLinkComeLaterButNotOneAfterAnother() throws Exception {
        change(now -> now.slow(List.of(LINK), 300));
        try (Socket socket = connect(LINK)) {
            long began = System.nanoTime();
            for (int i = 0; i < 5; i++) {
                say(socket, "request");
                Thread.sleep(20); // they are sent at different times
            }
            assertEquals("request", hear(socket, 7));
            assertTrue(System.nanoTime() - began >= 300_000_000, "the first came too early");
            assertEquals("request".repeat(4), hear(socket, 28));
            assertTrue(System.nanoTime() - began < 1_400_000_000, "each waited for the one before");
        }
    }

    /** Clients and the lab's own commands go by whether a port is open. */
    @Test
    void theLinksToADeadNodeRefuseUnlessTheyAreCut() throws Exception {
        int port = node.getLocalPort();
        try (Socket open = connect(LINK)) {
            cut(LINK);
            die();
            connect(LINK).close();
            heal();
            awaitOpen(false);
        }
        node = listen(port);
        awaitOpen(true);
    }

    @Test
    void aNodeThatIsOffReachesNobody() {
        LinkRules off = LinkRules.parse("node 1 29192\nnode 2 29292\nnode 3 29392\noff 2\n");
        assertTrue(off.isCut(new Link(2, 1)) && off.isCut(new Link(1, 2)) && off.isCut(new Link(Link.CLIENTS, 2)));
        assertFalse(off.isCut(new Link(1, 3)) || off.isCut(new Link(Link.CLIENTS, 3)));
        assertEquals(List.of(), off.table());
    }

    @Test
    void rulesAreReadAsTheyAreWritten() {
        String text = "node 1 29192 29193\nnode 11 30193\ncut 1 11\nslow 11 1 200\noff 11\n";
        LinkRules read = LinkRules.parse(text);
        assertEquals(text, read.text());
        assertEquals(
                List.of(List.of("LINK", "STATE"), List.of("1->11", "cut"), List.of("11->1", "slow by 200 ms")),
                read.table());
        assertEquals("127.0.1.1", new Link(1, 11).address());
        assertEquals("127.0.0.1", new Link(Link.CLIENTS, 11).address());
    }
}
