package scripts.lib.steps.perftest;

import java.util.Locale;

/** The kinds of latency. */
public enum LatencyKind {
    /** From send() to the acknowledgement. */
    SERVICE,
    /** From the time at which the record was due to the acknowledgement. */
    RESPONSE,
    /** Until a consumer has read the record. */
    E2E,
    /** The commit of a transaction. */
    COMMIT,
    /** Until a send has failed. */
    FAILED,
    /** Until the run was interrupted, for a send without an outcome. */
    UNANSWERED;

    final String tag = name().toLowerCase(Locale.ROOT);
}
