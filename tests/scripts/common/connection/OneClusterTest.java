package scripts.common.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.FindController;
import scripts.Health;
import scripts.KillNode;
import scripts.ResilientProducer;
import scripts.WatchIsr;
import scripts.WatchLeaders;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.connection.ClusterChoice;
import scripts.lib.core.connection.Contact;
import scripts.lib.core.observer.ClusterObserver;
import support.PlantedBrokers;
import support.TestCluster;

/** Checks with two mock clusters that an answer never comes from the one that the user doesn't mean. */
@Tag("slow")
class OneClusterTest {
    private PlantedBrokers own;
    private PlantedBrokers other;
    private String otherFirst;

    @BeforeEach
    void startClusters() throws Exception {
        own = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0);
        own.clusterId = "own";
        own.isr = List.of(1, 2);
        other = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0);
        other.clusterId = "other";
        otherFirst = other.address() + "," + own.address();
    }

    @AfterEach
    void stopClusters() throws Exception {
        own.close();
        other.close();
    }

    @Test
    void nothingIsAnsweredOrKilledIfEitherClusterMayBeMeant(@TempDir Path directory) {
        Path killed = directory.resolve("killed");

        for (TestCluster.Run run : List.of(
                TestCluster.run(WatchIsr::run, "-b", otherFirst, "--until=in-sync"),
                TestCluster.run(KillNode::run, "-b", otherFirst, "1", "--force", "--kill-command=touch " + killed))) {
            assertTrue(run.exits(Cli.REFUSED).err().contains(own.address() + " has the ID own"), run.toString());
        }
        assertFalse(Files.exists(killed));
    }

    @Test
    void theClusterThatAdvertisesAllAddressesIsMeant() {
        own.portOfThird = OptionalInt.of(other.port());
        own.leaderEpoch = 42;

        TestCluster.Run run = TestCluster.run(WatchIsr::run, "-b", otherFirst, "--once", "--until=in-sync");

        assertTrue(run.exits(Cli.MISSED).out().contains("epoch 42"), run.toString());

        // Kafka's producer would bootstrap from a random address.
        TestCluster.run(ResilientProducer::run, "-b", otherFirst, "--topic=t", "--count=1")
                .exits(Cli.REFUSED);
    }

    @Test
    void aNodeOfAnotherClusterIsNotTheOneThatWasStarted() {
        own.portOfThird = OptionalInt.of(other.port());
        String[] options = {"--restore", "--start-command=true", "--timeout=5s", "-b", own.address()};

        TestCluster.run(KillNode::run, TestCluster.with(options, "2")).exits(Cli.OK);
        TestCluster.run(KillNode::run, TestCluster.with(options, "3")).exits(Cli.MISSED);
    }

    @Test
    void healthSaysThatTheDeadNodesPortIsTaken() {
        own.portOfThird = OptionalInt.of(other.port());
        own.fenced = Set.of(3);
        own.lastFetchMs.put(3, 0L);

        TestCluster.Run run = TestCluster.run(Health::run, "-b", own.address(), "--json");

        assertTrue(run.exits(Cli.MISSED).out().contains("another node responds at " + other.address()), run.out());
    }

    @Test
    void aLateResponseFromAnotherClusterEndsTheObservation() throws Exception {
        other.handshakeDelayMs = 6_000;
        Clients both = own.clients().with(Map.of("bootstrap.servers", otherFirst));

        assertThrows(ClusterChoice.Ambiguous.class, () -> {
            try (ClusterObserver observer = ClusterObserver.open(both, ClusterObserver.Scope.QUORUM)) {
                observer.await(state -> false, TestCluster.PATIENCE);
            }
        });
    }

    @Test
    void aSilentAddressIsNotAwaited() throws Exception {
        try (ServerSocket paused = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            String addresses = "localhost:" + paused.getLocalPort() + "," + own.address();

            // The test's own timeout would end a wait for that address.
            TestCluster.run(FindController::run, "-b", addresses, "--timeout=24h")
                    .exits(Cli.OK);
        }
    }

    @Test
    void anAdvertisedAddressOfAnotherClusterIsPassedOver() throws Exception {
        try (PlantedBrokers balancer = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0)) {
            balancer.clusterId = own.clusterId;
            balancer.proxyPort = OptionalInt.of(other.port());
            balancer.portOfThird = OptionalInt.of(own.port());

            try (Contact contact = Contact.withBroker(balancer.clients())) {
                assertEquals("own", contact.view().clusterId());
            }
        }
    }

    @Test
    void watchLeadersIgnoresTheTopicsOfAnotherCluster() throws Exception {
        own.portOfThird = OptionalInt.of(other.port());
        other.topics.add("foreign");

        TestCluster.Child watch = TestCluster.child(WatchLeaders.class, "-b", own.address());
        TestCluster.await("the third port", () -> watch.text().matches("(?s).*(Another cluster|foreign).*"));
        watch.interrupt();

        assertFalse(watch.text().contains("foreign"), watch.text());
    }
}
