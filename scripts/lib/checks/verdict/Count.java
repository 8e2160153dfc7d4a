package scripts.lib.checks.verdict;

/** The figures that describe what a check has covered. docs/reference/events.md defines them for each check. */
public enum Count {
    ACKNOWLEDGED,
    FAILED,
    INDETERMINATE,
    INDETERMINATE_LANDED,
    INDETERMINATE_ABSENT,
    UNRESOLVED,
    REJECTED,
    COMMITTED_AFTER_REJECTION,
    READ,
    FOUND,
    OTHER,
    UNKNOWN,
    DELETED,
    EQUAL,
    GAPS,
    COMMITTED,
    PROCESSED,
    BEHIND,
    NEVER_READ,
    REPORTED,
    NUMBERED,
    WITHOUT_KEY,
    ABORTED,
    OPEN,
    TRANSACTIONS,
    REPLICAS,
    SAME,
    PARTITIONS,
    BYTES
}
