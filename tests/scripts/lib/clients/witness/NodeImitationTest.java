package scripts.lib.clients.witness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.util.List;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import scripts.lib.cluster.network.PausedPorts;
import support.TestCluster;

/** Tests that the proxy's port for a broker fails in the same way as the broker's own port. */
class NodeImitationTest {
    private static final int CONNECT_TIMEOUT_MS = 300;

    private final PausedPorts paused = new PausedPorts();
    private WireFixture fixture;
    private int port;

    private enum Attempt {
        ACCEPTED,
        REFUSED,
        HANGS
    }

    @BeforeEach
    void start() throws Exception {
        fixture = new WireFixture();
    }

    @AfterEach
    void stop() throws Exception {
        fixture.close();
    }

    private void findBrokersPort() throws IOException {
        try (WireClient client = fixture.client("app")) {
            short version = ApiKeys.METADATA.latestVersion();
            client.sendRequest(ApiKeys.METADATA, version, new MetadataRequestData());
            port = client.readResponse(ApiKeys.METADATA, version, new MetadataResponseData())
                    .brokers()
                    .find(WireBroker.NODE_ID)
                    .port();
        }
    }

    private Attempt connect() throws IOException {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress("localhost", port), CONNECT_TIMEOUT_MS);
            return Attempt.ACCEPTED;
        } catch (SocketTimeoutException _) {
            return Attempt.HANGS;
        } catch (SocketException _) {
            return Attempt.REFUSED;
        }
    }

    private void assertAnswers() throws IOException {
        try (WireClient client = new WireClient("app", port)) {
            client.sendRequest(ApiKeys.API_VERSIONS);
            assertTrue(client.readResponse().hasRemaining());
        }
    }

    @Test
    void aDeadNodeRefusesConnectionsUntilItIsBack() throws Exception {
        fixture.proxy.imitateNodes(paused);
        findBrokersPort();

        fixture.broker.close();
        TestCluster.await("a refused connection", () -> connect() == Attempt.REFUSED);
        assertEquals(Attempt.REFUSED, connect());

        try (var _ = new WireBroker(fixture.broker.port())) {
            TestCluster.await("an accepted connection", () -> connect() == Attempt.ACCEPTED);
            assertAnswers();
        }
    }

    @Test
    void aSilentNodeLetsConnectionsHangUntilItResumes() throws Exception {
        assumeTrue(OS.LINUX.isCurrentOs(), "Only Linux is known to drop connections when a listen queue is full.");
        fixture.proxy.imitateNodes(paused);
        findBrokersPort();

        assertTrue(paused.pause(List.of(fixture.broker.port()), true));
        assertEquals(Attempt.HANGS, connect());

        paused.resume(List.of(fixture.broker.port()));
        assertAnswers();
    }

    @Test
    void aNodeThatIsOnlyPausedStillAcceptsConnections() throws Exception {
        fixture.proxy.imitateNodes(paused);
        findBrokersPort();

        paused.pause(List.of(fixture.broker.port()), false);

        assertEquals(Attempt.ACCEPTED, connect());
    }

    @Test
    void theLabsOwnClientsAreDisconnectedFromAPausedNode() throws Exception {
        fixture.proxy.hidePausedNodes(paused);
        findBrokersPort();

        try (WireClient client = new WireClient("feeder", port)) {
            client.sendRequest(ApiKeys.API_VERSIONS);
            client.readResponse();
            paused.pause(List.of(fixture.broker.port()), true);

            assertThrows(EOFException.class, client::readResponse);
        }
    }
}
