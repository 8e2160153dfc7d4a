package scripts.lib.cluster.health;

import java.util.*;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.TextTable;

/** The answer for people, which fits on a screen whatever the size of the cluster. */
public final class HealthScreen {
    private static final int MOST_NODES = 6;

    private final ClusterHealth health;
    private final List<PartitionProblem> partitions;

    public HealthScreen(ClusterHealth health) {
        this.health = health;
        partitions = health.partitionFaults();
    }

    /** Returns what is printed; the first line says what is wrong, or whether a node may restart. */
    public List<String> lines(Optional<RestartForecast> restart) {
        List<String> lines = new ArrayList<>();
        restart.ifPresent(forecast -> lines.add(forecast.sentence()));
        lines.add(new HealthSummary(health, partitions).sentence());
        if (!health.isWrong()) {
            return lines;
        }
        addPart(lines, nodes());
        addPart(lines, new PartitionTable(partitions).lines());
        addPart(lines, rest());
        return lines;
    }

    private static void addPart(List<String> lines, List<String> part) {
        if (part.isEmpty()) {
            return;
        }
        lines.add("");
        lines.addAll(part);
    }

    private List<String> nodes() {
        List<NodeProblem> faults = health.nodeFaults();
        if (faults.isEmpty()) {
            return List.of();
        }
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("NODE", "STATE", "WHERE", "WHAT HELPS"));
        for (NodeProblem fault : faults.subList(0, Math.min(faults.size(), MOST_NODES))) {
            String state = fault.kind().toString().replace('-', ' ');
            rows.add(List.of("" + fault.node(), state, Cli.printable(fault.where()), fault.help()));
        }
        List<String> lines = new ArrayList<>(TextTable.of(rows, 4).lines().toList());
        if (faults.size() > MOST_NODES) {
            lines.add("... and " + (faults.size() - MOST_NODES) + " more (--json has all)");
        }
        return lines;
    }

    /** Returns what is well, in numbers, and what the principal may not see. */
    private List<String> rest() {
        List<String> lines = new ArrayList<>();
        int healthy = health.partitions().size() - partitions.size();
        if (healthy > 0 && !partitions.isEmpty()) {
            lines.add(PartitionState.HEALTHY.clause(healthy) + ".");
        }
        health.notShown().forEach(each -> lines.add("Not shown: " + each + "."));
        return lines;
    }
}
