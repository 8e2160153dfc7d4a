package scripts.lib.checks.app;

import java.util.List;
import scripts.lib.checks.history.History;

/** A function from a history to findings. To add a check, implement this and list the class in {@link Judgement}. */
interface HistoryCheck {
    /** Returns nothing if the check doesn't apply to the run. */
    List<Finding> check(History history);
}
