package scripts.lib.cluster.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import support.PlantedBrokers;
import support.TestCluster;

class ExperimentClusterTest {
    /** Otherwise the lab would create its topics with two replicas, and writes would stop after the first kill. */
    @Test
    void countsABrokerThatOutdatedMetadataStillShowsAsFenced() throws Exception {
        try (PlantedBrokers brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0)) {
            brokers.fenced = Set.of(3);

            try (Admin admin = Admin.create(Map.of("bootstrap.servers", brokers.address()))) {
                assertEquals(Set.of(1, 2, 3), ExperimentCluster.registeredBrokers(admin, TestCluster.PATIENCE));
            }
        }
    }

    /** Kafka 3.9 can't list fenced brokers, so the lab must rely on the nodes that it has started. */
    @Test
    void countsAllStartedBrokersOfAnOlderVersion(@TempDir Path dataDir) throws Exception {
        var settings = new ExperimentCluster.Settings(null, Optional.empty(), dataDir, null, null, dataDir);
        Messages messages = Messages.of("en", ExperimentCluster.MESSAGES);
        Cli.Common common = new Cli.Common();
        common.options.timeout = TestCluster.PATIENCE;
        ExperimentCluster cluster = new ProcessCluster(settings, Set.of(), common, messages);

        try (PlantedBrokers brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_3_9, 0)) {
            brokers.fenced = Set.of(3);

            try (Admin admin = Admin.create(Map.of("bootstrap.servers", brokers.address()))) {
                assertEquals(Set.of(1, 2), ExperimentCluster.registeredBrokers(admin, TestCluster.PATIENCE));
                assertEquals(Set.of(1, 2, 3), cluster.startedBrokers(admin));
            }
        }
    }
}
