package scripts.lib.core.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.SupportedVersionRange;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the rules for a min ISR above the number of replicas, which changed in Kafka 3.7. */
class MinIsrCapTest {
    private static final int TIMEOUT_MS = 1_000;
    private static final MinIsrs MIN_ISRS =
            new MinIsrs(Map.of("equal", 2, "above", 3), Set.of(), Set.of(), Map.of(), Map.of());

    private final PreparedSettings cluster = new PreparedSettings();

    private static PartitionReplicas twoReplicas(String topic, int leader) {
        List<Integer> replicas = List.of(0, 1);
        return new PartitionReplicas(
                new TopicPartition(topic, 0), leader, replicas, replicas, replicas, 0, List.of(), List.of());
    }

    private MinIsrCap capFor(PartitionReplicas... partitions) throws InterruptedException {
        return MIN_ISRS.queryCap(cluster.admin(), List.of(partitions), TIMEOUT_MS);
    }

    /** Level 14 is 3.6-IV2, and level 15 is 3.7-IV0. */
    @ParameterizedTest
    @CsvSource({"14, UNCAPPED", "15, CAPPED", "25, CAPPED"})
    void theHighestSupportedMetadataVersionDecides(short level, MinIsrCap expected) throws Exception {
        cluster.features(Map.of("metadata.version", new SupportedVersionRange((short) 1, level)));

        assertEquals(expected, capFor(twoReplicas("above", 1)));
    }

    @ParameterizedTest
    @CsvSource({"message.max.bytes, UNCAPPED", "telemetry.max.bytes, CAPPED"})
    void withZooKeeperTheSettingsOfALeaderDecide(String setting, MinIsrCap expected) throws Exception {
        cluster.features(Map.of());
        cluster.broker(0, new ConfigEntry(setting, "1048576"));

        assertEquals(expected, capFor(twoReplicas("above", PartitionReplicas.NO_LEADER_ID), twoReplicas("above", 0)));
    }

    @Test
    void theRuleIsUnknownIfEitherRequestFails() throws Exception {
        assertEquals(MinIsrCap.UNKNOWN, capFor(twoReplicas("above", 1)));

        cluster.features(Map.of());
        assertEquals(MinIsrCap.UNKNOWN, capFor(twoReplicas("above", 1)));
    }

    @Test
    void theVersionIsNotQueriedIfEveryPartitionHasEnoughReplicas() throws Exception {
        cluster.features(Map.of("metadata.version", new SupportedVersionRange((short) 1, (short) 25)));

        assertEquals(MinIsrCap.UNKNOWN, capFor(twoReplicas("equal", 1), twoReplicas("unreadable", 1)));
    }

    @ParameterizedTest
    @CsvSource({"above, UNCAPPED, 3", "above, CAPPED, 2", "above, UNKNOWN, 2", "unreadable, UNCAPPED, 0"})
    void onlyAnOldBrokerRequiresMoreReplicasThanExist(String topic, MinIsrCap cap, int expected) {
        assertEquals(expected, MIN_ISRS.applyTo(twoReplicas(topic, 1), cap).minIsr());
    }
}
