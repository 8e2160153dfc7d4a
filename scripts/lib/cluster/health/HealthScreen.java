package scripts.lib.cluster.health;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.kafka.AffectedPartition;
import scripts.lib.core.kafka.PartitionState;

/** Formats a cluster's health as text that fits on one screen, regardless of the cluster's size. */
public final class HealthScreen {
    private static final int MAX_NODE_ROWS = 6;
    private static final List<String> NODE_HEADER = List.of("NODE", "STATE", "WHERE", "WHAT HELPS");

    private final ClusterHealth health;
    private final List<AffectedPartition> partitionProblems;

    public HealthScreen(ClusterHealth health) {
        this.health = health;
        partitionProblems = health.partitionProblems();
    }

    /** Returns the lines to print. The first is the restart forecast if there is one, and otherwise the summary. */
    public List<String> lines(Optional<RestartVerdict> restart, int width) {
        List<String> lines = new ArrayList<>();
        restart.ifPresent(forecast -> lines.add(forecast.describe()));
        lines.add(new HealthSummary(health, partitionProblems).describe());

        if (health.hasProblems()) {
            addSection(lines, nodeTable(width));
            addSection(lines, PartitionTable.lines(partitionProblems, health, width));
            addSection(lines, footer());
        }
        return lines;
    }

    private static void addSection(List<String> lines, List<String> section) {
        if (!section.isEmpty()) {
            lines.add("");
            lines.addAll(section);
        }
    }

    private List<String> nodeTable(int width) {
        List<NodeProblem> problems = health.nodeProblems();
        if (problems.isEmpty()) {
            return List.of();
        }

        List<List<String>> rows = new ArrayList<>();
        rows.add(NODE_HEADER);
        for (NodeProblem problem : problems.subList(0, Math.min(problems.size(), MAX_NODE_ROWS))) {
            String state = problem.kind().toString().replace('-', ' ');
            String location = Cli.printable(problem.location());
            rows.add(List.of(String.valueOf(problem.node()), state, location, problem.advice()));
        }

        List<String> lines = new ArrayList<>(AdviceTable.lines(rows, width));
        if (problems.size() > MAX_NODE_ROWS) {
            lines.add("... and " + (problems.size() - MAX_NODE_ROWS) + " more (use --json to list them all)");
        }
        return lines;
    }

    /** Returns lines that count the healthy partitions and list the remaining advice and the unchecked parts. */
    private List<String> footer() {
        List<String> lines = new ArrayList<>();
        int unservedCount = (int) health.unservedCount();
        if (unservedCount > 0) {
            lines.add("No leader was seen to serve " + HealthText.count(unservedCount, "partition")
                    + " to this client, although no replica is missing.");
        }

        int healthyCount = health.partitions().size() - partitionProblems.size() - unservedCount;
        if (healthyCount > 0 && !partitionProblems.isEmpty()) {
            lines.add(HealthText.partitionsIn(PartitionState.HEALTHY, healthyCount) + ".");
        }

        if (health.reassignmentCount() > 0) {
            lines.add(HealthText.reassignments(health.reassignmentCount()) + ".");
        }
        for (BlockedTopic blocked : health.blockedTopics()) {
            lines.add("To fix " + blocked.topic().feature + ", " + blocked.advice() + ".");
        }
        if (!health.isFullyChecked()) {
            lines.add("Not checked: " + HealthText.list(health.unchecked()) + ".");
        }
        return lines;
    }
}
