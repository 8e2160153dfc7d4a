package scripts.crashtest.story;

/** A way in which a record goes wrong. Failures with the same mechanism are one finding. */
public enum Mechanism {
    /** The record was committed or accepted before its work was done. */
    EARLY_COMMIT,
    /** The application worked on the record again, but left out a call. */
    SKIPPED_REPETITION,
    IGNORED_FAILURE,
    /** The same for a write that Kafka rejected. */
    IGNORED_REJECTION,
    /** The application gave up on a call that got no response, and committed the record. */
    IGNORED_TIMEOUT,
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
    /** An older record replaced the newest one of its key. */
    OVERWRITTEN,
    TOMBSTONE,
    DROPPED_BATCH,
    REPEATED_WORK,
    /** Something that the traffic to Kafka doesn't show. */
    UNSEEN
}
