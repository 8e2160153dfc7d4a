package scripts.lib.core.kafka;

import java.util.Locale;

/**
 * The replication states of a partition, with the most severe first. Their names appear in the output and events.
 */
public enum PartitionState {
    NO_LEADER,
    UNDER_MIN_ISR,
    ONE_COPY_LEFT,
    AT_MIN_ISR,
    UNDER_REPLICATED,
    HEALTHY;

    /** Returns true if writes with acks=all fail. In the other unhealthy states, they are only at risk. */
    public boolean blocksWrites() {
        return this == NO_LEADER || this == UNDER_MIN_ISR;
    }

    public boolean isWorseThan(PartitionState other) {
        return compareTo(other) < 0;
    }

    public PartitionState orWorse(PartitionState other) {
        return isWorseThan(other) ? this : other;
    }

    /** Returns the name used in the table, such as "no leader". */
    public String label() {
        return toString().replace('-', ' ').replace("isr", "ISR");
    }

    /** Returns the name used in events, such as "no-leader". */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
