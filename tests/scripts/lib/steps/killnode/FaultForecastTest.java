package scripts.lib.steps.killnode;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.kafka.ImpactModel;
import scripts.lib.core.observer.ClusterObserver;
import support.PlantedBrokers;
import support.PlantedBrokers.Kind;
import support.Ports;

/** Tests the forecast of kill-node. Node 2 is the active controller, and t has three partitions with min ISR 2. */
class FaultForecastTest {

    private static final byte DYNAMIC_TOPIC_CONFIG = 1;
    private static final short METADATA_VERSION_OF_3_6 = 14;

    private final List<Target> known = new ArrayList<>();
    private Optional<ImpactModel.LinkFaults> links = Optional.of(ImpactModel.LinkFaults.NONE);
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

    private void setRoles(int id, String roles) {
        known.set(id - 1, new Target(id, "kafka0" + id, "localhost", brokers.port(), roles, Target.State.RUNNING));
    }

    private Plan forecast(int... ids) throws Exception {
        List<Target> targets =
                IntStream.of(ids).mapToObj(id -> known.get(id - 1)).toList();
        var fault = new FaultRequest(targets.stream().map(Target::name).toList(), FaultRequest.Mode.KILL, false);

        return new Planner(clients, known, links).plan(fault, targets);
    }

    /** Each expected effect is its key, followed by its risk if it has one. */
    private static void assertEffects(Plan plan, String... expected) {
        var actual = plan.effects().stream()
                .filter(effect -> !effect.key().equals(Effect.ASSUMPTION))
                .map(effect -> effect.key() + (effect.risk() == Effect.Risk.NONE ? "" : " " + effect.risk()));
        assertEquals(List.of(expected), actual.toList(), plan.toString());
    }

    private static void assertSays(Plan plan, String text) {
        assertTrue(plan.effects().stream().anyMatch(effect -> effect.sentence().contains(text)), plan.toString());
    }

    private static Set<ImpactModel.Link> between(int first, int second) {
        return Set.of(new ImpactModel.Link(first, second), new ImpactModel.Link(second, first));
    }

    private int quorumRequests() {
        return Collections.frequency(List.copyOf(brokers.asked), ApiKeys.DESCRIBE_QUORUM);
    }

    @Test
    void aHealthyClusterSurvivesTheLossOfItsController() throws Exception {
        Plan plan = forecast(2);

        assertEquals(
                List.of(
                        "With this fault, 2 of 3 voters remain, so the quorum holds.",
                        "Of 3 partitions, 0 fall under min ISR and 0 go offline.",
                        "This assumes that the other in-sync replicas work, which './jbang health --restart 2'"
                                + " checks."),
                plan.effects().stream().map(Effect::sentence).toList());
        assertEffects(plan, "holds", "partitions");
        assertEquals(List.of(known.get(1)), plan.nodes());
        assertEquals(2, plan.activeController());
    }

    @Test
    void withoutAQuorumALostLeaderIsNotReplaced() throws Exception {
        Plan plan = forecast(2, 3);

        assertEffects(plan, "lost HARM", "partitions OFFLINE");
        assertSays(plan, "1 of 3 voters remains, so the quorum is lost.");
        assertSays(plan, "1 falls under min ISR and 2 go offline. Writes with acks=all stop in 1 topic: t.");
        assertEquals(
                List.of("t-1 NO_LEADER", "t-2 NO_LEADER", "t-0 UNDER_MIN_ISR"),
                plan.impacts().stream()
                        .map(each -> each.partition().partition() + " "
                                + each.state().name())
                        .toList());
    }

    @Test
    void aFailedNodeCountsBeforeTheMetadataShowsIt() throws Exception {
        setStates(Target.State.RUNNING, Target.State.RUNNING, Target.State.PAUSED);

        assertEffects(forecast(1), "lost HARM", "partitions OFFLINE");
    }

    @Test
    void aLaggingVoterDoesNotKeepTheQuorum() throws Exception {
        brokers.lagging = Set.of(3);

        assertEffects(forecast(1), "lost HARM", "partitions OFFLINE", "doubtful HARM", "outdated");
        assertEffects(forecast(3), "holds", "partitions", "outdated");
    }

    @Test
    void aCutLinkBetweenTheRemainingVotersCostsTheQuorum() throws Exception {
        links = Optional.of(new ImpactModel.LinkFaults(between(1, 3), Set.of(), Set.of(), Set.of()));

        assertSays(forecast(2), "1 of 3 voters remains connected despite the cut links, so the quorum is lost.");
    }

    @Test
    void aSlowLinkIsHarmfulOnlyIfItsFailureWouldBe() throws Exception {
        links = Optional.of(new ImpactModel.LinkFaults(Set.of(), between(1, 3), Set.of(), Set.of()));
        assertEffects(forecast(2), "slow HARM", "partitions", "slow-links HARM");
        assertEffects(forecast(3), "holds", "partitions");

        brokers.voters = List.of(2);
        links = Optional.of(new ImpactModel.LinkFaults(Set.of(), between(1, 2), Set.of(), Set.of()));
        assertEffects(forecast(3), "holds", "partitions", "slow-links UNDER_MIN_ISR");
    }

    @Test
    void mentionsUnknownLinksOnlyIfTheQuorumDependsOnThem() throws Exception {
        links = Optional.empty();
        assertEffects(forecast(1), "holds", "links-unknown", "partitions");
        assertEffects(forecast(1, 2), "lost HARM", "partitions OFFLINE");

        start(Kind.ZOOKEEPER);
        assertEffects(forecast(1, 2), "zookeeper", "partitions UNDER_MIN_ISR");
    }

    @Test
    void waitsForAnElectionIfAMajorityIsRunning() throws Exception {
        brokers.leaderlessQuorumResponses.set(2);

        assertEffects(forecast(1), "holds", "partitions");
    }

    @Test
    void usesTheLastKnownMetadataIfTheElectionDoesNotEnd() throws Exception {
        brokers.leaderlessQuorumResponses.set(Integer.MAX_VALUE);

        Plan plan = forecast(1);

        assertEffects(plan, "no-controller HARM", "frozen OFFLINE");
        assertSays(plan, "No active controller was found. With this fault, 2 of 3 voters remain.");
        assertSays(plan, "1 goes offline, according to the last known metadata.");
    }

    @Test
    void doesNotWaitForAnElectionIfHalfOfTheVotersAreDown() throws Exception {
        setStates(Target.State.RUNNING, Target.State.DOWN, Target.State.RUNNING);
        setRoles(3, "broker");
        brokers.leaderlessQuorumResponses.set(1);

        assertSays(forecast(3), "No active controller was found. With this fault, 1 of 2 voters remains.");
        assertEquals(1, quorumRequests());
    }

    @Test
    void unknownVotersAreHarmful() throws Exception {
        List.of(1, 2, 3).forEach(id -> setRoles(id, ""));
        brokers.leaderlessQuorumResponses.set(1);

        assertEffects(forecast(1), "no-voters HARM", "frozen OFFLINE");
    }

    @Test
    void aMissingPermissionIsNotALostQuorum() throws Exception {
        brokers.quorumError = Errors.CLUSTER_AUTHORIZATION_FAILED;

        assertEffects(forecast(1), "quorum-denied HARM", "partitions");
    }

    @Test
    void aClusterThatDoesNotRespondIsNotSafe() throws Exception {
        brokers.handshakeDelayMs = 60_000;
        setTimeoutMs(50);

        Plan plan = forecast(1);

        assertEffects(plan, "unknown HARM");
        assertSays(plan, "no broker responded within --timeout");
    }

    @Test
    void votersHaveAddressesOnlyIfKafkaReportsThem() throws Exception {
        assertEquals(List.of("localhost", "localhost", "localhost"), voterHosts());

        start(Kind.KAFKA_3_7);
        assertEquals(List.of("", "", ""), voterHosts());
    }

    private List<String> voterHosts() throws Exception {
        try (var observer = ClusterObserver.open(clients, ClusterObserver.Scope.QUORUM)) {
            return observer.awaitVoters().voters().stream().map(Node::host).toList();
        }
    }

    @Test
    void aBrokersHigherMinIsrStopsWritesUnlessTheTopicHasItsOwn() throws Exception {
        brokers.minInSyncByBroker.put("3", 3);
        assertEffects(forecast(1), "holds", "partitions UNDER_MIN_ISR");

        brokers.configSource = DYNAMIC_TOPIC_CONFIG;
        assertEffects(forecast(1), "holds", "partitions");
    }

    @Test
    void needsTheDefaultsOfLiveBrokersOnly() throws Exception {
        brokers.voters = List.of(2);
        brokers.minInSync = 1;
        brokers.brokersWithDeniedSettings = Set.of("3");
        assertEffects(forecast(1), "holds", "partitions", "defaults-unknown");

        setRoles(3, "controller");
        assertEffects(forecast(1), "holds", "partitions");

        setStates(Target.State.RUNNING, Target.State.RUNNING, Target.State.DOWN);
        assertEffects(forecast(1), "holds", "partitions");
    }

    /** Before Kafka 3.7, such a topic rejects writes even without the fault. */
    @Test
    void aMinIsrAboveTheReplicationFactorDependsOnTheVersion() throws Exception {
        brokers.minInSync = 4;
        assertEffects(forecast(1), "holds", "partitions UNDER_MIN_ISR");

        brokers.metadataVersion = METADATA_VERSION_OF_3_6;
        assertEffects(forecast(1), "holds", "already-stopped", "partitions");
    }

    @Test
    void countsOnlyThePartitionsThatTheFaultMakesWorse() throws Exception {
        brokers.voters = List.of(2);
        brokers.isr = List.of(1);
        assertEffects(forecast(1), "holds", "partitions OFFLINE");
        assertEffects(forecast(3), "holds", "already-stopped", "partitions");

        setStates(Target.State.DOWN, Target.State.RUNNING, Target.State.RUNNING);
        assertEffects(forecast(3), "holds", "already-stopped", "partitions");
    }

    @Test
    void aRunningBrokerIsOnlyDoubtfulIfItsFetchAndItsSettingsAreMissing() throws Exception {
        brokers.voters = List.of(2);
        brokers.lastFetchMs.put(3, 1L);
        brokers.ownId = OptionalInt.of(1);

        Plan plan = forecast(1);

        assertEquals(List.of(), plan.impacts());
        assertSays(plan, "the state of brokers 2, 3 is unknown");
    }

    @Test
    void namesAtMostTenTopics() throws Exception {
        brokers.minInSync = 3;
        brokers.topics.addAll(List.of("a", "b", "c", "d", "e", "f", "g", "h", "i"));
        assertSays(forecast(1), "stop in 10 topics: a, b, c, d, e, f, g, h, i, t.");

        brokers.topics.add("u");
        assertSays(forecast(1), "stop in 11 topics: a, b, c, d, e, f, g, h, i, t and others.");
    }

    @Test
    void aHiddenTopicIsHarmfulOnlyOnAFailingBroker() throws Exception {
        brokers.storedTopic = Optional.of("payroll");
        Plan plan = forecast(1);
        assertEffects(plan, "holds", "partitions", "hidden HARM");
        assertSays(plan, "The impact on 1 topic is unknown");

        setRoles(1, "controller");
        assertEffects(forecast(1), "holds", "partitions");
    }

    @Test
    void anUnknownMinIsrIsHarmfulAndExplained() throws Exception {
        brokers.hidesSettings = true;
        assertUnknown("the broker doesn't report min.insync.replicas");

        brokers.configsError = Errors.TOPIC_AUTHORIZATION_FAILED;
        assertUnknown("needs DESCRIBE_CONFIGS");

        brokers.configsError = Errors.UNKNOWN_SERVER_ERROR;
        Plan plan = forecast(1);
        assertEffects(plan, "holds", "unknown HARM");
        assertFalse(plan.effects().get(1).sentence().contains("DESCRIBE_CONFIGS"), plan.toString());
    }

    private void assertUnknown(String reason) throws Exception {
        Plan plan = forecast(1);
        assertEffects(plan, "holds", "unknown HARM");
        assertSays(plan, reason);
    }

    @Test
    void aDedicatedControllerThatHasJustFailedDoesNotKeepTheQuorum() throws Exception {
        start(Kind.PART_LISTENER);
        known.set(2, new Target(3, "kafka03", "", -1, "controller", Target.State.UNKNOWN));
        brokers.lastFetchMs.put(3, System.currentTimeMillis());

        assertSays(forecast(1), "1 of 3 voters remains, so the quorum is lost.");
    }

    /** No quorum can confirm that broker 3 is down. A firewall may hide its port, or it may only be slow. */
    private void startWithThirdOutOfReach() throws Exception {
        start(Kind.ZOOKEEPER);
        setStates(Target.State.UNKNOWN, Target.State.UNKNOWN, Target.State.UNKNOWN);
        brokers.portOfThird = OptionalInt.of(Ports.reserve());
    }

    @Test
    void aFailedPortDoesNotMakeTheLossOfABrokerHarmless() throws Exception {
        startWithThirdOutOfReach();
        assertSays(forecast(3), "This assumes that the other in-sync replicas work");

        brokers.onlyLeader = OptionalInt.of(3);
        brokers.isr = List.of(1, 3);
        assertEffects(forecast(3), "zookeeper", "partitions", "doubtful UNDER_MIN_ISR");

        brokers.isr = List.of(3);
        Plan plan = forecast(3);
        assertEffects(plan, "zookeeper", "partitions", "doubtful HARM");
        assertSays(plan, "may go offline, because the state of broker 3 is unknown.");

        brokers.settings.put("unclean.leader.election.enable", "true");
        assertEffects(forecast(3), "zookeeper", "partitions", "doubtful HARM", "unclean HARM");
    }

    @Test
    void aHiddenTopicIsHarmfulOnABrokerThatCannotListIt() throws Exception {
        startWithThirdOutOfReach();
        brokers.storedTopic = Optional.of("payroll");

        assertEffects(forecast(3), "zookeeper", "partitions", "hidden HARM");
    }

    @Test
    void aFailedPortDoesNotProveThatWritesHaveStoppedAlready() throws Exception {
        startWithThirdOutOfReach();
        brokers.onlyLeader = OptionalInt.of(1);
        brokers.minInSync = 3;

        assertEffects(forecast(1), "zookeeper", "already-stopped", "partitions", "doubtful UNDER_MIN_ISR");
    }

    @Test
    void aFencedBrokerThatIsRunningMayBeInSyncAgain() throws Exception {
        brokers.justUnfenced = Set.of(3);
        brokers.onlyLeader = OptionalInt.of(3);
        brokers.isr = List.of(3);

        assertEffects(forecast(3), "holds", "partitions", "doubtful HARM");
    }
}
