package scripts.lib.checks.stored;

import static scripts.lib.checks.verdict.Count.*;

import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import scripts.lib.checks.delivery.Anomaly;
import scripts.lib.checks.delivery.ConsumerVerdict;
import scripts.lib.checks.delivery.DeliveryVerdict;
import scripts.lib.checks.delivery.Diagnosis;
import scripts.lib.checks.delivery.LoadVerdict;
import scripts.lib.checks.delivery.UncheckedTraffic;
import scripts.lib.checks.replicas.ReplicaVerdict;
import scripts.lib.checks.reported.ReportedVerdict;
import scripts.lib.checks.topic.TopicVerdict;
import scripts.lib.checks.verdict.Check;
import scripts.lib.checks.verdict.CheckContext;
import scripts.lib.checks.verdict.CheckResult;
import scripts.lib.checks.verdict.Count;
import scripts.lib.checks.verdict.Findings;
import scripts.lib.checks.verdict.Result;
import scripts.lib.checks.verdict.Verdict;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.cli.Session;
import scripts.lib.core.events.EventFields;
import scripts.lib.core.util.Reporter;

/**
 * Writes a check's result, and the evidence for it, as the event that docs/reference/events.md specifies.
 * {@link ResultReader} reads the result back.
 */
public final class ResultWriter {
    private final Verdict<?> verdict;
    private final CheckResult result;
    private final EventFields fields = new EventFields();

    private ResultWriter(Verdict<?> verdict) {
        this.verdict = verdict;
        result = verdict.checkResult();
    }

    /** Returns a context for checks, which emits each verdict as an event of this session. */
    public static CheckContext recordingIn(Session session) {
        return new CheckContext(session, session, verdict -> emit(verdict, session));
    }

    public static void emit(Verdict<?> verdict, Reporter events) {
        events.emit(
                StoredNames.eventTypeOf(verdict.checkResult().check()),
                fields(verdict).toArray());
    }

    /** Emits each difference, and then the result. */
    public static void emit(ReplicaVerdict verdict, Reporter events) {
        verdict.findings().forEach(finding -> events.emit("replica-difference", finding.fields()));

        CheckResult result = verdict.checkResult();
        EventFields fields = new EventFields().with("verdict", result.result().word());
        Stream.of(REPLICAS, SAME, PARTITIONS, BYTES)
                .forEach(count -> fields.with(StoredNames.fieldOf(count), result.count(count)));
        events.emit(StoredNames.eventTypeOf(Check.REPLICAS), fields.toArray());
    }

    /** Emits an event for each kind of traffic, and returns their sentences. */
    public static List<String> emit(List<UncheckedTraffic> unchecked, Messages messages, Reporter events) {
        for (UncheckedTraffic traffic : unchecked) {
            String text = traffic.describe(messages);
            events.emit("unchecked", "kind", traffic.kind(), "subject", traffic.subject(), "text", text);
        }
        return unchecked.stream().map(traffic -> traffic.describe(messages)).toList();
    }

    public static EventFields fields(Verdict<?> verdict) {
        return new ResultWriter(verdict).write();
    }

    /** The fields keep their released order, so that the output of two releases can be compared as text. */
    private EventFields write() {
        fields.with("verdict", result.result().word());
        CheckResult.Subject subject = result.subject();
        switch (result.check()) {
            case DELIVERY -> writeDelivery((DeliveryVerdict) verdict);
            case LOAD -> writeLoad((LoadVerdict) verdict);
            case PROCESSING -> {
                fields.with("group", subject.group()).with("topic", subject.topic());
                fields.with("mode", subject.mode());
                parts().counts(COMMITTED, PROCESSED, BEHIND).findings().doubts().examples();
            }
            case CONSUMERS -> {
                fields.with("group", subject.group()).with("topic", subject.topic());
                fields.with("clients", ((ConsumerVerdict) verdict).clients());
                counts(COMMITTED, NEVER_READ).findings().doubts().partitions().examples();
            }
            case REPORTED -> writeReported((ReportedVerdict) verdict);
            case TOPIC -> {
                fields.with("topic", subject.topic());
                counts(READ, NUMBERED, WITHOUT_KEY);
                fields.with("compacted", ((TopicVerdict) verdict).compacted());
                counts(ABORTED, OPEN).findings().doubts().partitions().examples();
            }
            case TRANSACTIONS ->
                parts().counts(TRANSACTIONS, COMMITTED).findings().doubts().examples();
            case REPLICAS -> throw new IllegalArgumentException("A ReplicaVerdict has its own method.");
        }
        return fields;
    }

    private void writeDelivery(DeliveryVerdict delivery) {
        fields.with("topic", result.subject().topic());
        parts().counts(ACKNOWLEDGED, FAILED, INDETERMINATE, INDETERMINATE_LANDED, INDETERMINATE_ABSENT);
        counts(READ, OTHER, UNKNOWN).findings().doubts().partitions();
        List<EventFields> faults = delivery.faults().entrySet().stream()
                .map(fault -> fault.getKey().fields("anomalies", fault.getValue()))
                .toList();
        fields.with("faults", faults);
        examples();

        if (delivery.lossTimesMs().getCount() > 0) {
            fields.with(
                    "lostFrom",
                    Instant.ofEpochMilli(delivery.lossTimesMs().getMin()).toString());
            fields.with(
                    "lostTo",
                    Instant.ofEpochMilli(delivery.lossTimesMs().getMax()).toString());
        }
        List<String> permitted = Stream.of(Anomaly.DUPLICATE, Anomaly.REORDERED, Anomaly.INCONSISTENT)
                .filter(anomaly -> result.count(anomaly) > 0 && !result.failed().contains(anomaly))
                .map(Anomaly::field)
                .toList();
        if (result.result() == Result.FAIL && !permitted.isEmpty()) {
            fields.with("permitted", permitted);
        }

        if (delivery.isWitnessed()) {
            counts(DELETED, EQUAL, REJECTED, COMMITTED_AFTER_REJECTION);
            fields.with("clients", delivery.clientFields()).with("notes", delivery.notes());
        }
        causes();
    }

    private void writeLoad(LoadVerdict load) {
        fields.with("topic", load.topic());
        parts().counts(ACKNOWLEDGED, FOUND, FAILED, UNRESOLVED, READ).findings();
        counts(GAPS).doubts().partitions().examples().causes();
    }

    private void writeReported(ReportedVerdict reported) {
        fields.with("topic", reported.topic());
        if (reported.group() != null) {
            fields.with("group", reported.group());
        }
        if (result.result() == Result.FAIL && !result.incomplete().isEmpty()) {
            fields.with("onlyDuplicates", reported.hasOnlyDuplicates());
        }
        counts(REPORTED).findings().doubts().examples();
    }

    private ResultWriter parts() {
        fields.with(
                StoredNames.of(result.check()).partsField(), result.subject().parts());
        return this;
    }

    private ResultWriter counts(Count... counts) {
        Stream.of(counts).forEach(count -> fields.with(StoredNames.fieldOf(count), result.count(count)));
        return this;
    }

    private ResultWriter findings() {
        for (Findings.Kind kind : StoredNames.of(result.check()).kinds()) {
            if (result.findings().containsKey(kind)) {
                fields.with(kind.field(), result.count(kind));
            }
        }
        return this;
    }

    private ResultWriter doubts() {
        fields.with("incomplete", result.incomplete());
        return this;
    }

    private ResultWriter partitions() {
        fields.with("partitions", verdict.outcome().findings().partitions());
        return this;
    }

    private ResultWriter examples() {
        fields.with("examples", verdict.outcome().findings().examples());
        return this;
    }

    private void causes() {
        if (result.causes().isPresent()) {
            fields.with("reasons", Diagnosis.fields(Diagnosis.of(result), Diagnosis.ENGLISH));
        }
    }
}
