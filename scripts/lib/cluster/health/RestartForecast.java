package scripts.lib.cluster.health;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import scripts.lib.core.cli.Cli;

/**
 * Predicts the impact of restarting a node, using the same rules as kill-node. The forecast also counts the node's
 * partitions that are already unwritable, because their recovery would have to wait for the node.
 *
 * @param isDown whether the node is already down
 * @param unwritable the partitions that would reject writes with acks=all during the restart
 */
public record RestartForecast(int node, boolean isDown, ClusterHealth health, List<PartitionReplicas> unwritable) {
    private static final int MAX_LISTED_TOPICS = 8;

    /** @throws Cli.Exit if the cluster doesn't have the node */
    public static RestartForecast of(ClusterHealth health, int node) {
        if (!health.nodes().contains(node)) {
            String knownNodes = HealthText.joinIds(health.nodes());
            throw new Cli.Exit(Cli.USAGE, "There is no node " + node + "; there are " + knownNodes + ".");
        }

        QuorumHealth quorum = health.quorum();
        if (health.downBrokers().contains(node) || quorum.absentVoters().contains(node)) {
            return new RestartForecast(node, true, health, List.of());
        }

        Set<Integer> downDuringRestart = new TreeSet<>(health.downBrokers());
        downDuringRestart.add(node);
        boolean canElectLeader = quorum.holdsWithout(node);
        List<PartitionReplicas> unwritable = health.partitions().stream()
                .filter(partition -> partition.replicas().contains(node))
                .filter(partition ->
                        !partition.state(downDuringRestart, canElectLeader).isWritable())
                .toList();
        return new RestartForecast(node, false, health, unwritable);
    }

    boolean quorumHolds() {
        return health.quorum().holdsWithout(node);
    }

    boolean isHarmless() {
        return unwritable.isEmpty() && quorumHolds();
    }

    /** Counts the unwritable partitions of each topic. The topic with the highest count comes first. */
    Map<String, Long> unwritableCountsByTopic() {
        Map<String, Long> counts = unwritable.stream()
                .collect(Collectors.groupingBy(PartitionReplicas::topic, TreeMap::new, Collectors.counting()));

        Map<String, Long> sorted = new LinkedHashMap<>();
        counts.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .forEach(topic -> sorted.put(topic.getKey(), topic.getValue()));
        return sorted;
    }

    public int exitCode() {
        if (isDown) {
            return Cli.OK;
        }
        if (health.quorum().isLost() || !isHarmless()) {
            return Cli.REFUSED;
        }
        return health.isFullyVisible() ? Cli.OK : Cli.INCOMPLETE;
    }

    /** Explains in one sentence why the restart is safe or unsafe. */
    String describe() {
        QuorumHealth quorum = health.quorum();
        if (isDown) {
            boolean isNeededForQuorum = quorum.isLost() && quorum.absentVoters().contains(node);
            String reason = isNeededForQuorum ? "the quorum needs it." : "nothing more stops.";
            return "Yes, start node " + node + ": it is down, and " + reason;
        }
        if (quorum.isLost()) {
            return "No, restart no node that is alive: without a quorum, it does not come back.";
        }
        return recommendation() + ": while node " + node + " restarts, " + describeImpact() + ".";
    }

    private String recommendation() {
        if (!isHarmless()) {
            return "No";
        }
        return health.isFullyVisible() ? "Yes" : "As far as is shown, yes";
    }

    /** Describes the impact on writes and on the quorum. If the quorum would be lost, that comes first. */
    private String describeImpact() {
        String writes = unwritable.isEmpty()
                ? "writes with acks=all go on"
                : "writes with acks=all stop in " + describeUnwritable();
        if (!health.quorum().isKnown()) {
            return writes;
        }

        return quorumHolds()
                ? writes + "; the quorum holds" + describeRemainingVoters()
                : "the quorum is lost" + describeRemainingVoters() + "; " + writes;
    }

    private String describeRemainingVoters() {
        QuorumHealth quorum = health.quorum();
        long remaining = quorum.liveVoters().stream().filter(id -> id != node).count();
        return " (" + remaining + " of " + quorum.voters().size() + " voters left)";
    }

    private String describeUnwritable() {
        Map<String, Long> counts = unwritableCountsByTopic();
        String listed = counts.entrySet().stream()
                .limit(MAX_LISTED_TOPICS)
                .map(topic -> Cli.printable(topic.getKey()) + " (" + topic.getValue() + ")")
                .collect(Collectors.joining(", "));

        int omittedCount = counts.size() - MAX_LISTED_TOPICS;
        String omitted = omittedCount > 0 ? " and " + HealthText.count(omittedCount, "more topic") : "";
        return HealthText.count(unwritable.size(), "partition") + ": " + listed + omitted;
    }
}
