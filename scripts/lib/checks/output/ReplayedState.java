package scripts.lib.checks.output;

import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * A map that remembers its changes in each period, so that two runs can be compared period by period. It isn't
 * thread-safe.
 */
final class ReplayedState<V> {
    final Map<String, V> current = new LinkedHashMap<>();

    /** Maps a key to its value at the end of each period in which it changed. An empty value marks a removal. */
    private final Map<String, NavigableMap<Integer, Optional<V>>> history = new HashMap<>();

    private final Set<String> changedKeys = new HashSet<>();

    /** A null value removes the key. */
    void put(String key, V value) {
        V previous = value == null ? current.remove(key) : current.put(key, value);
        if (!Objects.equals(previous, value)) {
            changedKeys.add(key);
        }
    }

    /** Replaces all entries whose keys start with the prefix. */
    void replaceAll(String keyPrefix, Map<String, V> entries) {
        List<String> removed = current.keySet().stream()
                .filter(key -> key.startsWith(keyPrefix) && !entries.containsKey(key))
                .toList();
        removed.forEach(key -> put(key, null));
        entries.forEach(this::put);
    }

    void endPeriod(int period) {
        for (String key : changedKeys) {
            history.computeIfAbsent(key, unused -> new TreeMap<>()).put(period, Optional.ofNullable(current.get(key)));
        }
        changedKeys.clear();
    }

    Optional<V> after(int period, String key) {
        var entry = history.getOrDefault(key, Collections.emptyNavigableMap()).floorEntry(period);
        return entry == null ? Optional.empty() : entry.getValue();
    }

    /** Returns the periods in which a key changed here or in the other run, in order. */
    SortedSet<Integer> periodsWithChanges(String key, ReplayedState<V> other) {
        SortedSet<Integer> periods = new TreeSet<>();
        for (ReplayedState<V> state : List.of(this, other)) {
            periods.addAll(state.history
                    .getOrDefault(key, Collections.emptyNavigableMap())
                    .keySet());
        }
        return periods;
    }

    /** Returns the keys whose final values differ from those of the other run. */
    List<String> keysThatDiffer(ReplayedState<V> other) {
        return Stream.concat(other.current.keySet().stream(), current.keySet().stream())
                .distinct()
                .filter(key -> !Objects.equals(current.get(key), other.current.get(key)))
                .toList();
    }
}
