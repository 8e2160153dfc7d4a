package scripts.lib.clients.witness;

import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/**
 * The partitions of one request. The response is matched against them, because a topic name may refer to a recreated
 * topic by the time the response arrives.
 */
final class RequestPartitions {
    private final Map<String, TopicIncarnation.Partition> partitions = new HashMap<>();

    /** Resolves a partition that the request lists, and remembers it. */
    TopicIncarnation.Partition add(Topics topics, String topicName, Uuid topicId, int partition) {
        return partitions.computeIfAbsent(
                key(topicName, topicId, partition), key -> topics.partition(topicName, topicId, partition));
    }

    /** Returns the partition that a response entry refers to, or null if the request didn't list it. */
    TopicIncarnation.Partition find(String topicName, Uuid topicId, int partition) {
        return partitions.get(key(topicName, topicId, partition));
    }

    /** Older protocol versions identify a topic by name, and newer versions by ID. */
    private static String key(String topicName, Uuid topicId, int partition) {
        return (topicName == null || topicName.isEmpty() ? topicId : topicName) + "-" + partition;
    }
}
