package scripts.lib.checks.stored;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import scripts.lib.checks.delivery.Anomaly;
import scripts.lib.checks.delivery.ConsumerAnomaly;
import scripts.lib.checks.processing.ProcessingAnomaly;
import scripts.lib.checks.reported.ReportedAnomaly;
import scripts.lib.checks.topic.TopicVerdict;
import scripts.lib.checks.transactions.TransactionAnomaly;
import scripts.lib.checks.verdict.Check;
import scripts.lib.checks.verdict.CheckResult;
import scripts.lib.checks.verdict.Count;
import scripts.lib.checks.verdict.Findings;
import scripts.lib.core.events.EventFields;

/**
 * The released names under which a check's result is stored.
 *
 * @param partsField the field that lists the parts of the subject, or an empty string
 * @param requiredCounts an event without one of these counts is damaged
 */
public record StoredNames(String eventType, String partsField, List<Findings.Kind> kinds, List<Count> requiredCounts) {
    private static final Pattern WORD_START = Pattern.compile("_(.)");

    static StoredNames of(Check check) {
        return switch (check) {
            case DELIVERY -> names("verdict", "producers", Anomaly.values());
            case LOAD -> names("load-verdict", "runs", Anomaly.values());
            case PROCESSING ->
                names("processing-verdict", "members", ProcessingAnomaly.values(), Count.COMMITTED, Count.PROCESSED);
            case CONSUMERS -> names("consumer-verdict", "", ConsumerAnomaly.values(), Count.COMMITTED);
            case REPORTED -> names("said-verdict", "", ReportedAnomaly.values(), Count.REPORTED);
            case TOPIC -> names("verdict", "", TopicVerdict.Finding.values());
            case TRANSACTIONS ->
                names("transaction-verdict", "topics", TransactionAnomaly.values(), Count.TRANSACTIONS);
            case REPLICAS -> names("replicas-verdict", "", new Findings.Kind[0], Count.SAME, Count.REPLICAS);
        };
    }

    private static StoredNames names(String eventType, String partsField, Findings.Kind[] kinds, Count... required) {
        return new StoredNames(eventType, partsField, List.of(kinds), List.of(required));
    }

    public static String eventTypeOf(Check check) {
        return of(check).eventType;
    }

    /** Returns the totals of some results under their stored names, with the verdict of the first. */
    public static EventFields totals(List<CheckResult> results) {
        CheckResult first = results.get(0);
        EventFields fields = new EventFields().with("verdict", first.result().word());
        Stream.of(Count.values())
                .filter(first.counts()::containsKey)
                .forEach(count -> fields.with(fieldOf(count), CheckResult.sum(results, count)));
        of(first.check()).kinds().stream()
                .filter(first.findings()::containsKey)
                .forEach(kind -> fields.with(kind.field(), CheckResult.sum(results, kind)));
        return fields;
    }

    /** The field of {@code NEVER_READ} is {@code neverRead}. */
    static String fieldOf(Count count) {
        return count == Count.REPORTED
                ? "said"
                : WORD_START
                        .matcher(count.name().toLowerCase(Locale.ROOT))
                        .replaceAll(start -> start.group(1).toUpperCase(Locale.ROOT));
    }
}
