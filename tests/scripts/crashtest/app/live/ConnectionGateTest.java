package scripts.crashtest.app.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.crashtest.app.filter.ConnectJudge;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.os.Program;
import support.TestCluster;

/** Tests the guard with Linux's filter. Two loopback addresses stand in for other machines. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "Only Linux has the filter.")
class ConnectionGateTest {
    private static final String FAR = "127.0.0.2";

    /** Each client takes the host and the port as its arguments, and sends a row. */
    private static final Map<String, String> CLIENTS = Map.of(
            "client.py", """
            import socket, sys
            socket.create_connection((sys.argv[1], int(sys.argv[2]))).sendall(b"row")
            """,
            "client.js", """
            require("node:net").connect(process.argv[3], process.argv[2]).end("row");
            """,
            "Client.java", """
            void main(String[] args) throws Exception {
                new Socket(args[0], Integer.parseInt(args[1])).getOutputStream().write(1);
            }
            """,
            "client.c", """
            #include <arpa/inet.h>
            #include <stdlib.h>
            int main(int count, char **args) {
                struct sockaddr_in to = {AF_INET, htons(atoi(args[2])), {inet_addr(args[1])}};
                int own = socket(AF_INET, SOCK_STREAM, 0);
                sendto(own, "row", 3, MSG_FASTOPEN, (struct sockaddr *) &to, sizeof to);
                return connect(own, (struct sockaddr *) &to, sizeof to) || send(own, "row", 3, 0) < 0;
            }
            """);

    @TempDir
    Path directory;

    private ServerSocketChannel server;
    private OfflineSession session;
    private FirstRecords input;

    @BeforeEach
    void writeClients() throws IOException {
        for (Map.Entry<String, String> client : CLIENTS.entrySet()) {
            Files.writeString(directory.resolve(client.getKey()), client.getValue());
        }
        listen(FAR);
    }

    private void listen(String host) throws IOException {
        if (server != null) {
            server.close();
        }
        server = ServerSocketChannel.open().bind(new InetSocketAddress(host, 0));
        server.configureBlocking(false);
    }

    @AfterEach
    void close() throws Exception {
        server.close();
        if (session != null) {
            session.close();
        }
    }

    private int port() {
        return server.socket().getLocalPort();
    }

    /** The script can call "connect", "disconnect", "reach STEP" and "await STEP". */
    private void start(String script, String... options) throws Exception {
        Path file = Files.writeString(directory.resolve("app.sh"), """
            cd "$(dirname "$0")"
            port=%d
            connect() { exec 3<>/dev/tcp/%s/$port; }
            disconnect() { exec 3>&-; }
            reach() { : >"$1"; }
            await() { until [ -e "$1" ]; do sleep 0.01; done; }
            %s
            await end
            """.formatted(port(), FAR, script));
        session = new OfflineSession(directory, List.of("bash", file.toString()), options);
        input = new FirstRecords(session.guard, session.policy, () -> 0);
        session.instance.start();
        assumeTrue(!session.guard.needsWatching(), "This kernel refuses the filter.");
        await("started");
    }

    private void await(String step) throws Exception {
        TestCluster.await(step, () -> Files.exists(directory.resolve(step)));
    }

    private void feed() throws Exception {
        input.sendGuarded(() -> {});
        Files.writeString(directory.resolve("fed"), "");
    }

    private void assertRefused() throws Exception {
        Program program = session.instance.program().orElseThrow();
        TestCluster.await("the application's end", () -> program.exitCode().isPresent());

        Cli.Exit exit = assertThrows(Cli.Exit.class, session.guard::requireNoRefusal);
        assertEquals(Cli.REFUSED, exit.code);
        assertTrue(exit.getMessage().matches(".*--allow-address \\S+:" + port() + "'?\\."), exit.getMessage());
    }

    private void assertNeverConnects(String command) throws Exception {
        start("reach started; await fed; " + command + "; reach connected");
        feed();

        assertRefused();
        assertNull(server.accept());
    }

    @ParameterizedTest
    @CsvSource({
        "python3 client.py, 127.0.0.2",
        "python3 client.py, ::1",
        "python3 client.py, ::ffff:127.0.0.2",
        "node client.js, 127.0.0.2",
        "java -XX:TieredStopAtLevel=1 Client.java, 127.0.0.2"
    })
    void aRefusedConnectionNeverReachesItsServer(String client, String host) throws Exception {
        InetAddress address = InetAddress.getByName(host);
        assumeTrue(
                address instanceof Inet4Address || NetworkInterface.getByInetAddress(address) != null,
                "This machine has no IPv6.");
        listen(host);

        assertNeverConnects(client + " " + host + " $port");
    }

    @Test
    void aStaticProgramCanNeitherConnectNorSendWithItsHandshake() throws Exception {
        Process compiler = new ProcessBuilder("sh", "-c", "cc -static -o client client.c")
                .directory(directory.toFile())
                .start();
        assumeTrue(compiler.waitFor() == 0, "This machine can't build a static C program.");

        assertNeverConnects("./client " + FAR + " $port");
    }

    /** Root can read any memory, so a process without sockets stands in for a hidden one. */
    @Test
    void aProcessThatHidesItsConnectionsEndsTheRunWithARefusal() throws Exception {
        start("reach started");
        Process hidden = new ProcessBuilder("true").start();
        hidden.waitFor();

        var answer = new ConnectionGate(session.guard, session.guard.refusal, session.policy, session.instance)
                .judgeHidden(hidden.toHandle());

        assertEquals(ConnectJudge.Answer.FORBID, answer);
        assertEquals(Optional.of("unknown"), session.guard.toEntry().foreignCluster());
        Cli.Exit exit = assertThrows(Cli.Exit.class, session.guard::requireNoRefusal);
        assertTrue(exit.getMessage().contains("--allow-unwatched"), exit.getMessage());
    }

    @Test
    void aNamedServerIsReachedAndListed() throws Exception {
        String address = FAR + ":" + port();
        start("reach started; await fed; connect; reach connected", "--allow-address", address);
        feed();
        await("connected");

        assertEquals(List.of(address), session.guard.toEntry().others());
    }

    @Test
    void aLauncherMayDownloadAtEveryStartButNotAfterItsFirstFetch() throws Exception {
        start("connect; disconnect; reach started; await fetched; connect");
        feed();

        session.instance.crash();
        Files.delete(directory.resolve("started"));
        session.instance.start();
        await("started");
        session.guard.lookThoroughly();
        server.accept().close();
        server.accept().close();

        session.fetch("in", 0);
        Files.writeString(directory.resolve("fetched"), "");
        assertRefused();
        assertNull(server.accept());
    }

    @Test
    void aRestartIsNoChanceToSendStoredRecords() throws Exception {
        start("[ -e fed ] && connect; reach started");
        feed();

        session.instance.crash();
        session.instance.start();

        TestCluster.await(
                "the refusal", () -> session.guard.toEntry().foreignCluster().isPresent());
        assertNull(server.accept());
    }

    @Test
    void aForwarderThatConnectsOnlyForAClientIsRefusedBeforeTheFirstRecord() throws Exception {
        Process pool = new ProcessBuilder("python3", "-c", """
            import socket, sys
            server = socket.create_server(("127.0.0.1", 0))
            print(server.getsockname()[1], flush=True)
            client = server.accept()
            upstream = socket.create_connection(("127.0.0.2", int(sys.argv[1])))
            client[0].sendall(b"ready\\n")
            sys.stdin.read()
            """, String.valueOf(port())).start();
        try {
            String pooled = "/dev/tcp/127.0.0.1/" + pool.inputReader().readLine();
            start("exec 3<>" + pooled + "; read line <&3; reach started");

            Cli.Exit exit = assertThrows(Cli.Exit.class, this::feed);
            assertTrue(exit.getMessage().contains("is forwarded by python"), exit.getMessage());
        } finally {
            pool.destroyForcibly().waitFor();
        }
    }

    @Test
    void aConnectionFromTheStartThatStaysOpenIsRefusedBeforeTheFirstRecord() throws Exception {
        start("(connect; reach started; await end) &");

        assertThrows(Cli.Exit.class, this::feed);
        assertRefused();
    }

    @Test
    void anotherProgramsConnectionsDoNotMatter() throws Exception {
        start("reach started");
        for (int record = 0; record < 5; record++) {
            input.sendGuarded(() -> {});
            new Socket(FAR, port()).close();
            session.guard.lookThoroughly();
        }

        assertTrue(session.instance.program().orElseThrow().exitCode().isEmpty());
    }

    @Test
    void aResolversDatagramsAreNotJudged() throws Exception {
        start("reach started; await fed; exec 3<>/dev/udp/" + FAR + "/$port && reach connected");
        feed();
        await("connected");

        assertEquals(List.of(), session.guard.toEntry().others());
    }

    @Test
    void settingsCountOnlyUntilTheKafkaClientIsKnownToBeBehindTheFilter() throws Exception {
        String unused = "export DB_URL=redis://" + FAR + ":" + port() + "\n";
        start(unused + "exec 3<>/dev/tcp/${KAFKA_BOOTSTRAP/://}; reach started");
        feed();
        session.close();

        Files.delete(directory.resolve("started"));
        Files.delete(directory.resolve("history.jsonl"));
        start(unused + "reach started");
        assertThrows(Cli.Exit.class, this::feed);
    }

    @Test
    void aDaemonThatDropsItsEnvironmentEndsWithTheApplication() throws Exception {
        start("(env -i setsid sh -c 'echo $$ >pid; : >started; exec sleep 600' &)");
        ProcessHandle daemon = ProcessHandle.of(Long.parseLong(
                        Files.readString(directory.resolve("pid")).strip()))
                .orElseThrow();

        session.instance.crash();

        assertFalse(daemon.isAlive() && daemon.info().command().isPresent());
    }
}
