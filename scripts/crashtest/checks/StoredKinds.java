package scripts.crashtest.checks;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.History;
import scripts.crashtest.history.InputKeys;

/**
 * Knows which records a keyed table is proved to store. Any other one may delete its row, or be ignored on purpose. A
 * record's kind is the template that it has in each input.
 */
final class StoredKinds {
    private final InputKeys keys;

    /** Is empty for a history that doesn't record its templates, in which every record counts as proved. */
    private final List<Integer> templates;

    /** An event may only create a row that isn't there yet, or only update one that is. */
    private final Set<List<Integer>> creating = new HashSet<>();

    private final Set<List<Integer>> updating = new HashSet<>();

    /** The first record that the sink has shown for each key. */
    private final Map<Integer, Integer> firstRows = new HashMap<>();

    StoredKinds(History history) {
        keys = history.keys();
        templates = history.first(Entry.KeyedTable.class)
                .map(Entry.KeyedTable::templates)
                .orElse(List.of());

        Set<Integer> repetitions = history.all(Entry.SameTemplate.class).stream()
                .map(Entry.SameTemplate::input)
                .collect(Collectors.toSet());
        history.replay(Entry.SinkChange.class, (line, period) -> {
            int index = line.input();
            if (index == Entry.NO_INPUT || line.change() <= 0) {
                return;
            }

            boolean hadRow = firstRows.putIfAbsent(keys.numberOf(index), index) != null;
            if (period > 0 && !repetitions.contains(index)) {
                return;
            }

            // The sink may have held an earlier record of the key without having been read.
            if (hadRow) {
                updating.add(kindOf(index));
            } else if (!keys.isUpdate(index) || repetitions.contains(index)) {
                creating.add(kindOf(index));
            }
        });
    }

    private List<Integer> kindOf(int index) {
        return templates.stream().map(count -> keys.turnOf(index) % count).toList();
    }

    /** Returns true if the record's key has ever had a row, and its kind was stored in its place without a fault. */
    boolean includes(int index) {
        if (templates.isEmpty()) {
            return true;
        }

        return firstRows.containsKey(keys.numberOf(index))
                && (hadRowBefore(index) ? updating : creating).contains(kindOf(index));
    }

    /** Returns true if the record's kind has been stored without a fault, so that it isn't a deletion. */
    boolean includesKindOf(int index) {
        return templates.isEmpty() || creating.contains(kindOf(index)) || updating.contains(kindOf(index));
    }

    boolean hadRowBefore(int index) {
        return firstRows.getOrDefault(keys.numberOf(index), index) < index;
    }
}
