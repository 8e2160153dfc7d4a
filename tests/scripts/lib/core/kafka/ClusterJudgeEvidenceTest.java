package scripts.lib.core.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.core.kafka.Observations.Reply;

/** Shows each kind of evidence, and when it begins to count. The generated timelines only check the final result. */
class ClusterJudgeEvidenceTest {
    private static final List<Node> BROKERS = nodes(1, 2, 3);
    private static final long HANDSHAKE_MS = 100;

    private final Observations seen = new Observations(view(0), HANDSHAKE_MS);

    private static List<Node> nodes(int... ids) {
        return IntStream.of(ids).mapToObj(id -> new Node(id, "host", id)).toList();
    }

    private static NodeView view(long offset) {
        return new NodeView("cluster", offset, BROKERS, false, true, true);
    }

    /** The first voter is the leader, and all of them have just fetched. */
    private static QuorumSample quorum(long atMs, long epoch, int... voters) {
        var replicas = IntStream.of(voters).mapToObj(id -> replica(id, atMs)).toList();
        return new QuorumSample(voters[0], epoch, 0, replicas, List.of(), nodes(voters));
    }

    private static QuorumSample.Replica replica(int id, long fetchMs) {
        return new QuorumSample.Replica(id, Uuid.ZERO_UUID, 0, fetchMs, fetchMs);
    }

    private void describe(long atMs, int... voters) {
        seen.onQuorumDescribed(quorum(atMs, 1, voters), atMs, atMs);
    }

    private void respond(long atMs, NodeView view, int... ids) {
        for (int id : ids) {
            seen.onNodeAsked(id, atMs);
            seen.onNodeResponded(id, view, atMs);
        }
    }

    private void react(long atMs, PortState state, int... ids) {
        for (int id : ids) {
            seen.onNodeAsked(id, atMs);
            seen.onNodeReacted(id, state);
        }
    }

    /** The cluster is healthy at 1 s, and the next request for the quorum gets no response. */
    private void loseSightOfQuorum() {
        respond(1_000, view(0), 1, 2, 3);
        describe(1_000, 1, 2, 3);
        seen.onQuorumAsked(1_000);
    }

    private ClusterState at(long ms) {
        return new ClusterJudge(seen, ms, false).judge();
    }

    private void assertSilentAfter(long ms, int id, PortState before) {
        assertEquals(before, at(ms).portOf(id));
        assertEquals(PortState.SILENT, at(ms + 1).portOf(id));
    }

    @Test
    void aPortGetsMoreTimeIfItWasSlowOrItsNodeIsRunning() {
        seen.onNodeAsked(1, 1_000);
        assertSilentAfter(2_200, 1, PortState.UNKNOWN);
        describe(1_000, 2, 3);
        assertSilentAfter(2_200, 1, PortState.UNKNOWN);
        describe(1_000, 1, 2, 3);
        assertSilentAfter(6_200, 1, PortState.UNKNOWN);

        seen.onNodeResponded(1, view(0), 1_500);
        seen.onNodeAsked(1, 2_000);
        assertSilentAfter(4_900, 1, PortState.RESPONDS);
    }

    @Test
    void aQuickHandshakeShortensTheWaitForTheOtherNodes() {
        respond(1_000, view(0), 2);
        seen.onNodeAsked(1, 1_000);

        assertSilentAfter(2_000, 1, PortState.UNKNOWN);
    }

    @ParameterizedTest
    @CsvSource({"DENIED, DENIED, UNKNOWN", "FAILED, FAILED, UNKNOWN", "UNSUPPORTED, UNSUPPORTED, UNSUPPORTED"})
    void anErrorSaysNothingAboutTheQuorum(Reply reply, QuorumStatus current, QuorumStatus later) {
        seen.onQuorumReplied(reply, 1_000, 1_500);
        seen.onQuorumAsked(2_000);

        assertEquals(current, at(6_000).status());
        assertEquals(later, at(6_001).status());
        assertEquals(Set.of(1, 2, 3), at(60_000).running());
    }

    @ParameterizedTest
    @CsvSource({"3000, UNKNOWN", "3001, NO_LEADER", "11000, NO_LEADER", "11001, LOST"})
    void aStallOfTheMetadataShowsALossAlthoughEveryPortResponds(long atMs, QuorumStatus status) {
        seen.onQuorumAsked(1_000);
        respond(1_000, view(0), 1, 2, 3);
        respond(atMs, view(0), 1, 2, 3);

        assertEquals(status, at(atMs).status());
        assertEquals(status == QuorumStatus.LOST, at(atMs).isLostAtTimeout());
        assertEquals(status.isLeaderless(), at(atMs).running().isEmpty());
    }

    @ParameterizedTest
    @CsvSource({"1100, NO_LEADER", "4000, NO_LEADER", "4001, LOST"})
    void aShortStallIsEnoughIfMostVotersAreDown(long atMs, QuorumStatus status) {
        loseSightOfQuorum();
        react(1_000, PortState.CLOSED, 1, 2);
        respond(atMs, view(0), 3);

        assertEquals(status, at(atMs).status());
        assertTrue(at(atMs).isLostAtTimeout());
    }

    @Test
    void aSurvivingLeadersLastResponsesDoNotDelayTheLoss() {
        loseSightOfQuorum();
        react(1_000, PortState.CLOSED, 2, 3);
        describe(3_500, 1, 2, 3);
        seen.onQuorumReplied(Reply.NO_LEADER, 4_001, 4_001);
        respond(4_001, view(0), 1);

        assertEquals(QuorumStatus.LOST, at(4_001).status());
    }

    @Test
    void halfOfTheVotersIsNotAMajority() {
        seen.addVoters(nodes(11, 12));
        react(1_000, PortState.CLOSED, 11);

        assertEquals(QuorumStatus.NO_LEADER, at(1_000).status());
    }

    @Test
    void theBrokersStandInForUnknownVoters() {
        seen.onQuorumAsked(1_000);
        react(1_000, PortState.CLOSED, 1, 2);
        respond(1_000, view(0), 3);
        respond(4_001, view(0), 3);

        assertEquals(QuorumStatus.LOST, at(4_001).status());
    }

    @ParameterizedTest
    @CsvSource({"2000, 5000, UNKNOWN", "2001, 5000, NOT_SHOWN", "2001, 7000, NOT_SHOWN", "2001, 7001, NO_LEADER"})
    void newMetadataShowsAControllerThatDoesNotRespond(long beforeMs, long lastMs, QuorumStatus status) {
        loseSightOfQuorum();
        respond(beforeMs, view(0), 1, 2, 3);
        respond(5_000, view(1), 1, 2, 3);
        respond(lastMs, view(1), 1, 2, 3);

        assertEquals(status, at(lastMs).status());
    }

    @Test
    void aDeadLeaderIsNoticedAtOnceUnlessItKeepsDescribingTheQuorum() {
        loseSightOfQuorum();
        react(1_000, PortState.CLOSED, 1);
        assertEquals(QuorumStatus.NO_LEADER, at(1_000).status());
        assertEquals(QuorumStatus.UNKNOWN, at(11_000).status());

        describe(12_000, 1, 2, 3);
        seen.onQuorumAsked(12_000);
        assertEquals(QuorumStatus.ACTIVE, at(12_100).status());
    }

    @Test
    void silenceCountsOnlyIfAnotherNodeRespondsOrTheNodesAreLocal() {
        loseSightOfQuorum();
        seen.onNodeAsked(1, 1_000);
        respond(1_999, view(0), 2);
        assertEquals(QuorumStatus.ACTIVE, at(3_000).status());
        assertEquals(
                QuorumStatus.NO_LEADER,
                new ClusterJudge(seen, 3_000, true).judge().status());

        respond(2_000, view(0), 2);
        assertEquals(QuorumStatus.NO_LEADER, at(3_000).status());

        react(2_500, PortState.SILENT, 2);
        assertEquals(QuorumStatus.ACTIVE, at(3_000).status());
    }

    @Test
    void aLeaderWithoutFollowersIsNotActive() {
        var replicas = List.of(replica(1, 9_000), replica(2, 0), replica(3, 0));
        seen.onQuorumDescribed(new QuorumSample(1, 1, 0, replicas, List.of(), List.of()), 1_000, 1_000);

        assertEquals(QuorumStatus.NO_LEADER, at(3_999).status());
        assertEquals(2_999, at(3_999).unansweredMs());
        assertEquals(QuorumStatus.UNKNOWN, at(4_000).status());
    }

    @Test
    void lateResponsesDoNotReplaceANewerLeader() {
        seen.onQuorumDescribed(quorum(1_000, 2, 2, 1, 3), 1_000, 1_000);
        seen.onQuorumReplied(Reply.NO_LEADER, 1_000, 1_100);
        seen.onQuorumReplied(Reply.UNSUPPORTED, 2_000, 2_000);
        describe(5_999, 1, 2, 3);
        assertEquals(2, at(5_999).activeQuorum().orElseThrow().leader());

        describe(6_000, 1, 2, 3);
        assertEquals(1, at(6_000).activeQuorum().orElseThrow().leader());
    }

    @Test
    void aControllerThatFollowsTheLeaderIsAliveWhateverItsPortDoes() {
        describe(1_000, 11, 12, 13, 1);
        react(1_000, PortState.NO_ROUTE, 11);
        react(1_000, PortState.OPEN, 12);
        react(1_000, PortState.REJECTS, 13, 2);

        assertEquals(Set.of(11), at(1_000).hiddenControllers());
        assertEquals(PortState.RESPONDS, at(1_000).portOf(12));
        assertEquals(PortState.RESPONDS, at(1_000).portOf(13));
        assertEquals(PortState.REJECTS, at(1_000).portOf(2));

        seen.onQuorumAsked(1_000);
        assertEquals(
                QuorumStatus.ACTIVE, new ClusterJudge(seen, 2_000, true).judge().status());
    }

    @Test
    void anOpenPortAloneDoesNotShowThatAControllerIsAlive() {
        var replicas = List.of(replica(11, 9_000), replica(12, 9_000), replica(13, 0), replica(14, 9_000));
        seen.onQuorumDescribed(new QuorumSample(11, 1, 0, replicas, List.of(), nodes(13)), 1_000, 1_000);
        react(1_000, PortState.OPEN, 13);

        assertEquals(PortState.UNKNOWN, at(1_000).portOf(13));
        assertEquals(Set.of(1, 2, 3, 13), at(1_000).ports().keySet());

        // No further evidence can arrive, so a command must not wait for it.
        seen.onQuorumReplied(Reply.DENIED, 2_000, 2_000);
        assertEquals(PortState.OPEN, at(2_000).portOf(13));
    }

    @Test
    void onlyALaterFetchProvesThatANodeIsAlive() {
        describe(1_000, 1, 2, 3);
        describe(1_749, 1, 2, 3);
        assertEquals(Set.of(), at(1_749).seenFetching());

        describe(1_750, 1, 2, 3);
        assertEquals(Set.of(1, 2, 3), at(1_750).seenFetching());
    }

    @Test
    void anIsolatedBrokersOldMetadataIsNotUsed() {
        respond(1_000, view(11), 1);
        respond(1_000, view(1), 2);
        respond(1_000, new NodeView("cluster", 0, nodes(3), false, true, true), 3);

        assertEquals(BROKERS, at(1_000).brokers());
        assertEquals(nodes(1, 2), at(1_000).usableBrokers());
    }

    @Test
    void aFencedBrokerIsNeitherUsableNorKnownToRun() {
        List<Node> brokers = List.of(BROKERS.get(0), new Node(2, "host", 2, null, true));
        respond(1_000, view(0), 1);
        respond(1_000, new NodeView("cluster", 0, brokers, false, true, true), 1, 2);

        assertEquals(nodes(1), at(1_000).usableBrokers());
        assertEquals(Set.of(1), at(1_000).running());
    }

    @Test
    void anotherClusterTakesOverOnlyAfterEveryBrokerHasFailed() {
        seen.followsNewCluster = true;
        NodeView other = new NodeView("other", 0, nodes(1), false, true, true);
        respond(1_000, other, 1);
        assertEquals(PortState.SILENT, at(1_000).portOf(1));

        react(2_000, PortState.CLOSED, 2, 3);
        respond(2_000, other, 1);
        assertEquals(nodes(1), at(2_000).usableBrokers());
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"a wait belongs to one cluster, false, CLOSED", "paused brokers may return, true, SILENT"})
    void anotherClusterDoesNotTakeOver(String reason, boolean followsNewCluster, PortState otherBrokers) {
        seen.followsNewCluster = followsNewCluster;
        NodeView other = new NodeView("other", 0, nodes(1), false, true, true);
        respond(1_000, other, 1);
        react(2_000, otherBrokers, 2, 3);
        respond(2_000, other, 1);

        assertEquals(List.of(), at(2_000).usableBrokers(), reason);
        assertEquals(BROKERS, at(2_000).brokers(), reason);
    }

    @Test
    void anOlderBrokerDoesNotRemoveAFencedOneFromTheList() {
        List<Node> withFenced = List.of(BROKERS.get(0), BROKERS.get(1), new Node(3, "host", 3, null, true));
        respond(1_000, new NodeView("cluster", 1, withFenced, false, true, true), 1);

        respond(1_000, new NodeView("cluster", 2, nodes(1, 2), false, true, false), 2);
        assertEquals(withFenced, at(1_000).brokers());

        respond(2_000, new NodeView("cluster", 3, nodes(1, 2), false, true, true), 1);
        assertEquals(nodes(1, 2), at(2_000).brokers(), "the broker has been unregistered");
    }

    @Test
    void aControllerOfAnotherClusterIsNoVoter() {
        seen.addVoters(nodes(11));

        respond(1_000, new NodeView("other", 0, nodes(11), true, true, true), 11);
        assertEquals(PortState.SILENT, at(1_000).portOf(11));

        respond(2_000, new NodeView("", 0, List.of(), true, true, true), 11);
        assertEquals(PortState.RESPONDS, at(2_000).portOf(11));
    }

    @Test
    void aConfigurationAddsNoVoterToThoseThatAreKnown() {
        Observations ofController =
                new Observations(new NodeView("cluster", 0, nodes(11), true, true, true), HANDSHAKE_MS);
        Node moved = new Node(11, "moved", 11);
        ofController.addVoters(List.of(moved, new Node(12, "host", 12)));

        ClusterState state = new ClusterJudge(ofController, 0, false).judge();
        assertEquals(List.of(moved), state.voters());
        assertFalse(state.hasTriedAllPorts());
    }

    @ParameterizedTest
    @CsvSource({
        "false, RESPONDS, NO, SERVING",
        "true, RESPONDS, YES, FENCED",
        "true, CLOSED, YES, STARTING",
        "false, CLOSED, YES, UNREACHABLE",
        "false, CLOSED, NO, DEAD",
        "true, NO_ROUTE, UNKNOWN, DEAD",
        "false, CLOSED, UNKNOWN, SILENT",
        "true, SILENT, NO, SILENT"
    })
    void aBrokerIsDeadOnlyIfItsPortAndTheControllerAgree(
            boolean isFenced, PortState port, BrokerState.Fetching fetching, BrokerState expected) {
        assertEquals(expected, BrokerState.of(isFenced, port, fetching));
    }

    @Test
    void aBootstrapAddressSuppliesTheBrokersOnlyAfterAllKnownOnesHaveFailed() {
        NodeView returned = new NodeView("cluster", 0, nodes(4), false, true, true);
        seen.onBootstrapResponded(returned);
        assertEquals(BROKERS, at(0).brokers());

        react(1_000, PortState.CLOSED, 1, 2, 3);
        seen.onBootstrapResponded(returned);
        assertEquals(nodes(4), at(1_000).brokers());
    }
}
