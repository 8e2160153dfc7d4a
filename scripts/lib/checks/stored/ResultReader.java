package scripts.lib.checks.stored;

import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.lib.checks.delivery.Anomaly;
import scripts.lib.checks.delivery.ConsumerAnomaly;
import scripts.lib.checks.delivery.Diagnosis;
import scripts.lib.checks.delivery.PowerLoss;
import scripts.lib.checks.processing.ProcessingAnomaly;
import scripts.lib.checks.reported.ReportedAnomaly;
import scripts.lib.checks.topic.TopicVerdict;
import scripts.lib.checks.verdict.Check;
import scripts.lib.checks.verdict.CheckResult;
import scripts.lib.checks.verdict.Count;
import scripts.lib.checks.verdict.Findings;
import scripts.lib.checks.verdict.Result;
import scripts.lib.clients.group.ProcessingMode;
import scripts.lib.core.events.Event;

/** Reads a check's result from the event of any release. The event may come from anywhere, so its lists are limited. */
public final class ResultReader {
    private static final int MAX_REASONS = 20;

    private final Event event;
    private final Check check;
    private final Map<Findings.Kind, Long> findings = new HashMap<>();

    private ResultReader(Event event, Check check) {
        this.event = event;
        this.check = check;
    }

    /**
     * Returns nothing for another type of event.
     *
     * @throws IllegalArgumentException if the event is damaged
     */
    public static Optional<CheckResult> read(Event event) {
        return checkOf(event).map(check -> new ResultReader(event, check).read());
    }

    /** The check of a topic shares its type of event with the check of a ledger. */
    private static Optional<Check> checkOf(Event event) {
        return Stream.of(Check.values())
                .filter(check -> check.eventType.equals(event.type()))
                .filter(check -> check != Check.DELIVERY || event.has(Count.ACKNOWLEDGED.field))
                .findFirst();
    }

    /** Returns the verdict of an event or of verdict.json, or nothing if it is missing or unknown. */
    public static Optional<Result> verdictOf(Event stored) {
        return Result.find(stored.text("verdict", ""));
    }

    private CheckResult read() {
        Result result = verdictOf(event)
                .orElseThrow(() -> new IllegalArgumentException("unknown verdict " + event.text("verdict")));
        check.requiredCounts.forEach(count -> event.whole(count.field));

        Map<String, Number> numbers = new HashMap<>();
        event.fields().forEach((field, value) -> {
            if (value instanceof Number number) {
                numbers.put(field, number);
            }
        });

        // One name can be a finding in one check, and only a count in another.
        for (Findings.Kind kind : StoredNames.kindsOf(check)) {
            Optional.ofNullable(numbers.remove(kind.field())).ifPresent(n -> findings.put(kind, n.longValue()));
        }
        Map<Count, Long> counts = new EnumMap<>(Count.class);
        for (Count count : Count.values()) {
            Optional.ofNullable(numbers.get(count.field)).ifPresent(n -> counts.put(count, n.longValue()));
        }

        List<String> incomplete = texts("incomplete").limit(MAX_REASONS).toList();
        Set<Findings.Kind> failed = result == Result.FAIL ? failedKinds() : Set.of();
        return new CheckResult(check, result, subject(), counts, findings, failed, incomplete, causes());
    }

    private CheckResult.Subject subject() {
        return new CheckResult.Subject(
                event.text("topic", ""),
                event.text("group", ""),
                event.text("mode", ""),
                texts(check.partsField).toList());
    }

    private Stream<String> texts(String field) {
        return event.list(field).stream().map(value -> Event.shortened(String.valueOf(value)));
    }

    /** Leaves out a cause that only a later release knows. */
    private Optional<List<CheckResult.Cause>> causes() {
        if (!event.has("reasons")) {
            return Optional.empty();
        }
        return Optional.of(event.objects("reasons").stream()
                .limit(MAX_REASONS)
                .<CheckResult.Cause>flatMap(fields -> Diagnosis.parse(fields).stream())
                .toList());
    }

    private Set<Findings.Kind> failedKinds() {
        return findings.keySet().stream()
                .filter(kind -> findings.get(kind) > 0)
                .filter(failsTheCheck())
                .collect(Collectors.toSet());
    }

    private Predicate<Findings.Kind> failsTheCheck() {
        return switch (check) {
            // An earlier release doesn't list the permitted anomalies, so all of them count.
            case DELIVERY, LOAD ->
                kind -> ((Anomaly) kind).fails(true) && !event.list("permitted").contains(kind.field());
            case PROCESSING ->
                kind -> mode().map(((ProcessingAnomaly) kind)::fails).orElse(true);
            case CONSUMERS -> kind -> ((ConsumerAnomaly) kind).fails;
            case REPORTED -> failedReports()::contains;
            case TOPIC -> kind -> ((TopicVerdict.Finding) kind).isProved();
            case TRANSACTIONS, REPLICAS -> kind -> true;
        };
    }

    private Optional<ProcessingMode> mode() {
        return Stream.of(ProcessingMode.values())
                .filter(mode -> mode.toString().equals(event.value("mode")))
                .findFirst();
    }

    /** Missing records fail only a conclusive check, whereas repeats can also fail one that is inconclusive. */
    private Set<ReportedAnomaly> failedReports() {
        boolean hasMissing = ReportedAnomaly.MISSING.stream().anyMatch(kind -> findings.getOrDefault(kind, 0L) > 0);
        if (!hasMissing || Boolean.TRUE.equals(event.value("onlyDuplicates"))) {
            return ReportedAnomaly.REPEATED;
        }

        // An earlier release doesn't say which of the two has failed the check.
        boolean isUnknown = !event.has("onlyDuplicates")
                && !event.list("incomplete").isEmpty()
                && findings.getOrDefault(ReportedAnomaly.PROCESSED_TWICE, 0L) > 0;
        return isUnknown ? Set.of() : ReportedAnomaly.MISSING;
    }

    /**
     * An earlier release stored no causes, so they are derived from the run's settings. That happens only if none of
     * the check's results has causes.
     *
     * @param acks the producers' setting, or an empty string if it is unknown
     */
    public static List<CheckResult> withCausesOfLoss(
            List<CheckResult> results, Check check, String acks, PowerLoss powerLoss) {
        if (results.stream()
                .anyMatch(result -> result.check() == check && result.causes().isPresent())) {
            return results;
        }

        return results.stream()
                .map(result -> result.check() == check && result.result() == Result.FAIL
                        ? result.withCauses(Diagnosis.diagnoseLoss(Anomaly.lostIn(result), acks, powerLoss))
                        : result)
                .toList();
    }
}
