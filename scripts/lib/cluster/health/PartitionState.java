package scripts.lib.cluster.health;

import java.util.Locale;

/** How a partition's replicas are, the worst state first. */
public enum PartitionState {
    NO_LEADER("has no leader", "have no leader"),
    UNDER_MIN_ISR("is under min ISR, so writes with acks=all fail", "are under min ISR, so writes with acks=all fail"),
    ONE_COPY_LEFT("has one copy left", "have one copy left"),
    AT_MIN_ISR("has exactly min ISR left", "have exactly min ISR left"),
    UNDER_REPLICATED("is under-replicated", "are under-replicated"),
    HEALTHY("is healthy", "are healthy");

    private final String one;
    private final String several;

    PartitionState(String one, String several) {
        this.one = one;
        this.several = several;
    }

    /** Returns whether the partition takes writes with acks=all. */
    boolean isWritable() {
        return compareTo(UNDER_MIN_ISR) > 0;
    }

    /** Returns a clause on so many partitions, such as "1 partition has no leader". */
    String clause(int partitions) {
        return partitions == 1
                ? "1 partition " + one
                : String.format(Locale.ROOT, "%,d partitions %s", partitions, several);
    }

    /** Returns the state as the screen has it, such as "no leader". */
    String words() {
        return toString().replace('-', ' ').replace("isr", "ISR");
    }

    /** Returns the state as events have it, such as "no-leader". */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
