package scripts.lib.checks.log;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import scripts.lib.core.connection.ClusterConnection;

/**
 * A snapshot of the end offsets of all non-internal topics.
 *
 * @param topicIds the ID of each topic, by name
 */
public record EndOffsets(Map<TopicPartition, Long> offsets, Map<String, String> topicIds) {
    /** The offset of a partition whose leader didn't respond. */
    public static final long UNKNOWN = -1;

    public static EndOffsets fetch(ClusterConnection connection) throws Exception {
        try (Admin admin = connection.admin()) {
            Set<String> names = admin.listTopics().names().get();
            Map<String, TopicDescription> topics =
                    admin.describeTopics(names).allTopicNames().get();

            Map<TopicPartition, OffsetSpec> request = new HashMap<>();
            Map<String, String> topicIds = new HashMap<>();
            topics.forEach((name, topic) -> {
                topicIds.put(name, topic.topicId().toString());
                for (TopicPartitionInfo partition : topic.partitions()) {
                    request.put(new TopicPartition(name, partition.partition()), OffsetSpec.latest());
                }
            });

            Map<TopicPartition, Long> offsets = TopicQuery.answers(admin.listOffsets(request), request.keySet());
            request.keySet().forEach(partition -> offsets.putIfAbsent(partition, UNKNOWN));
            return new EndOffsets(offsets, topicIds);
        }
    }

    /** Returns the first offset that may have been written after the snapshot. */
    public long firstNewOffset(TopicPartition partition) {
        return Math.max(0, offsets.getOrDefault(partition, 0L));
    }

    public boolean isUnknown(TopicPartition partition) {
        return offsets.getOrDefault(partition, 0L) == UNKNOWN;
    }

    /** Returns the ID of the topic that the offsets belong to, or null if they would fit any topic of that name. */
    public String requiredTopicId(String topic) {
        boolean hadRecords =
                offsets.entrySet().stream().anyMatch(end -> end.getKey().topic().equals(topic) && end.getValue() > 0);
        return hadRecords ? topicIds.get(topic) : null;
    }

    /** Returns the topics in which an end offset has advanced since the earlier snapshot. */
    public Set<String> topicsGrownSince(EndOffsets earlier) {
        return offsets.entrySet().stream()
                .filter(end -> end.getValue() > earlier.firstNewOffset(end.getKey()))
                .map(end -> end.getKey().topic())
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
