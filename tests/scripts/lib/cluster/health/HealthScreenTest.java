package scripts.lib.cluster.health;

import static org.junit.jupiter.api.Assertions.*;

import java.time.Duration;
import java.util.*;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import support.CpuTime;

/** Tests what is printed of planted clusters, also of large ones. */
class HealthScreenTest {
    private static final QuorumHealth QUORUM = new QuorumHealth(11, List.of(11, 12, 13), List.of(11, 12, 13), "");
    private static final List<Integer> BROKERS = List.of(1, 2, 3, 4, 5, 6);
    private static final int SCREEN_LINES = 24;

    /** Returns a partition on the brokers 1, 2 and 3 with a min ISR of 2. */
    private static PartitionReplicas partition(int number, Integer... isr) {
        return partition("orders", number, List.of(1, 2, 3), List.of(isr));
    }

    private static PartitionReplicas partition(String topic, int number, List<Integer> replicas, List<Integer> isr) {
        int leader = isr.isEmpty() ? -1 : isr.get(0);
        return new PartitionReplicas(new TopicPartition(topic, number), leader, isr, replicas, isr, 2);
    }

    private static ClusterHealth cluster(List<NodeProblem> faults, PartitionReplicas... partitions) {
        return new ClusterHealth(QUORUM, BROKERS, faults, List.of(partitions), List.of());
    }

    private static NodeProblem fault(NodeProblem.Kind kind, int broker) {
        return new NodeProblem(kind, broker, "kafka" + broker + ":9092");
    }

    private static List<String> lines(ClusterHealth health) {
        return new HealthScreen(health).lines(Optional.empty());
    }

    /** Returns 5,100 partitions of 300 topics on six brokers, of which the first ones are dead. */
    private static ClusterHealth large(int dead) {
        List<PartitionReplicas> partitions = new ArrayList<>();
        for (int each = 0; each < 300 * 17; each++) {
            int first = each % BROKERS.size();
            List<Integer> replicas = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                replicas.add(BROKERS.get((first + i) % BROKERS.size()));
            }
            List<Integer> isr = replicas.stream().filter(id -> id > dead).toList();
            partitions.add(partition("topic" + each / 17, each % 17, replicas, isr));
        }
        List<NodeProblem> faults = BROKERS.subList(0, dead).stream()
                .map(id -> fault(NodeProblem.Kind.DEAD_BROKER, id))
                .toList();
        return new ClusterHealth(QUORUM, BROKERS, faults, partitions, List.of());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 6})
    void aLargeClusterIsOneScreenInNoTime(int dead) {
        ClusterHealth health = large(dead);
        lines(health); // loads the classes
        CpuTime.assertWithin(Duration.ofSeconds(1), () -> lines(health));
        List<String> lines = new HealthScreen(health).lines(Optional.of(RestartForecast.of(health, 6)));
        assertTrue(lines.size() <= SCREEN_LINES, lines.size() + " lines:\n" + String.join("\n", lines));
        List<String> wide =
                lines.stream().skip(2).filter(line -> line.length() > 100).toList();
        assertEquals(List.of(), wide);
        List<?> all = (List<?>) HealthEvent.fields(health, Optional.empty()).get("partitionFaults");
        assertEquals(health.partitionFaults().size(), all.size());
        assertEquals(dead == 0, all.isEmpty());
    }

    @Test
    void partitionsThatAreAlikeShareARow() {
        List<NodeProblem> faults = List.of(fault(NodeProblem.Kind.DEAD_BROKER, 3));
        ClusterHealth health = cluster(faults, partition(0, 1, 2), partition(1, 1, 2), partition(2, 2, 1));
        assertEquals(
                List.of(
                        "Broker 3 is dead; 3 partitions have exactly min ISR left.",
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
    void aReplicaThatCatchesUpAfterARestartIsWaitedFor() {
        List<String> lines = lines(cluster(List.of(), partition(0, 1, 2), partition(1, 1, 2, 3)));
        assertEquals("1 partition has exactly min ISR left.", lines.get(0));
        assertTrue(lines.get(3).endsWith("wait for node 3, or check its link to the leader"), lines.get(3));
    }

    @Test
    void aBrokerThatHasJustDiedIsStillInTheIsr() {
        List<NodeProblem> faults =
                List.of(fault(NodeProblem.Kind.SILENT_BROKER, 1), fault(NodeProblem.Kind.DEAD_BROKER, 2));
        ClusterHealth health = cluster(faults, partition(0, 1, 3));
        assertEquals(
                PartitionState.UNDER_MIN_ISR, health.partitionFaults().get(0).state());
        assertEquals(List.of(3), health.partitionFaults().get(0).inSync());
    }

    @Test
    void aFullDiskIsTheCause() {
        List<NodeProblem> faults = List.of(fault(NodeProblem.Kind.FULL_DISK, 2));
        assertEquals(
                "Broker 2 has a full disk.",
                lines(cluster(faults, partition(0, 1, 2, 3))).get(0));
    }

    @Test
    void minIsrIsNeverAboveTheNumberOfReplicas() {
        PartitionReplicas two =
                partition("small", 0, List.of(1, 2), List.of(1, 2)).withMinIsr(3);
        assertEquals(2, two.minIsr(), "a broker asks for no more than there are replicas");
        assertEquals(15, cluster(List.of(), partition(0, 1)).exitCode());
        assertEquals(0, cluster(List.of(), two).exitCode());
    }

    @Test
    void whoMayNotSeeAllNeverReadsThatAllIsWell() {
        List<String> notShown = List.of("3 of 4 topics (the principal needs DESCRIBE on them)");
        for (List<PartitionReplicas> seen : List.of(List.<PartitionReplicas>of(), List.of(partition(0, 1, 2, 3)))) {
            ClusterHealth health = new ClusterHealth(QuorumHealth.UNKNOWN, BROKERS, List.of(), seen, notShown);
            assertEquals(14, health.exitCode());
            assertEquals(14, RestartForecast.of(health, 1).exitCode());
            assertFalse(lines(health).toString().contains("well"));
            assertTrue(lines(health).get(0).endsWith("but not all is shown: " + notShown.get(0) + "."));
        }
    }

    @Test
    void aNodeThatIsDownMayStart() {
        ClusterHealth health = cluster(List.of(fault(NodeProblem.Kind.DEAD_BROKER, 3)), partition(0, 1, 2));
        assertEquals(0, RestartForecast.of(health, 3).exitCode());
        assertEquals(12, RestartForecast.of(health, 2).exitCode());
        assertEquals(0, RestartForecast.of(health, 4).exitCode(), "it has no replica of the partition");
    }
}
