package scripts.lib.checks.verdict;

import java.util.List;

/** The kinds of checks, with the released names under which their results are stored. */
public enum Check {
    /** Compares a topic with a ledger of its records. */
    DELIVERY("verdict", "producers"),
    /** Compares a topic with the offsets that perf got, whose records have no identity. */
    LOAD("load-verdict", "runs"),
    /** Compares a group's commits with the records that its members have processed. */
    PROCESSING("processing-verdict", "members", Count.COMMITTED, Count.PROCESSED),
    /** Compares a group's commits with the records that the witness proxy saw it receive. */
    CONSUMERS("consumer-verdict", "", Count.COMMITTED),
    /** Compares a topic or a group with the records that a program has reported. */
    REPORTED("said-verdict", "", Count.REPORTED),
    /** Inspects a topic without a ledger. */
    TOPIC("verdict", ""),
    TRANSACTIONS("transaction-verdict", "topics", Count.TRANSACTIONS),
    REPLICAS("replicas-verdict", "", Count.SAME, Count.REPLICAS);

    public final String eventType;

    /** The field that lists the parts of the subject, or an empty string. */
    public final String partsField;

    /** An event without one of these counts is damaged. */
    public final List<Count> requiredCounts;

    Check(String eventType, String partsField, Count... requiredCounts) {
        this.eventType = eventType;
        this.partsField = partsField;
        this.requiredCounts = List.of(requiredCounts);
    }
}
