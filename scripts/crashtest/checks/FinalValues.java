package scripts.crashtest.checks;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.History;

/** Keeps the value of each output key at the end of each period, as a compacted topic would. */
final class FinalValues {
    private static final Pattern NUMBER = Pattern.compile("-?\\d+(?:\\.\\d+)?");
    private static final String ABSENT = "(absent)";

    /** An empty value marks a removal. */
    private final Map<String, NavigableMap<Integer, Optional<String>>> valuesByPeriod = new LinkedHashMap<>();

    private final Map<String, Integer> sinkRowsByKey = new LinkedHashMap<>();

    FinalValues(History history) {
        TopicOutput.forEach(
                history,
                (record, period) ->
                        changesOf(record.topic() + ": " + record.key()).put(period, record.value()));
        SinkOutput.forEach(history, (line, period) -> {
            String key = line.key().orElse("");
            sinkRowsByKey.merge(key, line.change(), Integer::sum);
            changesOf(Entry.Header.SINK + ": " + key)
                    .put(period, line.change() > 0 ? Optional.of(line.text()) : Optional.empty());
        });
    }

    private NavigableMap<Integer, Optional<String>> changesOf(String key) {
        return valuesByPeriod.computeIfAbsent(key, unused -> new TreeMap<>());
    }

    private NavigableMap<Integer, Optional<String>> knownChangesOf(String key) {
        return valuesByPeriod.getOrDefault(key, Collections.emptyNavigableMap());
    }

    private Optional<String> after(int period, String key) {
        var change = knownChangesOf(key).floorEntry(period);
        return change == null ? Optional.empty() : change.getValue();
    }

    private Optional<String> finalValue(String key) {
        return after(Integer.MAX_VALUE, key);
    }

    boolean isEmpty() {
        return valuesByPeriod.isEmpty();
    }

    /** Returns a key that has several rows in the sink. Only one of them could be compared. */
    Optional<String> repeatedSinkKey() {
        return sinkRowsByKey.keySet().stream()
                .filter(key -> sinkRowsByKey.get(key) > 1)
                .findFirst();
    }

    Differences compareWith(FinalValues reference) {
        Set<String> keys = new LinkedHashSet<>(reference.valuesByPeriod.keySet());
        Differences differences = new Differences(keys.stream()
                .filter(key -> reference.finalValue(key).isPresent())
                .count());
        keys.addAll(valuesByPeriod.keySet());
        for (String key : keys) {
            if (!finalValue(key).equals(reference.finalValue(key))) {
                String example = key + " is " + finalValue(key).orElse(ABSENT) + " instead of "
                        + reference.finalValue(key).orElse(ABSENT);
                differences.add(Differences.Kind.WRONG, periodsWithNewError(key, reference), example);
            }
        }
        return differences;
    }

    /** Names a key whose final values differ. There must be one. */
    String describeFirstDifference(FinalValues other) {
        return Stream.concat(valuesByPeriod.keySet().stream(), other.valuesByPeriod.keySet().stream())
                .filter(key -> !finalValue(key).equals(other.finalValue(key)))
                .map(key -> "In " + key.replaceFirst(": ", ", the key '") + "' ended as "
                        + finalValue(key).orElse(ABSENT) + " in one and as "
                        + other.finalValue(key).orElse(ABSENT) + " in the other.")
                .findFirst()
                .orElseThrow();
    }

    /** A count that is too high stays too high, so only the periods that changed its error are to blame. */
    private List<Integer> periodsWithNewError(String key, FinalValues reference) {
        SortedSet<Integer> changedIn = new TreeSet<>(knownChangesOf(key).keySet());
        changedIn.addAll(reference.knownChangesOf(key).keySet());

        List<Integer> periods = new ArrayList<>();
        List<BigDecimal> previousError = List.of();
        for (int period : changedIn) {
            String actual = after(period, key).orElse(ABSENT);
            String expected = reference.after(period, key).orElse(ABSENT);
            List<BigDecimal> error = numericError(actual, expected);
            if (actual.equals(expected)) {
                periods.clear();
            } else if (periods.isEmpty() || (!error.isEmpty() && !error.equals(previousError))) {
                periods.add(period);
            }
            previousError = error;
        }
        return periods;
    }

    /** Subtracts the numbers in two values, if nothing else differs. Otherwise, the result is empty. */
    private static List<BigDecimal> numericError(String actual, String expected) {
        if (!Arrays.equals(NUMBER.split(actual, -1), NUMBER.split(expected, -1))) {
            return List.of();
        }

        Iterator<MatchResult> expectedNumbers =
                NUMBER.matcher(expected).results().iterator();
        List<BigDecimal> error = new ArrayList<>();
        NUMBER.matcher(actual).results().forEachOrdered(number -> {
            BigDecimal subtrahend = new BigDecimal(expectedNumbers.next().group());
            error.add(new BigDecimal(number.group()).subtract(subtrahend).stripTrailingZeros());
        });
        return error;
    }
}
