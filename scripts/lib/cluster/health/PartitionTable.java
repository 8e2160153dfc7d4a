package scripts.lib.cluster.health;

import java.util.*;
import java.util.function.Function;
import java.util.stream.Collectors;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.TextTable;

/** The worst partitions in a few rows: those that are alike have one, and of many topics each has one. */
final class PartitionTable {
    private static final int MOST_ROWS = 10;
    private static final int MOST_NUMBERS = 4;

    private final List<PartitionProblem> faults;

    PartitionTable(List<PartitionProblem> faults) {
        this.faults = faults;
    }

    List<String> lines() {
        if (faults.isEmpty()) {
            return List.of();
        }
        List<List<PartitionProblem>> groups = grouped(PartitionTable::cells);
        if (groups.size() > MOST_ROWS) {
            groups = grouped(fault -> List.of(fault.topic(), fault.state()));
        }
        List<List<PartitionProblem>> shown = groups.subList(0, Math.min(groups.size(), MOST_ROWS));
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("TOPIC", "PARTITIONS", "STATE", "LEADER", "ISR", "MISSING", "WHAT HELPS"));
        for (List<PartitionProblem> group : shown) {
            rows.add(row(group));
        }
        List<String> lines =
                new ArrayList<>(TextTable.of(rows, rows.get(0).size()).lines().toList());
        if (shown.size() < groups.size()) {
            lines.add(rest(groups.subList(shown.size(), groups.size())));
        }
        return lines;
    }

    /** Returns what partitions in one row have in common. */
    private static List<Object> cells(PartitionProblem fault) {
        return List.of(fault.topic(), fault.state(), fault.replicas().leader(), fault.inSync(), fault.missing());
    }

    /** Returns groups of the same key, the worst state first, and of one state the largest. */
    private List<List<PartitionProblem>> grouped(Function<PartitionProblem, List<Object>> key) {
        Map<List<Object>, List<PartitionProblem>> groups =
                faults.stream().collect(Collectors.groupingBy(key, LinkedHashMap::new, Collectors.toList()));
        List<List<PartitionProblem>> sorted = new ArrayList<>(groups.values());
        sorted.sort(Comparator.<List<PartitionProblem>, PartitionState>comparing(
                        group -> group.get(0).state())
                .thenComparing(group -> -group.size()));
        return sorted;
    }

    private static List<String> row(List<PartitionProblem> group) {
        PartitionProblem first = group.get(0);
        List<String> numbers = group.stream()
                .filter(fault -> cells(fault).equals(cells(first)))
                .limit(MOST_NUMBERS)
                .map(fault -> "" + fault.number())
                .toList();
        int others = group.size() - numbers.size();
        int leader = first.replicas().leader();
        return List.of(
                Cli.printable(first.topic()),
                String.join(",", numbers) + (others == 0 ? "" : " and " + others + " more"),
                first.state().words(),
                leader < 0 ? "none" : "" + leader,
                ClusterHealth.commas(first.inSync()),
                ClusterHealth.commas(first.missing()),
                first.help());
    }

    private static String rest(List<List<PartitionProblem>> groups) {
        List<PartitionProblem> rest = groups.stream().flatMap(List::stream).toList();
        long topics = rest.stream().map(PartitionProblem::topic).distinct().count();
        return "... and " + HealthSummary.counted(rest.size(), "partition") + " of "
                + HealthSummary.counted(topics, "topic") + " (--json has all)";
    }
}
