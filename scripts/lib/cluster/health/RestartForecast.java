package scripts.lib.cluster.health;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import scripts.lib.cluster.health.NodeProblem.Kind;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.kafka.ImpactModel;
import scripts.lib.core.kafka.PartitionReplicas;
import scripts.lib.core.util.Phrases;

/**
 * Predicts the impact of restarting a node. The node's voter and its broker are evaluated separately, because one can
 * be running while the other isn't. Unlike kill-node, the forecast also counts the node's partitions that are already
 * unwritable, because their recovery would have to wait for the node.
 *
 * @param isDown whether the node is down in all of its roles
 * @param unwritable the partitions that would reject writes with acks=all during the restart
 * @param causes why those partitions are at risk, if the metadata doesn't show it
 * @param unchecked the missing evidence that could make the restart unsafe
 */
public record RestartForecast(
        int node,
        boolean isDown,
        ClusterHealth health,
        List<PartitionReplicas> unwritable,
        List<String> causes,
        List<Unchecked> unchecked) {
    private static final int MAX_LISTED_TOPICS = 8;
    private static final int MAX_LISTED_CAUSES = 2;

    /** @throws Cli.Exit if the node wasn't found */
    public static RestartForecast of(ClusterHealth health, int node) {
        List<Unchecked> unchecked = new ArrayList<>(health.unchecked());
        unchecked.removeIf(part -> !part.mattersForRestart());
        requireNode(health, node, unchecked);

        boolean isBrokerDown = !health.brokers().contains(node)
                || (health.downBrokers().contains(node)
                        && !health.uncertainBrokers().contains(node));
        if (isBrokerDown && isVoterDown(health, node)) {
            return new RestartForecast(node, true, health, List.of(), List.of(), List.of());
        }

        if (health.quorum().isLost() && !isResponding(health, node)) {
            var state = Unchecked.of("whether it is really down", "no active controller was found");
            return new RestartForecast(node, false, health, List.of(), List.of(), List.of(state));
        }

        List<PartitionReplicas> unwritable = findUnwritable(health, health.partitions(), node, health.downBrokers());
        RestartRisks risks = new RestartRisks(health, node);
        if (unwritable.isEmpty() && !risks.endangered().isEmpty()) {
            return new RestartForecast(node, false, health, risks.endangered(), risks.causes(), unchecked);
        }

        // The replicas on a failed disk stay in the ISR until the controller reacts.
        Set<Integer> doubtful = health.nodesWithProblem(Kind.OFFLINE_DIRECTORY::equals);

        // Two processes with one ID can displace each other from the ISR.
        doubtful.addAll(health.nodesWithProblem(Kind.DUPLICATE_ID::equals));
        doubtful.addAll(health.uncertainBrokers());
        Set<Integer> possiblyDown = new TreeSet<>(health.downBrokers());
        possiblyDown.addAll(doubtful);
        if (!isBrokerDown) {
            possiblyDown.remove(node);
        }
        List<PartitionReplicas> reliable = health.partitions().stream()
                .map(partition -> partition.replicas().contains(node)
                        ? health.replication().withoutLagging(partition)
                        : partition)
                .toList();
        boolean dependsOnDoubtful =
                !findUnwritable(health, reliable, node, possiblyDown).isEmpty();
        if (unwritable.isEmpty()
                && (dependsOnDoubtful || !risks.unprovenLeaders().isEmpty())) {
            doubtful.addAll(risks.unprovenLeaders());
            String subject = "the state of " + HealthText.nodes("broker", doubtful);
            unchecked.add(Unchecked.of(subject, "writes with acks=all depend on it"));
        }

        if (dependsOnSlowLinks(health, node)) {
            unchecked.add(
                    Unchecked.of("whether the slow links cause timeouts", "the restart is safe only if they don't"));
        }
        return new RestartForecast(node, false, health, unwritable, findCauses(health, node, unwritable), unchecked);
    }

    /** Returns the first mismatches that affect the replicas which remain in these partitions. */
    private static List<String> findCauses(ClusterHealth health, int node, List<PartitionReplicas> unwritable) {
        return health.mismatches().stream()
                .filter(mismatch -> mismatch.node() != node && mismatch.peer() != node)
                .filter(mismatch ->
                        !mismatch.isToController() || node == health.quorum().controller())
                .filter(mismatch -> unwritable.stream()
                        .anyMatch(partition -> partition.isr().contains(mismatch.node())
                                && (mismatch.isToController() || partition.isr().contains(mismatch.peer()))))
                .map(mismatch -> Cli.printable(mismatch.describe()))
                .distinct()
                .limit(MAX_LISTED_CAUSES)
                .toList();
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

    /** Returns true if the node is provably not a working voter. */
    private static boolean isVoterDown(ClusterHealth health, int node) {
        QuorumHealth quorum = health.quorum();
        if (!quorum.isKnown()) {
            // Any node could be a voter, unless the cluster uses ZooKeeper.
            return !quorum.isLost() && health.unchecked().stream().noneMatch(Unchecked::mattersForRestart);
        }
        return !quorum.voters().contains(node) || quorum.downVoters().contains(node);
    }

    private static boolean isResponding(ClusterHealth health, int node) {
        boolean isServing =
                health.brokers().contains(node) && !health.downBrokers().contains(node);
        return isServing || health.quorum().liveVoters().contains(node);
    }

    /** Other partitions can be affected too, if their brokers can't reach the next active controller. */
    private static List<PartitionReplicas> findUnwritable(
            ClusterHealth health, List<PartitionReplicas> partitions, int node, Set<Integer> downBrokers) {
        ImpactModel now = health.model(downBrokers);
        ImpactModel during = health.modelWithout(node, downBrokers);
        boolean isServing = !now.downBrokers().contains(node);
        return partitions.stream()
                .filter(partition -> (isServing && partition.replicas().contains(node)) || partition.isWritableIn(now))
                .filter(partition -> !partition.isWritableIn(during))
                .toList();
    }

    private static boolean dependsOnSlowLinks(ClusterHealth health, int node) {
        ImpactModel expected = health.modelWithout(node, health.downBrokers());
        ImpactModel worstCase = expected.withSlowLinksCut();
        return expected.hasQuorum() != worstCase.hasQuorum()
                || health.partitions().stream()
                        .anyMatch(partition -> partition.isWritableIn(expected) && !partition.isWritableIn(worstCase));
    }

    private ImpactModel duringRestart() {
        return health.modelWithout(node, health.downBrokers());
    }

    boolean quorumHolds() {
        return duringRestart().hasQuorum();
    }

    /** Returns true only if the evidence proves that the restart is harmless. */
    boolean isHarmless() {
        return quorumHolds() && !isRefused() && unchecked.isEmpty();
    }

    private boolean isRefused() {
        if (health.quorum().isLost()) {
            return isResponding(health, node);
        }
        return !unwritable.isEmpty() || !quorumHolds() || isStarting();
    }

    /** Another restart would abort the broker's log recovery, which can take hours. */
    private boolean isStarting() {
        return health.nodesWithProblem(Kind.STARTING_BROKER::equals).contains(node);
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
        if (isRefused()) {
            return Cli.REFUSED;
        }
        return unchecked.isEmpty() ? Cli.OK : Cli.INCOMPLETE;
    }

    /** Explains why the restart is safe or unsafe. */
    String describe() {
        QuorumHealth quorum = health.quorum();
        if (isDown
                && health.nodesWithProblem(Set.of(Kind.SILENT_BROKER, Kind.FENCED_BROKER)::contains)
                        .contains(node)) {
            return "Yes: node " + node + " is already out of service, so restarting it won't interrupt anything.";
        }
        if (isDown) {
            boolean isNeededForQuorum = quorum.isLost() && quorum.absentVoters().contains(node);
            String reason = isNeededForQuorum
                    ? "It is down, and the quorum needs it."
                    : "It is already down, so starting it won't interrupt anything.";
            return "Yes, start node " + node + ". " + reason;
        }
        if (quorum.isLost()) {
            return isRefused()
                    ? "No, don't restart a running node. It can't rejoin the cluster while the quorum is lost."
                    : "Unknown: node " + node
                            + " isn't responding, but it may still be running. Start it only if it is down.";
        }
        if (isStarting() && quorumHolds()) {
            return "No: node " + node + " is still starting, and a restart would abort its log recovery.";
        }
        if (!isRefused() && !unchecked.isEmpty()) {
            return "Unknown: restarting node " + node + " may be unsafe. Not checked: " + HealthText.list(unchecked)
                    + ".";
        }
        String verdict = isRefused() ? "No: node " + node + " can't" : "Yes: node " + node + " can";
        boolean assumesLinks = !isRefused() && health.links().isEmpty();
        String caveat = assumesLinks ? " The links between the remaining nodes can't be checked." : "";
        return verdict + " restart safely. " + describeImpact() + "." + describeLoss() + caveat;
    }

    private String describeLoss() {
        ImpactModel now = health.model(health.downBrokers());
        ImpactModel during = duringRestart();
        var atRisk = unwritable.stream()
                .filter(partition -> health.uncleanTopics().contains(partition.topic()))
                .filter(partition -> partition.leavesOnlyStaleReplicas(now, during))
                .map(PartitionReplicas::partition)
                .toList();
        String names = Cli.printable(Phrases.firstOf(atRisk, MAX_LISTED_TOPICS));
        return atRisk.isEmpty()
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
        return "The quorum would be lost" + describeRemainingVoters() + (unwritable.isEmpty() ? "" : ". " + writes);
    }

    private String describeWrites() {
        if (unwritable.isEmpty()) {
            return "Writes with acks=all would continue";
        }
        return causes.isEmpty()
                ? "Writes with acks=all would fail for " + describeUnwritable()
                : "Writes with acks=all could fail for " + describeUnwritable() + ", because "
                        + String.join(", and ", causes);
    }

    private String describeRemainingVoters() {
        ImpactModel during = duringRestart();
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
        return HealthText.count(unwritable.size(), "partition") + " in " + listed + omitted;
    }
}
