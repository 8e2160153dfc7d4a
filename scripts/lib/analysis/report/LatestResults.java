package scripts.lib.analysis.report;

import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.lib.checks.verdict.Check;
import scripts.lib.checks.verdict.CheckResult;

/**
 * Keeps the newest result of each check on each subject. A stream may have the results of several runs and topics. They
 * count together, so that none hides behind another.
 */
final class LatestResults {
    private static final int MAX_SUBJECTS = 500;

    private record Entry(CheckResult result, long timeUs) {}

    private final Map<Check, Map<Set<String>, Entry>> bySubject = new EnumMap<>(Check.class);

    /** A result replaces the older ones whose subjects it covers completely. */
    void add(CheckResult result, long timeUs) {
        Set<String> covered = partsOf(result.subject());
        Map<Set<String>, Entry> known = bySubject.computeIfAbsent(result.check(), check -> new LinkedHashMap<>());
        boolean isOutdated = known.entrySet().stream()
                .anyMatch(other -> other.getKey().containsAll(covered) && other.getValue().timeUs > timeUs);
        if (isOutdated) {
            return;
        }

        known.entrySet().removeIf(other -> covered.containsAll(other.getKey()) && other.getValue().timeUs <= timeUs);
        if (known.size() >= MAX_SUBJECTS) {
            // A failure must not be dropped in favor of results that have passed.
            known.entrySet().stream()
                    .filter(other -> other.getValue().result.result().compareTo(result.result()) < 0)
                    .min(Comparator.comparing(other -> other.getValue().result.result()))
                    .map(Map.Entry::getKey)
                    .ifPresent(known::remove);
        }
        if (known.size() < MAX_SUBJECTS) {
            known.put(covered, new Entry(result, timeUs));
        }
    }

    private static Set<String> partsOf(CheckResult.Subject subject) {
        String name = subject.topic() + " " + subject.group();
        return subject.parts().isEmpty()
                ? Set.of(name)
                : subject.parts().stream().map(part -> name + part).collect(Collectors.toSet());
    }

    List<CheckResult> newestFirst() {
        return entries()
                .sorted(Comparator.comparingLong(Entry::timeUs).reversed())
                .map(Entry::result)
                .toList();
    }

    boolean has(Check check) {
        return bySubject.containsKey(check);
    }

    boolean isEmpty() {
        return bySubject.isEmpty();
    }

    long latestTimeUs() {
        return entries().mapToLong(Entry::timeUs).max().orElse(0);
    }

    private Stream<Entry> entries() {
        return bySubject.values().stream().flatMap(known -> known.values().stream());
    }
}
