package scripts.lib.faults.wire;

import java.util.*;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;

/**
 * The partitions that a client fetches on a connection. The broker remembers them in a session, so that a request names
 * only those that have changed. A client begins a new session after its connection broke.
 */
final class FetchedPartitions {
    private final Set<TopicIdPartition> partitions = new LinkedHashSet<>();

    /** Returns the partitions of the last request, whether it named them or not. */
    Set<TopicIdPartition> all() {
        return partitions;
    }

    void update(FetchRequestData request) {
        if (request.sessionEpoch() <= 0) {
            partitions.clear();
        }
        for (var topic : request.topics()) {
            for (var p : topic.partitions()) {
                partitions.add(new TopicIdPartition(topic.topicId(), p.partition(), topic.topic()));
            }
        }
        for (var topic : request.forgottenTopicsData()) {
            for (int p : topic.partitions()) {
                partitions.remove(new TopicIdPartition(topic.topicId(), p, topic.topic()));
            }
        }
    }

    void update(ShareFetchRequestData request) {
        if (request.shareSessionEpoch() <= 0) {
            partitions.clear();
        }
        for (var topic : request.topics()) {
            for (var p : topic.partitions()) {
                partitions.add(new TopicIdPartition(topic.topicId(), p.partitionIndex(), ""));
            }
        }
        for (var topic : request.forgottenTopicsData()) {
            for (int p : topic.partitions()) {
                partitions.remove(new TopicIdPartition(topic.topicId(), p, ""));
            }
        }
    }
}
