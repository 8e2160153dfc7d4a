package scripts.lib.checks.verdict;

/** The figures that describe what a check has covered. docs/reference/events.md defines them for each check. */
public enum Count {
    ACKNOWLEDGED("acknowledged"),
    FAILED("failed"),
    INDETERMINATE("indeterminate"),
    INDETERMINATE_LANDED("indeterminateLanded"),
    INDETERMINATE_ABSENT("indeterminateAbsent"),
    UNRESOLVED("unresolved"),
    REJECTED("rejected"),
    COMMITTED_AFTER_REJECTION("committedAfterRejection"),
    READ("read"),
    FOUND("found"),
    OTHER("other"),
    UNKNOWN("unknown"),
    DELETED("deleted"),
    EQUAL("equal"),
    GAPS("gaps"),
    COMMITTED("committed"),
    PROCESSED("processed"),
    BEHIND("behind"),
    NEVER_READ("neverRead"),
    REPORTED("said"),
    NUMBERED("numbered"),
    WITHOUT_KEY("withoutKey"),
    ABORTED("aborted"),
    OPEN("open"),
    TRANSACTIONS("transactions"),
    REPLICAS("replicas"),
    SAME("same"),
    PARTITIONS("partitions"),
    BYTES("bytes");

    /** The released name in JSON. */
    public final String field;

    Count(String field) {
        this.field = field;
    }
}
