package scripts.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import scripts.CreateTopic;
import scripts.Health;
import scripts.KillNode;
import scripts.lib.core.cli.Cli;
import support.OwnCluster;
import support.TestCluster;

/**
 * Restarts all nodes in turn, each as soon as health --restart approves. The ISRs are polled throughout. Half of the
 * rounds start the node again at once. The other half first commit a metadata record, which proves the quorum.
 */
@Tag("soak")
@Tag("shapes")
class RollingRestartTest {
    private static final int ROUNDS = 10;
    private static final int MIN_ISR = 2;
    private static final int POLL_INTERVAL_MS = 100;
    private static final String TOPIC = "rolling";

    private final Path dataDir = TestCluster.HOME.resolve("rolling");
    private final OwnCluster cluster = new OwnCluster(dataDir);
    private final Queue<String> underMinIsr = new ConcurrentLinkedQueue<>();
    private final AtomicInteger pollCount = new AtomicInteger();

    @AfterEach
    void deleteCluster() {
        TestCluster.cluster(dataDir, "delete");
    }

    @Test
    void restartsCombinedNodesSafely() throws Exception {
        roll(List.of(1, 2, 3), "--nodes=3");
    }

    @Test
    void restartsDedicatedControllersAndBrokersSafely() throws Exception {
        roll(List.of(11, 12, 13, 1, 2, 3), "--brokers=3", "--controllers=3");
    }

    private void roll(List<Integer> nodes, String... shape) throws Exception {
        cluster.up(TestCluster.with(shape, "--timeouts=fast", TestCluster.PATIENT));
        cluster.run(CreateTopic::run, TOPIC, "--partitions=6").exits(Cli.OK);

        ScheduledExecutorService poller = Executors.newSingleThreadScheduledExecutor();
        Admin admin = cluster.admin();
        try {
            ScheduledFuture<?> polling =
                    poller.scheduleWithFixedDelay(() -> pollIsrs(admin), 0, POLL_INTERVAL_MS, TimeUnit.MILLISECONDS);
            for (int round = 0; round < ROUNDS; round++) {
                for (int node : nodes) {
                    restart(admin, node, round);
                }
            }

            cluster.requireNoProblem();
            assertTrue(!polling.isDone() && pollCount.get() > ROUNDS * nodes.size(), pollCount + " polls succeeded");
            assertEquals(List.of(), List.copyOf(underMinIsr));
        } finally {
            poller.shutdownNow();
            admin.close(Duration.ZERO);
        }
    }

    private void restart(Admin admin, int node, int round) throws Exception {
        TestCluster.await(
                "approval to restart node " + node + " in round " + round,
                () -> cluster.run(Health::run, "--restart=" + node).code() == Cli.OK);

        // Without --force, kill-node refuses to lose the quorum. It knows which processes are running.
        String mode = round % 4 < 2 ? "--mode=kill" : "--mode=stop";
        runKillNode(node, mode);
        if (round % 2 == 0) {
            commitMetadataRecord(admin, 1_000_000 + round * 100 + node);
        }
        runKillNode(node, "--restore", "--no-wait");
    }

    private void runKillNode(int node, String... options) {
        String[] args = TestCluster.with(options, String.valueOf(node), TestCluster.PATIENT, "--data-dir=" + dataDir);
        TestCluster.run(KillNode::run, args).exits(Cli.OK);
    }

    private static void commitMetadataRecord(Admin admin, int uniqueValue) throws Exception {
        var topic = new ConfigResource(ConfigResource.Type.TOPIC, TOPIC);
        var change = new AlterConfigOp(new ConfigEntry("retention.ms", "" + uniqueValue), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(topic, List.of(change))).all().get();
    }

    private void pollIsrs(Admin admin) {
        try {
            var options = new DescribeTopicsOptions().timeoutMs(2_000);
            TopicDescription topic = admin.describeTopics(List.of(TOPIC), options)
                    .allTopicNames()
                    .get()
                    .get(TOPIC);

            pollCount.incrementAndGet();
            topic.partitions().stream()
                    .filter(partition -> partition.isr().size() < MIN_ISR)
                    .forEach(partition -> underMinIsr.add(Cli.timestamp() + " " + partition));
        } catch (ExecutionException e) {
            // The broker that got the request was restarted.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
