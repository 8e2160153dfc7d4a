package scripts.lib.checks.delivery;

import scripts.lib.checks.verdict.Findings;

/**
 * Mismatches between a group's commits and its deliveries, in output order. See docs/reference/checks.md for
 * definitions.
 */
public enum ConsumerAnomaly implements Findings.Kind {
    SKIPPED("skipped", "skipped", "{record was|records were} skipped", true),
    AHEAD("ahead", "ahead of the log", "committed {offset is|offsets are} beyond the end of the topic", true),
    EXPIRED("expired", "expired", "undelivered {offset|offsets} expired before the check", false),
    TWICE("deliveredTwice", "delivered more than once", "{record was|records were} delivered more than once", false);

    private final Findings.Name name;

    /** Whether this anomaly fails the check. */
    public final boolean fails;

    ConsumerAnomaly(String field, String words, String clause, boolean fails) {
        name = new Findings.Name(field, words, clause);
        this.fails = fails;
    }

    @Override
    public Findings.Name named() {
        return name;
    }
}
