package scripts.crashtest.app;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import scripts.crashtest.calls.Hook;

/** Says when the application may stall or exit without being blamed. This class is thread-safe. */
public final class StallExcuses {
    private final List<BooleanSupplier> impairments = new CopyOnWriteArrayList<>();
    private final List<BooleanSupplier> doubts = new CopyOnWriteArrayList<>();
    private final List<Object> suspensions = new CopyOnWriteArrayList<>();

    /** Lets the application stall or exit whenever the condition holds. */
    public Hook excuseWhile(BooleanSupplier condition) {
        return Hook.add(impairments, condition);
    }

    /** Whenever the condition holds, a stall proves nothing. A dead consumer is still restarted. */
    public Hook doubtWhile(BooleanSupplier condition) {
        return Hook.add(doubts, condition);
    }

    public boolean isImpaired() {
        return impairments.stream().anyMatch(BooleanSupplier::getAsBoolean);
    }

    public boolean isFaultToBlame() {
        return isImpaired() || doubts.stream().anyMatch(BooleanSupplier::getAsBoolean);
    }

    /** Keeps --max-stall from counting the time until the hook is closed. */
    public Hook suspendLimit() {
        return Hook.add(suspensions, new Object());
    }

    public boolean isLimitSuspended() {
        return !suspensions.isEmpty() || isFaultToBlame();
    }
}
