package scripts.crashtest.faults.eachcall;

import java.util.Optional;
import scripts.crashtest.calls.Call;
import scripts.crashtest.calls.CallName;

/**
 * Identifies a call in the sequence of any record, even if the calls around it vary.
 *
 * @param label is empty if the protocol is unknown
 * @param occurrence counts the calls with the same target and label, starting at 1
 */
record Point(String target, Optional<String> label, int occurrence) {
    boolean matches(Call call) {
        return target.equals(call.target()) && label.equals(call.label());
    }

    String describe() {
        return label.orElse("call " + occurrence);
    }

    /** Returns the name that selects this call in a scenario. */
    String name() {
        return target + ": " + describe() + (occurrence > 1 && label.isPresent() ? " (" + occurrence + ")" : "");
    }

    /** Returns a name that doesn't depend on the calls before this one. */
    CallName genericName() {
        return CallName.of(target, label);
    }
}
