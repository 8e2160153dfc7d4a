package scripts.crashtest.app.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.core.os.TcpSockets;

/** A second loopback address stands in for another machine, and a Python script for each forwarder. */
class ForwardersTest {
    private static final String FAR = "127.0.0.2";
    private static final String LISTENER = """
        import os, socket, sys
        server = socket.create_server(("127.0.0.1", 0))
        if "TARGET" in os.environ:
            host, port = os.environ["TARGET"].split(":")
            target = socket.create_connection((host, int(port)))
        print(server.getsockname()[1], flush=True)
        sys.stdin.read()
        """;

    @TempDir
    Path directory;

    private final List<Process> processes = new ArrayList<>();

    @BeforeEach
    void requireLinux() {
        assumeTrue(TcpSockets.areVisible(), "Only Linux has a second loopback address by default");
    }

    @AfterEach
    void stop() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
    }

    private InetSocketAddress listen(String name, String argument, ServerSocket... target) throws IOException {
        Path script = Files.writeString(directory.resolve(name), LISTENER);
        ProcessBuilder builder = new ProcessBuilder("python3", script.toString(), argument);
        for (ServerSocket server : target) {
            builder.environment().put("TARGET", server.getInetAddress().getHostAddress() + ":" + server.getLocalPort());
        }
        Process process = builder.start();
        processes.add(process);
        return new InetSocketAddress(
                InetAddress.getLoopbackAddress(),
                Integer.parseInt(process.inputReader().readLine()));
    }

    private static boolean isForwarded(InetSocketAddress address, InetSocketAddress... named) {
        return Forwarders.find(
                        address, server -> !server.getAddress().getHostAddress().equals(FAR), Set.of(named)::contains)
                .isPresent();
    }

    @Test
    void aTunnelIsRemoteWhereverItConnects() throws IOException {
        assertTrue(isForwarded(listen("ssh", "-N")));
        assertTrue(isForwarded(listen("kubectl", "port-forward")));
        assertFalse(isForwarded(listen("database", "ssh")));
    }

    @Test
    void aRelayIsRemoteIfItsTargetIs() throws IOException {
        InetSocketAddress relay = listen("socat", "TCP:" + FAR + ":7000");

        assertTrue(isForwarded(relay));
        assertFalse(isForwarded(relay, new InetSocketAddress(FAR, 7000)));
        assertTrue(isForwarded(listen("socat", "TCP:127.0.0.1:" + relay.getPort())));
        assertFalse(isForwarded(
                listen("socat", "TCP:127.0.0.1:" + listen("database", "").getPort())));
    }

    @Test
    void anUnknownProgramIsJudgedByItsConnections() throws IOException {
        try (ServerSocket far = new ServerSocket(0, 1, InetAddress.getByName(FAR));
                ServerSocket near = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertTrue(isForwarded(listen("pool", "", far)));
            assertFalse(isForwarded(listen("pool", "", near)));
        }
    }

    @Test
    void theListForOtherSystemsHasTheSameSockets() throws IOException {
        try (ServerSocket far = new ServerSocket(0, 1, InetAddress.getByName(FAR))) {
            listen("pool", "", far);
            List<ProcessHandle> program = List.of(processes.getFirst().toHandle());

            assertTrue(OwnedSockets.Portable.showsOwnConnection());
            for (var sockets : List.of(OwnedSockets.list(), OwnedSockets.Portable.list())) {
                assertEquals(
                        List.of(far.getLocalSocketAddress()),
                        new Destinations().selectNew(Destinations.socketsOf(program, sockets)));
            }
        }
    }
}
