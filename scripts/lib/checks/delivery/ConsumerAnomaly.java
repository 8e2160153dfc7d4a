package scripts.lib.checks.delivery;

import scripts.lib.checks.verdict.Findings;

/** What a group's commits can leave out, in the order in which it is printed; docs/consumers.md defines each kind. */
public enum ConsumerAnomaly implements Findings.Kind {
    SKIPPED("skipped", "skipped", true),
    AHEAD("ahead", "ahead of the log", true),
    EXPIRED("expired", "expired", false),
    TWICE("deliveredTwice", "delivered more than once", false);

    private final Findings.Name name;
    public final boolean fails;

    ConsumerAnomaly(String field, String words, boolean fails) {
        name = new Findings.Name(field, words);
        this.fails = fails;
    }

    @Override
    public Findings.Name named() {
        return name;
    }
}
