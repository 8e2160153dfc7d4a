package scripts.crashtest.run;

import java.io.File;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import scripts.crashtest.app.InputPacing;
import scripts.crashtest.app.RunPlan;
import scripts.crashtest.faults.AppTraits;
import scripts.crashtest.faults.Family;
import scripts.crashtest.faults.Step;
import scripts.lib.core.cli.Cli;
import scripts.lib.experiments.scenario.LabScenario;
import scripts.lib.faults.model.Typos;

/** A scenario that --scenario accepts by name. Its steps depend on the application. */
record BuiltInScenario(String name, Function<AppTraits, List<Step>> allSteps) {
    static final BuiltInScenario DEFAULT = ofAllFamilies("default", Family.Scope.DEFAULT);
    static final BuiltInScenario NONE = new BuiltInScenario("none", app -> List.of());

    private static BuiltInScenario ofAllFamilies(String name, Family.Scope scope) {
        return new BuiltInScenario(name, app -> Families.collect(family -> family.steps(scope, app)));
    }

    private static List<BuiltInScenario> all() {
        List<BuiltInScenario> all = new ArrayList<>(List.of(DEFAULT));
        for (Family family : Families.ALL) {
            new TreeMap<>(family.scenarios()).forEach((name, steps) -> all.add(new BuiltInScenario(name, steps)));
        }
        all.add(ofAllFamilies("all", Family.Scope.ALL));
        all.add(NONE);
        return all;
    }

    /**
     * Returns nothing if the option names a file, which takes precedence.
     *
     * @param option the value of --scenario, or null
     */
    static Optional<BuiltInScenario> of(String option) {
        if (option == null) {
            return Optional.of(DEFAULT);
        }

        Optional<BuiltInScenario> named =
                all().stream().filter(scenario -> scenario.name.equals(option)).findFirst();
        File file = new File(option);
        if (named.isEmpty() && !file.exists() && option.matches("[\\w-]+")) {
            List<String> names = all().stream().map(BuiltInScenario::name).toList();
            throw new Cli.Exit(
                    Cli.USAGE,
                    "'" + option + "' is neither a file nor a built-in scenario." + Typos.suggest(option, names)
                            + " The built-in scenarios are " + String.join(", ", names) + ".");
        }
        return named.filter(scenario -> !file.exists() || file.isDirectory());
    }

    boolean isDrill() {
        return name.equals(LabScenario.FAILOVER);
    }

    /** Returns the most steps that the application can get, whatever its traffic turns out to be. */
    List<Step> possibleSteps(RunPlan plan) {
        return steps(AppTraits.possible(plan));
    }

    /** Leaves out optional steps, starting with the last one, as long as an input file is too small for them. */
    List<Step> steps(AppTraits app) {
        List<Step> steps = new ArrayList<>(allSteps.apply(app));

        int limit = app.plan().records().limit();
        for (int index = steps.size() - 1; index >= 0 && InputPacing.recordsFor(steps.size()) > limit; index--) {
            if (steps.get(index).isOptional()) {
                steps.remove(index);
            }
        }
        return steps;
    }

    /** Returns a warning if {@link #steps} leaves out any. */
    Optional<String> describeOmittedSteps(AppTraits app) {
        int all = allSteps.apply(app).size();
        int kept = steps(app).size();
        if (kept == all) {
            return Optional.empty();
        }
        return Optional.of("The input file has enough records for only " + kept + " of the scenario's " + all
                + " faults. All of them need at least " + InputPacing.recordsFor(all) + " records.");
    }
}
