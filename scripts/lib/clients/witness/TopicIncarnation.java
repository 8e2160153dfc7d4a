package scripts.lib.clients.witness;

/**
 * One of the topics that have, or had, a name: it may be deleted and made again. There is one object for each, so that
 * it can be compared by identity.
 */
final class TopicIncarnation {
    final String name;
    /** Null: not known yet, or never. */
    private volatile String id;
    /** How many partitions clients know of. */
    private volatile int partitions;

    TopicIncarnation(String name, String id) {
        this.name = name;
        this.id = id;
    }

    String name() {
        return name;
    }

    String id() {
        return id;
    }

    int partitions() {
        return partitions;
    }

    /** Notes its id, which clients of older versions do not learn. */
    void is(String id) {
        this.id = id;
    }

    void has(int partitions) {
        this.partitions = Math.max(this.partitions, partitions);
    }

    /** A partition of a topic. */
    record Partition(TopicIncarnation topic, int number) {
        @Override
        public String toString() {
            return topic.name + "-" + number;
        }
    }
}
