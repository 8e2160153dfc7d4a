package scripts.crashtest.run;

import java.util.Optional;
import java.util.function.BooleanSupplier;

/** The program that a simulated instance runs. */
interface ServiceLogic {
    void start();

    void tick(long nowMs, BooleanSupplier isAlive);

    void onSigterm();

    /** Returns the state that the supervisor reports, once the process needs a restart. */
    Optional<String> ending();

    int joins();

    default void onInjectedFault() {}

    /** A rebalance is about to take the partitions from a working instance. */
    default void onRevoke() {}

    /** Returns true if the current process has skipped this offset at its start. */
    default boolean hasStartedAfter(int partition, long offset) {
        return false;
    }
}
