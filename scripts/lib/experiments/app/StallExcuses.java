package scripts.lib.experiments.app;

import java.util.function.BooleanSupplier;

/** Says when the application may stall or exit without being blamed. This class is thread-safe. */
public final class StallExcuses {
    /** Returns true during a fault that may legitimately stall the application or make it exit. */
    public volatile BooleanSupplier isKafkaImpaired = () -> false;

    /** Returns true while a wire fault without a limit is active. A stall then proves nothing about the application. */
    public volatile BooleanSupplier hasEndlessFault = () -> false;

    /** Is false before the first fault, and while a fault acts on the application itself. */
    public volatile boolean isStallMeasured;

    /** Is true while the application may legitimately stop, because it has been fed a bad record. */
    public volatile boolean mayStop;

    boolean isFaultToBlame() {
        return isKafkaImpaired.getAsBoolean() || hasEndlessFault.getAsBoolean();
    }
}
