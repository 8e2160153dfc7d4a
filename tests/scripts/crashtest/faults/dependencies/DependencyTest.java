package scripts.crashtest.faults.dependencies;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import scripts.crashtest.calls.Dependency;
import scripts.crashtest.calls.Treatment;
import scripts.crashtest.history.RunClock;
import scripts.lib.cluster.network.ProxyAccess;
import support.MockServerSocket;
import support.TestCluster;

/** Sends lines through the proxy to a server that echoes them. */
class DependencyTest {
    private static final Duration LONG = Duration.ofMinutes(5);

    private final List<String> handled = new CopyOnWriteArrayList<>();
    private ServerSocket server;
    private Dependency dependency;

    @BeforeEach
    void start() throws IOException {
        server = new MockServerSocket();
        var address = (InetSocketAddress) server.getLocalSocketAddress();
        dependency = new Dependency(
                "db",
                ProxyAccess.LOOPBACK,
                address,
                call -> call.content().startsWith("blocked") ? Treatment.Plain.DISCARD : Treatment.Plain.FORWARD);
        inBackground(() -> {
            while (true) {
                Socket client = server.accept();
                inBackground(() -> echo(client));
            }
        });
    }

    private static void inBackground(Callable<Void> task) {
        Thread thread = new Thread(new FutureTask<>(task));
        thread.setDaemon(true);
        thread.start();
    }

    private Void echo(Socket client) throws IOException {
        try (client;
                BufferedReader in = new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8))) {
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                handled.add(line);
                client.getOutputStream().write((line + "\n").getBytes(UTF_8));
            }
        }
        return null;
    }

    @AfterEach
    void stop() throws IOException {
        dependency.close();
        server.close();
    }

    private Socket connect() throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), dependency.proxyPort(1));
        socket.setSoTimeout(60_000);
        return socket;
    }

    private static String call(Socket socket, String line) throws IOException {
        socket.getOutputStream().write((line + "\n").getBytes(UTF_8));
        return new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8)).readLine();
    }

    private boolean succeeds(String line) {
        try (Socket socket = connect()) {
            return line.equals(call(socket, line));
        } catch (IOException reset) {
            return false;
        }
    }

    @Test
    void aBlockedCallNeverReachesTheServer() {
        assertFalse(dependency.isUsed());

        assertFalse(succeeds("blocked"));
        assertTrue(succeeds("allowed"));
        assertEquals(List.of("allowed"), handled);
        assertTrue(dependency.isUsed());
    }

    @Test
    void anOutageResetsOldAndNewConnectionsUntilItIsReverted() throws Exception {
        try (Socket old = connect()) {
            call(old, "before");
            Toxic down = new Toxics.Down(dependency, RunClock.SYSTEM, LONG);
            down.start();

            assertThrows(SocketException.class, () -> old.getInputStream().read());
            assertTrue(down.miss().isEmpty(), "resetting a busy connection is an effect");
            assertFalse(succeeds("during"));

            down.revert();
            assertTrue(succeeds("after"));
            assertEquals(List.of("before", "after"), handled);
        }
    }

    @Test
    void anOutageOfAnUnusedServerFiresOnlyAtTheNextConnection() {
        Toxic down = new Toxics.Down(dependency, RunClock.SYSTEM, LONG);
        down.start();

        assertTrue(down.miss().isPresent());
        assertFalse(succeeds("during"));
        assertTrue(down.miss().isEmpty());
    }

    @Test
    void aResetHitsOneCall() {
        new Toxics.Reset(dependency, RunClock.SYSTEM).start();

        assertFalse(succeeds("first"));
        assertTrue(succeeds("second"));
    }

    @Test
    void aHangSwallowsACallAndThenResetsItsConnection() throws Exception {
        Toxic hang = new Toxics.Hang(dependency, RunClock.SYSTEM, Duration.ofMillis(100));
        hang.start();

        assertFalse(succeeds("swallowed"));
        TestCluster.await("the end of the hang", () -> !hang.isActive());
        assertTrue(succeeds("after"));
        assertEquals(List.of("after"), handled);
    }

    @Test
    void latencyDelaysACall() {
        new Toxics.Latency(dependency, RunClock.SYSTEM, LONG, Duration.ofMillis(200)).start();
        long startNanos = System.nanoTime();

        assertTrue(succeeds("slow"));
        assertTrue(System.nanoTime() - startNanos >= Duration.ofMillis(200).toNanos());
    }

    @Test
    void oneResponseOfEachKindIsDroppedAfterTheServerHasHandledTheCall() {
        new Toxics.LostResponses(dependency, RunClock.SYSTEM, oneRecordApp(() -> 0)).start();

        assertEquals(
                List.of(false, false, true, true),
                Stream.of("a", "bb", "a", "bb").map(this::succeeds).toList());
        assertEquals(List.of("a", "bb", "a", "bb"), handled);
    }

    @Test
    void responsesAreDroppedUntilTheApplicationHasCaughtUp() throws Exception {
        AtomicInteger handledRecords = new AtomicInteger();
        Toxic drop = new Toxics.LostResponses(dependency, RunClock.SYSTEM, oneRecordApp(handledRecords::get));
        drop.start();
        assertFalse(succeeds("health"));

        // The health checks go on for longer than the fault's quiet time.
        long endNanos = System.nanoTime() + Duration.ofMillis(1_500).toNanos();
        TestCluster.await("the health checks", () -> succeeds("health") && System.nanoTime() > endNanos);
        assertFalse(succeeds("charge the card"));

        handledRecords.set(1);
        TestCluster.await("the end of the fault", () -> !drop.isActive());
    }

    private boolean rpcSucceeds(String method, String customer) {
        String body = "{\"method\":\"" + method + "\",\"customer\":\"" + customer + "\"}";
        try (Socket socket = connect()) {
            return call(socket, "POST /rpc HTTP/1.1\r\nContent-Length: " + (body.length() + 1) + "\r\n\r\n" + body)
                    != null;
        } catch (IOException reset) {
            return false;
        }
    }

    private static String customer(int number) {
        return "name" + (char) ('a' + number / 26) + (char) ('a' + number % 26);
    }

    @Test
    void eachOperationBehindOneLabelLosesOneResponseWhateverItsValues() {
        List<String> failed = new ArrayList<>();
        for (int record = 0; record < 40; record++) {
            if (record == 20) {
                new Toxics.LostResponses(dependency, RunClock.SYSTEM, oneRecordApp(() -> 0)).start();
            }
            for (String method : List.of("read", "reserve", "charge")) {
                if (!rpcSucceeds(method, customer(record))) {
                    failed.add(method);
                }
            }
        }

        assertEquals(List.of("read", "reserve", "charge"), failed);
    }

    @Test
    void endlessKindsNeitherProlongTheFaultNorCrowdOutAnotherLabel() {
        new Toxics.LostResponses(dependency, RunClock.SYSTEM, oneRecordApp(() -> 0)).start();

        long failures = IntStream.range(0, 100)
                .filter(record -> !rpcSucceeds("read", customer(record)))
                .count();

        assertEquals(4, failures);
        assertFalse(succeeds("PUT /orders HTTP/1.1\r\n\r"));
    }

    private static Toxics.Dependent oneRecordApp(IntSupplier handledRecords) {
        return new Toxics.Dependent(() -> false, () -> 1, handledRecords);
    }
}
