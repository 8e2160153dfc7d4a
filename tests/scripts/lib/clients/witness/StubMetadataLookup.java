package scripts.lib.clients.witness;

import java.util.function.UnaryOperator;

/** Returns metadata that the test supplies, without contacting a cluster. */
final class StubMetadataLookup extends MetadataLookup {
    private final UnaryOperator<String> topicIds;
    private final boolean autoCreatesTopics;

    /** @param topicIds maps a topic name to its ID, or to null if the ID is unknown */
    StubMetadataLookup(UnaryOperator<String> topicIds, boolean autoCreatesTopics) {
        super(null);
        this.topicIds = topicIds;
        this.autoCreatesTopics = autoCreatesTopics;
    }

    @Override
    String topicId(String topic) {
        return topicIds.apply(topic);
    }

    @Override
    boolean autoCreatesTopics() {
        return autoCreatesTopics;
    }
}
