package scripts.crashtest.faults.eachcall;

import java.util.Optional;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.Exemptions;
import scripts.crashtest.history.Op;

/**
 * A fault was aimed at one of the calls for a single record, or was left out.
 *
 * @param number the position of the call
 * @param input is absent if no record was fed
 * @param gap says why the fault was left out, or didn't have its full effect
 */
@Op("call-fault")
public record TestedCell(int number, CallFault fault, Optional<Integer> input, Optional<String> gap) implements Entry {
    /** No instance is paused for a call that the application didn't make. */
    boolean wasPaused() {
        return fault == CallFault.PAUSE && !gap.flatMap(Gap::named).equals(Optional.of(Gap.NOT_REACHED));
    }

    @Override
    public void exempt(Exemptions exemptions, int period) {
        input.ifPresent(exemptions::tellOwnStory);

        // Even a call that is only held can fail, because the application's own timeout expires.
        input.ifPresent(exemptions::allowDeadLetter);
    }
}
