package compatibility;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The comparable form of an output. Each fact has a subject, such as {@code exit code} or {@code node[0].state}, and
 * the values that were seen for it.
 */
final class Facts {
    private static final int MAX_VALUES_SHOWN = 6;

    private final Map<String, Set<String>> valuesBySubject = new LinkedHashMap<>();

    void add(String subject, Object value) {
        valuesBySubject.computeIfAbsent(subject, key -> new TreeSet<>()).add(String.valueOf(value));
    }

    void removeIf(Predicate<String> subject) {
        valuesBySubject.keySet().removeIf(subject);
    }

    /**
     * Returns the facts that the candidate lacks. Additional subjects and values are compatible, so they are ignored.
     *
     * @param origin the situation and the command that produced the output
     */
    List<Difference> missingFrom(Facts candidate, String origin) {
        List<Difference> differences = new ArrayList<>();
        valuesBySubject.forEach((subject, oldValues) -> {
            Set<String> newValues = candidate.valuesBySubject.getOrDefault(subject, Set.of());
            if (!newValues.containsAll(oldValues)) {
                differences.add(new Difference(
                        origin + ": " + subject, describe(oldValues, newValues), describe(newValues, oldValues)));
            }
        });
        return differences;
    }

    /** Lists the values that only one side has. */
    private static String describe(Set<String> values, Set<String> otherValues) {
        Set<String> own = new TreeSet<>(values);
        own.removeAll(otherValues);
        if (own.isEmpty()) {
            return Difference.NOTHING;
        }

        String shown = own.stream().limit(MAX_VALUES_SHOWN).collect(Collectors.joining(" | "));
        return own.size() > MAX_VALUES_SHOWN ? shown + " | ..." : shown;
    }
}
