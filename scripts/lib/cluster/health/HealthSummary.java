package scripts.lib.cluster.health;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import scripts.lib.core.kafka.AffectedPartition;
import scripts.lib.core.kafka.PartitionState;

/**
 * Summarizes a cluster's health in one line. Problems that affect clients come first, then their causes, and then
 * the partitions that are only at risk.
 */
final class HealthSummary {
    private final ClusterHealth health;
    private final Map<PartitionState, Integer> partitionCounts = new EnumMap<>(PartitionState.class);

    HealthSummary(ClusterHealth health, List<AffectedPartition> partitionProblems) {
        this.health = health;
        for (AffectedPartition problem : partitionProblems) {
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
        clauses.addAll(partitionClauses(PartitionState::blocksWrites));
        for (BlockedTopic blocked : health.blockedTopics()) {
            clauses.add(blocked.describe());
        }
        for (NodeProblem.Kind kind : NodeProblem.Kind.values()) {
            nodeClause(kind).ifPresent(clauses::add);
        }
        if (!health.unexplainedCuts().isEmpty()) {
            clauses.add("these links are cut: " + String.join(", ", health.unexplainedCuts()));
        }
        clauses.addAll(partitionClauses(state -> !state.blocksWrites()));

        return String.join(" ", clauses.stream().map(HealthSummary::toSentence).toList());
    }

    private static String toSentence(String clause) {
        return clause.substring(0, 1).toUpperCase(Locale.ROOT) + clause.substring(1) + ".";
    }

    private List<String> partitionClauses(Predicate<PartitionState> isSelected) {
        // The metadata stops changing when the quorum is lost, so the partition states may be stale.
        String caveat = health.quorum().isLost() ? "according to the last known metadata, " : "";
        return partitionCounts.keySet().stream()
                .filter(isSelected)
                .map(state -> caveat + HealthText.partitionsIn(state, partitionCounts.get(state)))
                .toList();
    }

    private Optional<String> nodeClause(NodeProblem.Kind kind) {
        Set<Integer> nodes = health.nodesWithProblem(kind::equals);
        boolean isCoveredByLossMessage =
                kind.isVoterProblem() && health.quorum().isLost();
        if (nodes.isEmpty() || isCoveredByLossMessage) {
            return Optional.empty();
        }
        if (kind.hindersElection() && health.spareVoters() == 0) {
            return Optional.of(
                    kind.describe(nodes) + ", so the quorum can't survive the loss of the active controller");
        }
        return Optional.of(kind.describe(nodes) + (kind.isVoterProblem() ? spareVotersClause() : ""));
    }

    private String spareVotersClause() {
        int spare = health.spareVoters();
        if (spare < 0) {
            return ", so a majority of the voters is missing";
        }
        return spare == 0
                ? ", so the quorum can't survive another voter failure"
                : ", but the quorum can survive " + HealthText.count(spare, "more voter failure");
    }

    private String describeHealthy() {
        String brokers = HealthText.count(health.brokers().size(), "broker");
        long moving = health.reassignmentCount();
        String reassignments = moving == 0 ? "" : ". " + HealthText.reassignments(moving);
        return "The cluster is healthy. It has " + partitionTotals() + " on " + brokers + voterTotals() + reassignments
                + ".";
    }

    private String describePartlyChecked() {
        String checked =
                health.partitions().isEmpty() ? "No topic is visible" : "No problem was found in " + partitionTotals();
        return checked + ". Not checked: " + HealthText.list(health.unchecked()) + ".";
    }

    private String partitionTotals() {
        String partitions = HealthText.count(health.partitions().size(), "partition");
        return partitions + " in " + HealthText.count(health.topicCount(), "topic");
    }

    private String voterTotals() {
        QuorumHealth quorum = health.quorum();
        if (!quorum.isKnown()) {
            return "";
        }

        String voters = HealthText.count(quorum.voters().size(), "voter");
        String failures = HealthText.count(quorum.spareVoters(), "voter failure");
        return ". The quorum has " + voters + " and can survive " + failures;
    }
}
