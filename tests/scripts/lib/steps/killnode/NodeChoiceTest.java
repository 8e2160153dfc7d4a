package scripts.lib.steps.killnode;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.util.ExitCodes.Exit;
import support.Inconclusive;
import support.PlantedBrokers;
import support.PlantedBrokers.Kind;

/** Tests which nodes kill-node chooses. Node 2 is the active controller, and node N leads partition N - 1 of t. */
class NodeChoiceTest {
    private final List<Target> known = new ArrayList<>();
    private PlantedBrokers brokers;
    private Clients clients;

    @BeforeEach
    void startBrokers() throws Exception {
        start(Kind.KAFKA_4);
    }

    @AfterEach
    void stopBrokers() throws Exception {
        brokers.close();
    }

    private void start(Kind kind) throws Exception {
        if (brokers != null) {
            brokers.close();
        }
        brokers = new PlantedBrokers(kind, 0);
        clients = brokers.clients();
        setStates(Target.State.RUNNING, Target.State.RUNNING, Target.State.RUNNING);
    }

    private void setStates(Target.State... states) {
        known.clear();
        for (int id = 1; id <= states.length; id++) {
            known.add(new Target(id, "kafka0" + id, "localhost", brokers.port(), "broker,controller", states[id - 1]));
        }
    }

    private void setTimeoutMs(long timeoutMs) {
        clients = new Clients(clients.properties(), Duration.ofMillis(timeoutMs), clients.clusterName());
    }

    private List<Integer> choose(String... words) throws Exception {
        List<Target> chosen = new Selector(clients, known).select(List.of(words));
        return chosen.stream().map(Target::id).toList();
    }

    private void assertRejected(int code, String reason, String... words) {
        Exit exit = assertThrows(Exit.class, () -> choose(words));
        assertEquals(code, exit.code, exit.getMessage());
        assertTrue(exit.getMessage().contains(reason), exit.getMessage());
    }

    @Test
    void choosesEachNodeOnceInTheGivenOrder() throws Exception {
        assertEquals(List.of(3, 1), choose("3", "kafka01", "kafka03"));
        assertEquals(List.of(2, 1, 3), choose("2", "all"));
    }

    @Test
    void aHostNameWinsOverTheNumberInIt() throws Exception {
        known.set(2, new Target(3, "kafka03", "kafka1", -1, "broker", Target.State.RUNNING));

        assertEquals(List.of(3), choose("kafka1"));
        assertEquals(List.of(3), choose("KAFKA1"));
    }

    @Test
    void rejectsAMissingUnknownOrAmbiguousName() {
        assertRejected(Cli.USAGE, "Specify a node");
        assertRejected(Cli.USAGE, "The nodes are 1 (kafka01), 2 (kafka02), 3 (kafka03).", "1", "4");
        assertRejected(Cli.USAGE, "There is no node 'localhost'", "localhost");
        assertRejected(Cli.USAGE, "isn't a known role", "follower:t-0");
    }

    @Test
    void anExternalClusterMayOmitANodeThatHasReplicas() {
        setStates(Target.State.UNKNOWN, Target.State.UNKNOWN);
        assertRejected(Cli.FAILED, "replicas are assigned to it", "3");
        assertRejected(Cli.USAGE, "There is no node '4'", "4");

        setStates(Target.State.RUNNING, Target.State.RUNNING);
        assertRejected(Cli.USAGE, "There is no node '3'", "3");
    }

    @Test
    void aRandomNodeIsRunningAndNotChosenYet() throws Exception {
        setStates(Target.State.PAUSED, Target.State.RUNNING, Target.State.RUNNING);
        assertEquals(List.of(3, 2), choose("3", "random", "random"));

        setStates(Target.State.DOWN, Target.State.PAUSED, Target.State.ISOLATED);
        assertEquals(Cli.USAGE, assertThrows(Exit.class, () -> choose("random")).code);
    }

    @Test
    void everyRunningNodeCanBeTheRandomOne() throws Exception {
        Set<Integer> seen = new HashSet<>();
        for (int draw = 0; draw < 100 && seen.size() < 3; draw++) {
            List<Integer> chosen = choose("random");
            assertEquals(1, chosen.size());
            seen.addAll(chosen);
        }

        assertEquals(Set.of(1, 2, 3), seen);
    }

    @Test
    void waitsForTheElectionOfAController() throws Exception {
        brokers.leaderlessQuorumResponses.set(1);

        assertEquals(List.of(2), choose("controller"));
        assertEquals(2, Collections.frequency(List.copyOf(brokers.asked), ApiKeys.DESCRIBE_QUORUM));
    }

    @Test
    void findsTheControllerWithZooKeeper() throws Exception {
        start(Kind.ZOOKEEPER);

        assertEquals(List.of(2), choose("controller"));
    }

    @Test
    @Timeout(120)
    void choosesNoNodeIfNoControllerIsElectedInTime() throws Exception {
        brokers.isLeaderless = true;

        Exception failure = Inconclusive.ask("a missing controller", Duration.ofMillis(800), timeout -> {
            setTimeoutMs(timeout.toMillis());
            Exception thrown = assertThrows(Exception.class, () -> choose("controller"));
            Inconclusive.throwIf(
                    thrown.getCause() instanceof TimeoutException, "the timeout expired before the first response");
            return thrown;
        });

        assertEquals(Cli.NO_CONTROLLER, assertInstanceOf(Exit.class, failure).code);
    }

    @Test
    void findsTheCurrentLeaderOfAPartition() throws Exception {
        brokers.topics.add("orders-1");
        assertEquals(List.of(3, 1), choose("leader:t-2", "leader:orders-1-0"));

        brokers.onlyLeader = OptionalInt.of(2);
        assertEquals(List.of(2), choose("leader:t-0"));
    }

    @Test
    void rejectsAPartitionThatIsMissingOrOffline() {
        assertRejected(Cli.USAGE, "The topic doesn't exist.", "leader:typo-0");
        assertRejected(Cli.USAGE, "TOPIC-NUMBER", "leader:t");
        assertRejected(Cli.USAGE, "'t-3' isn't a partition", "leader:t-3");

        brokers.onlyLeader = OptionalInt.of(-1);
        assertRejected(Cli.USAGE, "has no leader", "leader:t-0");
    }

    @Test
    void findsTheCoordinatorsOfAGroupAndATransaction() throws Exception {
        brokers.coordinatorLookup = Optional.of(Errors.NONE);
        brokers.describesGroupsAndTransactions = true;

        assertEquals(List.of(1, 3), choose("coordinator:billing", "transaction-coordinator:billing"));
    }

    @Test
    void explainsWhyACoordinatorWasNotFound() {
        brokers.coordinatorLookup = Optional.of(Errors.GROUP_AUTHORIZATION_FAILED);

        assertRejected(Cli.USAGE, "authoriz", "coordinator:billing");
    }

    @Test
    void aTimeoutIsNotAUsageError() {
        brokers.handshakeDelayMs = 60_000;
        setTimeoutMs(50);

        var failure = assertThrows(Exit.class, () -> choose("leader:t-0"));

        assertEquals(Cli.UNREACHABLE, failure.code);
    }
}
