package scripts.crashtest.faults.eachcall;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import scripts.crashtest.app.RunPlan;
import scripts.crashtest.calls.CallName;
import scripts.crashtest.checks.Judgement.FamilyChecks;
import scripts.crashtest.faults.AppTraits;
import scripts.crashtest.faults.Family;
import scripts.crashtest.faults.Injector;
import scripts.crashtest.faults.Stage;
import scripts.crashtest.faults.StageFault;
import scripts.crashtest.faults.Step;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.EnumWords;
import scripts.crashtest.history.History;
import scripts.crashtest.report.Section;
import scripts.lib.core.events.Event;
import scripts.lib.experiments.explore.FaultKind;
import scripts.lib.experiments.scenario.ScenarioAction;
import scripts.lib.faults.model.Fault;
import scripts.lib.faults.model.Typos;

/** The faults at the calls for one record. */
public final class CallFaults implements Family {
    /** A step needs this many records of an input file besides its period's share. */
    public static final int RESERVED_RECORDS = TableRun.RESERVED_RECORDS;

    private static final Selection CRASHES = new Selection(List.of(CallFault.CRASH), Selection.EACH_CALL, true);
    private static final StageFault CRASH_POINTS = new StageFault(
            "crash app at each call",
            "Crash before each call",
            line -> line.hasRemaining("at") || line.hasRemaining("each"),
            stage -> new TableRun(stage, CRASHES).run());

    @Override
    public List<Fault> faults() {
        return List.of(CallStep.INSTANCE, CRASH_POINTS);
    }

    private static Selection selectionOf(ScenarioAction action) {
        return action.isFaultOf(CallStep.class) ? CallStep.selectionOf(action.request()) : CRASHES;
    }

    @Override
    public Optional<String> findError(ScenarioAction action, RunPlan plan) {
        List<String> targets = new ArrayList<>(plan.servers().faultTargets());
        targets.add(CallName.KAFKA);
        String[] name = selectionOf(action).call().split(": ", 2);
        return name.length == 1 || targets.contains(name[0])
                ? Optional.empty()
                : Optional.of("'" + name[0] + "' is neither Kafka nor a dependency." + Typos.suggest(name[0], targets));
    }

    @Override
    public Map<String, Function<AppTraits, List<Step>>> scenarios() {
        return Map.of(
                "calls", app -> steps(Scope.ALL, app), "crash-points", app -> List.of(Step.of(CRASH_POINTS.step)));
    }

    @Override
    public List<Step> steps(Scope scope, AppTraits app) {
        boolean hasOtherCalls = app.plan().input().isHttp()
                || !app.plan().servers().dependencies().isEmpty();
        return scope == Scope.ALL || hasOtherCalls ? List.of(Step.of(CallStep.WHOLE_TABLE)) : List.of();
    }

    @Override
    public List<String> describeOmitted(History history) {
        return history.all(PlannedTable.class).stream().anyMatch(PlannedTable::whole)
                ? List.of()
                : List.of("every fault at each call");
    }

    @Override
    public List<FaultKind> randomFaults(RandomScope scope) {
        return Stream.of(CallFault.values())
                .filter(fault -> scope.canScale() || !fault.movesPartitions())
                .filter(fault -> !scope.dependencies().isEmpty() || fault != CallFault.OVERTAKEN)
                .map(fault -> FaultKind.of(
                        EnumWords.of(fault) + "-at-each-call",
                        CallStep.INSTANCE,
                        EnumWords.of(fault) + " at " + Selection.EACH_CALL,
                        2))
                .toList();
    }

    /** A single column that can't apply is skipped like any other fault. */
    @Override
    public Injector join(Stage stage) {
        return (action, app) -> {
            List<Optional<Gap>> obstacles = selectionOf(action).faults().stream()
                    .map(fault -> TableRun.findColumnObstacle(stage, fault))
                    .toList();
            return obstacles.contains(Optional.empty())
                    ? Optional.empty()
                    : obstacles.get(0).map(Gap::asClause);
        };
    }

    @Override
    public List<Class<? extends Entry>> entries() {
        return List.of(PlannedTable.class, TestedPoint.class, TestedCell.class, PointLimit.class);
    }

    @Override
    public FamilyChecks checks() {
        return FamilyChecks.of(new TableCheck());
    }

    /** Reads the table from a stored verdict, for a run whose history is missing. */
    public static List<Section> readSections(Event verdict) {
        return CallTable.read(verdict);
    }
}
