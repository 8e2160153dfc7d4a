package scripts.lib.clients.witness;

import java.util.function.UnaryOperator;

/** A cluster that is not asked: a test knows the answers. */
final class KnownCluster extends MetadataLookup {
    private final UnaryOperator<String> topicIds;
    private final boolean makesTopics;

    /** @param topicIds returns the id of a topic by its name, or null */
    KnownCluster(UnaryOperator<String> topicIds, boolean makesTopics) {
        super(null);
        this.topicIds = topicIds;
        this.makesTopics = makesTopics;
    }

    @Override
    String topicId(String topic) {
        return topicIds.apply(topic);
    }

    @Override
    boolean makesTopics() {
        return makesTopics;
    }
}
