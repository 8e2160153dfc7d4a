package scripts.lib.experiments.engine;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.cluster.network.Link;
import scripts.lib.cluster.runtime.ClusterWatch;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.core.cli.Cli;
import scripts.lib.experiments.scenario.ScenarioAction;
import scripts.lib.faults.model.LinkTarget;
import scripts.lib.faults.node.Faults;

/** Resolves a scenario's targets to nodes and links, and keeps the names that the scenario has given to nodes. */
final class ScenarioNodes {
    private final ExperimentCluster cluster;
    private final LabJournal journal;
    private final ClusterWatch watch;
    private final Faults faults;
    private final List<Workload> workloads;
    private final Map<String, List<Integer>> idsByName = new HashMap<>();

    ScenarioNodes(Rig rig, List<Workload> workloads) {
        cluster = rig.cluster();
        journal = rig.journal();
        watch = rig.watch();
        faults = rig.faults();
        this.workloads = workloads;
    }

    /** Returns the text after a role's colon, such as "orders-0" for "leader:orders-0". */
    static String roleArgument(String target) {
        return target.substring(target.indexOf(':') + 1);
    }

    Optional<List<Integer>> named(String name) {
        return Optional.ofNullable(idsByName.get(name));
    }

    /** Converts a target to command arguments, by substituting the actual group ID and the IDs of named nodes. */
    String toArguments(String target) {
        // A scenario can't know the group's ID, which may depend on the application or on earlier runs.
        return Workload.with(OwnRoles.class, workloads).stream()
                .flatMap(workload -> workload.resolveRole(target).stream())
                .findFirst()
                .or(() -> named(target)
                        .map(ids -> ids.stream().map(String::valueOf).collect(Collectors.joining(" "))))
                .orElse(target);
    }

    /** Returns the links of a target that have a fault, or all such links if the target is null. */
    Set<Link> faultedLinks(String target) throws Exception {
        Set<Link> links = faults.links.faultedLinks();
        if (target != null) {
            LinkTarget link = LinkTarget.parse(target);
            links.retainAll(links(ids(link.node()).get(0), link));
        }
        return links;
    }

    Set<Link> links(int node, LinkTarget target) throws Exception {
        Collection<Integer> peers = switch (target.peer()) {
            case "others" -> cluster.roles().nodes();
            case "controllers" -> cluster.roles().voters();
            default -> List.of(ids(target.peer()).get(0));
        };

        Set<Link> links = Link.between(node, peers);
        if (target.isOneWay()) {
            links.removeIf(link -> link.from() != node);
        }
        if (links.isEmpty()) {
            throw new Cli.Exit(Cli.USAGE, journal.text("links.same", node));
        }
        return links;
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
            return toArguments(target);
        }

        String partition = roleArgument(target);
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
