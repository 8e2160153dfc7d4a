package scripts.crashtest.faults.process;

import java.util.ArrayList;
import java.util.List;
import scripts.crashtest.checks.Judgement.FamilyChecks;
import scripts.crashtest.faults.AppTraits;
import scripts.crashtest.faults.Family;
import scripts.crashtest.faults.Injector;
import scripts.crashtest.faults.Stage;
import scripts.crashtest.faults.Step;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.History;
import scripts.lib.experiments.explore.FaultKind;
import scripts.lib.faults.model.AppChange;
import scripts.lib.faults.model.AppFault;

/** The faults on the application's processes. Their syntax is in {@link AppFault}, because the lab must reject it. */
public final class ProcessFaults implements Family {
    @Override
    public List<AppFault> faults() {
        return AppFault.ALL;
    }

    @Override
    public List<String> describeOmitted(History history) {
        return history.has(Entry.Crash.class) ? List.of() : List.of("a crash of the application");
    }

    @Override
    public List<Step> steps(Scope scope, AppTraits app) {
        List<Step> steps = new ArrayList<>(List.of(Step.of("crash app with writes held")));
        if (!app.plan().input().isHttp()) {
            steps.add(Step.of("crash app before commit"));
            steps.add(Step.of("crash app after commit"));
        }

        // Without commits, the two skipped crashes leave enough of a small input file for these.
        steps.add(Step.of("crash app while busy").optionalIf(app.commitsOffsets()));
        steps.add(Step.of("stop app"));
        steps.add(Step.of("pause app").titled("Pause beyond the group session"));
        if (app.plan().instances() > 1) {
            steps.add(Step.of("add app"));
            steps.add(Step.of("remove app"));
        }
        return steps;
    }

    @Override
    public List<FaultKind> randomFaults(RandomScope scope) {
        List<FaultKind> kinds = new ArrayList<>(List.of(random("crash-app", AppChange.Kind.CRASH, 3)));
        if (scope.writesToKafka()) {
            kinds.add(random("crash-with-writes-held", AppChange.Kind.CRASH_WITH_WRITES_HELD, 6));
        }
        kinds.add(random("crash-before-commit", AppChange.Kind.CRASH_BEFORE_COMMIT, 5));
        kinds.add(random("crash-after-commit", AppChange.Kind.CRASH_AFTER_COMMIT, 5));
        kinds.add(random("stop-app", AppChange.Kind.STOP, 3));
        kinds.add(random("pause-app", AppChange.Kind.PAUSE, 4));
        if (scope.canScale()) {
            kinds.add(random("add-app", AppChange.Kind.ADD, 6).revertedBy("remove app"));
        }
        return kinds;
    }

    private static FaultKind random(String name, AppChange.Kind kind, int weight) {
        return FaultKind.of(name, AppFault.of(kind), (AppFault.APP + " " + kind.aim).strip(), weight);
    }

    @Override
    public Injector join(Stage stage) {
        return new AppFaultRunner(stage);
    }

    @Override
    public List<Class<? extends Entry>> entries() {
        return List.of(WriteHold.class);
    }

    @Override
    public FamilyChecks checks() {
        return new FamilyChecks(List.of(), List.of(), List.of(WriteHoldCheck::check));
    }
}
