package scripts.crashtest.story;

import java.util.ArrayList;
import java.util.List;
import scripts.crashtest.calls.CallName;
import scripts.crashtest.history.Evidence;
import scripts.crashtest.history.Period;

/**
 * One of the calls that the application makes for a record without a fault.
 *
 * @param committedBy the number of the call that makes this one permanent, which is its own outside a transaction
 * @param isBackground true if the call comes after a poll has fetched the record from a dependency
 */
public record UsualCall(int number, CallName name, int committedBy, boolean mayWrite, boolean isBackground) {
    static List<UsualCall> allIn(Period period) {
        List<Evidence.UsualCall> stored = period.all(Evidence.UsualCall.class);
        List<UsualCall> calls = new ArrayList<>();
        for (Evidence.UsualCall call : stored) {
            CallName name = CallName.parse(call.name());
            boolean mayWrite = name.mayWrite()
                    || call.batch().stream().anyMatch(label -> new CallName(name.target(), label).mayWrite());
            int committedBy = call.committedBy().orElseGet(() -> lastContinuation(stored, call.number()));
            calls.add(new UsualCall(call.number(), name, committedBy, mayWrite, call.background()));
        }
        return calls;
    }

    /** Earlier releases stored only whether a call continues the transaction of the one before it. */
    private static int lastContinuation(List<Evidence.UsualCall> calls, int number) {
        return calls.stream()
                .filter(later ->
                        later.number() > number && !CallName.parse(later.name()).commitsOffsets())
                .takeWhile(Evidence.UsualCall::continuesTransaction)
                .mapToInt(Evidence.UsualCall::number)
                .max()
                .orElse(number);
    }

    boolean needsCommit() {
        return committedBy != number && !name.goesToKafka();
    }

    @Override
    public String toString() {
        return "call " + number;
    }
}
