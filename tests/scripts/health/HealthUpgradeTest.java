package scripts.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import scripts.CreateTopic;
import scripts.Health;
import scripts.lib.cluster.embedded.BrokerJars;
import scripts.lib.core.cli.Cli;
import support.HealthAdvice;
import support.OwnCluster;
import support.TestCluster;

/** Runs health on older and mixed versions of Kafka, which {@link support.TestDownloads} fetches. */
@Tag("shapes")
@Tag("nightly")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class HealthUpgradeTest {
    private final Path dataDir = TestCluster.HOME.resolve("upgraded");
    private final OwnCluster cluster = new OwnCluster(dataDir);

    @AfterEach
    void deleteCluster() {
        TestCluster.cluster(dataDir, "delete");
    }

    /** The controller comes first, so that the new brokers report its endpoints while the old ones can't. */
    @Test
    void everyStepOfAnUpgradeIsApprovedAndLeavesOneHealthyCluster() throws Exception {
        up("3.7.2", "--brokers=3", "--controllers=1");
        cluster.run(CreateTopic::run, "orders").exits(Cli.OK);

        upgrade("upgrade", "11", "--force");
        for (String broker : List.of("1", "2", "3")) {
            cluster.run(Health::run, "--restart", broker).exits(Cli.OK);
            upgrade("upgrade", broker);
        }
        upgrade("upgrade-features");
    }

    /** Later versions cap the min ISR at the number of replicas. */
    @Test
    void aMinIsrAboveTheNumberOfReplicasIsLowered() throws Exception {
        up("3.5.2", "--nodes=1");
        cluster.run(
                        CreateTopic::run,
                        "orders",
                        "--partitions=1",
                        "--replication-factor=1",
                        "--config",
                        "min.insync.replicas=2")
                .exits(Cli.OK);

        TestCluster.Run health = cluster.run(Health::run, "--json").exits(Cli.MISSED);
        assertEquals(
                List.of("lower min.insync.replicas, or add replicas"), HealthAdvice.help(health, "partitionFaults"));
        try (Admin admin = cluster.admin()) {
            var topic = new ConfigResource(ConfigResource.Type.TOPIC, "orders");
            var change = new AlterConfigOp(new ConfigEntry("min.insync.replicas", "1"), AlterConfigOp.OpType.SET);
            admin.incrementalAlterConfigs(Map.of(topic, List.of(change))).all().get();
        }

        cluster.requireNoProblem();
    }

    private void up(String version, String... shape) throws Exception {
        try {
            BrokerJars.classPath(version);
        } catch (Cli.Exit notHere) {
            assumeTrue(false, "Kafka " + version + " couldn't be downloaded before the tests started.");
        }
        cluster.up(TestCluster.with(shape, "--kafka", version, "--timeouts=fast", TestCluster.PATIENT));
    }

    private void upgrade(String... command) throws Exception {
        TestCluster.cluster(dataDir, TestCluster.with(command, TestCluster.PATIENT))
                .exits(Cli.OK);
        cluster.requireNoProblem();
    }
}
