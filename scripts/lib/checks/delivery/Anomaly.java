package scripts.lib.checks.delivery;

import scripts.lib.checks.verdict.Check;
import scripts.lib.checks.verdict.CheckResult;
import scripts.lib.checks.verdict.Findings;

/** What can be wrong with a record, in the order in which it is printed; docs/reference/checks.md defines each kind. */
public enum Anomaly implements Findings.Kind {
    LOST("lost", "lost", "{record was|records were} lost"),
    UNSEEN("unseen", "unseen", "{record is|records are} still unseen, beyond the last readable offset"),
    EXPIRED("expired", "expired", "{record|records} expired before the check"),
    ABORTED("aborted", "aborted", "acknowledged {record was|records were} later aborted"),
    DUPLICATE("duplicates", "duplicated", "duplicate {record was|records were} found"),
    REORDERED("reordered", "reordered", "{record was|records were} reordered"),
    INCONSISTENT("inconsistent", "inconsistent", "acknowledged {offset holds|offsets hold} a different record"),
    ABORTED_READ("abortedReads", "aborted reads", "{record is|records are} in the topic despite a failed send"),
    PHANTOM("phantoms", "phantoms", "phantom {record is|records are} in the topic without having been sent");

    private final Findings.Name name;

    Anomaly(String field, String words, String clause) {
        name = new Findings.Name(field, words, clause);
    }

    @Override
    public Findings.Name named() {
        return name;
    }

    /** Returns whether it fails the check of a producer; one that is idempotent promises more. */
    public boolean fails(boolean isIdempotent) {
        return switch (this) {
            case LOST, INCONSISTENT, ABORTED_READ, PHANTOM -> true;
            case DUPLICATE, REORDERED -> isIdempotent;
            case UNSEEN, EXPIRED, ABORTED -> false;
        };
    }

    /** The records of a load test have no IDs, so one also counts as lost if its offset was acknowledged again. */
    public static long lostIn(CheckResult result) {
        return result.count(LOST) + (result.check() == Check.LOAD ? result.count(INCONSISTENT) : 0);
    }
}
