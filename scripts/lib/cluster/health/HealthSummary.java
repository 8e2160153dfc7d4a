package scripts.lib.cluster.health;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Summarizes a cluster's health in one sentence. Problems that affect clients come first, then their causes, and then
 * the partitions that are only at risk.
 */
final class HealthSummary {
    private static final EnumSet<PartitionState> AFFECTING_CLIENTS =
            EnumSet.of(PartitionState.NO_LEADER, PartitionState.UNDER_MIN_ISR);

    private final ClusterHealth health;
    private final Map<PartitionState, Integer> partitionCounts = new EnumMap<>(PartitionState.class);

    HealthSummary(ClusterHealth health, List<PartitionProblem> partitionProblems) {
        this.health = health;
        for (PartitionProblem problem : partitionProblems) {
            partitionCounts.merge(problem.state(), 1, Integer::sum);
        }
    }

    String describe() {
        if (health.hasProblems()) {
            return describeProblems();
        }
        return health.isFullyChecked() ? describeHealthy() : describePartlyChecked();
    }

    private String describeProblems() {
        List<String> clauses = new ArrayList<>();
        if (health.quorum().isLost()) {
            clauses.add(health.quorum().lossMessage());
        }
        clauses.addAll(partitionClauses(AFFECTING_CLIENTS));
        for (BlockedTopic blocked : health.blockedTopics()) {
            clauses.add(blocked.describe());
        }
        for (NodeProblem.Kind kind : NodeProblem.Kind.values()) {
            nodeClause(kind).ifPresent(clauses::add);
        }
        clauses.addAll(partitionClauses(EnumSet.complementOf(AFFECTING_CLIENTS)));

        String sentence = String.join("; ", clauses);
        return sentence.substring(0, 1).toUpperCase(Locale.ROOT) + sentence.substring(1) + ".";
    }

    private List<String> partitionClauses(Set<PartitionState> states) {
        // The metadata stops changing when the quorum is lost, so the partition states may be stale.
        String caveat = health.quorum().isLost() ? "by the last metadata, " : "";
        return states.stream()
                .filter(partitionCounts::containsKey)
                .map(state -> caveat + state.describe(partitionCounts.get(state)))
                .toList();
    }

    private Optional<String> nodeClause(NodeProblem.Kind kind) {
        List<Integer> nodes = health.nodeProblems().stream()
                .filter(problem -> problem.kind() == kind)
                .map(NodeProblem::node)
                .distinct()
                .toList();
        boolean isCoveredByLossMessage =
                kind.isVoterProblem() && health.quorum().isLost();
        if (nodes.isEmpty() || isCoveredByLossMessage) {
            return Optional.empty();
        }
        return Optional.of(kind.describe(nodes) + (kind.isVoterProblem() ? spareVotersClause() : ""));
    }

    private String spareVotersClause() {
        int spare = health.quorum().spareVoters();
        if (spare < 0) {
            return ", so a majority of the voters is missing";
        }
        return spare == 0 ? ", and one more loss ends the quorum" : ", " + spare + " more may go";
    }

    private String describeHealthy() {
        String brokers = HealthText.count(health.brokers().size(), "broker");
        long moving = health.reassignmentCount();
        String reassignments = moving == 0 ? "" : "; " + HealthText.reassignments(moving);
        return "All is well: " + partitionTotals() + ", " + brokers + voterTotals() + reassignments + ".";
    }

    private String describePartlyChecked() {
        String checked =
                health.partitions().isEmpty() ? "No topic is visible" : "No problem was found in " + partitionTotals();
        return checked + ". Not checked: " + HealthText.list(health.unchecked()) + ".";
    }

    private String partitionTotals() {
        String partitions = HealthText.count(health.partitions().size(), "partition");
        return partitions + " of " + HealthText.count(health.topicCount(), "topic");
    }

    private String voterTotals() {
        QuorumHealth quorum = health.quorum();
        if (!quorum.isKnown()) {
            return "";
        }

        String voters = HealthText.count(quorum.voters().size(), "voter");
        return ", " + voters + ", of which " + quorum.spareVoters() + " may go";
    }
}
