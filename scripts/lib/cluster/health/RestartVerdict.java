package scripts.lib.cluster.health;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import scripts.lib.cluster.health.NodeProblem.Kind;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.forecast.StopForecast;
import scripts.lib.core.kafka.ImpactModel;
import scripts.lib.core.util.Phrases;

/**
 * Decides from the forecast whether some nodes may restart together. Unlike kill-node, it refuses any impact on writes,
 * and gives no yes while a doubt remains.
 *
 * @param unchecked the missing evidence that could make the restart unsafe
 */
public record RestartVerdict(
        SortedSet<Integer> nodes, ClusterHealth health, StopForecast forecast, List<Unchecked> unchecked) {
    private static final int MAX_LISTED_TOPICS = 8;
    private static final int MAX_LISTED_MISMATCHES = 2;

    /** @throws Cli.Exit if a node wasn't found */
    public static RestartVerdict of(ClusterHealth health, Collection<Integer> nodes) {
        List<Unchecked> unchecked = new ArrayList<>(health.unchecked());
        unchecked.removeIf(part -> !part.mattersForRestart());
        nodes.forEach(node -> requireNode(health, node, unchecked));

        StopForecast forecast = new StopForecast(health.toEvidence(), nodes);
        if (health.quorum().isLost()) {
            unchecked.add(Unchecked.of("whether it is really down", "no active controller was found"));
        }
        if (forecast.ifDoubtfulFail.blocksWrites()) {
            String subject = "the state of " + HealthText.nodes("broker", forecast.doubtful);
            unchecked.add(Unchecked.of(subject, "writes with acks=all depend on it"));
        }
        if (forecast.ifSlowLinksFail.blocksWrites()
                || !forecast.after.withSlowLinksCut().hasQuorum()) {
            unchecked.add(
                    Unchecked.of("whether the slow links cause timeouts", "the restart is safe only if they don't"));
        }
        return new RestartVerdict(new TreeSet<>(nodes), health, forecast, unchecked);
    }

    private static void requireNode(ClusterHealth health, int node, List<Unchecked> unchecked) {
        if (health.nodes().contains(node)) {
            return;
        }

        // The node may be a dedicated controller.
        if (!health.quorum().isKnown() && health.quorum().isLost()) {
            throw new Cli.Exit(
                    Cli.INCOMPLETE,
                    "Node " + node + " wasn't found. " + health.quorum().lossMessage() + ".");
        }
        if (!health.quorum().isKnown() && !unchecked.isEmpty()) {
            String message = "Node " + node + " wasn't found. Not checked: " + HealthText.list(unchecked) + ".";
            throw new Cli.Exit(Cli.INCOMPLETE, message);
        }

        String knownNodes = HealthText.joinIds(health.nodes());
        throw new Cli.Exit(Cli.USAGE, "The cluster has no node " + node + ". Choose from " + knownNodes + ".");
    }

    /** A node's voter and its broker are judged separately, because one can be running while the other isn't. */
    boolean isDown() {
        return nodes.stream().allMatch(node -> isBrokerDown(node) && isVoterDown(node));
    }

    /** A node that is neither a broker nor a voter is a controller without a vote, and may be running. */
    private boolean isBrokerDown(int node) {
        if (!health.brokers().contains(node)) {
            return health.quorum().voters().contains(node);
        }
        return health.downBrokers().contains(node) && !health.uncertainBrokers().contains(node);
    }

    /** Returns true if the node is provably not a working voter. */
    private boolean isVoterDown(int node) {
        QuorumHealth quorum = health.quorum();
        if (!quorum.isKnown()) {
            // Any node could be a voter, unless the cluster uses ZooKeeper.
            return !quorum.isLost() && health.unchecked().stream().noneMatch(Unchecked::mattersForRestart);
        }
        return !quorum.voters().contains(node) || quorum.downVoters().contains(node);
    }

    private boolean isResponding(int node) {
        boolean isServing =
                health.brokers().contains(node) && !health.downBrokers().contains(node);
        return isServing || health.quorum().liveVoters().contains(node);
    }

    private boolean quorumHolds() {
        return forecast.after.hasQuorum();
    }

    /** The forecast of the partitions assumes a quorum that couldn't be checked, but this doesn't. */
    boolean isQuorumKnownToHold() {
        return quorumHolds()
                && health.unchecked().stream().noneMatch(part -> part.subject().equals(Unchecked.QUORUM));
    }

    /** Returns true only if the evidence proves that the restart is harmless. */
    boolean isHarmless() {
        return quorumHolds() && exitCode() == Cli.OK;
    }

    private boolean isRefused() {
        if (health.quorum().isLost()) {
            return nodes.stream().anyMatch(this::isResponding);
        }
        return !forecast.impacts.isEmpty() || !quorumHolds() || !starting().isEmpty();
    }

    /** Another restart would abort a broker's log recovery, which can take hours. */
    private Set<Integer> starting() {
        Set<Integer> starting = health.nodesWithProblem(Kind.STARTING_BROKER::equals);
        starting.retainAll(nodes);
        return starting;
    }

    /** Counts the unwritable partitions of each topic. The topic with the highest count comes first. */
    Map<String, Long> unwritableCountsByTopic() {
        Map<String, Long> counts = forecast.impacts.stream()
                .collect(Collectors.groupingBy(
                        impact -> impact.partition().topic(), TreeMap::new, Collectors.counting()));

        Map<String, Long> sorted = new LinkedHashMap<>();
        counts.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .forEach(topic -> sorted.put(topic.getKey(), topic.getValue()));
        return sorted;
    }

    public int exitCode() {
        if (isDown()) {
            return Cli.OK;
        }
        if (isRefused()) {
            return Cli.REFUSED;
        }
        return unchecked.isEmpty() ? Cli.OK : Cli.INCOMPLETE;
    }

    /** Explains why the restart is safe or unsafe. */
    String describe() {
        String subject = HealthText.nodes("node", nodes);
        if (isDown()) {
            return describeStart(subject);
        }
        if (health.quorum().isLost()) {
            return isRefused()
                    ? "No, don't restart a running node. It can't rejoin the cluster while the quorum is lost."
                    : "Unknown: " + subject
                            + byNumber(
                                    " isn't responding, but it may still be running. Start it only if it is down.",
                                    " aren't responding, but they may still be running. Start only those that are"
                                            + " down.");
        }
        if (!starting().isEmpty() && quorumHolds()) {
            return "No: node " + Collections.min(starting())
                    + " is still starting, and a restart would abort its log recovery.";
        }
        if (!isRefused() && !unchecked.isEmpty()) {
            return "Unknown: restarting " + subject + " may be unsafe. Not checked: " + HealthText.list(unchecked)
                    + ".";
        }

        String verdict = isRefused() ? "No: " + subject + " can't" : "Yes: " + subject + " can";
        boolean assumesLinks = !isRefused() && health.links().isEmpty();
        String caveat = assumesLinks ? " The links between the remaining nodes can't be checked." : "";
        return verdict + byNumber(" restart safely. ", " restart safely together. ") + describeImpact() + "."
                + describeLoss() + caveat;
    }

    private String describeStart(String subject) {
        Set<Integer> outOfService = health.nodesWithProblem(Set.of(Kind.SILENT_BROKER, Kind.FENCED_BROKER)::contains);
        if (!Collections.disjoint(outOfService, nodes)) {
            return "Yes: " + subject
                    + byNumber(
                            " is already out of service, so restarting it won't interrupt anything.",
                            " are already out of service, so restarting them won't interrupt anything.");
        }

        QuorumHealth quorum = health.quorum();
        String reason = quorum.isLost() && quorum.absentVoters().containsAll(nodes)
                ? byNumber("It is down, and the quorum needs it.", "They are down, and the quorum needs them.")
                : byNumber("It is already down, so starting it", "They are already down, so starting them")
                        + " won't interrupt anything.";
        return "Yes, start " + subject + ". " + reason;
    }

    private String byNumber(String forOneNode, String forSeveral) {
        return nodes.size() == 1 ? forOneNode : forSeveral;
    }

    private String describeLoss() {
        String names = Cli.printable(Phrases.firstOf(forecast.unclean, MAX_LISTED_TOPICS));
        return forecast.unclean.isEmpty()
                ? ""
                : " Acknowledged records may be lost in " + names
                        + ", because an unclean election can promote a replica that is behind.";
    }

    /** Describes the impact on writes and on the quorum. If the quorum would be lost, that comes first. */
    private String describeImpact() {
        String writes = describeWrites();
        if (!health.quorum().isKnown()) {
            return writes;
        }
        if (quorumHolds()) {
            return writes + ". The quorum would survive" + describeRemainingVoters();
        }
        return "The quorum would be lost" + describeRemainingVoters()
                + (forecast.impacts.isEmpty() ? "" : ". " + writes);
    }

    private String describeWrites() {
        if (forecast.impacts.isEmpty()) {
            return "Writes with acks=all would continue";
        }

        List<String> causes = causes();
        return causes.isEmpty()
                ? "Writes with acks=all would fail for " + describeUnwritable()
                : "Writes with acks=all could fail for " + describeUnwritable() + ", because "
                        + String.join(", and ", causes);
    }

    /** Returns the reasons that the metadata doesn't show, as clauses such as "broker 3 doesn't keep up". */
    private List<String> causes() {
        List<String> causes = forecast.blamedMismatches().stream()
                .map(mismatch -> Cli.printable(mismatch.describe()))
                .distinct()
                .limit(MAX_LISTED_MISMATCHES)
                .collect(Collectors.toCollection(ArrayList::new));
        if (!forecast.slowFollowers.isEmpty()) {
            String verb = forecast.slowFollowers.size() == 1 ? " doesn't" : " don't";
            causes.add(HealthText.nodes("broker", forecast.slowFollowers) + verb + " keep up with the leaders");
        }

        Set<Integer> withoutListener = health.nodesWithProblem(Kind.MISSING_LISTENER::equals);
        for (int leader : forecast.unreachableLeaders) {
            String who = withoutListener.contains(leader) ? "this client" : "the other brokers";
            causes.add(who + " can't reach broker " + leader + ", which would be the leader");
        }
        return causes;
    }

    private String describeRemainingVoters() {
        ImpactModel during = forecast.after;
        boolean isSplit = during.connectedVoters() < during.remainingVoters().size();
        return ", with " + during.connectedVoters() + " of " + during.voters().size() + " voters left"
                + (isSplit ? " that can reach each other" : "");
    }

    private String describeUnwritable() {
        Map<String, Long> counts = unwritableCountsByTopic();
        String listed = counts.entrySet().stream()
                .limit(MAX_LISTED_TOPICS)
                .map(topic -> Cli.printable(topic.getKey()) + " (" + topic.getValue() + ")")
                .collect(Collectors.joining(", "));

        int omittedCount = counts.size() - MAX_LISTED_TOPICS;
        String omitted = omittedCount > 0 ? " and " + HealthText.count(omittedCount, "more topic") : "";
        return HealthText.count(forecast.impacts.size(), "partition") + " in " + listed + omitted;
    }
}
