package scripts.lib.cluster.health;

import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.config.ConfigResource;
import scripts.lib.core.kafka.ClusterNodes;
import scripts.lib.core.kafka.PartitionReplicas;

/** Reads the settings of the topics to which a broker's throttle may apply. */
final class ThrottleQuery {
    private ThrottleQuery() {}

    static Map<String, Map<String, String>> run(
            Admin admin, Throttles throttles, List<PartitionReplicas> partitions, int timeoutMs)
            throws InterruptedException {
        List<String> topics = partitions.stream()
                .filter(throttles::mayApplyTo)
                .map(PartitionReplicas::topic)
                .distinct()
                .toList();
        return ClusterNodes.settings(admin, ConfigResource.Type.TOPIC, topics, timeoutMs);
    }
}
