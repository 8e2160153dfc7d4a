package scripts.crashtest.checks;

import java.util.List;
import scripts.crashtest.history.History;

/** A function from a history to findings. */
public interface HistoryCheck {
    /** Returns nothing if the check doesn't apply to the run. */
    List<Finding> check(History history);
}
