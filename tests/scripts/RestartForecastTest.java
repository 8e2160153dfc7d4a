package scripts;

import static org.junit.jupiter.api.Assertions.*;

import java.util.*;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;
import scripts.lib.cluster.health.ClusterHealth;
import scripts.lib.cluster.health.PartitionReplicas;
import scripts.lib.cluster.health.QuorumHealth;
import scripts.lib.cluster.health.RestartForecast;

/** Proves that health --restart and kill-node --dry-run forecast the same, on clusters drawn from seeds. */
class RestartForecastTest {
    private static final int BROKERS = 5;
    private static final int VOTERS = 3;

    private final Random random = new Random(37);

    @Test
    void theForecastIsThatOfKillNode() {
        for (int trial = 0; trial < 2_000; trial++) {
            int minIsr = 1 + random.nextInt(3);
            List<PartitionReplicas> partitions = IntStream.range(0, 5)
                    .mapToObj(number -> draw(number, minIsr))
                    .toList();
            List<Integer> voters = List.of(1, 2, 3);
            List<Integer> alive = random.nextBoolean() ? voters : List.of(1, 2);
            QuorumHealth quorum = new QuorumHealth(1, voters, alive, "");
            List<Integer> brokers = IntStream.rangeClosed(1, BROKERS).boxed().toList();
            ClusterHealth health = new ClusterHealth(quorum, brokers, List.of(), partitions, List.of());
            int node = 1 + random.nextInt(VOTERS - 1);
            int stops = RestartForecast.of(health, node).stops().size();
            assertEquals(killed(partitions, minIsr, alive, node), stops, health + " without " + node);
        }
    }

    /** Returns a partition that takes writes: what has stopped already is not in kill-node's numbers. */
    private PartitionReplicas draw(int number, int minIsr) {
        List<Integer> nodes =
                new ArrayList<>(IntStream.rangeClosed(1, BROKERS).boxed().toList());
        Collections.shuffle(nodes, random);
        List<Integer> replicas = List.copyOf(nodes.subList(0, 3));
        List<Integer> isr = replicas.subList(0, minIsr + random.nextInt(4 - minIsr));
        return new PartitionReplicas(new TopicPartition("t", number), isr.get(0), isr, replicas, isr, minIsr);
    }

    private static int killed(List<PartitionReplicas> partitions, int minIsr, List<Integer> alive, int node) {
        List<TopicPartitionInfo> infos = partitions.stream()
                .map(each -> new TopicPartitionInfo(
                        each.partition().partition(), node(each.leader()), nodes(each.replicas()), nodes(each.isr())))
                .toList();
        List<KillNode.Target> voters = IntStream.rangeClosed(1, VOTERS)
                .mapToObj(id -> KillNode.External.target(id, "", -1, "controller"))
                .toList();
        ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, "t");
        Config config = new Config(List.of(new ConfigEntry("min.insync.replicas", "" + minIsr)));
        KillNode.Effect effect = new KillNode.Topics(
                        List.of(new TopicDescription("t", false, infos)), Map.of(topic, config))
                .effect(new KillNode.Quorum(voters, alive, 1), Set.of(), Set.of(node));
        return (int) effect.arguments().get(1) + (int) effect.arguments().get(2);
    }

    private static Node node(int id) {
        return new Node(id, "h", 1);
    }

    private static List<Node> nodes(List<Integer> ids) {
        return ids.stream().map(RestartForecastTest::node).toList();
    }
}
