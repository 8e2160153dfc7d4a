package scripts.crashtest.faults.downtime;

import java.util.List;
import java.util.Optional;
import scripts.crashtest.faults.AppTraits;
import scripts.crashtest.faults.Family;
import scripts.crashtest.faults.Injector;
import scripts.crashtest.faults.Stage;
import scripts.crashtest.faults.StageFault;
import scripts.crashtest.faults.Step;
import scripts.crashtest.history.History;

/** The steps "feed backlog", "add partitions" and "feed transactions". */
public final class Downtimes implements Family {
    private static final StageFault BACKLOG =
            new StageFault("feed backlog", "Backlog during a downtime", Downtime::buildBacklog);
    private static final StageFault PARTITIONS = new StageFault(
            "add partitions", "New partitions", line -> line.peek().startsWith("partition"), Downtime::addPartitions);
    private static final StageFault GAPS =
            new StageFault("feed transactions", "Offset gaps from transactions", Downtime::feedTransactions);

    @Override
    public List<StageFault> faults() {
        return List.of(BACKLOG, PARTITIONS, GAPS);
    }

    @Override
    public List<String> describeOmitted(History history) {
        return history.hasFault(BACKLOG.name, PARTITIONS.name, GAPS.name) || history.hasHttpInput()
                ? List.of()
                : List.of("a backlog", "new partitions", "offset gaps");
    }

    @Override
    public List<Step> steps(Scope scope, AppTraits app) {
        return scope == Scope.ALL
                ? List.of(
                        Step.of(BACKLOG.step),
                        Step.of(PARTITIONS.step),
                        Step.of(GAPS.step).optionalIf(true))
                : List.of();
    }

    @Override
    public Injector join(Stage stage) {
        return (action, app) -> {
            if (app.plan().input().isHttp()) {
                return Optional.of(AppTraits.NO_INPUT_TOPIC);
            }
            if (action.fault().equals(Optional.of(GAPS)) && !stage.progress.output.tracksIds()) {
                return Optional.of("a run without faults wouldn't have the same offsets");
            }
            return action.fault().equals(Optional.of(PARTITIONS))
                    ? Downtime.whyPartitionsAreFixed(stage)
                    : Optional.empty();
        };
    }
}
