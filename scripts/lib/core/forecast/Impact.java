package scripts.lib.core.forecast;

import scripts.lib.core.kafka.PartitionReplicas;
import scripts.lib.core.kafka.PartitionState;

/** A partition that would reject writes with acks=all during a stop, and the state in which it would be. */
public record Impact(PartitionReplicas partition, PartitionState state, Kind kind) {
    public enum Kind {
        /** The stop makes the partition worse. */
        CAUSED,

        /** The partition is in this state already, and the stop removes one of its replicas. */
        ALREADY,

        /** The partition keeps enough in-sync replicas according to the metadata, but one of them doesn't work. */
        LIKELY
    }

    public boolean isCaused(PartitionState expected) {
        return kind == Kind.CAUSED && state == expected;
    }
}
