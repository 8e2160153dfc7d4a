package scripts.crashtest.faults;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import scripts.crashtest.app.RunPlan;
import scripts.crashtest.checks.Judgement.FamilyChecks;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.History;
import scripts.lib.experiments.explore.FaultKind;
import scripts.lib.experiments.scenario.ScenarioAction;
import scripts.lib.faults.model.Fault;

/**
 * A family of faults, with everything that crash-test needs to know about it. A family has no state. Its exemptions
 * from the general checks come from its entries, and its section of the report is one of its checks' findings.
 */
public interface Family {
    /** Says how many of a family's steps a built-in scenario wants. */
    enum Scope {
        DEFAULT,
        ALL
    }

    /**
     * @param canScale false if the application may not support a further instance
     */
    record RandomScope(boolean writesToKafka, boolean canScale, List<String> dependencies) {}

    /** Returns the faults that a scenario can name. */
    List<? extends Fault> faults();

    default Entry.FaultTarget targetOf(ScenarioAction action) {
        return Entry.FaultTarget.APP;
    }

    /** Returns why a step doesn't fit the options. This is checked before anything starts. */
    default Optional<String> findError(ScenarioAction action, RunPlan plan) {
        return Optional.empty();
    }

    /** Returns the family's own scenarios by name. One throws {@link Cli.Exit} if the options leave it nothing. */
    default Map<String, Function<AppTraits, List<Step>>> scenarios() {
        return Map.of();
    }

    List<Step> steps(Scope scope, AppTraits app);

    /** Names the family's important faults that a run has left out, for a list under "Not tested". */
    List<String> describeOmitted(History history);

    /** Returns the faults for --explore. Their order and their weights determine the schedules of a seed. */
    default List<FaultKind> randomFaults(RandomScope scope) {
        return List.of();
    }

    /** Is called before the application starts. */
    default Injector join(Stage stage) {
        return (action, app) -> Optional.empty();
    }

    /** Returns the family's own kinds of history entries. */
    default List<Class<? extends Entry>> entries() {
        return List.of();
    }

    default FamilyChecks checks() {
        return FamilyChecks.of();
    }
}
