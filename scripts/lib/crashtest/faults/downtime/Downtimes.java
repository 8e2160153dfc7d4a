package scripts.lib.crashtest.faults.downtime;

import java.util.List;
import java.util.Optional;
import scripts.lib.crashtest.faults.AppTraits;
import scripts.lib.crashtest.faults.Family;
import scripts.lib.crashtest.faults.Injector;
import scripts.lib.crashtest.faults.Stage;
import scripts.lib.crashtest.faults.StageFault;
import scripts.lib.crashtest.faults.Step;
import scripts.lib.crashtest.history.Entry;
import scripts.lib.crashtest.history.History;
import scripts.lib.experiments.scenario.ScenarioAction;

/** The steps "feed backlog" and "add partitions". */
public final class Downtimes implements Family {
    private static final StageFault BACKLOG =
            new StageFault("feed backlog", "Backlog during a downtime", Downtime::buildBacklog);
    private static final StageFault PARTITIONS = new StageFault(
            "add partitions", "New partitions", line -> line.peek().startsWith("partition"), Downtime::addPartitions);

    @Override
    public List<StageFault> faults() {
        return List.of(BACKLOG, PARTITIONS);
    }

    @Override
    public Optional<String> describeUntested(History history) {
        boolean hasRun = history.all(Entry.Fault.class).stream()
                .anyMatch(fault ->
                        fault.title().equals(BACKLOG.title) || fault.title().equals(PARTITIONS.title));
        return hasRun || history.hasHttpInput()
                ? Optional.empty()
                : Optional.of("A backlog, and new partitions. Use --scenario all.");
    }

    @Override
    public List<Step> steps(Scope scope, AppTraits app) {
        return scope == Scope.ALL ? List.of(Step.of(BACKLOG.step), Step.of(PARTITIONS.step)) : List.of();
    }

    @Override
    public Injector join(Stage stage) {
        return new Injector() {
            @Override
            public Optional<String> whyInapplicable(ScenarioAction action, AppTraits app) {
                if (app.plan().input().isHttp()) {
                    return Optional.of(AppTraits.NO_INPUT_TOPIC);
                }
                return action.fault().equals(Optional.of(PARTITIONS))
                        ? Downtime.whyPartitionsAreFixed(stage)
                        : Optional.empty();
            }
        };
    }
}
