package scripts.lib.cluster.leaders;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import scripts.WatchLeaders;
import support.PlantedBrokers;
import support.TestCluster;
import toolkit.EventSchema;

/** Runs {@code watch-leaders --once} against mock brokers. NotebookTest runs it on a real cluster without a quorum. */
class LeaderListingTest {
    private PlantedBrokers brokers;

    @BeforeEach
    void start() throws Exception {
        brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0);
        brokers.isMetadataAdvancing = true;
    }

    @AfterEach
    void stop() throws Exception {
        brokers.close();
    }

    private TestCluster.Run list(String... options) {
        Stream<String> arguments = Stream.concat(Stream.of("--once", "-b", brokers.address()), Stream.of(options));
        return TestCluster.run(WatchLeaders::run, arguments.toArray(String[]::new));
    }

    private List<Object> freshness() throws Exception {
        return list("--json", "--timeout", "3s").exits(0).events().stream()
                .map(event -> event.get("metadata"))
                .distinct()
                .toList();
    }

    @Test
    void listsEveryPartitionWithItsReplicasInKafkasOrder() {
        brokers.replicas = List.of(3, 1, 2);
        brokers.isr = List.of(2, 1);

        TestCluster.Run run = list().exits(0);

        assertEquals("""
            TOPIC  PARTITION  LEADER  REPLICAS  ISR
            t      0          1       3,1,2     2,1
            t      1          2       3,1,2     2,1
            t      2          2       3,1,2     2,1
            """, run.out());
        assertEquals("", run.err());
    }

    @Test
    void printsOnlyEventsAsJson() throws Exception {
        brokers.isThirdDown = true;

        List<Map<String, Object>> events = list("--json").exits(0).events();

        for (Map<String, Object> event : events) {
            EventSchema.validate(event);
            assertEquals(
                    List.of("partition", "current", List.of(1, 2, 3)),
                    List.of(event.get("type"), event.get("metadata"), event.get("replicas")));
        }
        assertEquals(
                List.of(1, 2, -1),
                events.stream().map(event -> event.get("leader")).toList());
    }

    @Test
    void listsTheOtherTopicsIfOneIsMissing() {
        TestCluster.Run run = list("--topic", "t,typo").exits(1);

        assertEquals(4, run.out().lines().count(), run.out());
        assertTrue(run.err().contains("typo"), run.err());
        assertFalse(brokers.wasAskedToCreateTopics);
    }

    @Test
    void aRespondingQuorumDoesNotProveThatABrokerFollowsIt() {
        brokers.isMetadataAdvancing = false;

        TestCluster.Run run = list("--timeout", "3s").exits(0);

        assertEquals(4, run.out().lines().count(), run.out());
        assertTrue(run.err().contains("may be frozen"), run.err());
    }

    @ParameterizedTest
    @CsvSource({"99, current", "98, maybe-frozen"})
    void anIdleMetadataLogIsCurrentIfTheBrokerHasAllOfIt(long offset, String expected) throws Exception {
        brokers.isMetadataAdvancing = false;
        brokers.firstMetadataOffset = offset;
        brokers.quorumHighWatermark = 100;

        assertEquals(List.of(expected), freshness());
    }

    @Test
    void aSilentQuorumIsNotCalledHidden() {
        brokers.ignoredQuorumRequests.set(Integer.MAX_VALUE);

        TestCluster.Run run = list().exits(0);

        assertTrue(run.err().contains("The active controller didn't respond in time"), run.err());
    }

    @Test
    void doesNotTrustABrokerThatIsCatchingUp() throws Exception {
        brokers.fenced = Set.of(1, 2, 3);

        assertEquals(List.of("maybe-frozen"), freshness());
    }

    @ParameterizedTest
    @EnumSource(names = {"CLUSTER_AUTHORIZATION_FAILED", "UNKNOWN_SERVER_ERROR"})
    void listsThePartitionsWithoutTheQuorumButDoesNotCallThemCurrent(Errors quorumError) throws Exception {
        brokers.quorumError = quorumError;
        brokers.quorumHighWatermark = 1_000_000;

        assertEquals(List.of("unknown"), freshness());
    }

    /** Broker 3 has a port of its own, and its view of the ISR differs from that of the bootstrap server. */
    @ParameterizedTest
    @CsvSource({"0, 1000, 3", "1000, 0, 2"})
    void readsTheBrokerWithTheHighestOffset(long offsetOfOthers, long offsetOfThird, int isrSize) throws Exception {
        try (PlantedBrokers third = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0)) {
            third.isMetadataAdvancing = true;
            third.firstMetadataOffset = offsetOfThird;
            third.proxyPort = OptionalInt.of(brokers.port());
            third.portOfThird = OptionalInt.of(third.port());
            brokers.firstMetadataOffset = offsetOfOthers;
            brokers.portOfThird = third.portOfThird;
            brokers.isr = List.of(1, 2);

            Map<String, Object> first = list("--json").exits(0).events().get(0);

            assertEquals(isrSize, ((List<?>) first.get("isr")).size(), first.toString());
        }
    }

    @Test
    void doesNotTrustBrokersThatAreFarBehindTheQuorum() throws Exception {
        brokers.quorumHighWatermark = 1_000_000;

        assertEquals(List.of("maybe-frozen"), freshness());
    }

    @Test
    void doesNotSuspectAClusterWithZooKeeper() throws Exception {
        stop();
        brokers = new PlantedBrokers(PlantedBrokers.Kind.ZOOKEEPER, 0);

        assertEquals("unknown", list("--json").exits(0).events().get(0).get("metadata"));
    }

    @Test
    void namesAnInSyncBrokerThatIsPaused() throws Exception {
        try (ServerSocket paused = new ServerSocket(0, 5, InetAddress.getByName("localhost"))) {
            brokers.portOfThird = OptionalInt.of(paused.getLocalPort());
            brokers.lastFetchMs.put(3, 1L);

            TestCluster.Run run = list().exits(0);

            assertTrue(run.err().contains("Broker 3 "), run.err());
        }
    }

    /** Node 3 is a voter, but not a broker. Other commands ask its port. */
    @Test
    void neverConnectsToAControllerPort() throws Exception {
        stop();
        brokers = new PlantedBrokers(PlantedBrokers.Kind.PART_LISTENER, 0);
        try (ServerSocket controller = new ServerSocket(0, 5, InetAddress.getByName("localhost"))) {
            brokers.controllerPorts.put(3, controller.getLocalPort());

            list("--timeout", "3s").exits(0);

            controller.setSoTimeout(1);
            assertThrows(SocketTimeoutException.class, controller::accept);
        }
    }
}
