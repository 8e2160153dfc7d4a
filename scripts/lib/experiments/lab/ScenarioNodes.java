package scripts.lib.experiments.lab;

import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.cluster.runtime.ClusterWatch;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.core.cli.Cli;
import scripts.lib.experiments.scenario.ScenarioAction;
import scripts.lib.faults.node.Faults;

/** Resolves a scenario's targets to nodes, and keeps the names that the scenario has given to nodes. */
final class ScenarioNodes {
    private final ExperimentCluster cluster;
    private final LabJournal journal;
    private final ClusterWatch watch;
    private final Faults faults;
    private final UnaryOperator<String> targetForKillNode;
    private final Map<String, List<Integer>> idsByName = new HashMap<>();

    /** @param targetForKillNode rewrites a target that isn't a name into the form that kill-node accepts */
    ScenarioNodes(
            ExperimentCluster cluster,
            LabJournal journal,
            ClusterWatch watch,
            Faults faults,
            UnaryOperator<String> targetForKillNode) {
        this.cluster = cluster;
        this.journal = journal;
        this.watch = watch;
        this.faults = faults;
        this.targetForKillNode = targetForKillNode;
    }

    /** Returns a live view of the names. */
    Map<String, List<Integer>> idsByName() {
        return Collections.unmodifiableMap(idsByName);
    }

    /** Names the nodes that an action has affected, if the action has an "as" clause. */
    void remember(ScenarioAction action, List<Integer> ids) {
        if (action.name() != null) {
            idsByName.put(action.name(), ids);
        }
    }

    /** Runs a "name" action. */
    void name(ScenarioAction naming) throws Exception {
        idsByName.remove(naming.name());
        int id = naming.target().equals(ScenarioAction.ANOTHER)
                ? firstUnnamedBroker()
                : ids(naming.target()).get(0);

        remember(naming, List.of(id));
        journal.say("done.name", naming.name(), id);
    }

    private int firstUnnamedBroker() {
        return cluster.roles().brokers().stream()
                .filter(id -> idsByName.values().stream().noneMatch(ids -> ids.contains(id)))
                .min(Comparator.naturalOrder())
                .orElseThrow(() -> new Cli.Exit(Cli.USAGE, journal.text("scenario.all-named")));
    }

    /** Returns the target for kill-node, which knows neither the scenario's names nor "follower:". */
    String killTarget(String target) throws Exception {
        if (idsByName.containsKey(target)) {
            return "" + idsByName.get(target).get(0);
        }
        if (!target.startsWith("follower:")) {
            return targetForKillNode.apply(target);
        }

        String partition = ScenarioTexts.roleArgument(target);
        int dash = partition.lastIndexOf('-');
        int number = Integer.parseInt(partition.substring(dash + 1));
        return "" + faults.followerOf(new TopicPartition(partition.substring(0, dash), number));
    }

    /** Returns the IDs of a target's nodes, for the actions that don't call kill-node. */
    List<Integer> ids(String target) throws Exception {
        if (target.equals("controller")) {
            return List.of(watch.await("controller", snapshot -> snapshot.controller() >= 0)
                    .controller());
        }
        if (target.equals("all")) {
            return faults.broken();
        }
        if (idsByName.containsKey(target)) {
            return idsByName.get(target);
        }

        String node = killTarget(target).replace("kafka", "");
        return List.of(node.matches("\\d+") ? Integer.parseInt(node) : faults.idOf(node));
    }
}
