package scripts.lib.analysis.report;

import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.lib.core.events.Event;

/**
 * The newest verdict of each check on each subject, as its event has it, without what may be long. A stream may have
 * those of several runs and topics: they count together, so that none hides behind another's.
 */
final class Verdicts {
    /** What is checked. */
    enum Check {
        DELIVERY("producers"),
        /** Records of perf, which have no identity. */
        LOAD("runs"),
        PROCESSING("members"),
        /** What a group was delivered and committed, as a witness saw it. */
        CONSUMERS(""),
        /** What a program says of its records itself. */
        WORD(""),
        /** A topic whose records nobody knows. */
        TOPIC(""),
        TRANSACTIONS("topics"),
        REPLICAS("");

        /** The field that names the parts of the subject: a later check may have more. */
        private final String parts;

        Check(String parts) {
            this.parts = parts;
        }
    }

    private static final int MOST = 500;
    private static final int REASONS = 20;
    private static final List<String> FROM_BAD_TO_GOOD = List.of("fail", "incomplete", "pass");

    private final Map<Check, Map<Set<String>, Event>> bySubject = new EnumMap<>(Check.class);

    /** Takes an event, or refuses it. @param counts the numbers that it has to have */
    void add(Check check, Event event, String... counts) {
        String outcome = event.text("verdict");
        if (!FROM_BAD_TO_GOOD.contains(outcome)) throw new IllegalArgumentException("unknown verdict " + outcome);
        Stream.of(counts).forEach(event::whole);
        long time = event.time();
        String subject = event.text("topic", "") + " " + event.text("group", "");
        Set<String> parts =
                event.list(check.parts).stream().map(part -> subject + part).collect(Collectors.toSet());
        Set<String> covered = parts.isEmpty() ? Set.of(subject) : parts;
        Map<Set<String>, Event> known = bySubject.computeIfAbsent(check, c -> new LinkedHashMap<>());
        boolean isOutdated = known.entrySet().stream()
                .anyMatch(other ->
                        other.getKey().containsAll(covered) && other.getValue().time() > time);
        if (isOutdated) return;
        known.entrySet()
                .removeIf(other ->
                        covered.containsAll(other.getKey()) && other.getValue().time() <= time);
        if (known.size() < MOST) known.put(covered, withReasons(event));
    }

    /** Adds a verdict as the newest one of its check, without replacing or shortening anything. */
    void append(Check check, Map<String, Object> fields) {
        Map<Set<String>, Event> known = bySubject.computeIfAbsent(check, c -> new LinkedHashMap<>());
        Map<String, Object> verdict = new LinkedHashMap<>(fields);
        verdict.put("ts", Event.instant(known.size()).toString());
        known.put(Set.of(String.valueOf(known.size())), new Event(verdict));
    }

    /** Returns the fields that are short, why it is incomplete, and why records are lost, if it says that. */
    private static Event withReasons(Event event) {
        Map<String, Object> verdict = event.scalars();
        Stream<String> reasons = event.list("incomplete").stream().map(reason -> Event.shortened("" + reason));
        verdict.put("incomplete", reasons.limit(REASONS).toList());
        if (event.has("permitted")) {
            Stream<String> anomalies = event.list("permitted").stream().map(name -> Event.shortened("" + name));
            verdict.put("permitted", anomalies.limit(REASONS).toList());
        }
        Stream<Map<String, Object>> causes = event.objects("reasons").stream().map(Event::scalars);
        if (event.has("reasons")) verdict.put("reasons", causes.limit(REASONS).toList());
        return new Event(verdict);
    }

    /** Returns those of some checks, the worst first, and of equal ones the newest. */
    List<Event> of(Check... checks) {
        return Stream.of(checks)
                .flatMap(check -> bySubject.getOrDefault(check, Map.of()).values().stream())
                .sorted(Comparator.comparing((Event verdict) -> FROM_BAD_TO_GOOD.indexOf(verdict.text("verdict")))
                        .thenComparing(verdict -> -verdict.time()))
                .toList();
    }

    /** Returns those with an outcome. */
    List<Event> with(String outcome, Check... checks) {
        return of(checks).stream()
                .filter(verdict -> verdict.text("verdict").equals(outcome))
                .toList();
    }

    boolean isEmpty() {
        return bySubject.isEmpty();
    }

    /** Returns the sentence and the distinct reasons for the inconclusive verdicts, or nothing if there are none. */
    static List<String> caveat(String sentence, List<Event> inconclusive) {
        if (inconclusive.isEmpty()) {
            return List.of();
        }

        String reasons = inconclusive.stream()
                .filter(verdict -> !verdict.list("incomplete").isEmpty())
                .map(Verdicts::describeReasons)
                .distinct()
                .limit(REASONS)
                .collect(Collectors.joining("; "));
        return reasons.isEmpty() ? List.of(sentence) : List.of(sentence, ReportTranslator.capitalize(reasons) + ".");
    }

    /** The checks give their reasons only in English, so the group and the topic are named in English too. */
    private static String describeReasons(Event verdict) {
        String subject = Stream.of("group", "topic")
                .filter(field -> !verdict.text(field, "").isEmpty())
                .map(field -> field + " " + verdict.text(field))
                .collect(Collectors.joining(", "));
        return verdict.list("incomplete").stream()
                .map(String::valueOf)
                .collect(Collectors.joining("; ", subject.isEmpty() ? "" : subject + ": ", ""));
    }

    /** Returns how much of something verdicts have counted. */
    static long count(List<Event> verdicts, String... fields) {
        return verdicts.stream()
                .flatMap(verdict -> Stream.of(fields).map(verdict::value))
                .mapToLong(count -> count instanceof Number n ? n.longValue() : 0)
                .sum();
    }

    /** Returns the worst with the sums of what all of them count; null if there is none. */
    Map<String, Object> sum(Check check) {
        List<Event> all = of(check);
        if (all.isEmpty()) return null;
        Map<String, Object> sum = new TreeMap<>(all.get(0).fields());
        if (all.size() > 1)
            sum.replaceAll((field, value) -> value instanceof Number ? (Object) count(all, field) : value);
        return sum;
    }
}
