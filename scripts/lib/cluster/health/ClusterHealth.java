package scripts.lib.cluster.health;

import java.util.*;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.lib.core.cli.Cli;

/**
 * What was seen of a cluster, and what follows from it.
 *
 * @param brokers all that are registered, by id
 * @param notShown what the principal may not see, a sentence each
 */
public record ClusterHealth(
        QuorumHealth quorum,
        List<Integer> brokers,
        List<NodeProblem> nodeFaults,
        List<PartitionReplicas> partitions,
        List<String> notShown) {
    /** Returns the brokers whose replicas are gone. */
    Set<Integer> dead() {
        return NodeProblem.deadBrokers(nodeFaults);
    }

    /** Returns the ids of all brokers and voters that are known. */
    Set<Integer> nodes() {
        Set<Integer> nodes = nodes(nodeFaults.stream());
        nodes.addAll(brokers);
        nodes.addAll(quorum.voters());
        return nodes;
    }

    private static Set<Integer> nodes(Stream<NodeProblem> faults) {
        return faults.map(NodeProblem::node).collect(Collectors.toCollection(TreeSet::new));
    }

    long topics() {
        return partitions.stream()
                .map(each -> each.partition().topic())
                .distinct()
                .count();
    }

    /** Returns the partitions that are not healthy, the worst first. */
    List<PartitionProblem> partitionFaults() {
        Set<Integer> dead = dead();
        Set<Integer> withoutDisk =
                nodes(nodeFaults.stream().filter(fault -> fault.kind().isOfDisk()));
        List<PartitionProblem> faults = new ArrayList<>();
        for (PartitionReplicas each : partitions) {
            PartitionState state = each.state(dead, !quorum.isLost());
            if (state == PartitionState.HEALTHY) {
                continue;
            }
            String help = help(each, state, dead, withoutDisk);
            faults.add(new PartitionProblem(each, state, each.inSync(dead), each.missing(dead), help));
        }
        faults.sort(Comparator.comparing(PartitionProblem::state)
                .thenComparing(PartitionProblem::topic)
                .thenComparing(PartitionProblem::number));
        return faults;
    }

    private String help(
            PartitionReplicas partition, PartitionState state, Set<Integer> dead, Set<Integer> withoutDisk) {
        boolean isLed = state != PartitionState.NO_LEADER;
        List<Integer> wanted = isLed || partition.eligible().isEmpty() ? partition.missing(dead) : partition.eligible();
        List<Integer> down = wanted.stream().filter(dead::contains).toList();
        if (!down.isEmpty()) {
            return (areGone(down) ? "start node " : "bring back node ") + commas(down);
        }
        if (quorum.isLost()) {
            return "start a voter";
        }
        List<Integer> broken = wanted.stream().filter(withoutDisk::contains).toList();
        if (!broken.isEmpty()) {
            return "see to the disk of node " + commas(broken);
        }
        // From here, a replica that catches up looks like one that does not reach its leader.
        return isLed
                ? "wait for node " + commas(wanted) + ", or check its link to the leader"
                : "wait for the election";
    }

    private boolean areGone(List<Integer> brokers) {
        return nodes(nodeFaults.stream().filter(fault -> fault.kind() == NodeProblem.Kind.DEAD_BROKER))
                .containsAll(brokers);
    }

    static String commas(Collection<Integer> ids) {
        return ids.isEmpty() ? "none" : ids.stream().map(String::valueOf).collect(Collectors.joining(","));
    }

    /** Returns whether anything is wrong, as far as the principal may see it. */
    boolean isWrong() {
        return quorum.isLost() || !nodeFaults.isEmpty() || !partitionFaults().isEmpty();
    }

    public int exitCode() {
        if (quorum.isLost()) {
            return Cli.NO_CONTROLLER;
        }
        if (isWrong()) {
            return Cli.MISSED;
        }
        return notShown.isEmpty() ? Cli.OK : Cli.INCOMPLETE;
    }
}
