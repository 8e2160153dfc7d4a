package scripts.crashtest.faults.process;

import java.util.ArrayList;
import java.util.List;
import scripts.crashtest.checks.Finding;
import scripts.crashtest.history.History;
import scripts.crashtest.history.Period;

/** Reports the holds of writes during which the application never committed. */
final class WriteHoldCheck {
    private WriteHoldCheck() {}

    /** A correct application waits for its writes, so a hold without a commit matters only if it was too short. */
    static List<Finding> check(History history) {
        List<Finding> findings = new ArrayList<>();
        for (Period period : history.periods()) {
            for (WriteHold hold : period.all(WriteHold.class)) {
                if (!hold.sawCommit()) {
                    findings.add(new Finding.RowNote(period.number, "no commit during the hold"));
                }
                if (!hold.sawCommit() && hold.durationMs() < hold.commitIntervalMs()) {
                    findings.add(new Finding.Untested(
                            "A commit while the writes are held, because the application commits only every "
                                    + Math.round(hold.commitIntervalMs() / 1e3) + " s. Shorten its commit interval."));
                }
            }
        }
        return findings;
    }
}
