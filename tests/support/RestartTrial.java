package support;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.serialization.StringSerializer;
import scripts.lib.core.cli.Cli;

/**
 * Acts on the answers of health --restart. Kafka's own clients then show whether a yes was true. They use the brokers'
 * internal listener, so they work even if the clients' listener is misconfigured.
 */
public final class RestartTrial {
    private static final int WRITE_TIMEOUT_MS = 60_000;

    private final PlainCluster cluster;
    private final int[] nodes;

    public RestartTrial(PlainCluster cluster, int... nodes) {
        this.cluster = cluster;
        this.nodes = nodes.clone();
    }

    /** Returns the nodes that were approved. */
    public List<Integer> killEachApprovedNode() throws Exception {
        List<Integer> approved = new ArrayList<>();
        for (int node : nodes) {
            if (cluster.isRunning(node) && killIfApproved(node)) {
                approved.add(node);
            }
        }
        return approved;
    }

    /** If health approves the restart, this kills the node, tests the cluster without it, and starts it again. */
    public boolean killIfApproved(int node) throws Exception {
        String bootstrap = cluster.addresses(PlainCluster.Port.CLIENT, nodes);
        TestCluster.Run answer = new SoundCluster(bootstrap).askForRestart(node);
        if (answer.code() == Cli.OK) {
            killAndTest(node, answer);
        }
        return answer.code() == Cli.OK;
    }

    private void killAndTest(int node, TestCluster.Run answer) throws Exception {
        String bootstrap = cluster.addresses(PlainCluster.Port.INTERNAL, nodes);
        Set<TopicPartition> writable = write(bootstrap, partitions(bootstrap));
        assertFalse(writable.isEmpty(), "The trial needs a writable partition.");

        cluster.kill(node);
        try {
            String claim = "health approved the restart of node " + node + ": " + answer;
            assertDoesNotThrow(() -> createAndDeleteTopic(bootstrap, node), claim);
            assertEquals(writable, write(bootstrap, writable), claim);
        } finally {
            cluster.start(node);
        }

        cluster.awaitBrokers(node);
        new SoundCluster(bootstrap).awaitSettled();
    }

    private static Set<TopicPartition> partitions(String bootstrap) throws Exception {
        Set<TopicPartition> partitions = new HashSet<>();
        try (Admin admin = TestCluster.admin(bootstrap)) {
            var topics = admin.describeTopics(admin.listTopics().names().get());
            for (TopicDescription topic : topics.allTopicNames().get().values()) {
                topic.partitions().forEach(each -> partitions.add(new TopicPartition(topic.name(), each.partition())));
            }
        }
        return partitions;
    }

    /** Only a working quorum can commit a new topic. A retry may find the topic of an attempt that timed out. */
    private void createAndDeleteTopic(String bootstrap, int deadNode) throws Exception {
        String name = "trial-" + UUID.randomUUID();
        int liveNode = nodes[0] == deadNode ? nodes[1] : nodes[0];
        try (Admin admin = TestCluster.admin(bootstrap)) {
            try {
                admin.createTopics(List.of(new NewTopic(name, Map.of(0, List.of(liveNode)))))
                        .all()
                        .get();
            } catch (ExecutionException e) {
                if (!(e.getCause() instanceof TopicExistsException)) {
                    throw e;
                }
            }

            TestCluster.await(
                    "the new topic", () -> admin.listTopics().names().get().contains(name));
            admin.deleteTopics(List.of(name)).all().get();
        }
    }

    /** Returns the partitions that acknowledged a record with acks=all. */
    private static Set<TopicPartition> write(String bootstrap, Set<TopicPartition> partitions)
            throws InterruptedException {
        Map<String, Object> settings =
                Map.of("bootstrap.servers", bootstrap, "acks", "all", "delivery.timeout.ms", WRITE_TIMEOUT_MS);
        var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        Map<TopicPartition, Future<?>> sends = new HashMap<>();
        for (TopicPartition each : partitions) {
            sends.put(each, producer.send(new ProducerRecord<>(each.topic(), each.partition(), "key", "value")));
        }
        producer.close(Duration.ofMillis(WRITE_TIMEOUT_MS));

        Set<TopicPartition> acknowledged = new HashSet<>(partitions);
        for (TopicPartition each : partitions) {
            try {
                sends.get(each).get();
            } catch (ExecutionException rejected) {
                acknowledged.remove(each);
            }
        }
        return acknowledged;
    }
}
