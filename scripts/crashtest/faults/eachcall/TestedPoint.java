package scripts.crashtest.faults.eachcall;

import scripts.crashtest.history.Entry;
import scripts.crashtest.history.Exemptions;
import scripts.crashtest.history.Op;

/**
 * A single input record was fed, so that the application could be killed before one of its calls.
 *
 * @param reached false if the application never made that call, and wasn't killed
 */
@Op("crash-point")
public record TestedPoint(String target, String call, int input, boolean reached) implements Entry {
    @Override
    public void exempt(Exemptions exemptions, int period) {
        exemptions.tellOwnStory(input);
        exemptions.allowDeadLetter(input);
    }
}
