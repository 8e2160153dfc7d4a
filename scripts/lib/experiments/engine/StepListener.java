package scripts.lib.experiments.engine;

import scripts.lib.experiments.scenario.ScenarioAction;
import scripts.lib.faults.model.Injection;

/** The capability of a workload that follows the faults of a scenario. */
public interface StepListener {
    /** Is called before each fault's step begins. Returns false to skip a fault that doesn't apply. */
    default boolean prepareFault(ScenarioAction action, String title) throws Exception {
        return true;
    }

    default void onFault(Injection injection) {}

    /** Is called after the scenario's last step, before any remaining faults are reverted. */
    default void onLastStep() throws Exception {}
}
