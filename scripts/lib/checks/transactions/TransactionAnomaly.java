package scripts.lib.checks.transactions;

import scripts.lib.checks.verdict.Findings;

/** What can be wrong with a transaction, in output order. docs/reference/checks.md defines each kind. */
public enum TransactionAnomaly implements Findings.Kind {
    LOST_COMMIT("lostCommits", "lost commits", "committed {transaction|transactions} lost records"),
    EXPOSED("exposed", "exposed", "uncommitted {transaction|transactions} exposed records"),
    TORN("torn", "torn", "{transaction is|transactions are} torn"),
    HANGING("hanging", "hanging", "{transaction is|transactions are} hanging");

    private final Findings.Name name;

    TransactionAnomaly(String field, String words, String clause) {
        name = new Findings.Name(field, words, clause);
    }

    @Override
    public Findings.Name named() {
        return name;
    }
}
