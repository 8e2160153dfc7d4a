package scripts.lib.cluster.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.Node;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.kafka.PortState;
import scripts.lib.core.peers.BrokerSettings;
import scripts.lib.core.peers.Peers;

/** Judges invented snapshots of brokers 1 to 3, whose voters are 7 to 9. One partition has the replicas 1, 3 and 2. */
class HealthRulesTest {
    private static final List<Integer> VOTERS = List.of(7, 8, 9);

    private final Map<Integer, Map<String, String>> settings = new TreeMap<>();
    private Map<String, String> topicSettings = Map.of();

    @BeforeEach
    void configure() {
        for (int id = 1; id <= 3; id++) {
            settings.put(id, new HashMap<>(Map.of("listeners", "A://:1,B://:2", "inter.broker.listener.name", "B")));
        }
    }

    private ClusterHealth judge(int nodeToRestart) {
        Map<Integer, BrokerSettings> known = new TreeMap<>();
        settings.forEach((id, values) -> known.put(id, new BrokerSettings(values, Set.of())));
        var partition = SimulatedReplicas.partition(1, List.of(1, 3, 2), 2);
        var snapshot = new HealthSnapshot(
                new QuorumHealth(7, VOTERS, VOTERS, List.of(), ""),
                Optional.empty(),
                known.keySet().stream()
                        .map(id -> new BrokerStatus(new Node(id, "10.0.0." + id, 1), PortState.RESPONDS))
                        .toList(),
                Set.of(),
                new Peers(7, false, VOTERS, VOTERS, List.of(), known),
                Map.of(),
                new HealthSnapshot.Topics(
                        List.of(partition),
                        true,
                        Set.of(),
                        List.of(),
                        List.of(),
                        Map.of(partition.topic(), topicSettings)),
                ReplicaSurvey.NONE,
                List.of(),
                Optional.empty(),
                List.of());
        return HealthRules.judge(snapshot, Set.of(nodeToRestart), new KafkaTools("b:1", Optional.empty()));
    }

    private void assertRestart(int node, int exitCode, String reason) {
        RestartVerdict forecast = RestartVerdict.of(judge(node), List.of(node));

        assertEquals(exitCode, forecast.exitCode(), forecast.describe());
        assertTrue(forecast.describe().contains(reason), forecast.describe());
    }

    private boolean hasNote(int node, String text) {
        return judge(node).notes().stream().anyMatch(note -> note.contains(text));
    }

    @ParameterizedTest
    @CsvSource({"1, 12, 'node 2 uses the listener B, which node 3 doesn''t offer'", "2, 0, continue", "3, 0, continue"})
    void aDroppedListenerMattersOnlyIfItsBrokerWouldLead(int node, int exitCode, String reason) {
        settings.get(3).putAll(Map.of("listeners", "A://:1", "inter.broker.listener.name", "A"));

        assertRestart(node, exitCode, reason);
        assertEquals(Cli.MISSED, judge(node).exitCode());
    }

    @ParameterizedTest
    @CsvSource({"7, 12, node 2 lacks voter 8", "8, 0, continue"})
    void unknownVotersMatterOnlyIfTheActiveControllerStops(int node, int exitCode, String reason) {
        settings.get(2).put("controller.quorum.voters", "7@10.0.0.7:3");
        settings.get(3).put("controller.quorum.voters", "7@10.0.0.7:3");

        assertRestart(node, exitCode, reason);
    }

    @ParameterizedTest
    @CsvSource({
        "log.retention.minutes,          168,            true",
        "log.retention.ms,               604800000,      false",
        "log.retention.minutes,          '',             false",
        "min.insync.replicas,            1,              true",
        "unclean.leader.election.enable, true,           true",
        "log.cleanup.policy,             'delete,compact', false",
        "num.io.threads,                 4,              false"
    })
    void aDisagreementAboutWhatIsKeptGetsANote(String name, String valueOnFirst, boolean isNoted) {
        settings.values()
                .forEach(values -> values.putAll(Map.of(
                        "log.retention.hours", "168",
                        "min.insync.replicas", "2",
                        "unclean.leader.election.enable", "false",
                        "log.cleanup.policy", "compact,delete",
                        "num.io.threads", "8")));
        settings.get(1).put(name, valueOnFirst);

        assertEquals(isNoted, hasNote(2, "disagree"));
        assertEquals(isNoted, hasNote(2, name + "=" + valueOnFirst + " on broker 1, but "));
        assertEquals(Cli.OK, judge(2).exitCode());
    }

    @Test
    void unreadableSettingsGetAYesAndANote() {
        settings.replaceAll((id, values) -> Map.of());

        assertRestart(1, Cli.OK, "continue");
        assertTrue(hasNote(1, "settings of brokers 1, 2, 3 can't be read"));
    }

    @ParameterizedTest
    @CsvSource({"*, 1, true", "0:2, 1, true", "0:3, 1, false", "*, 8, false"})
    void aThrottleOnTheNodesPartitionsGetsAYesAndANote(String replicas, int node, boolean isMentioned) {
        settings.get(2).put("follower.replication.throttled.rate", "1024");
        topicSettings = Map.of("follower.replication.throttled.replicas", replicas);

        assertRestart(node, Cli.OK, "continue");
        assertEquals(isMentioned, hasNote(node, "throttle of broker 2 can stall writes"));
    }
}
