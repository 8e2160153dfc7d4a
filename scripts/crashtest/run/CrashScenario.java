package scripts.crashtest.run;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import scripts.crashtest.app.InputPacing;
import scripts.crashtest.app.live.AppSetup;
import scripts.crashtest.faults.Step;
import scripts.crashtest.input.HttpInput;
import scripts.crashtest.options.InputOptions;
import scripts.lib.cluster.embedded.ClusterShape;
import scripts.lib.cluster.runtime.ClusterRoles;
import scripts.lib.cluster.runtime.ProcessCluster;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.experiments.drill.ShippedCluster;
import scripts.lib.experiments.scenario.LabScenario;
import scripts.lib.experiments.scenario.ScenarioAction;
import scripts.lib.experiments.scenario.ScenarioSettings;
import scripts.lib.experiments.scenario.ScenarioTargets;
import scripts.lib.faults.model.AppChange;
import scripts.lib.faults.model.AppFault;
import scripts.lib.faults.model.Fault;

/** The faults of a crash test: built-in ones, or those in the user's file. */
final class CrashScenario {
    private static final List<String> LAB_KEYWORDS = List.of("probe", "transaction");

    /** The drill shortens no timeout, and keeps the lab's rate even while the application stalls. */
    static final ScenarioSettings DRILL_SETTINGS = ScenarioSettings.of(Map.of("timeouts", "default", "rate", "50"));

    final LabScenario parsed;

    private final List<String> lines;
    private final boolean isBuiltIn;

    private CrashScenario(String name, List<String> lines, boolean isBuiltIn, Messages words, ClusterRoles roles) {
        this.lines = lines;
        this.isBuiltIn = isBuiltIn;
        parsed = isBuiltIn && lines.isEmpty()
                ? LabScenario.of(name, List.of())
                : LabScenario.draft(name, lines, words, roles, Families.FAULTS);
    }

    static CrashScenario of(BuiltInScenario name, List<Step> steps, Messages words) {
        String text =
                steps.stream().map(step -> String.join("\n", step.lines())).collect(Collectors.joining("\n\n"));
        String settings = name.isDrill() ? DRILL_SETTINGS.toText() + "\n" : "";
        CrashScenario scenario =
                new CrashScenario(name.name(), (settings + text).lines().toList(), true, words, ClusterRoles.CLASSIC);
        scenario.parsed.requireValid();
        return scenario;
    }

    /** Reads the user's file. The caller must call {@link #requireValid}. */
    static CrashScenario read(String file, ShippedCluster shipped, Messages words) {
        List<String> lines = LabScenario.readLines(file);
        CrashScenario classic = new CrashScenario(file, lines, false, words, ClusterRoles.CLASSIC);
        ClusterRoles roles = ProcessCluster.rolesOf(shipped.topology(classic.parsed.settings.clusterRequest(null))
                .toOptions()
                .make());

        CrashScenario scenario = new CrashScenario(file, lines, false, words, roles);
        scenario.parsed.checkNodes(roles);
        scenario.parsed.checkUnsupported(
                action -> action.affectsMembers() || action.changesCluster() || LAB_KEYWORDS.contains(action.keyword()),
                "Only 'lab' supports this step. See docs/reference/crash-test-faults.md for the steps of crash-test.");
        return scenario;
    }

    /** Reports all errors in the file, including steps that don't fit the options, and throws {@link Cli.Exit}. */
    void requireValid(AppSetup setup, ClusterShape cluster, Cli.Common common) {
        faults().forEach(action -> Families.of(action)
                .findError(action, setup.run())
                .ifPresent(problem -> parsed.errors.add(action, problem)));
        checkInstances(setup);
        ScenarioTargets.checkRacks(parsed, cluster);
        parsed.requireValid(common);

        if (!isBuiltIn && faultCount() == 0) {
            throw new Cli.Exit(Cli.USAGE, parsed.name + ": The scenario has no fault. Add a step such as 'crash app'.");
        }
    }

    boolean isDrill() {
        return isBuiltIn && parsed.name.equals(LabScenario.FAILOVER);
    }

    boolean pausesNodes() {
        return faults().anyMatch(action -> action.fault().orElseThrow().effect == Fault.Effect.UNRESPONSIVE);
    }

    int neededRecords() {
        return InputPacing.recordsFor(faultCount()) + reservedRecords();
    }

    int reservedRecords() {
        return faults().mapToInt(Families::reservedRecords).sum();
    }

    /** Returns the action directly before one of this scenario's. */
    Optional<ScenarioAction> before(ScenarioAction action) {
        // A repeat block can contain equal actions, so only the object itself identifies one.
        return IntStream.range(1, parsed.actions.size())
                .filter(index -> parsed.actions.get(index) == action)
                .mapToObj(index -> parsed.actions.get(index - 1))
                .findFirst();
    }

    /** Returns true if the scenario lets time pass between this fault and the next one. */
    boolean hasWaitAfter(ScenarioAction fault) {
        return parsed.actions.stream()
                .dropWhile(action -> action != fault)
                .skip(1)
                .takeWhile(action -> action.fault().isEmpty())
                .anyMatch(action -> action.keyword().equals("wait"));
    }

    int faultCount() {
        return (int) faults().count();
    }

    private Stream<ScenarioAction> faults() {
        return parsed.actions.stream().filter(action -> action.fault().isPresent());
    }

    /** After an impossible step, it isn't known which instances the user expects, so only the first is reported. */
    private void checkInstances(AppSetup setup) {
        SortedSet<Integer> running = IntStream.rangeClosed(1, setup.run().instances())
                .boxed()
                .collect(Collectors.toCollection(TreeSet::new));
        for (ScenarioAction action : parsed.actions) {
            if (action.fault().orElse(null) instanceof AppFault fault) {
                Optional<String> problem = follow(fault.kind, AppFault.instanceOf(action.target()), running, setup);
                if (problem.isPresent()) {
                    parsed.errors.add(action, problem.get());
                    return;
                }
            }
        }
    }

    /** Updates the running instances, and returns the problem if the fault is impossible. */
    private static Optional<String> follow(
            AppChange.Kind kind, OptionalInt instance, SortedSet<Integer> running, AppSetup setup) {
        if (instance.isPresent() && !running.contains(instance.getAsInt())) {
            return Optional.of("Instance " + instance.getAsInt()
                    + " isn't running here. Increase --instances, or use 'add app' first.");
        }
        if (kind == AppChange.Kind.ADD) {
            running.add(IntStream.iterate(1, running::contains, number -> number + 1)
                            .max()
                            .orElse(0)
                    + 1);
        } else if (kind == AppChange.Kind.REMOVE) {
            running.remove(instance.orElse(running.last()));
        }

        if (running.isEmpty()) {
            return Optional.of("This would remove the last instance. Use 'stop app' to restart it instead.");
        }
        if (running.size() > 1 && !setup.run().input().http().stream().allMatch(HttpInput::hasAddressForEachInstance)) {
            return Optional.of(InputOptions.NEEDS_PORT_FOR_EACH_INSTANCE);
        }
        return running.size() > 1 && setup.listenPort() != 0
                ? Optional.of("--listen works only with one instance, because each instance needs its own port.")
                : Optional.empty();
    }

    String text() {
        return String.join("\n", lines) + "\n";
    }

    /**
     * Returns a scenario that repeats the fault on a line. In a built-in scenario, each paragraph is independent. In
     * the user's own, a fault may depend on any earlier step.
     *
     * @param preciseStep repeats only the part of the fault that failed
     */
    String repeating(int lineNumber, Optional<String> preciseStep) {
        if (!isBuiltIn) {
            return text();
        }
        if (preciseStep.isPresent()) {
            return preciseStep.get() + "\n";
        }

        int start = lines.subList(0, lineNumber).lastIndexOf("") + 1;
        return lines.stream()
                .skip(start)
                .takeWhile(line -> !line.isEmpty())
                .collect(Collectors.joining("\n", isDrill() ? DRILL_SETTINGS.toText() : "", "\n"));
    }
}
