package scripts.lib.cluster.health;

import java.util.*;
import java.util.stream.Collectors;

/** Says in one sentence what is wrong: first what clients notice, then the cause, then what is at risk. */
final class HealthSummary {
    private static final Set<PartitionState> NOTICED =
            EnumSet.of(PartitionState.NO_LEADER, PartitionState.UNDER_MIN_ISR);

    private final ClusterHealth health;
    private final Map<PartitionState, Integer> counts = new EnumMap<>(PartitionState.class);

    HealthSummary(ClusterHealth health, List<PartitionProblem> partitions) {
        this.health = health;
        for (PartitionProblem fault : partitions) {
            counts.merge(fault.state(), 1, Integer::sum);
        }
    }

    String sentence() {
        if (!health.isWrong()) {
            return health.notShown().isEmpty() ? allIsWell() : notAllIsShown();
        }
        List<String> clauses = new ArrayList<>();
        if (health.quorum().isLost()) {
            clauses.add(health.quorum().loss());
        }
        counts.forEach((state, n) -> {
            if (NOTICED.contains(state)) {
                clauses.add(asOfNow() + state.clause(n));
            }
        });
        for (NodeProblem.Kind kind : NodeProblem.Kind.values()) {
            clause(kind).ifPresent(clauses::add);
        }
        counts.forEach((state, n) -> {
            if (!NOTICED.contains(state)) {
                clauses.add(asOfNow() + state.clause(n));
            }
        });
        String sentence = String.join("; ", clauses);
        return sentence.substring(0, 1).toUpperCase(Locale.ROOT) + sentence.substring(1) + ".";
    }

    /** Without a quorum, the metadata no longer changes. */
    private String asOfNow() {
        return health.quorum().isLost() ? "by the last metadata, " : "";
    }

    private Optional<String> clause(NodeProblem.Kind kind) {
        List<Integer> nodes = health.nodeFaults().stream()
                .filter(fault -> fault.kind() == kind)
                .map(NodeProblem::node)
                .distinct()
                .toList();
        boolean isSaid = kind.isOfVoter() && health.quorum().isLost();
        if (nodes.isEmpty() || isSaid) {
            return Optional.empty();
        }
        return Optional.of(kind.clause(nodes) + (kind.isOfVoter() ? spareVoters() : ""));
    }

    private String spareVoters() {
        int spare = health.quorum().spare();
        return spare == 0 ? ", and one more loss ends the quorum" : ", " + spare + " more may go";
    }

    private String allIsWell() {
        return "All is well: " + partitions() + ", " + counted(health.brokers().size(), "broker") + voters() + ".";
    }

    private String partitions() {
        return counted(health.partitions().size(), "partition") + " of " + counted(health.topics(), "topic");
    }

    private String voters() {
        QuorumHealth quorum = health.quorum();
        return quorum.isKnown()
                ? ", " + counted(quorum.voters().size(), "voter") + ", of which " + quorum.spare() + " may go"
                : "";
    }

    private String notAllIsShown() {
        String seen = health.partitions().isEmpty() ? "No topic is shown" : "Nothing wrong is seen in " + partitions();
        return seen + ", but not all is shown: " + health.notShown().stream().collect(Collectors.joining("; ")) + ".";
    }

    static String counted(long number, String noun) {
        return String.format(Locale.ROOT, "%,d %s%s", number, noun, number == 1 ? "" : "s");
    }
}
