package scripts.lib.core.os;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import support.Terminal;
import support.TestCluster;
import support.TestEngine;
import support.TestOrder;

/** Probes the port of a container. Docker's proxy accepts connections whether or not the container does. */
@Tag("docker")
@Order(TestOrder.BEFORE_SHARED_CLUSTER)
class ServerProbeTest {
    private static final String NAME =
            "kraft-lab-test-port-" + ProcessHandle.current().pid();

    @BeforeAll
    static void createNetwork() throws Exception {
        assumeTrue(TcpSockets.areVisible(), "Docker's proxies are visible only on Linux.");
        TestEngine.requireEngine();
        // Since Docker 28, a container announces its address with ARP messages.
        TestEngine.docker("network", "create", "-o", "com.docker.network.advertise_addr_nmsgs=0", NAME)
                .exits(0);
    }

    @AfterEach
    void removeContainer() {
        TestEngine.docker("rm", "-fv", NAME);
    }

    @AfterAll
    static void removeNetwork() {
        if (Terminal.has("docker")) {
            TestEngine.docker("network", "rm", NAME);
        }
    }

    /** Starts a container that runs a command of BusyBox, and returns the local address of its port 8080. */
    private static InetSocketAddress publish(String options, String command) {
        String line = "run -d --name %s --network %s --entrypoint busybox %s %s %s"
                .formatted(NAME, NAME, options, TestEngine.IMAGE, command);
        TestEngine.docker(line.split(" ")).exits(0);

        assumeTrue(
                ProcessHandle.allProcesses()
                        .map(TcpSockets::commandLineOf)
                        .anyMatch(own -> own.contains("docker-proxy -proto")),
                "This engine publishes ports without a visible docker-proxy.");

        String first = TestEngine.docker("port", NAME, "8080")
                .out()
                .lines()
                .findFirst()
                .orElseThrow();
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(first.replaceFirst(".*:", "")));
    }

    /** The container ignores ARP requests, so the proxy needs seconds to find out that it can't connect. */
    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1::8080", "8080"})
    void aPortIsNotServedWhileTheProxyIsStillConnecting(String mapping) throws Exception {
        InetSocketAddress address = publish("--sysctl net.ipv4.conf.all.arp_ignore=8 -p " + mapping, "sleep 600");

        assertFalse(ServerProbe.isServed(address));

        // The probe would also have returned false if the proxy had closed the connection.
        try (Socket client = new Socket(address.getAddress(), address.getPort())) {
            client.setSoTimeout(300);
            assertThrows(SocketTimeoutException.class, client.getInputStream()::read);
        }
    }

    @Test
    void aPortIsServedByAServerThatWaitsForARequest() throws Exception {
        InetSocketAddress address = publish("-p 127.0.0.1::8080", "nc -ll -p 8080 -e /bin/cat");

        TestCluster.await("the container's server", () -> ServerProbe.isServed(address));

        String ownAddress = TestEngine.inspect(NAME, "{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}");
        assertEquals(List.of(new InetSocketAddress(ownAddress, 8080)), DockerProxies.targetsOf(address));
        assertFalse(ServerProbe.isOnlyPublished(address));
    }
}
