package scripts.crashtest.faults.kafka;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import scripts.crashtest.checks.Judgement.FamilyChecks;
import scripts.crashtest.faults.AppTraits;
import scripts.crashtest.faults.Family;
import scripts.crashtest.faults.Injector;
import scripts.crashtest.faults.Stage;
import scripts.crashtest.faults.Step;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.History;
import scripts.lib.experiments.explore.FaultKind;
import scripts.lib.experiments.scenario.LabScenario;
import scripts.lib.experiments.scenario.ScenarioAction;
import scripts.lib.faults.model.AppFault;
import scripts.lib.faults.model.Fault;
import scripts.lib.faults.model.FaultCatalog;
import scripts.lib.faults.model.RequestFault;

/** The lab's faults on nodes, links and requests. */
public final class KafkaFaults implements Family {
    @Override
    public List<Fault> faults() {
        return FaultCatalog.all().stream()
                .filter(fault -> !(fault instanceof AppFault))
                .toList();
    }

    @Override
    public Entry.FaultTarget targetOf(ScenarioAction action) {
        return action.isWireFault() ? Entry.FaultTarget.REQUESTS : Entry.FaultTarget.CLUSTER;
    }

    @Override
    public List<String> describeOmitted(History history) {
        return history.hasFaultOn(Entry.FaultTarget.CLUSTER) ? List.of() : List.of("the failure of a Kafka node");
    }

    @Override
    public List<Step> steps(Scope scope, AppTraits app) {
        List<Step> steps = new ArrayList<>();
        if (!app.plan().input().isHttp()) {
            steps.add(Step.of("drop commit after it is written once").titled("Lost commit response"));
        }

        String topicClause = app.writtenOutput().map(" topic "::concat).orElse("");
        steps.add(Step.of("refuse produce" + topicClause + " with INVALID_RECORD once")
                .titled("Rejected write"));

        // The isolated leader keeps acknowledging writes after its replacement has been elected.
        if (app.writesWithoutAllAcks()) {
            steps.add(Step.of(
                            "cut " + AppFault.WRITTEN_LEADER + " from others",
                            "await out-of-isr",
                            "wait 3s",
                            "heal",
                            "await in-sync")
                    .titled("Isolation of the output's leader")
                    .optionalIf(true));
        }

        app.writtenOutput()
                .or(() -> app.plan().topics().stream().findFirst())
                .ifPresent(
                        topic -> steps.add(failOver("leader:" + topic + "-0").titled("Death of a partition leader")));
        steps.add(failOver(KafkaInjector.COORDINATOR).titled("Death of the group coordinator"));
        return steps;
    }

    /**
     * The node restarts at once, but can't register before its old session has expired. By then, its leaders and
     * coordinators have moved. Only progress after that shows that the application has survived the failover.
     */
    private static Step failOver(String target) {
        return Step.of("kill " + target, "start all", "await in-sync", "await caught-up");
    }

    @Override
    public Map<String, Function<AppTraits, List<Step>>> scenarios() {
        return Map.of(LabScenario.FAILOVER, KafkaFaults::drill);
    }

    /** Returns the lab's drill, aimed at the application. A fault may be skipped, so its node gets no name. */
    private static List<Step> drill(AppTraits app) {
        String leader = app.plan().input().topicNames().stream()
                .findFirst()
                .or(app::writtenOutput)
                .map(topic -> "leader:" + topic + "-0")
                .orElse(AppFault.WRITTEN_LEADER);
        String text = LabScenario.builtInText(LabScenario.FAILOVER)
                .replaceAll("leader:\\S+", leader)
                .replaceAll("coordinator:\\S+", KafkaInjector.COORDINATOR)
                .replace(" as victim", "")
                .replace("start victim", "start all");
        return Stream.of(text.strip().split("\\r?\\n\\r?\\n"))
                .skip(1)
                .map(paragraph -> Step.of(paragraph.lines().toArray(String[]::new)))
                .toList();
    }

    @Override
    public FamilyChecks checks() {
        return FamilyChecks.of(new NodeFailureCheck());
    }

    @Override
    public List<FaultKind> randomFaults(RandomScope scope) {
        List<FaultKind> kinds = new ArrayList<>();
        if (scope.writesToKafka()) {
            kinds.add(FaultKind.of("reject-write", RequestFault.REFUSE, "produce with INVALID_RECORD once", 4));
            kinds.add(FaultKind.of(
                    "block-writes", RequestFault.REFUSE, "produce with NOT_ENOUGH_REPLICAS for %3$dms", 3));
            kinds.add(FaultKind.of("lose-write-response", RequestFault.DROP, "produce after it is written once", 3));
        }
        kinds.add(FaultKind.of("lose-commit-response", RequestFault.DROP, "commit after it is written once", 3));
        kinds.add(FaultKind.of("slow-commits", RequestFault.DELAY, "commit by 500ms for %3$dms", 3));
        return kinds;
    }

    @Override
    public Injector join(Stage stage) {
        return new KafkaInjector(stage);
    }
}
