package scripts.lib.experiments.matrix;

import static scripts.lib.experiments.scenario.Condition.CAUGHT_UP;
import static scripts.lib.experiments.scenario.Condition.NEW_LEADERS;
import static scripts.lib.experiments.scenario.Condition.NO_QUORUM;
import static scripts.lib.experiments.scenario.Condition.WRITES;
import static scripts.lib.experiments.scenario.ScenarioAction.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Node;
import scripts.lib.experiments.scenario.ScenarioAction;
import scripts.lib.faults.model.NetworkFault;
import scripts.lib.faults.model.ProcessFault;
import scripts.lib.steps.killnode.Selector;

/**
 * Generates the scenario of a cell. It injects the fault, awaits its effect, and keeps it for the requested time. The
 * engine then reverts the fault.
 */
final class MatrixScenario {
    private static final int REPLICAS = 3;

    private final MatrixRun.Plan plan;
    private final MatrixCell.Fault fault;
    private final MatrixLoad load;

    /** The consumer group, if the cell has one. */
    private final Optional<String> group;

    MatrixScenario(MatrixRun.Plan plan, MatrixLoad load, Optional<String> group) {
        this.plan = plan;
        this.load = load;
        this.group = group;
        fault = plan.cell().fault();
    }

    /** Returns the action that injects a fault into one node, or isolates the node. */
    static ScenarioAction onNode(MatrixCell.Fault fault, int node) {
        return ScenarioAction.inject(
                fault.kind, fault.kind instanceof NetworkFault ? node + " from others" : "" + node);
    }

    List<ScenarioAction> actions() throws Exception {
        List<ScenarioAction> actions = new ArrayList<>(injectAndAwait());
        if (group.isPresent()) {
            actions.add(await(CAUGHT_UP));
        }
        actions.add(ScenarioAction.waitFor(Duration.ofMillis(plan.holdMs())));
        return actions;
    }

    private List<ScenarioAction> injectAndAwait() throws Exception {
        return switch (fault) {
            case KILL_LEADER, STOP_LEADER, DISCONNECT_LEADER, POWER_OFF_LEADER -> List.of(onLeader(), awaitWrites());
            case PAUSE_LEADER -> List.of(onLeader(), await(NEW_LEADERS));
            case ISOLATE_LEADER -> List.of(onLeader(), await(NEW_LEADERS), awaitWrites());
            case KILL_CONTROLLER -> List.of(on("controller"), awaitWrites());
            case TWO_OF_THREE -> List.of(on("controller"), on("random"), await(NO_QUORUM));
            case POWER_OFF_ALL -> List.of(on("all"));
            case POWER_OFF_LAST -> powerOffLastReplica();
            case KILL_COORDINATOR -> List.of(on("coordinator:" + group.orElseThrow()), awaitWrites());
            case KILL_MEMBER, PAUSE_MEMBER -> List.of(on(null), awaitWrites());
            case LOSE_ANSWERS -> throw new IllegalStateException(fault + " applies only to a list of programs");
        };
    }

    /** With acks=0, only the high watermark shows a write, and it doesn't advance below the min ISR. */
    private ScenarioAction awaitWrites() {
        boolean areWritesHidden =
                group.isEmpty() && plan.cell().acks().equals("0") && plan.cell().minIsr() == REPLICAS;
        return await(areWritesHidden ? NEW_LEADERS : WRITES);
    }

    private ScenarioAction on(String target) {
        return ScenarioAction.inject(fault.kind, target);
    }

    /** If possible, the leader is neither the controller nor the coordinator, because that would be a second fault. */
    private ScenarioAction onLeader() throws Exception {
        Set<Integer> avoided = new HashSet<>(Set.of(load.controller()));
        if (group.isPresent()) {
            avoided.add(Selector.coordinator(load.admin, group.get()).id());
        }

        List<Integer> leaders = load.leaders(load.topic).stream().map(Node::id).toList();
        return onNode(
                fault,
                leaders.stream().filter(id -> !avoided.contains(id)).findFirst().orElse(leaders.get(0)));
    }

    /** The controller goes last, because the other nodes can leave the ISRs only while it is active. */
    private List<ScenarioAction> powerOffLastReplica() throws Exception {
        int last = load.controller();
        List<ScenarioAction> actions = new ArrayList<>();
        for (var node : load.admin.describeCluster().nodes().get()) {
            if (node.id() != last) {
                actions.add(ScenarioAction.inject(ProcessFault.STOP, node.idString()));
            }
        }
        actions.add(onNode(fault, last));
        return actions;
    }
}
