package scripts.lib.crashtest.checks;

import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import scripts.lib.crashtest.history.History;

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
                .filter(index -> !hasCommits || history.inputs.isCommitted(index, committed))
                .forEach(finished::add);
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
