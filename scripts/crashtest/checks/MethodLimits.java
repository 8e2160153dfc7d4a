package scripts.crashtest.checks;

import java.util.ArrayList;
import java.util.List;
import scripts.crashtest.history.Compare;
import scripts.crashtest.history.History;

/** Lists the limits that follow from how crash-test works, whatever the application does. */
final class MethodLimits {
    private MethodLimits() {}

    static List<Finding> check(History history) {
        List<Finding> limits = new ArrayList<>();
        if (history.header.compare() != Compare.IDS) {
            limits.add(Finding.Untested.ofComparison(
                    "A bug that needs no fault, because it is in the reference run too."));
        }
        if (!history.header.faultless()) {
            limits.add(Finding.Untested.ofOptions(
                    "A fault before the first output, because every run begins without faults."));
        }
        return limits;
    }
}
