package scripts.lib.faults.model;

import java.util.Optional;
import java.util.function.BooleanSupplier;

/** A fault that lasts beyond its injection. */
public interface ActiveFault {
    /** Returns false once the fault has expired, or a later step has reverted it. This must be thread-safe. */
    boolean isActive();

    void revert() throws Exception;

    /** Returns true if the fault ends by itself, so that a workload can wait for that. */
    default boolean expires() {
        return false;
    }

    /** Returns why the fault had no effect, if it had none. */
    default Optional<String> miss() {
        return Optional.empty();
    }

    static ActiveFault of(BooleanSupplier isActive, FaultTask revert) {
        return new ActiveFault() {
            @Override
            public boolean isActive() {
                return isActive.getAsBoolean();
            }

            @Override
            public void revert() throws Exception {
                revert.run();
            }
        };
    }
}
