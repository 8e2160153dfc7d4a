package scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;
import scripts.lib.cluster.health.ClusterHealth;
import scripts.lib.cluster.health.PartitionReplicas;
import scripts.lib.cluster.health.QuorumHealth;
import scripts.lib.cluster.health.RestartForecast;

/** Checks that health --restart and kill-node --dry-run predict the same impact on seeded random clusters. */
class RestartForecastTest {
    private static final int BROKERS = 5;
    private static final int VOTERS = 3;
    private static final int PARTITIONS = 5;
    private static final int REPLICAS = 3;
    private static final int TRIALS = 2_000;

    private final Random random = new Random(37);

    @Test
    void matchesForecastOfKillNode() {
        for (int trial = 0; trial < TRIALS; trial++) {
            int minIsr = 1 + random.nextInt(REPLICAS);
            List<PartitionReplicas> partitions = IntStream.range(0, PARTITIONS)
                    .mapToObj(number -> randomPartition(number, minIsr))
                    .toList();
            List<Integer> voters = List.of(1, 2, 3);
            List<Integer> liveVoters = random.nextBoolean() ? voters : List.of(1, 2);
            QuorumHealth quorum = new QuorumHealth(1, voters, liveVoters, "");
            List<Integer> brokers = IntStream.rangeClosed(1, BROKERS).boxed().toList();
            ClusterHealth health =
                    new ClusterHealth(quorum, brokers, List.of(), Set.of(), partitions, List.of(), List.of());
            int node = 1 + random.nextInt(VOTERS - 1);

            int unwritable = RestartForecast.of(health, node).unwritable().size();

            assertEquals(
                    unwritableAccordingToKillNode(partitions, minIsr, liveVoters, node),
                    unwritable,
                    health + " without " + node);
        }
    }

    /** Returns a writable partition, because kill-node doesn't count partitions that are already unwritable. */
    private PartitionReplicas randomPartition(int number, int minIsr) {
        List<Integer> nodes =
                new ArrayList<>(IntStream.rangeClosed(1, BROKERS).boxed().toList());
        Collections.shuffle(nodes, random);

        List<Integer> replicas = List.copyOf(nodes.subList(0, REPLICAS));
        List<Integer> isr = replicas.subList(0, minIsr + random.nextInt(REPLICAS - minIsr + 1));
        return new PartitionReplicas(new TopicPartition("t", number), isr.get(0), isr, replicas, isr, minIsr);
    }

    private static int unwritableAccordingToKillNode(
            List<PartitionReplicas> partitions, int minIsr, List<Integer> liveVoters, int node) {
        List<TopicPartitionInfo> infos = partitions.stream()
                .map(partition -> new TopicPartitionInfo(
                        partition.partition().partition(),
                        node(partition.leader()),
                        nodes(partition.replicas()),
                        nodes(partition.isr())))
                .toList();
        List<KillNode.Target> voters = IntStream.rangeClosed(1, VOTERS)
                .mapToObj(id -> KillNode.External.target(id, "", -1, "controller"))
                .toList();

        ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, "t");
        Config config = new Config(List.of(new ConfigEntry("min.insync.replicas", "" + minIsr)));
        var topics = new KillNode.Topics(
                List.of(new TopicDescription("t", false, infos)), Map.of(topic, config), KillNode.MinIsrCap.CAPPED);

        KillNode.Effect effect = topics.effect(new KillNode.Quorum(voters, liveVoters, 1), Set.of(), Set.of(node));

        int underMinIsr = (int) effect.arguments().get(1);
        int offline = (int) effect.arguments().get(2);
        return underMinIsr + offline;
    }

    private static Node node(int id) {
        return new Node(id, "h", 1);
    }

    private static List<Node> nodes(List<Integer> ids) {
        return ids.stream().map(RestartForecastTest::node).toList();
    }
}
