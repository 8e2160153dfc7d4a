package scripts.lib.clients.witness;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.Errors;
import scripts.lib.core.events.EventFields;

/**
 * Resolves the topic names and IDs in requests. Newer clients send only topic IDs, which the proxy maps to names by
 * reading Metadata responses. Older clients never see topic IDs, so the proxy has to query the cluster for them.
 */
final class Topics {
    private final MetadataLookup lookup;
    private final Map<String, TopicIncarnation> byId = new ConcurrentHashMap<>();
    private final Map<String, TopicIncarnation> latestByName = new ConcurrentHashMap<>();

    /** Topics that didn't exist when a client requested their metadata with auto-creation allowed. */
    private final Set<String> awaitingCreation = ConcurrentHashMap.newKeySet();

    /** Topics that appeared after such a request. */
    private final Set<String> createdAfterRequest = ConcurrentHashMap.newKeySet();

    Topics(MetadataLookup lookup) {
        this.lookup = lookup;
    }

    /** @param allowsAutoCreation whether the Metadata request allowed the broker to create missing topics */
    void onMetadata(MetadataResponseData metadata, boolean allowsAutoCreation) {
        for (var topic : metadata.topics()) {
            if (topic.name() == null) {
                continue;
            }

            if (topic.errorCode() == Errors.UNKNOWN_TOPIC_OR_PARTITION.code()) {
                if (allowsAutoCreation && awaitingCreation.add(topic.name())) {
                    // Start the lookup now, so that its result is ready when the topic appears.
                    lookup.autoCreatesTopics();
                }
                continue;
            }

            if (awaitingCreation.remove(topic.name())) {
                createdAfterRequest.add(topic.name());
            }
            TopicIncarnation incarnation = resolve(topic.name(), topic.topicId());
            incarnation.updatePartitionCount(topic.partitions().size());
        }
    }

    /** Returns true if a client's Metadata request caused the broker to create the topic. */
    boolean wasAutoCreated(TopicIncarnation topic) {
        return createdAfterRequest.contains(topic.name) && lookup.autoCreatesTopics();
    }

    /** Finds a topic by ID, or by name if the ID is zero. An unknown topic is registered. */
    TopicIncarnation resolve(String name, Uuid id) {
        boolean hasId = !id.equals(Uuid.ZERO_UUID);
        TopicIncarnation known = hasId ? byId.get(id.toString()) : latestByName.get(name);
        if (known != null) {
            return known;
        }
        return register(name, hasId ? id.toString() : null);
    }

    private synchronized TopicIncarnation register(String name, String id) {
        if (id == null) {
            return latestByName.computeIfAbsent(name, unused -> new TopicIncarnation(name, null));
        }
        if (byId.containsKey(id)) {
            return byId.get(id);
        }

        // A topic that is known only by name adopts this ID, unless the cluster has reported a different ID for it.
        String nameOrId = name == null || name.isEmpty() ? id : name;
        TopicIncarnation latest = latestByName.get(nameOrId);
        if (latest != null) {
            lookUpId(latest);
        }
        boolean isSameTopic = latest != null && latest.setIdIfAbsent(id).equals(id);
        TopicIncarnation topic = isSameTopic ? latest : new TopicIncarnation(nameOrId, id);

        byId.put(id, topic);
        latestByName.put(nameOrId, topic);
        return topic;
    }

    TopicIncarnation.Partition partition(String name, Uuid id, int partition) {
        return new TopicIncarnation.Partition(resolve(name, id), partition);
    }

    /** Returns the topic's ID. If the ID is unknown, this starts a background lookup and returns null. */
    String lookUpId(TopicIncarnation topic) {
        if (topic.id() == null) {
            // Another connection may learn the ID from a Metadata response in the meantime.
            topic.setIdIfAbsent(lookup.topicId(topic.name));
        }
        return topic.id();
    }

    /** Adds the fields that identify a partition to a ledger line, and returns the line. */
    EventFields addPartitionFields(EventFields line, TopicIncarnation.Partition partition) {
        line.with("topic", partition.topic().name).with("partition", partition.number());

        String id = lookUpId(partition.topic());
        return id == null ? line : line.with("topicId", id);
    }
}
