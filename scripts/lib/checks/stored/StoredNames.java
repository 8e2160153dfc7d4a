package scripts.lib.checks.stored;

import java.util.List;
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

/** Finds the stored findings of any check, whose result may come from an event instead of its own verdict. */
public final class StoredNames {
    private StoredNames() {}

    static List<Findings.Kind> kindsOf(Check check) {
        return switch (check) {
            case DELIVERY, LOAD -> List.of(Anomaly.values());
            case PROCESSING -> List.of(ProcessingAnomaly.values());
            case CONSUMERS -> List.of(ConsumerAnomaly.values());
            case REPORTED -> List.of(ReportedAnomaly.values());
            case TOPIC -> List.of(TopicVerdict.Finding.values());
            case TRANSACTIONS -> List.of(TransactionAnomaly.values());
            case REPLICAS -> List.of();
        };
    }

    /** Returns the totals of some results under their stored names, with the verdict of the first. */
    public static EventFields totals(List<CheckResult> results) {
        CheckResult first = results.get(0);
        EventFields fields = new EventFields().with("verdict", first.result().word());
        Stream.of(Count.values())
                .filter(first.counts()::containsKey)
                .forEach(count -> fields.with(count.field, CheckResult.sum(results, count)));
        kindsOf(first.check()).stream()
                .filter(first.findings()::containsKey)
                .forEach(kind -> fields.with(kind.field(), CheckResult.sum(results, kind)));
        return fields;
    }
}
