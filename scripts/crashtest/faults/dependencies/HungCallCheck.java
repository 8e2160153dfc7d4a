package scripts.crashtest.faults.dependencies;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import scripts.crashtest.checks.Finding;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.History;
import scripts.crashtest.history.Period;

/** Reports each hung call that the application didn't get past. */
final class HungCallCheck {
    private HungCallCheck() {}

    static List<Finding> check(History history) {
        List<Finding> findings = new ArrayList<>();
        for (Period period : history.periods()) {
            for (HungCall.Blocked blocked : period.all(HungCall.Blocked.class)) {
                String text = "The application left records unfinished for "
                        + Duration.ofMillis(blocked.waitedMs()).toSeconds() + " s after one call (" + blocked.call()
                        + ") got no response.";
                if (!blocked.exceedsMaxStall()) {
                    findings.add(new Finding.Caveat(text));
                } else if (period.has(Entry.Suspended.class)) {
                    findings.add(new Finding.Doubt("The machine was suspended while a call hung."));
                } else {
                    findings.add(new Finding.Failure(text, Set.of(period.number)));
                }
                findings.add(new Finding.Note("Check that the call (" + blocked.call() + ") has a timeout and is"
                        + " retried. crash-test reset its connection in the end. --max-stall sets the wait that fails"
                        + " a run."));
            }
        }
        return findings;
    }
}
