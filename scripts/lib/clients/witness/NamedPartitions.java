package scripts.lib.clients.witness;

import java.util.*;
import org.apache.kafka.common.Uuid;

/** The partitions that a request names: its answer means the same ones, even if a topic was made again in between. */
final class NamedPartitions {
    private final Map<String, TopicIncarnation.Partition> partitions = new HashMap<>();

    /** Notes a partition of the request. */
    TopicIncarnation.Partition add(Topics topics, String name, Uuid id, int number) {
        return partitions.computeIfAbsent(key(name, id, number), k -> topics.partition(name, id, number));
    }

    /** Returns a partition of the answer; null: the request does not have it. */
    TopicIncarnation.Partition of(String name, Uuid id, int number) {
        return partitions.get(key(name, id, number));
    }

    /** Older versions have names, newer ones ids. */
    private static String key(String name, Uuid id, int number) {
        return (name == null || name.isEmpty() ? id : name) + "-" + number;
    }
}
