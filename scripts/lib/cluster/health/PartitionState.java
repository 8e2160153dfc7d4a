package scripts.lib.cluster.health;

import java.util.Locale;

/** The replication states of a partition, with the most severe first. Their names appear in the output and events. */
public enum PartitionState {
    NO_LEADER("has no leader", "have no leader"),
    UNDER_MIN_ISR("is under min ISR, so writes with acks=all fail", "are under min ISR, so writes with acks=all fail"),
    ONE_COPY_LEFT("has only one in-sync replica left", "have only one in-sync replica left"),
    AT_MIN_ISR("is at min ISR", "are at min ISR"),
    UNDER_REPLICATED("is under-replicated", "are under-replicated"),
    HEALTHY("is healthy", "are healthy");

    private final String singular;
    private final String plural;

    PartitionState(String singular, String plural) {
        this.singular = singular;
        this.plural = plural;
    }

    /** Returns a clause about the given number of partitions, such as "1 partition has no leader". */
    String describe(int partitionCount) {
        return HealthText.count(partitionCount, "partition") + " " + (partitionCount == 1 ? singular : plural);
    }

    /** Returns the name used in the table, such as "no leader". */
    String label() {
        return toString().replace('-', ' ').replace("isr", "ISR");
    }

    /** Returns the name used in events, such as "no-leader". */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
