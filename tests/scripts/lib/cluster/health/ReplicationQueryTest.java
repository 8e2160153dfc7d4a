package scripts.lib.cluster.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.lib.cluster.health.PartitionEvidence.Pace;
import scripts.lib.cluster.health.ReplicationProbe.Demand;
import scripts.lib.core.kafka.PartitionReplicas;

/** Checks what the leaders' and the followers' answers prove. */
class ReplicationQueryTest {
    private static final Map<Integer, Pace> ALL_KEEP_UP = Map.of(1, Pace.KEEPS_UP, 2, Pace.KEEPS_UP, 3, Pace.KEEPS_UP);

    private SimulatedReplicas replicas = new SimulatedReplicas();
    private Demand demand = Demand.TWO_SAMPLES;
    private Map<TopicPartition, PartitionEvidence> evidence;

    private PartitionEvidence observe() throws InterruptedException {
        evidence = ReplicationQuery.run(replicas, replicas, demand);
        return evidence.getOrDefault(SimulatedReplicas.PARTITION, PartitionEvidence.NONE);
    }

    private ReplicationFindings findings() {
        return new ReplicationFindings(replicas.partitions(), evidence, Set.of());
    }

    private String notes() {
        var survey = new ReplicaSurvey(demand, evidence, ReplicaSurvey.NONE.addresses());
        return String.join("\n", new ReplicationNotes(replicas.partitions(), survey).list(Set.of(1)));
    }

    @ParameterizedTest
    @CsvSource({"500, KEEPS_UP", "1900, KEEPS_UP", "5000, BEHIND", "17000, BEHIND"})
    void noMomentChangesTheVerdictOnAFollower(long fetchIntervalMs, Pace expected) throws Exception {
        for (long offsetMs = 0; offsetMs < fetchIntervalMs; offsetMs += 37) {
            replicas = new SimulatedReplicas();
            replicas.fetchIntervalsMs.put(3, fetchIntervalMs);
            replicas.nowMs += offsetMs;

            assertEquals(
                    Map.of(1, Pace.KEEPS_UP, 2, Pace.KEEPS_UP, 3, expected),
                    observe().paces(),
                    "at " + offsetMs);
        }
    }

    @Test
    void anIdlePartitionIsCountedAndABusyOneIsNot() throws Exception {
        observe();
        assertEquals("", notes());

        replicas.writeIntervalMs = Long.MAX_VALUE;
        assertEquals(ALL_KEEP_UP, observe().paces());
        assertTrue(notes().startsWith("1 partition of this node was idle"), notes());
    }

    @Test
    void theFollowersAreComparedIfTheLeaderCannotBeAsked() throws Exception {
        replicas.reachable = Set.of(2, 3);
        replicas.fetchIntervalsMs.put(3, 17_000L);

        PartitionEvidence seen = observe();

        assertFalse(seen.isServed());
        assertEquals(Map.of(2, Pace.KEEPS_UP, 3, Pace.BEHIND), seen.paces());
    }

    @ParameterizedTest
    @CsvSource({"0, 2", "1000, 2", "1000, 1"})
    void aNewLeaderOrEpochIsAskedAgain(long delayMs, int nextLeader) throws Exception {
        replicas.events.put(replicas.nowMs + delayMs, () -> {
            replicas.leader = nextLeader;
            replicas.epoch++;
        });

        PartitionEvidence seen = observe();

        assertTrue(seen.isServed());
        assertEquals(ALL_KEEP_UP, seen.paces());
        assertEquals(nextLeader, replicas.partitions().get(0).leader());
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1000})
    void aDeletedTopicLeavesNoFinding(long delayMs) throws Exception {
        replicas.events.put(replicas.nowMs + delayMs, () -> replicas.isDeleted = true);

        observe();

        assertEquals(List.of(), replicas.partitions());
        assertEquals("", notes());
    }

    @Test
    void aLeaderGetsTimeToOpenItsLog() throws Exception {
        replicas.highWatermarkErrors.put(1, Errors.NOT_LEADER_OR_FOLLOWER);
        replicas.events.put(replicas.nowMs + 2_000, replicas.highWatermarkErrors::clear);
        demand = Demand.ONE_SAMPLE;

        assertTrue(observe().isServed());
    }

    @ParameterizedTest
    @CsvSource({
        "NOT_LEADER_OR_FOLLOWER, 1, 0",
        "KAFKA_STORAGE_ERROR,    1, 0",
        "NETWORK_EXCEPTION,      0, 1",
        "UNSUPPORTED_VERSION,    0, 1",
        "OFFSET_NOT_AVAILABLE,   0, 0"
    })
    void aLeaderMustAnswerForItsPartition(Errors error, int problems, int gaps) throws Exception {
        replicas.highWatermarkErrors.put(1, error);

        observe();

        assertEquals(problems, findings().problems().size());
        assertEquals(gaps, findings().unchecked().size());
    }

    @ParameterizedTest
    @CsvSource({
        "NOT_LEADER_OR_FOLLOWER,       false",
        "CLUSTER_AUTHORIZATION_FAILED, false",
        "UNSUPPORTED_VERSION,          false",
        "UNKNOWN_LEADER_EPOCH,         true",
        "KAFKA_STORAGE_ERROR,          true",
        "NETWORK_EXCEPTION,            true"
    })
    void aRejectedRequestGivesANoteButAFailureRulesTheReplicaOut(Errors error, boolean isRuledOut) throws Exception {
        replicas.logEndErrors.put(3, error);

        observe();

        var replication = Replication.of(replicas.partitions(), evidence);
        boolean isLagging = isThirdLagging(replication, replicas.partitions().get(0));
        assertEquals(error == Errors.UNKNOWN_LEADER_EPOCH, isLagging);
        assertEquals(isRuledOut, isLagging || findings().uncertainBrokers().contains(3));
        assertEquals(!isRuledOut, notes().contains("on broker 3 was rejected"), notes());
    }

    @Test
    void aFollowerThatLosesItsLogIsBehind() throws Exception {
        replicas.events.put(replicas.nowMs + 1_000, () -> replicas.logEndErrors.put(3, Errors.NOT_LEADER_OR_FOLLOWER));

        assertEquals(Pace.BEHIND, observe().paces().get(3));
    }

    @Test
    void aProxyThatPassesEveryRequestToTheLeaderProvesNothing() throws Exception {
        replicas.routesToLeader = true;

        observe();

        assertTrue(notes().contains("on brokers 2, 3 was rejected, or a proxy"), notes());
        assertEquals(Replication.UNOBSERVED, Replication.of(replicas.partitions(), evidence));
    }

    @Test
    void theFollowersOfAnotherServerAreNotAsked() throws Exception {
        demand = Demand.LEADERS_ONLY;
        replicas.fetchIntervalsMs.put(3, 17_000L);

        assertEquals(Map.of(), observe().paces());
        assertTrue(notes().contains("isn't Apache Kafka"), notes());
    }

    @Test
    void slowFollowersMakeTheResultInconclusiveOnlyIfWritesNeedThem() throws Exception {
        demand = Demand.ONE_SAMPLE;
        replicas.fetchIntervalsMs.put(3, 90_000L);
        observe();
        assertEquals(List.of(), findings().unchecked());
        assertTrue(notes().contains("broker 3 didn't reach the leader's end offset"), notes());

        replicas.fetchIntervalsMs.put(2, 90_000L);
        observe();
        assertEquals(1, findings().unchecked().size());
    }

    @Test
    void aBrokerThatIsBehindInOnePartitionDoesNotCountInAnIdleOne() throws Exception {
        replicas.writeIntervalMs = Long.MAX_VALUE;
        PartitionEvidence idle = observe();
        PartitionReplicas quiet = replicas.partitions().get(0);
        TopicPartition other = new TopicPartition("busy", 0);
        List<Integer> isr = List.of(1, 2);
        var busy = new PartitionReplicas(other, 1, isr, SimulatedReplicas.BROKERS, isr, 2, List.of(), List.of());
        var both = Map.of(quiet.partition(), idle, other, idle);

        assertTrue(isThirdLagging(Replication.of(List.of(quiet, busy), both), quiet));

        var growing = new PartitionEvidence(idle.leaderAnswer(), ALL_KEEP_UP, true);
        TopicPartition third = new TopicPartition("followed", 0);
        var followed = new PartitionReplicas(third, 1, quiet.isr(), quiet.replicas(), isr, 2, List.of(), List.of());
        var all = Map.of(quiet.partition(), idle, other, idle, third, growing);
        assertFalse(isThirdLagging(Replication.of(List.of(quiet, busy, followed), all), quiet));

        PartitionReplicas moving = busy.withReassignment(List.of(3), List.of());
        assertFalse(isThirdLagging(Replication.of(List.of(quiet, moving), both), quiet));
    }

    private static boolean isThirdLagging(Replication replication, PartitionReplicas partition) {
        return replication
                .lagging()
                .getOrDefault(partition.partition(), Set.of())
                .contains(3);
    }
}
