package scripts.lib.cluster.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.TerminalWidth;
import scripts.lib.core.kafka.MinIsrCap;
import scripts.lib.core.kafka.PartitionReplicas;
import scripts.lib.core.kafka.PartitionState;

/** Tests the output and exit codes of health for synthetic clusters, including large ones. */
class HealthScreenTest {
    private static final QuorumHealth QUORUM =
            new QuorumHealth(11, List.of(11, 12, 13), List.of(11, 12, 13), List.of(), "");
    private static final List<Integer> BROKERS = List.of(1, 2, 3, 4, 5, 6);
    private static final int SCREEN_LINES = 24;
    private static final int MAX_TABLE_COLUMNS = 100;
    private static final int LARGE_TOPIC_COUNT = 300;
    private static final int PARTITIONS_PER_TOPIC = 17;

    /** Returns a partition on brokers 1, 2 and 3 with a min ISR of 2. */
    private static PartitionReplicas partition(int number, Integer... isr) {
        return partition("orders", number, List.of(1, 2, 3), List.of(isr));
    }

    private static PartitionReplicas partition(String topic, int number, List<Integer> replicas, List<Integer> isr) {
        int leader = isr.isEmpty() ? PartitionReplicas.NO_LEADER_ID : isr.get(0);
        return new PartitionReplicas(
                new TopicPartition(topic, number), leader, isr, replicas, isr, 2, List.of(), List.of());
    }

    private static ClusterHealth cluster(List<NodeProblem> problems, PartitionReplicas... partitions) {
        return new ClusterHealth(
                QUORUM,
                BROKERS,
                problems,
                Set.of(),
                List.of(partitions),
                Replication.UNOBSERVED,
                List.of(),
                List.of(),
                Optional.empty(),
                List.of(),
                Set.of(),
                List.of());
    }

    private static NodeProblem problem(NodeProblem.Kind kind, int broker) {
        return new NodeProblem(kind, broker, "kafka" + broker + ":9092");
    }

    private static List<String> lines(ClusterHealth health) {
        return new HealthScreen(health).lines(Optional.empty(), TerminalWidth.NO_LIMIT);
    }

    /** Returns a cluster with 5,100 partitions on six brokers. The first {@code deadCount} brokers are dead. */
    private static ClusterHealth largeCluster(int deadCount) {
        List<PartitionReplicas> partitions = new ArrayList<>();
        for (int index = 0; index < LARGE_TOPIC_COUNT * PARTITIONS_PER_TOPIC; index++) {
            int firstBrokerIndex = index % BROKERS.size();
            List<Integer> replicas = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                replicas.add(BROKERS.get((firstBrokerIndex + i) % BROKERS.size()));
            }
            List<Integer> isr = replicas.stream().filter(id -> id > deadCount).toList();
            partitions.add(
                    partition("topic" + index / PARTITIONS_PER_TOPIC, index % PARTITIONS_PER_TOPIC, replicas, isr));
        }

        List<NodeProblem> problems = BROKERS.subList(0, deadCount).stream()
                .map(id -> problem(NodeProblem.Kind.DEAD_BROKER, id))
                .toList();
        return new ClusterHealth(
                QUORUM,
                BROKERS,
                problems,
                Set.of(),
                partitions,
                Replication.UNOBSERVED,
                List.of(),
                List.of(),
                Optional.empty(),
                List.of(),
                Set.of(),
                List.of());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 6})
    void formatsLargeClusterOnOneScreen(int deadCount) {
        ClusterHealth health = largeCluster(deadCount);

        List<String> lines = new HealthScreen(health)
                .lines(Optional.of(RestartVerdict.of(health, List.of(6))), TerminalWidth.NO_LIMIT);
        assertTrue(lines.size() <= SCREEN_LINES, lines.size() + " lines:\n" + String.join("\n", lines));
        List<String> overlongLines = lines.stream()
                .skip(2)
                .filter(line -> line.length() > MAX_TABLE_COLUMNS)
                .toList();
        assertEquals(List.of(), overlongLines);

        List<?> eventProblems =
                (List<?>) HealthEvent.fields(health, Optional.empty()).get("partitionFaults");
        assertEquals(health.partitionProblems().size(), eventProblems.size());
        assertEquals(deadCount == 0, eventProblems.isEmpty());
    }

    @Test
    void groupsIdenticalPartitionsInOneRow() {
        List<NodeProblem> problems = List.of(problem(NodeProblem.Kind.DEAD_BROKER, 3));
        ClusterHealth health = cluster(problems, partition(0, 1, 2), partition(1, 1, 2), partition(2, 2, 1));

        assertEquals(
                List.of(
                        "Broker 3 is dead. 3 partitions are at min ISR.",
                        "",
                        "NODE  STATE        WHERE        WHAT HELPS",
                        "3     dead broker  kafka3:9092  start node 3",
                        "",
                        "TOPIC   PARTITIONS  STATE       LEADER  ISR  MISSING  WHAT HELPS",
                        "orders  0,1         at min ISR  1       1,2  3        start node 3",
                        "orders  2           at min ISR  2       2,1  3        start node 3"),
                lines(health));
    }

    @Test
    void advisesWaitingForReplicaThatIsCatchingUp() {
        List<String> lines = lines(cluster(List.of(), partition(0, 1, 2), partition(1, 1, 2, 3)));

        assertEquals("1 partition is at min ISR.", lines.get(0));
        assertTrue(lines.get(3).endsWith("wait for node 3, or check its link to the leader"), lines.get(3));
    }

    @Test
    void excludesDownBrokerThatIsStillInIsr() {
        List<NodeProblem> problems =
                List.of(problem(NodeProblem.Kind.SILENT_BROKER, 1), problem(NodeProblem.Kind.DEAD_BROKER, 2));
        ClusterHealth health = cluster(problems, partition(0, 1, 3));

        assertEquals(
                PartitionState.UNDER_MIN_ISR, health.partitionProblems().get(0).state());
        assertEquals(List.of(3), health.partitionProblems().get(0).liveIsr());
    }

    @Test
    void reportsFullDisk() {
        List<NodeProblem> problems = List.of(problem(NodeProblem.Kind.FULL_DISK, 2));

        assertEquals(
                "Broker 2 has a full disk.",
                lines(cluster(problems, partition(0, 1, 2, 3))).get(0));
    }

    @Test
    void doesNotRelyOnABrokerWithAFailedDisk() {
        ClusterHealth health = cluster(List.of(problem(NodeProblem.Kind.OFFLINE_DIRECTORY, 2)), partition(0, 1, 2, 3));

        assertEquals(Cli.INCOMPLETE, RestartVerdict.of(health, List.of(1)).exitCode());
        assertEquals(Cli.OK, RestartVerdict.of(health, List.of(2)).exitCode());
    }

    @Test
    void capsMinIsrAtReplicaCount() {
        PartitionReplicas twoReplicas =
                partition("small", 0, List.of(1, 2), List.of(1, 2)).withMinIsr(3, MinIsrCap.CAPPED);

        assertEquals(2, twoReplicas.minIsr(), "brokers cap min ISR at the number of replicas");
        assertEquals(Cli.MISSED, cluster(List.of(), partition(0, 1)).exitCode());
        assertEquals(Cli.OK, cluster(List.of(), twoReplicas).exitCode());
    }

    @Test
    void isInconclusiveWithoutFullPermissions() {
        List<Unchecked> unchecked = List.of(Unchecked.of("3 of 4 topics", "the principal needs DESCRIBE on them"));
        for (List<PartitionReplicas> visible : List.of(List.<PartitionReplicas>of(), List.of(partition(0, 1, 2, 3)))) {
            ClusterHealth health = new ClusterHealth(
                    QuorumHealth.UNKNOWN,
                    BROKERS,
                    List.of(),
                    Set.of(),
                    visible,
                    Replication.UNOBSERVED,
                    List.of(),
                    unchecked,
                    Optional.empty(),
                    List.of(),
                    Set.of(),
                    List.of());

            assertEquals(Cli.INCOMPLETE, health.exitCode());
            assertEquals(Cli.INCOMPLETE, RestartVerdict.of(health, List.of(1)).exitCode());
            assertFalse(lines(health).toString().contains("healthy"));
            assertTrue(lines(health)
                    .get(0)
                    .endsWith("Not checked: " + unchecked.get(0).describe() + "."));
        }
    }

    @Test
    void allowsRestartOfDownNodeOrNodeWithoutReplicas() {
        ClusterHealth health = cluster(List.of(problem(NodeProblem.Kind.DEAD_BROKER, 3)), partition(0, 1, 2));

        assertEquals(Cli.OK, RestartVerdict.of(health, List.of(3)).exitCode());
        assertEquals(Cli.REFUSED, RestartVerdict.of(health, List.of(2)).exitCode());
        assertEquals(Cli.OK, RestartVerdict.of(health, List.of(4)).exitCode(), "node 4 doesn't host a replica");
    }
}
