package scripts.crashtest.app.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.os.Program;
import scripts.lib.core.os.TcpSockets;
import support.TestCluster;

/**
 * Tests the guard without Linux's filter. A second loopback address stands in for another machine, and a shell script
 * for the application.
 */
class ConnectionGuardTest {
    private static final String FAR = "127.0.0.2";
    private static final int RECORDS = 10;

    @TempDir
    Path directory;

    private ServerSocket server;
    private String address;
    private OfflineSession session;
    private ConnectionGuard guard;
    private FirstRecords input;
    private int sent;

    @BeforeEach
    void listen() throws IOException {
        assumeTrue(TcpSockets.areVisible(), "This system doesn't show the sockets of a process");
        server = new ServerSocket(0, 2 * RECORDS, InetAddress.getByName(FAR));
        address = FAR + ":" + server.getLocalPort();
    }

    @AfterEach
    void close() throws Exception {
        if (session != null) {
            session.close();
            server.close();
        }
    }

    /** The script can call "connect", "disconnect", "reach STEP" and "await STEP". */
    private void start(String script, String... options) throws Exception {
        Path file = Files.writeString(directory.resolve("app.sh"), """
            cd "$(dirname "$0")"
            connect() { exec 3<>/dev/tcp/%s/%d; }
            disconnect() { exec 3>&-; }
            reach() { : >"$1"; }
            await() { until [ -e "$1" ]; do sleep 0.01; done; }
            %s
            await end
            """.formatted(FAR, server.getLocalPort(), script));
        session = new OfflineSession(
                directory, List.of("bash", file.toString()), TestCluster.with(options, "--allow-unwatched"));
        guard = session.guard;
        input = new FirstRecords(guard, session.policy, () -> 0);
        session.instance.start();
        await("started");
    }

    private void await(String step) throws Exception {
        TestCluster.await(step, () -> Files.exists(directory.resolve(step)));
    }

    private void proceedTo(String step, String awaited) {
        try {
            Files.writeString(directory.resolve(step), "");
            await(awaited);
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    private void connectBriefly() {
        try {
            new Socket(FAR, server.getLocalPort()).close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void feed(Runnable reaction) throws InterruptedException {
        for (int record = 0; record < RECORDS; record++) {
            input.sendGuarded(() -> {
                sent++;
                reaction.run();
            });
        }
    }

    private void assertRefusedAfter(int records, Runnable reaction) throws Exception {
        Program program = session.instance.program().orElseThrow();
        Cli.Exit exit = assertThrows(Cli.Exit.class, () -> feed(reaction));

        assertEquals(Cli.REFUSED, exit.code);
        assertTrue(exit.getMessage().contains("--allow-address " + address), exit.getMessage());
        assertEquals(Optional.of(address), guard.toEntry().foreignCluster());
        assertThrows(Cli.Exit.class, () -> feed(reaction));
        assertEquals(records, sent);
        TestCluster.await("the application's end", () -> program.exitCode().isPresent());
    }

    @Test
    void aConnectionOfAChildProcessIsRefusedBeforeTheFirstRecord() throws Exception {
        start("(connect; reach started; await end) &");
        guard.look(Program.Search.ORPHANS);

        assertRefusedAfter(0, () -> {});
    }

    @Test
    void anApplicationThatStartsOnARemoteBrokerInsteadIsRefused() throws Exception {
        start("connect; reach started");

        assertEquals(Cli.REFUSED, assertThrows(Cli.Exit.class, guard::inspectStalledStart).code);
    }

    @Test
    void aNamedServerGetsEveryRecord() throws Exception {
        start("connect; reach started", "--allow-address", address);
        feed(this::connectBriefly);

        assertEquals(RECORDS, sent);
    }

    @Test
    void aFinishedDownloadIsToleratedAtEveryStart() throws Exception {
        start("connect; reach started; await downloaded; disconnect; reach running");
        guard.look(Program.Search.ORPHANS);
        proceedTo("downloaded", "running");
        feed(() -> {});

        session.instance.crash();
        for (String step : List.of("started", "downloaded", "running")) {
            Files.delete(directory.resolve(step));
        }
        session.instance.start();
        await("started");
        guard.look(Program.Search.ORPHANS);
        proceedTo("downloaded", "running");
        session.instance.traffic.isReady = true;
        guard.look(Program.Search.ORPHANS);
        feed(() -> {});

        assertEquals(2 * RECORDS, sent);
    }

    @Test
    void aLazyConnectionEndsTheInputAfterOneRecord() throws Exception {
        start("reach started; await record; connect; reach connected");

        assertRefusedAfter(1, () -> proceedTo("record", "connected"));
    }

    @Test
    void aLateConnectionIsRefusedToo() throws Exception {
        start("reach started; await late; connect; reach connected");
        feed(() -> {});
        proceedTo("late", "connected");

        assertEquals(Cli.REFUSED, assertThrows(Cli.Exit.class, guard::watch).code);
    }

    @Test
    void aShortConnectionForEachRecordEndsTheInputAfterTwo() throws Exception {
        start("reach started");

        assertRefusedAfter(2, this::connectBriefly);
    }

    @Test
    void aShortConnectionOfAnotherProgramIsNoReasonToRefuse() throws Exception {
        start("reach started");
        feed(() -> {
            if (sent == 1) {
                connectBriefly();
            }
        });

        assertEquals(RECORDS, sent);
    }

    @Test
    void aServerInTheSettingsIsRefusedBeforeTheFirstRecord() throws Exception {
        start("export DB_URL=redis://" + address + "; reach started");

        assertRefusedAfter(0, () -> {});
    }

    @Test
    void aServerInTheSettingsMayBeAllowedAndTelemetryNeedsNoPermission() throws Exception {
        start(
                "export DB_URL=redis://" + address + "\nexport OTEL_URL=http://" + FAR + ":4318; reach started",
                "--allow-address",
                address);
        feed(() -> {});

        assertEquals(RECORDS, sent);
    }

    @Test
    void laterShortConnectionsStopTheRun() throws Exception {
        start("reach started");
        feed(() -> {});
        guard.lookThoroughly();
        connectBriefly();
        connectBriefly();

        assertEquals(Cli.REFUSED, assertThrows(Cli.Exit.class, guard::lookThoroughly).code);
    }

    @Test
    void aForwardedPortIsRefusedBeforeTheFirstRecord() throws Exception {
        Path ssh = Files.writeString(directory.resolve("ssh"), """
            import socket, sys
            server = socket.create_server(("127.0.0.1", 0))
            print(server.getsockname()[1], flush=True)
            sys.stdin.read()
            """);
        Process tunnel = new ProcessBuilder("python3", ssh.toString()).start();
        try {
            address = "127.0.0.1:" + tunnel.inputReader().readLine();
            start(
                    "exec 3<>/dev/tcp/" + address.replace(':', '/') + "; reach started",
                    "--setup",
                    "true -h 127.0.0.1 -p " + address.split(":")[1]);

            assertRefusedAfter(0, () -> {});
        } finally {
            tunnel.destroyForcibly().waitFor();
        }
    }
}
