package scripts.lib.cluster.health;

import java.util.*;
import java.util.stream.Collectors;
import scripts.lib.core.cli.Cli;

/**
 * What stops while a node restarts, by the same rules as kill-node's impact. Partitions of that node which take no
 * writes already are among them: they would go on waiting for it.
 *
 * @param stops the partitions that take no writes with acks=all then
 */
public record RestartForecast(int node, boolean isDown, ClusterHealth health, List<PartitionReplicas> stops) {
    private static final int MOST_TOPICS = 8;

    /** Returns the forecast. Throws an Exit if there is no such node. */
    public static RestartForecast of(ClusterHealth health, int node) {
        if (!health.nodes().contains(node)) {
            throw new Cli.Exit(
                    Cli.USAGE,
                    "There is no node " + node + "; there are " + ClusterHealth.commas(health.nodes()) + ".");
        }
        QuorumHealth quorum = health.quorum();
        Set<Integer> dead = health.dead();
        boolean isDown = dead.contains(node) || quorum.dead().contains(node);
        Set<Integer> without = new TreeSet<>(dead);
        without.add(node);
        List<PartitionReplicas> stops = health.partitions().stream()
                .filter(partition -> !isDown && partition.replicas().contains(node))
                .filter(partition ->
                        !partition.state(without, quorum.holdsWithout(node)).isWritable())
                .toList();
        return new RestartForecast(node, isDown, health, stops);
    }

    boolean quorumHolds() {
        return health.quorum().holdsWithout(node);
    }

    boolean isHarmless() {
        return stops.isEmpty() && quorumHolds();
    }

    /** Returns how many partitions stop, by topic, the most first. */
    Map<String, Long> byTopic() {
        Map<String, Long> counts = stops.stream()
                .collect(Collectors.groupingBy(each -> each.partition().topic(), TreeMap::new, Collectors.counting()));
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
        return health.notShown().isEmpty() ? Cli.OK : Cli.INCOMPLETE;
    }

    String sentence() {
        if (isDown) {
            boolean isMissed =
                    health.quorum().dead().contains(node) && health.quorum().isLost();
            return "Yes, start node " + node + ": it is down, and "
                    + (isMissed ? "the quorum needs it." : "nothing more stops.");
        }
        if (health.quorum().isLost()) {
            return "No, restart no node that is alive: without a quorum, it does not come back.";
        }
        return (isHarmless() ? yes() : "No") + ": while node " + node + " restarts, " + clauses() + ".";
    }

    private String yes() {
        return health.notShown().isEmpty() ? "Yes" : "As far as is shown, yes";
    }

    /** Returns what stops, and then what goes on. */
    private String clauses() {
        String writes = stops.isEmpty() ? "writes with acks=all go on" : "writes with acks=all stop in " + stopped();
        if (!health.quorum().isKnown()) {
            return writes;
        }
        return quorumHolds()
                ? writes + "; the quorum holds" + votersLeft()
                : "the quorum is lost" + votersLeft() + "; " + writes;
    }

    private String votersLeft() {
        List<Integer> alive = health.quorum().alive();
        long left = alive.stream().filter(id -> id != node).count();
        return " (" + left + " of " + health.quorum().voters().size() + " voters left)";
    }

    private String stopped() {
        Map<String, Long> topics = byTopic();
        String named = topics.entrySet().stream()
                .limit(MOST_TOPICS)
                .map(topic -> Cli.printable(topic.getKey()) + " (" + topic.getValue() + ")")
                .collect(Collectors.joining(", "));
        int others = topics.size() - MOST_TOPICS;
        String more = others > 0 ? " and " + HealthSummary.counted(others, "more topic") : "";
        return HealthSummary.counted(stops.size(), "partition") + ": " + named + more;
    }
}
