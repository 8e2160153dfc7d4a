package scripts.crashtest.faults.dependencies;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import scripts.crashtest.app.RunPlan;
import scripts.crashtest.checks.Judgement.FamilyChecks;
import scripts.crashtest.faults.AppTraits;
import scripts.crashtest.faults.Family;
import scripts.crashtest.faults.Stage;
import scripts.crashtest.faults.Step;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.History;
import scripts.lib.core.cli.Cli;
import scripts.lib.experiments.explore.FaultKind;
import scripts.lib.experiments.scenario.ScenarioAction;
import scripts.lib.faults.model.Fault;
import scripts.lib.faults.model.Typos;

/** The faults on the servers that the application uses besides Kafka. */
public final class Dependencies implements Family {
    /** Without this wait, each fault would overlap the next. */
    private static final String RECOVERY = "await caught-up";

    @Override
    public List<Fault> faults() {
        return DependencyFault.ALL;
    }

    @Override
    public Entry.FaultTarget targetOf(ScenarioAction action) {
        return Entry.FaultTarget.DEPENDENCY;
    }

    @Override
    public Optional<String> findError(ScenarioAction action, RunPlan plan) {
        List<String> names = plan.servers().faultTargets();
        return names.contains(action.target())
                ? Optional.empty()
                : Optional.of("'" + action.target() + "' isn't a dependency." + Typos.suggest(action.target(), names)
                        + " Declare it with --dependency " + action.target() + "=HOST:PORT.");
    }

    @Override
    public Map<String, Function<AppTraits, List<Step>>> scenarios() {
        return Map.of("dependencies", this::ownScenario);
    }

    private List<Step> ownScenario(AppTraits app) {
        if (app.plan().servers().faultTargets().isEmpty()) {
            throw new Cli.Exit(
                    Cli.USAGE, "--scenario dependencies needs a dependency. Add --dependency NAME=HOST:PORT.");
        }
        return steps(Scope.ALL, app);
    }

    @Override
    public List<String> describeOmitted(History history) {
        boolean hasRun = history.hasFault(DependencyFault.HANG.name, DependencyFault.HANG_ONCE.name);
        return hasRun || !history.has(DependencyUse.class) ? List.of() : List.of("a dependency that hangs");
    }

    @Override
    public List<Step> steps(Scope scope, AppTraits app) {
        RunPlan.Servers servers = app.plan().servers();
        List<Step> steps = new ArrayList<>();
        for (String name : servers.dependencies()) {
            steps.add(Step.of(DependencyFault.outageOf(name), RECOVERY));
            steps.add(Step.of("drop " + name + " responses", RECOVERY));
        }

        // Serializers keep the schemas that they have used, so only a new process notices an outage.
        if (app.usesRegistry()) {
            steps.add(Step.of(DependencyFault.outageOf(servers.registryProxy().orElseThrow()), "crash app", RECOVERY));
        }

        for (String name : scope == Scope.ALL ? servers.dependencies() : List.<String>of()) {
            steps.add(Step.of("reset " + name, RECOVERY));
            steps.add(Step.of("slow " + name + " by 200ms for 3s", RECOVERY));
            steps.add(Step.of("hang " + name + " for 3s", RECOVERY));
            steps.add(Step.of(DependencyFault.outageOf(name), "wait 1500ms", "crash app", RECOVERY));
            steps.add(Step.of("hang " + name + " once", RECOVERY).optionalIf(true));
            if (app.plan().instances() > 1 && !app.plan().input().isHttp()) {
                for (String change : List.of("add app", "remove app")) {
                    steps.add(Step.of("down " + name + " until rebalance", change, RECOVERY)
                            .optionalIf(true));
                }
            }
        }
        return steps;
    }

    @Override
    public List<FaultKind> randomFaults(RandomScope scope) {
        return Stream.of(
                        FaultKind.of("dependency-down", DependencyFault.DOWN, "%1$s for %3$dms", 6),
                        FaultKind.of("dependency-reset", DependencyFault.RESET, "%1$s", 3),
                        FaultKind.of("dependency-slow", DependencyFault.SLOW, "%1$s by 200ms for %3$dms", 2),
                        FaultKind.of("dependency-hang", DependencyFault.HANG, "%1$s for %3$dms", 3),
                        FaultKind.of("dependency-loses-responses", DependencyFault.DROP, "%1$s responses", 5))
                .filter(kind -> !scope.dependencies().isEmpty())
                .map(kind -> kind.onOneOf(scope.dependencies()))
                .toList();
    }

    /** Records which proxies the application has used for its first records. */
    public static void recordUse(Stage stage) {
        stage.plan.servers().dependencies().stream()
                .map(stage.calls::server)
                .forEach(server -> stage.record(new DependencyUse(server.name(), server.address(), server.isUsed())));
    }

    @Override
    public List<Class<? extends Entry>> entries() {
        return List.of(DependencyUse.class, HungCall.Blocked.class);
    }

    @Override
    public FamilyChecks checks() {
        return new FamilyChecks(
                List.of(new DependencyCheck()),
                List.of(HungCallCheck::check),
                List.of(ServerCoverage::listUndeclaredServers, ServerCoverage::listUntouchedServers));
    }
}
