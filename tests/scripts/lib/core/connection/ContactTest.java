package scripts.lib.core.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.KillNode;
import scripts.common.connection.ReachTest;
import scripts.lib.core.kafka.ClusterState;
import scripts.lib.core.kafka.QuorumStatus;
import scripts.lib.core.observer.ClusterObserver;
import support.PlantedBrokers;
import support.TestCluster;

/** Checks the one way in which the commands connect, against mock brokers. */
class ContactTest {
    private PlantedBrokers brokers;
    private Clients clients;

    @BeforeEach
    void startBrokers() throws Exception {
        brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0);
        clients = brokers.clients();
    }

    @AfterEach
    void stopBrokers() throws Exception {
        brokers.close();
    }

    @Test
    void anAddressThatLeadsNowhereDoesNotHideTheNextOne() throws Exception {
        try (var other = new ReachTest.Planted(ReachTest.Kind.LOST, "nowhere.invalid", 0);
                Contact contact = Contact.withBroker(
                        clients.with(Map.of("bootstrap.servers", other.address() + "," + brokers.address())));
                Contact direct = Contact.withBroker(clients)) {
            assertEquals(direct.view().nodes(), contact.view().nodes());
        }
    }

    @Test
    void aBootstrapAddressGetsItsCanonicalNameOnRequest() throws Exception {
        Clients aliased = clients.with(Map.of(
                "bootstrap.servers", "127.0.0.1:1", "client.dns.lookup", "resolve_canonical_bootstrap_servers_only"));

        assertEquals(
                InetAddress.getLoopbackAddress().getCanonicalHostName(),
                Contact.bootstrapNodes(aliased).get(0).host());
    }

    @Test
    void aPausedTlsListenerGetsNoPlaintext() throws Exception {
        int tlsHandshake = 0x16;
        var anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        try (ServerSocketChannel paused = ServerSocketChannel.open().bind(anyPort)) {
            Clients secured = clients.with(Map.of(
                    "bootstrap.servers", "127.0.0.1:" + paused.socket().getLocalPort(), "security.protocol", "SSL"));
            assertThrows(
                    Contact.Unreachable.class, () -> Contact.withBroker(secured.withTimeout(Duration.ofSeconds(2))));

            Set<Integer> firstBytes = new HashSet<>();
            paused.configureBlocking(false);
            for (var waiting = paused.accept(); waiting != null; waiting = paused.accept()) {
                firstBytes.add(waiting.socket().getInputStream().read());
                waiting.close();
            }
            assertTrue(
                    Set.of(tlsHandshake, -1).containsAll(firstBytes) && !firstBytes.isEmpty(), firstBytes.toString());
        }
    }

    @ParameterizedTest
    @CsvSource({"UNSUPPORTED_VERSION, UNSUPPORTED", "CLUSTER_AUTHORIZATION_FAILED, DENIED", "INVALID_REQUEST, FAILED"})
    void anErrorCodeIsNotALostQuorum(Errors error, QuorumStatus expected) throws Exception {
        brokers.quorumError = error;

        try (ClusterObserver observer = ClusterObserver.open(clients, ClusterObserver.Scope.ALL_NODES)) {
            assertEquals(
                    expected,
                    observer.await(ClusterState::isConclusive, TestCluster.PATIENCE)
                            .status());
        }
    }

    @Test
    void killNodeShowsAnErrorOfTheQuorum() {
        brokers.quorumError = Errors.INVALID_REQUEST;

        for (String node : List.of("controller", "1")) {
            var run = TestCluster.run(KillNode::run, node, "--runtime=external", "--dry-run", "-b", brokers.address());
            assertTrue(run.err().contains(Errors.INVALID_REQUEST.message()), run.toString());
        }
    }
}
