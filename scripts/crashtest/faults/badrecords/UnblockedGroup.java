package scripts.crashtest.faults.badrecords;

import java.util.List;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.Exemptions;
import scripts.crashtest.history.Op;

/** The application stopped at a bad record, so its group was moved past that record and past these earlier ones. */
@Op("unblocked")
public record UnblockedGroup(int input, List<Integer> skipped) implements Entry {
    @Override
    public void exempt(Exemptions exemptions, int period) {
        skipped.forEach(exemptions::allowLoss);
    }
}
