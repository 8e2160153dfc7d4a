package scripts.lib.cluster.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.core.cli.Cli;
import support.OwnCluster;
import support.TestCluster;
import support.TestOrder;

@Tag("faults")
@Order(TestOrder.STARTS_SHARED_CLUSTER)
class BrokerSettingsTest {
    @Test
    @Order(1) // The other tests start the shared cluster, which would use CPU time beside this one.
    void listsBatchedReplicationButNeitherAddressesNorRepeatedDefaults(@TempDir Path directory) throws Exception {
        Path data = directory.resolve("cluster");
        OwnCluster cluster = new OwnCluster(data);

        try {
            TestCluster.Run start = cluster.up("--batch-replication", "--broker-property", "num.partitions=5");
            assertFalse(start.err().contains("batched"), start.err());
            try (Admin admin = cluster.admin()) {
                Map<String, String> settings = BrokerSettings.nonDefault(admin, List.of(1, 2, 3));

                assertEquals("1048576", settings.get("replica.fetch.min.bytes"), settings.toString());
                assertEquals("25", settings.get("replica.fetch.wait.max.ms"), settings.toString());
                assertEquals("5", settings.get("num.partitions"), settings.toString());
                assertEquals("2", settings.get("min.insync.replicas"), settings.toString());
                assertTrue(settings.containsKey("metrics.jmx.exclude"), settings.toString());
                for (String name : List.of("offsets.topic.replication.factor", "listeners", "node.id", "log.dirs")) {
                    assertFalse(settings.containsKey(name), name);
                }
            }

            String warning = TestCluster.cluster(data, "up").exits(Cli.OK).err();
            assertTrue(warning.contains("still batched on the brokers that were already running (kafka01, "), warning);
            TestCluster.cluster(data, "up", "--broker-property", "num.partitions=5")
                    .exits(Cli.OK);
            TestCluster.cluster(data, "up", "--broker-property", "num.partitions=6")
                    .exits(Cli.REFUSED);
        } finally {
            TestCluster.cluster(data, "delete");
        }
    }

    @Tag("nightly")
    @Test
    void anOrdinaryClusterReplicatesWithKafkasDefaults() throws Exception {
        TestCluster.healthy();

        try (Admin admin = TestCluster.admin()) {
            Map<String, String> settings = BrokerSettings.nonDefault(admin, List.of(1, 2, 3));

            assertEquals("3000", settings.get("broker.session.timeout.ms"), settings.toString());
            assertTrue(settings.keySet().stream().noneMatch(name -> name.startsWith("replica.")), settings.toString());
        }
    }

    @Test
    void clusterUpWarnsThatRunningBrokersIgnoreTheOption() throws Exception {
        TestCluster.healthy();

        TestCluster.Run run = TestCluster.cluster(Path.of(TestCluster.DATA), "up", "--batch-replication");

        assertTrue(run.exits(Cli.OK).err().contains("Replication is not batched on the brokers"), run.err());
    }
}
