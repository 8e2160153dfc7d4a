package scripts.lib.checks.delivery;

import scripts.lib.checks.verdict.Findings;

/** What can be wrong with a record, in the order in which it is printed; docs/reference/checks.md defines each kind. */
public enum Anomaly implements Findings.Kind {
    LOST("lost", "lost", Severity.FAILS),
    UNSEEN("unseen", "unseen", Severity.PROVES_NOTHING),
    EXPIRED("expired", "expired", Severity.PROVES_NOTHING),
    ABORTED("aborted", "aborted", Severity.PROVES_NOTHING),
    DUPLICATE("duplicates", "duplicated", Severity.FAILS_IF_IDEMPOTENT),
    REORDERED("reordered", "reordered", Severity.FAILS_IF_IDEMPOTENT),
    INCONSISTENT("inconsistent", "inconsistent", Severity.FAILS),
    ABORTED_READ("abortedReads", "aborted reads", Severity.FAILS),
    PHANTOM("phantoms", "phantoms", Severity.FAILS);

    private enum Severity {
        FAILS,
        FAILS_IF_IDEMPOTENT,
        PROVES_NOTHING
    }

    private final Findings.Name name;
    private final Severity severity;

    Anomaly(String field, String words, Severity severity) {
        name = new Findings.Name(field, words);
        this.severity = severity;
    }

    @Override
    public Findings.Name named() {
        return name;
    }

    /** Returns whether it fails the check of a producer; one that is idempotent promises more. */
    boolean fails(boolean isIdempotent) {
        return severity == Severity.FAILS || isIdempotent && severity == Severity.FAILS_IF_IDEMPOTENT;
    }
}
