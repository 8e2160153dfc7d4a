package scripts.lib.cluster.health;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.core.kafka.PartitionReplicas;

/**
 * Repeats the {@link ReplicationProbe} for the partitions that changed while it ran. An election or a deleted topic
 * would otherwise look like a broker's failure.
 */
final class ReplicationQuery {
    private static final int MIN_ATTEMPTS = 3;

    /** A new leader may need this long to create or to open its logs. */
    private static final long RETRY_LIMIT_MS = 3_000;

    private static final long RETRY_INTERVAL_MS = 200;

    /** The partitions according to the metadata. */
    interface Metadata {
        List<PartitionReplicas> partitions();

        /** Reads these topics again. A deleted topic loses its partitions. */
        void refresh(Set<String> topics) throws InterruptedException;
    }

    private ReplicationQuery() {}

    /** Afterwards, the metadata describes each partition as it was when its evidence was collected. */
    static Map<TopicPartition, PartitionEvidence> run(
            OffsetSource source, Metadata metadata, ReplicationProbe.Demand demand) throws InterruptedException {
        Map<TopicPartition, PartitionEvidence> evidence = new HashMap<>();
        List<PartitionReplicas> pending = List.copyOf(metadata.partitions());
        long deadlineMs = source.nowMs() + RETRY_LIMIT_MS;

        for (int attempt = 1; !pending.isEmpty(); attempt++) {
            pending.forEach(partition -> evidence.remove(partition.partition()));
            Map<TopicPartition, PartitionEvidence> latest = new ReplicationProbe(source, pending).run(demand);
            evidence.putAll(latest);

            Set<String> doubtful = latest.keySet().stream()
                    .filter(partition -> latest.get(partition).raisesDoubt())
                    .map(TopicPartition::topic)
                    .collect(Collectors.toSet());
            if (doubtful.isEmpty() || (attempt >= MIN_ATTEMPTS && source.nowMs() >= deadlineMs)) {
                break;
            }

            source.sleepMs(RETRY_INTERVAL_MS);
            Set<PartitionReplicas> before = Set.copyOf(metadata.partitions());
            metadata.refresh(doubtful);
            pending = metadata.partitions().stream()
                    .filter(partition -> !before.contains(partition)
                            || latest.getOrDefault(partition.partition(), PartitionEvidence.NONE)
                                    .isWorthRetrying())
                    .toList();
        }
        return evidence;
    }
}
