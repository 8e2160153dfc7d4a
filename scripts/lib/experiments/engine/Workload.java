package scripts.lib.experiments.engine;

import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.experiments.scenario.ScenarioAction;
import scripts.lib.experiments.workload.BuiltInGroup;
import scripts.lib.faults.model.AppChange;
import scripts.lib.faults.model.Injection;
import scripts.lib.faults.wire.WireFault;

/**
 * An application that uses the cluster during a scenario. The engine passes each scenario step to every workload, and a
 * workload ignores the steps that don't concern it.
 */
public interface Workload {
    /** Starts the application, and waits until it works. */
    void start() throws Exception;

    /** Stops the application before the checks. A failure ends the run. */
    default void stop() throws Exception {}

    /** Ends whatever still runs. It is called at the end of every run, even if {@link #start} wasn't. */
    void abort() throws Exception;

    /** Returns how many of the application's writes have been acknowledged. */
    default long acknowledged() {
        return 0;
    }

    /** Waits until every partition has accepted a write that was sent after the given {@link System#nanoTime}. */
    default void awaitWrites(long sentAfterNanos, LabJournal.Since since) throws Exception {}

    /** Waits until the application has committed the records that exist now. */
    default void awaitCaughtUp(LabJournal.Since since) throws Exception {}

    default void reportLongestStall() {}

    /** Returns the name by which a scenario refers to {@link #groupId}, as in "coordinator:lab". */
    default String groupAlias() {
        return "lab";
    }

    default Optional<String> groupId() {
        return Optional.empty();
    }

    /** Returns the partition to which the application wrote last. */
    default Optional<TopicPartition> writtenPartition() {
        return Optional.empty();
    }

    /** Returns the group whose members a scenario can add, stop, kill and pause. */
    default Optional<BuiltInGroup> members() {
        return Optional.empty();
    }

    /** Wire faults go only to the last workload that accepts them. */
    default boolean acceptsWireFaults() {
        return false;
    }

    default void injectWireFault(WireFault fault) throws Exception {}

    default void awaitLateRequest() throws Exception {}

    /** @param operation "commit", "abort", or "write" followed by a partition */
    default void runTransaction(String operation) throws Exception {}

    /** Is called before each fault's step begins. Returns false to skip a fault that doesn't apply. */
    default boolean prepareFault(ScenarioAction action, String title) throws Exception {
        return true;
    }

    default void changeApp(AppChange request) throws Exception {}

    default void onFault(Injection injection) {}

    /** Is called after the scenario's last step, before any remaining faults are reverted. */
    default void onLastStep() {}
}
