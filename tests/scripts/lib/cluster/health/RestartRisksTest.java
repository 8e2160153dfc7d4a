package scripts.lib.cluster.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.kafka.PartitionReplicas;

/** Checks the restart of node 1 while the metadata looks sound, and broker 3 has a hidden fault. */
class RestartRisksTest {
    @ParameterizedTest(name = "{0}, replicas {1}, min ISR {2}")
    @CsvSource({
        "none,               132, 2, 0,  would continue",
        "slow,               123, 2, 12, broker 3 doesn't keep up",
        "slow,               123, 1, 0,  would continue",
        "slow,               13,  1, 12, broker 3 doesn't keep up",
        "slow,               32,  2, 0,  would continue",
        "UNREACHABLE_LEADER, 132, 1, 12, the other brokers can't reach broker 3",
        "UNREACHABLE_LEADER, 123, 2, 0,  would continue",
        "MISSING_LISTENER,   132, 1, 12, this client can't reach broker 3",
        "MISSING_LISTENER,   321, 1, 12, this client can't reach broker 3",
        "MISSING_LISTENER,   123, 2, 14, the state of broker 3",
        "MISSING_LISTENER,   123, 1, 0,  would continue",
        "UNREACHABLE,        132, 1, 14, the state of broker 3",
        "SILENT_BROKER,      132, 1, 14, the state of broker 3",
        "NOT_SERVING,        321, 1, 14, the state of broker 3",
        "NOT_SERVING,        32,  1, 0,  would continue"
    })
    void aReplicaCountsOnlyIfItWorks(String fault, String assignment, int minIsr, int exitCode, String reason) {
        RestartVerdict forecast = RestartVerdict.of(health(fault, assignment, minIsr), List.of(1));

        assertEquals(exitCode, forecast.exitCode(), forecast.describe());
        assertTrue(forecast.describe().contains(reason), forecast.describe());
    }

    /** Otherwise, nobody could correct it. */
    @ParameterizedTest
    @ValueSource(strings = {"slow", "UNREACHABLE_LEADER", "MISSING_LISTENER", "UNREACHABLE", "NOT_SERVING"})
    void theFaultyBrokerItselfCanRestart(String fault) {
        for (String assignment : List.of("123", "321")) {
            RestartVerdict forecast = RestartVerdict.of(health(fault, assignment, 2), List.of(3));

            assertEquals(Cli.OK, forecast.exitCode(), forecast.describe());
        }
    }

    private static ClusterHealth health(String fault, String assignment, int minIsr) {
        List<Integer> replicas =
                assignment.chars().mapToObj(Character::getNumericValue).toList();
        boolean isHidden =
                Set.of("MISSING_LISTENER", "UNREACHABLE", "SILENT_BROKER").contains(fault);
        boolean leads = replicas.get(0) == 3;
        int leader = leads && fault.equals("MISSING_LISTENER") ? PartitionReplicas.NO_LEADER_ID : replicas.get(0);

        TopicPartition partition = SimulatedReplicas.PARTITION;
        var replication = new Replication(
                leads && (isHidden || fault.equals("NOT_SERVING")) ? Set.of(partition) : Set.of(),
                fault.equals("slow") && !leads ? Map.of(partition, Set.of(3)) : Map.of());
        List<NodeProblem> problems = Stream.of(NodeProblem.Kind.values())
                .filter(kind -> kind.name().equals(fault))
                .map(kind -> new NodeProblem(kind, 3, ""))
                .toList();

        List<Integer> nodes = SimulatedReplicas.BROKERS;
        return new ClusterHealth(
                new QuorumHealth(2, nodes, nodes, List.of(), ""),
                nodes,
                problems,
                isHidden ? Set.of(3) : Set.of(),
                List.of(SimulatedReplicas.partition(leader, replicas, minIsr)),
                replication,
                List.of(),
                List.of(),
                Optional.empty(),
                List.of(),
                Set.of(),
                List.of());
    }
}
