package scripts.lib.crashtest.faults.badrecords;

import java.util.List;
import scripts.lib.crashtest.history.Entry;
import scripts.lib.crashtest.history.Exemptions;
import scripts.lib.crashtest.history.Op;

/** The application stopped at a bad record, so its group was moved past that record and past these earlier ones. */
@Op("unblocked")
public record UnblockedGroup(int input, List<Integer> skipped) implements Entry {
    @Override
    public void exempt(Exemptions exemptions, int period) {
        skipped.forEach(exemptions::allowLoss);
    }
}
