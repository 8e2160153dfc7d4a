package scripts.lib.clients.witness;

/**
 * One topic from its creation to its deletion. A topic that is recreated under the same name is a new incarnation.
 * {@link Topics} creates one instance per incarnation, so instances can be compared by identity.
 */
final class TopicIncarnation {
    record Partition(TopicIncarnation topic, int number) {
        @Override
        public String toString() {
            return topic.name + "-" + number;
        }
    }

    final String name;
    private volatile String id;
    private volatile int partitionCount;

    TopicIncarnation(String name, String id) {
        this.name = name;
        this.id = id;
    }

    /** Returns the topic ID, or null if it is unknown. */
    String id() {
        return id;
    }

    /**
     * Sets the ID unless the topic already has one, and returns the ID that the topic has afterwards. The ID may become
     * known late, because older protocol versions don't include it.
     */
    synchronized String setIdIfAbsent(String newId) {
        if (id == null) {
            id = newId;
        }
        return id;
    }

    /** Returns the highest partition count that clients have seen in metadata. */
    int partitionCount() {
        return partitionCount;
    }

    void updatePartitionCount(int count) {
        partitionCount = Math.max(partitionCount, count);
    }
}
