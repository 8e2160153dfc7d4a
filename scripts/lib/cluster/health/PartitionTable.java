package scripts.lib.cluster.health;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.kafka.AffectedPartition;

/**
 * Formats the most severe partition problems as a short table. Partitions with identical columns share a row. If that
 * produces too many rows, the table has one row per topic and state.
 */
final class PartitionTable {
    private static final int MAX_ROWS = 10;
    private static final int MAX_PARTITION_NUMBERS_PER_ROW = 4;
    private static final List<String> HEADER =
            List.of("TOPIC", "PARTITIONS", "STATE", "LEADER", "ISR", "MISSING", "WHAT HELPS");

    private PartitionTable() {}

    static List<String> lines(List<AffectedPartition> problems, ClusterHealth health, int width) {
        if (problems.isEmpty()) {
            return List.of();
        }

        List<List<AffectedPartition>> groups = groupBy(problems, PartitionTable::sharedColumns);
        if (groups.size() > MAX_ROWS) {
            groups = groupBy(problems, problem -> List.of(problem.topic(), problem.state()));
        }
        int shownCount = Math.min(groups.size(), MAX_ROWS);

        List<List<String>> rows = new ArrayList<>();
        rows.add(HEADER);
        for (List<AffectedPartition> group : groups.subList(0, shownCount)) {
            rows.add(row(group, health));
        }

        List<String> lines = new ArrayList<>(AdviceTable.lines(rows, width));
        if (shownCount < groups.size()) {
            lines.add(describeOmitted(groups.subList(shownCount, groups.size())));
        }
        return lines;
    }

    private static List<Object> sharedColumns(AffectedPartition problem) {
        return List.of(
                problem.topic(), problem.state(), problem.replicas().leader(), problem.liveIsr(), problem.missing());
    }

    /** Groups the problems by a key. The most severe state comes first and, within a state, the largest group. */
    private static List<List<AffectedPartition>> groupBy(
            List<AffectedPartition> problems, Function<AffectedPartition, List<Object>> key) {
        Map<List<Object>, List<AffectedPartition>> groups =
                problems.stream().collect(Collectors.groupingBy(key, LinkedHashMap::new, Collectors.toList()));

        Comparator<List<AffectedPartition>> bySeverity =
                Comparator.comparing(group -> group.get(0).state());
        return groups.values().stream()
                .sorted(bySeverity.thenComparing(group -> -group.size()))
                .toList();
    }

    /** The row shows the columns of the group's first partition, so it names only the partitions that match them. */
    private static List<String> row(List<AffectedPartition> group, ClusterHealth health) {
        AffectedPartition first = group.get(0);
        List<String> numbers = group.stream()
                .filter(problem -> sharedColumns(problem).equals(sharedColumns(first)))
                .limit(MAX_PARTITION_NUMBERS_PER_ROW)
                .map(problem -> String.valueOf(problem.partition()))
                .toList();
        int omittedCount = group.size() - numbers.size();
        int leader = first.replicas().leader();

        return List.of(
                Cli.printable(first.topic()),
                String.join(",", numbers) + (omittedCount == 0 ? "" : " and " + omittedCount + " more"),
                first.state().label(),
                leader < 0 ? "none" : String.valueOf(leader),
                HealthText.joinIds(first.liveIsr()),
                HealthText.joinIds(first.missing()),
                health.advice(first));
    }

    private static String describeOmitted(List<List<AffectedPartition>> groups) {
        List<AffectedPartition> omitted = groups.stream().flatMap(List::stream).toList();
        long topicCount =
                omitted.stream().map(AffectedPartition::topic).distinct().count();
        return "... and " + HealthText.count(omitted.size(), "partition") + " in "
                + HealthText.count(topicCount, "topic") + " (use --json to list them all)";
    }
}
