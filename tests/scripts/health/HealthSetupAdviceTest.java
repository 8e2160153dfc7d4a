package scripts.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.core.cli.Cli;
import support.HealthAdvice;
import support.PlainCluster;
import support.PlainCluster.Port;
import support.SoundCluster;
import support.TestCluster;

/** Follows the advice of health on real clusters that were set up wrongly from the start. */
@Tag("shapes")
@Tag("nightly")
class HealthSetupAdviceTest {
    private static final String[] ONE_REPLICA = {
        "offsets.topic.replication.factor=1", "transaction.state.log.replication.factor=1"
    };

    private PlainCluster nodes;

    @BeforeEach
    void choosePorts(@TempDir Path directory) {
        nodes = new PlainCluster(directory);
    }

    @AfterEach
    void stopNodes() throws Exception {
        nodes.killAll();
    }

    @ParameterizedTest
    @CsvSource({"separate-quorum, true", "separate-cluster, false"})
    void separateClustersBecomeOne(String fault, boolean shareId) throws Exception {
        String clusterId = PlainCluster.newId();
        for (int node = 1; node <= 2; node++) {
            nodes.set(node, TestCluster.with(ONE_REPLICA, "controller.quorum.voters=" + nodes.voters(node)));
            nodes.format(node, shareId ? clusterId : PlainCluster.newId(), "");
        }
        nodes.start(1, 2);
        nodes.awaitBrokers(1, 2);
        createTopic(1);
        createTopic(2);

        SoundCluster both = new SoundCluster(nodes.addresses(Port.CLIENT, 1, 2));
        String advice = HealthAdvice.awaitFault(both, fault, 1);
        new SoundCluster(nodes.address(1, Port.CLIENT)).requireNoProblem();

        // The test deletes data only if the advice says so.
        nodes.killAll();
        for (int node = 1; node <= 2; node++) {
            nodes.set(node, "controller.quorum.voters=" + nodes.voters(1, 2));
            if (advice.contains("delete their log directories")) {
                nodes.deleteLogDirectory(node);
                nodes.format(node, clusterId, "");
            }
        }
        nodes.start(1, 2);
        nodes.awaitBrokers(1, 2);

        both.requireNoProblem();
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", both.bootstrap()))) {
            assertEquals(Set.of(), admin.listTopics().names().get());
            assertTrue(advice.contains("destroys all topics"), advice);
        }
    }

    @Test
    void theInternalTopicsGetAsManyReplicasAsThereAreBrokers() throws Exception {
        nodes.set(1, "controller.quorum.voters=" + nodes.voters(1));
        nodes.format(1, PlainCluster.newId(), "");
        nodes.start(1);
        nodes.awaitBrokers(1);
        SoundCluster cluster = new SoundCluster(nodes.address(1, Port.CLIENT));

        List<String> advice = HealthAdvice.help(cluster.health("--json").exits(Cli.MISSED), "topicFaults");
        nodes.restartWith(1, advice.stream().map(HealthAdvice::setting).toArray(String[]::new));

        cluster.requireNoProblem();
    }

    private void createTopic(int node) throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", nodes.address(node, Port.CLIENT)))) {
            admin.createTopics(List.of(new NewTopic("only-on-" + node, 1, (short) 1)))
                    .all()
                    .get();
        }
    }
}
