package scripts.lib.experiments.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.PerfTest;
import scripts.lib.checks.delivery.LoadLedger;
import scripts.lib.cluster.embedded.NodeSpec;
import scripts.lib.core.cli.Cli;
import support.TestCluster;

@Tag("faults")
class LoadReplicationTest {
    private static final String TOPIC = "load-replication";

    @Test
    void waitsUntilAStoppedFollowerHasTheAcknowledgedRecords(@TempDir Path directory) throws Exception {
        TestCluster.healthy();
        int leader = TestCluster.controller();
        int follower = TestCluster.follower();
        Path ledger = directory.resolve("load.jsonl");

        try (Admin admin = TestCluster.admin()) {
            // Below min ISR, the high watermark stands still even after the follower has left the ISR.
            NewTopic topic = new NewTopic(TOPIC, Map.of(0, List.of(leader, follower)))
                    .configs(Map.of("min.insync.replicas", "2"));
            admin.createTopics(List.of(topic)).all().get();
            TestCluster.awaitInSync();

            try {
                TestCluster.killNode("" + follower, "--mode", "stop", "--force").exits(Cli.OK);
                TestCluster.await(
                        "the follower to be fenced",
                        () -> admin.describeCluster().nodes().get().size() == 2);
                sendWithAcks1(leader, ledger);

                TopicPartition partition = new TopicPartition(TOPIC, 0);
                assertEquals(Map.of(partition, 100L), LoadLedger.endOffsets(ledger.toFile()));
                assertEquals(
                        0,
                        admin.listOffsets(Map.of(partition, OffsetSpec.latest()))
                                .partitionResult(partition)
                                .get()
                                .offset());
                assertFalse(LoadReplication.await(admin, ledger, Duration.ofSeconds(1)));

                TestCluster.startNode("" + follower).exits(Cli.OK);
                assertTrue(LoadReplication.await(admin, ledger, TestCluster.PATIENCE));
            } finally {
                TestCluster.startNode("" + follower);
                TestCluster.deleteTopics(List.of(TOPIC));
            }
        }
    }

    private static void sendWithAcks1(int leader, Path ledger) {
        String options = "--topic " + TOPIC + " --num-records 100 --record-size 100 --throughput -1"
                + " --command-property acks=1 -b localhost:" + NodeSpec.clientPort(leader);
        TestCluster.run(PerfTest::run, TestCluster.with(options.split(" "), "--ledger", ledger.toString()))
                .exits(Cli.OK);
    }
}
