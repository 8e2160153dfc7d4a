package scripts.lib.clients.witness;

import java.util.*;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.Errors;
import scripts.lib.core.events.EventFields;

/**
 * The topics that clients name, or have the ids of: newer clients send only the id with records. They learn it from
 * metadata, which passes here; older ones never do, so that the cluster is asked.
 */
final class Topics {
    private final MetadataLookup cluster;
    private final Map<String, TopicIncarnation> byId = new ConcurrentHashMap<>();
    /** By name, the latest. */
    private final Map<String, TopicIncarnation> byName = new ConcurrentHashMap<>();
    /** Topics that were not there when a client asked for them, in a way that makes them. */
    private final Set<String> missed = ConcurrentHashMap.newKeySet();

    private final Set<String> made = ConcurrentHashMap.newKeySet();

    Topics(MetadataLookup cluster) {
        this.cluster = cluster;
    }

    /** @param makesTopics whether a broker that makes topics makes one that was asked for and is not there */
    void learn(MetadataResponseData metadata, boolean makesTopics) {
        for (var topic : metadata.topics()) {
            if (topic.name() == null) {
                continue;
            }
            if (topic.errorCode() == Errors.UNKNOWN_TOPIC_OR_PARTITION.code()) {
                if (makesTopics && missed.add(topic.name())) {
                    cluster.makesTopics();
                }
                continue;
            }
            if (missed.remove(topic.name())) {
                made.add(topic.name());
            }
            topic(topic.name(), topic.topicId()).has(topic.partitions().size());
        }
    }

    /** Returns whether a client's question has made a topic. */
    boolean isMadeByAsking(TopicIncarnation topic) {
        return made.contains(topic.name) && cluster.makesTopics();
    }

    /** Returns the topic that a client means: it names it, or has its id. */
    TopicIncarnation topic(String name, Uuid id) {
        boolean hasId = !id.equals(Uuid.ZERO_UUID);
        TopicIncarnation known = hasId ? byId.get(id.toString()) : byName.get(name);
        return known == null ? newTopic(name, hasId ? id.toString() : null) : known;
    }

    private synchronized TopicIncarnation newTopic(String name, String id) {
        if (id == null) {
            return byName.computeIfAbsent(name, n -> new TopicIncarnation(n, null));
        }
        if (byId.containsKey(id)) {
            return byId.get(id);
        }
        String known = name == null || name.isEmpty() ? id : name;
        TopicIncarnation latest = byName.get(known);
        // One whose id was not known yet is this one, unless the cluster has said otherwise.
        boolean isSame =
                latest != null && Objects.requireNonNullElse(id(latest), id).equals(id);
        TopicIncarnation topic = isSame ? latest : new TopicIncarnation(known, id);
        topic.is(id);
        byId.put(id, topic);
        byName.put(known, topic);
        return topic;
    }

    TopicIncarnation.Partition partition(String name, Uuid id, int partition) {
        return new TopicIncarnation.Partition(topic(name, id), partition);
    }

    /** Returns a topic's id; null: not known yet, or never. */
    String id(TopicIncarnation topic) {
        if (topic.id() == null) {
            topic.is(cluster.topicId(topic.name));
        }
        return topic.id();
    }

    /** Adds to a line of the ledger which partition it is about. */
    EventFields describe(EventFields line, TopicIncarnation.Partition partition) {
        line.with("topic", partition.topic().name).with("partition", partition.number());
        String id = id(partition.topic());
        return id == null ? line : line.with("topicId", id);
    }
}
