package scripts.crashtest.faults;

import java.util.Optional;
import scripts.lib.experiments.scenario.ScenarioAction;

/** A family's part in one run. The engine also searches it for the capabilities that a fault asks for. */
public interface Injector {

    /** Returns why one of the family's faults must be skipped, in a clause that can follow "because". */
    Optional<String> whyInapplicable(ScenarioAction action, AppTraits app);

    /** Is called just before one of the family's faults, while the input is flowing. */
    default void aim(ScenarioAction action) throws Exception {}

    /** Is called after any fault has been injected. */
    default void onInjected() {}

    /** Returns true while a fault lasts that the engine doesn't track. This must be thread-safe. */
    default boolean isLasting() {
        return false;
    }

    /** Waits until the faults that end by themselves have done so. */
    default void awaitEffects() throws Exception {}

    default void onPeriodEnd() {}

    /** Ends the faults that would last for ever. */
    default void stop() {}
}
