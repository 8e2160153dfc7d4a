//DEPS org.apache.kafka:kafka-clients:4.4.0

package scripts.lib.core.kafka;

import java.util.*;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.*;

/**
 * How a broker treats a min ISR above the number of replicas. Since Kafka 3.7, it caps the value at that number.
 * Earlier versions reject every write with acks=all to such a partition.
 */
public enum MinIsrCap {
    CAPPED,
    UNCAPPED,
    UNKNOWN;

    private static final short FIRST_METADATA_VERSION_OF_3_7 = 15;
    private static final String SETTING_SINCE_3_7 = "telemetry.max.bytes";

    /** Infers the rule from the brokers' version. If the cluster uses ZooKeeper, this asks the given broker. */
    public static MinIsrCap query(Admin admin, int brokerId, int timeoutMs) throws InterruptedException {
        try {
            var options = new DescribeFeaturesOptions().timeoutMs(timeoutMs);
            var features = admin.describeFeatures(options).featureMetadata().get();
            SupportedVersionRange versions = features.supportedFeatures().get("metadata.version");
            if (versions == null) {
                return fromSettings(ClusterNodes.settings(admin, brokerId, timeoutMs));
            }
            return versions.maxVersion() >= FIRST_METADATA_VERSION_OF_3_7 ? CAPPED : UNCAPPED;
        } catch (ExecutionException e) {
            return UNKNOWN;
        }
    }

    private static MinIsrCap fromSettings(Map<String, String> settings) {
        if (settings.isEmpty()) {
            return UNKNOWN;
        }
        return settings.containsKey(SETTING_SINCE_3_7) ? CAPPED : UNCAPPED;
    }

    /** Returns how many in-sync replicas a write with acks=all needs. An unknown version counts as recent. */
    public int effectiveMinIsr(int configuredMinIsr, int replicaCount) {
        return this == UNCAPPED ? configuredMinIsr : Math.min(configuredMinIsr, replicaCount);
    }
}
