package scripts.lib.cluster.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.Test;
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
}
