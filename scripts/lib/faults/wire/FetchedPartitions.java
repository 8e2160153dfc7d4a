package scripts.lib.faults.wire;

import java.util.LinkedHashSet;
import java.util.Set;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;

/**
 * Tracks the partitions in a client's fetch session or share session, because an incremental request lists only the
 * partitions that have changed. One instance per connection is enough, since a client starts a new session after it
 * reconnects.
 */
final class FetchedPartitions {
    private final Set<TopicIdPartition> partitions = new LinkedHashSet<>();

    /** Returns all partitions that the last request fetched, including those that it didn't list. */
    Set<TopicIdPartition> all() {
        return partitions;
    }

    void update(FetchRequestData request) {
        if (!isIncremental(request.sessionEpoch())) {
            partitions.clear();
        }

        for (var topic : request.topics()) {
            for (var partition : topic.partitions()) {
                partitions.add(new TopicIdPartition(topic.topicId(), partition.partition(), topic.topic()));
            }
        }

        for (var topic : request.forgottenTopicsData()) {
            for (int partition : topic.partitions()) {
                partitions.remove(new TopicIdPartition(topic.topicId(), partition, topic.topic()));
            }
        }
    }

    /** A ShareFetch request identifies topics only by ID, so the topic names are left empty. */
    void update(ShareFetchRequestData request) {
        if (!isIncremental(request.shareSessionEpoch())) {
            partitions.clear();
        }

        for (var topic : request.topics()) {
            for (var partition : topic.partitions()) {
                partitions.add(new TopicIdPartition(topic.topicId(), partition.partitionIndex(), ""));
            }
        }

        for (var topic : request.forgottenTopicsData()) {
            for (int partition : topic.partitions()) {
                partitions.remove(new TopicIdPartition(topic.topicId(), partition, ""));
            }
        }
    }

    /** Epoch 0 starts a new session, and epoch -1 closes the session or doesn't use one. */
    private static boolean isIncremental(int sessionEpoch) {
        return sessionEpoch > 0;
    }
}
