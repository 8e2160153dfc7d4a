package scripts.crashtest.faults.eachcall;

import java.util.List;
import java.util.regex.Pattern;

/**
 * The cells that a step tests.
 *
 * @param call "each call", a position such as "call 3", or a name such as "db: COMMIT"
 * @param includesBegin false to leave out BEGIN, at which no fault differs from one at the statement after it
 */
record Selection(List<CallFault> faults, String call, boolean includesBegin) {
    static final String EACH_CALL = "each call";
    static final Pattern POSITION = Pattern.compile("call [1-9]\\d{0,2}");

    boolean isOneCall() {
        return !call.equals(EACH_CALL);
    }

    boolean isWholeTable() {
        return !isOneCall() && faults.size() == CallFault.values().length;
    }

    /** @param number is the call's position, starting at 1 */
    boolean includes(int number, String name) {
        return !isOneCall() || call.equals("call " + number) || call.equals(name);
    }
}
