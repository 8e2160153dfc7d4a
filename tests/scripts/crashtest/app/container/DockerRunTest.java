package scripts.crashtest.app.container;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.cluster.network.ProxyAccess;
import scripts.lib.cluster.network.Tap;
import scripts.lib.cluster.network.TcpProxy;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.os.ServerProbe;

class DockerRunTest {
    private static Optional<DockerRun> parse(String line) {
        return DockerRun.parse(List.of(line.split(" ")));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        docker run shop | docker create OWN shop
        docker container run --rm -d --restart always shop -d | docker create OWN shop -d
        /bin/docker run -itp80:81 --init shop | /bin/docker create OWN -p=80:81 --init shop
        docker run -e A={state} --name=x -P shop {state} | docker create OWN -e=A=/s --name=x -P shop /s
        """)
    void findsTheImageAndLeavesOutWhatCrashTestDoesItself(String typed, String created) {
        List<String> command =
                parse(typed).orElseThrow().toCreateCommand(List.of("OWN"), word -> word.replace("{state}", "/s"));

        assertEquals(created, String.join(" ", command));
    }

    @Test
    void otherCommandsAreNotContainers() {
        assertEquals(Optional.empty(), parse("docker exec shop sh"));
        assertEquals(Optional.empty(), parse("npm run docker"));
        assertThrows(Cli.Exit.class, () -> parse("docker run -e shop"));
    }

    @Test
    void aProxyInABridgeNetworkResetsAConnectionFromOutsideIt() throws Exception {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        ProxyAccess bridge = ProxyAccess.withinSubnet(InetAddress.getAllByName("172.18.0.1")[0], 16);
        assertTrue(bridge.admits().test(InetAddress.getAllByName("172.18.255.2")[0]));
        assertFalse(bridge.admits().test(InetAddress.getAllByName("172.19.0.2")[0]));

        try (ServerSocket server = new ServerSocket(0, 1, loopback)) {
            var address = new InetSocketAddress(loopback, server.getLocalPort());
            try (TcpProxy open = new TcpProxy(ProxyAccess.LOOPBACK, address, () -> Optional.of(Tap.NONE));
                    TcpProxy closed = new TcpProxy(
                            new ProxyAccess(loopback, "", bridge.admits()), address, () -> Optional.of(Tap.NONE));
                    Socket outsider = new Socket()) {
                assertTrue(ServerProbe.isServed(new InetSocketAddress(loopback, open.port())));
                outsider.setSoTimeout(60_000);
                assertThrows(SocketException.class, () -> {
                    outsider.connect(new InetSocketAddress(loopback, closed.port()));
                    outsider.getInputStream().read();
                });
            }
        }
    }
}
