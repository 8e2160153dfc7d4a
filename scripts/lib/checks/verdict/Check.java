package scripts.lib.checks.verdict;

/** The kinds of checks. */
public enum Check {
    /** Compares a topic with a ledger of its records. */
    DELIVERY,
    /** Compares a topic with the offsets that perf got, whose records have no identity. */
    LOAD,
    /** Compares a group's commits with the records that its members have processed. */
    PROCESSING,
    /** Compares a group's commits with the records that the witness proxy saw it receive. */
    CONSUMERS,
    /** Compares a topic or a group with the records that a program has reported. */
    REPORTED,
    /** Inspects a topic without a ledger. */
    TOPIC,
    TRANSACTIONS,
    REPLICAS
}
