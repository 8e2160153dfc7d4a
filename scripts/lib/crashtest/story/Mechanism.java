package scripts.lib.crashtest.story;

import java.util.EnumSet;
import java.util.Set;

/** A way in which a record goes wrong. Failures with the same mechanism are one finding. */
public enum Mechanism {
    /** The record was committed or accepted before its work was done. */
    EARLY_COMMIT,
    /** The application worked on the record again, but left out a call. */
    SKIPPED_REPETITION,
    IGNORED_FAILURE,
    /** The same for a write that Kafka rejected. */
    IGNORED_REJECTION,
    NEVER_DELIVERED,
    NOT_DELIVERED_AGAIN,
    /** The record was stored for a background thread, which never finished it. */
    LEFT_IN_BACKGROUND,
    /** A request was interrupted between two calls. */
    HALF_DONE,
    /** The record ended in a topic that isn't an output. */
    DIVERTED,
    WEAK_ACKS,
    UNCOMMITTED_TRANSACTION,
    LOST_BY_KAFKA,
    REMOVED_FROM_SINK,
    TOMBSTONE,
    DROPPED_BATCH,
    REPEATED_WORK;

    /** Returns the mechanisms that leave no trace in the traffic to Kafka, except that the output is missing. */
    public static Set<Mechanism> withoutTrace() {
        return EnumSet.of(EARLY_COMMIT, SKIPPED_REPETITION, IGNORED_FAILURE, LEFT_IN_BACKGROUND, HALF_DONE, DIVERTED);
    }
}
