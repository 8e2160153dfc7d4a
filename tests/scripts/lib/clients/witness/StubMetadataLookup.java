package scripts.lib.clients.witness;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.TopicPartition;

/** Returns metadata that the test supplies, without contacting a cluster. */
final class StubMetadataLookup extends MetadataLookup {
    interface OffsetSource {
        long committedOffset(String group, TopicPartition partition) throws IOException;
    }

    OffsetSource offsets = (group, partition) -> NO_OFFSET;

    private final UnaryOperator<String> topicIds;
    private final boolean autoCreatesTopics;

    /** @param topicIds maps a topic name to its ID, or to null if the ID is unknown */
    StubMetadataLookup(UnaryOperator<String> topicIds, boolean autoCreatesTopics) {
        super(null, Duration.ZERO);
        this.topicIds = topicIds;
        this.autoCreatesTopics = autoCreatesTopics;
    }

    @Override
    String topicId(String topic) {
        return topicIds.apply(topic);
    }

    @Override
    Map<TopicPartition, Long> committedOffsets(String group, Set<TopicPartition> partitions) throws IOException {
        Map<TopicPartition, Long> result = new HashMap<>();
        for (TopicPartition partition : partitions) {
            result.put(partition, offsets.committedOffset(group, partition));
        }
        return result;
    }

    @Override
    boolean autoCreatesTopics() {
        return autoCreatesTopics;
    }
}
