package support;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import scripts.lib.core.cli.Cli;

/**
 * Acts on the answers of health --restart. Kafka's own producer then shows whether a yes was true. It uses the same
 * listener as health, because that is the client whom the answer concerns.
 */
public final class RestartTrial {
    /** A leader looks for slow followers twice in this time, so one leaves the ISR within one and a half times it. */
    public static final Duration REPLICA_LAG_TIME = Duration.ofSeconds(6);

    private static final Duration WRITING_TIME =
            REPLICA_LAG_TIME.multipliedBy(3).dividedBy(2).plusSeconds(1);

    private final PlainCluster cluster;
    private final SoundCluster users;
    private final SoundCluster setup;
    private final int[] nodes;

    /** @param setupListener a listener that the test never breaks */
    public RestartTrial(PlainCluster cluster, SoundCluster users, PlainCluster.Port setupListener, int... nodes) {
        this.cluster = cluster;
        this.users = users;
        this.nodes = nodes.clone();
        setup = new SoundCluster(cluster.addresses(setupListener, nodes));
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
        TestCluster.Run answer = users.askForRestart(node);
        if (answer.code() != Cli.OK) {
            return false;
        }

        Set<TopicPartition> partitions = partitions();
        assertFalse(partitions.isEmpty(), "The trial needs a partition.");
        cluster.kill(node);
        try {
            assertEquals(List.of(), findFailures(partitions), "health approved the restart: " + answer);
        } finally {
            cluster.start(node);
        }

        cluster.awaitBrokers(node);
        setup.awaitSettled();
        return true;
    }

    /** Describes what doesn't work in the cluster as it is now. It tries the quorum, and writes to the partitions. */
    public List<String> findFailures(Set<TopicPartition> partitions) throws Exception {
        List<String> failures = new ArrayList<>();
        try (WriteProbe probe = new WriteProbe(users.clientProperties())) {
            probe.keepWriting(partitions, WRITING_TIME)
                    .forEach((partition, reason) -> failures.add(partition + ": " + reason));
        }

        if (failures.isEmpty()) {
            commitMetadataRecord().ifPresent(failures::add);
        }
        return failures;
    }

    private Set<TopicPartition> partitions() throws Exception {
        Set<TopicPartition> partitions = new HashSet<>();
        try (Admin admin = TestCluster.admin(setup.bootstrap())) {
            var topics = admin.describeTopics(admin.listTopics().names().get());
            for (TopicDescription topic : topics.allTopicNames().get().values()) {
                topic.partitions().forEach(each -> partitions.add(new TopicPartition(topic.name(), each.partition())));
            }
        }
        return partitions;
    }

    /** Only a working quorum can commit a new value of a setting. */
    private Optional<String> commitMetadataRecord() throws InterruptedException {
        var allBrokers = new ConfigResource(ConfigResource.Type.BROKER, "");
        var value = new ConfigEntry("log.retention.ms", String.valueOf(System.currentTimeMillis()));
        Admin admin = TestCluster.admin(setup.bootstrap());
        try {
            admin.incrementalAlterConfigs(
                            Map.of(allBrokers, List.of(new AlterConfigOp(value, AlterConfigOp.OpType.SET))))
                    .all()
                    .get();
            return Optional.empty();
        } catch (ExecutionException e) {
            return Optional.of("the quorum: " + e.getCause());
        } finally {
            admin.close(Duration.ZERO);
        }
    }
}
