package scripts.crashtest.faults.badrecords;

import java.util.Optional;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.Exemptions;
import scripts.crashtest.history.Op;

/**
 * An input record is invalid on purpose, and needn't reach the output.
 *
 * @param copyOf the input record that it repeats
 */
@Op("bad-record")
public record FedBadRecord(int input, Optional<Integer> copyOf) implements Entry {
    @Override
    public void exempt(Exemptions exemptions, int period) {
        exemptions.leaveUnchecked(input);
        copyOf.ifPresent(exemptions::allowSecondCopy);
        exemptions.explainSkips(period, "although only one record was bad. Handle each record of a batch on its own.");
    }
}
