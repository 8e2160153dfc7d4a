package scripts.crashtest.checks;

import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import scripts.crashtest.history.History;

/**
 * Finds out whether a keyed table was seen to keep a row over a restart. A row proves that only if no record of its key
 * was pending, because such a record repairs it.
 */
final class RestartedRows {
    private final History history;

    /** The rows that had no pending record at the restarts since the last inspection, by whether it was a crash. */
    private final Map<Boolean, Set<Integer>> atRest = new HashMap<>();

    private final Set<Boolean> proved = new HashSet<>();

    RestartedRows(History history) {
        this.history = history;
    }

    /** @param rows the records in the table */
    void onRestart(boolean isCrash, Map<String, Long> committed, Set<Integer> rows) {
        boolean hasCommits = committed.values().stream().anyMatch(offset -> offset > 0);
        Set<Integer> finished = atRest.computeIfAbsent(isCrash, unused -> new HashSet<>());
        rows.stream()
                .filter(hasCommits ? index -> history.inputs.isCommitted(index, committed) : isOvertaken(rows))
                .forEach(finished::add);
    }

    /** An application that keeps its offsets itself may repeat the last record of each partition. */
    private Predicate<Integer> isOvertaken(Set<Integer> rows) {
        if (history.hasHttpInput()) {
            return index -> true;
        }

        Map<TopicPartition, Integer> lastRows = new HashMap<>();
        rows.stream()
                .filter(history.inputs::has)
                .forEach(index -> lastRows.merge(history.inputs.partition(index), index, Math::max));
        return index -> !lastRows.containsValue(index);
    }

    void onInspection(Set<Integer> rows) {
        atRest.forEach((isCrash, finished) -> {
            if (!Collections.disjoint(finished, rows)) {
                proved.add(isCrash);
            }
            finished.clear();
        });
    }

    /** An application may treat its table differently after a crash, so crashes and stops each need their own proof. */
    boolean areProved() {
        return proved.containsAll(atRest.keySet());
    }
}
