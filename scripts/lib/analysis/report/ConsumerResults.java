package scripts.lib.analysis.report;

import static scripts.lib.analysis.report.Verdicts.Check.CONSUMERS;
import static scripts.lib.analysis.report.Verdicts.Check.PROCESSING;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import scripts.lib.checks.delivery.ConsumerAnomaly;
import scripts.lib.checks.processing.ProcessingAnomaly;
import scripts.lib.checks.verdict.Findings;
import scripts.lib.clients.group.ProcessingMode;
import scripts.lib.core.events.Event;

/**
 * Describes the verdicts on consumer groups in sentences. Verdicts from the witness proxy are worded differently from
 * processing verdicts, because the proxy sees only that a record was delivered, not that it was processed.
 */
final class ConsumerResults {
    /** These anomalies are expected if the cluster loses records that a group has already processed. */
    private static final Set<Findings.Kind> SIDE_EFFECTS_OF_LOSS = Set.of(
            ProcessingAnomaly.BACKWARDS,
            ProcessingAnomaly.PHANTOM,
            ProcessingAnomaly.OUT_OF_ORDER,
            ProcessingAnomaly.LOST_SINCE);

    private final Verdicts verdicts;
    private final ReportTranslator translator;

    ConsumerResults(Verdicts verdicts, ReportTranslator translator) {
        this.verdicts = verdicts;
        this.translator = translator;
    }

    /**
     * Returns a sentence for each type of check that failed.
     *
     * @param hasDataLoss true if the report already states that records were lost, so that side effects are omitted
     */
    List<String> failures(boolean hasDataLoss) {
        List<String> failures = Stream.of(PROCESSING, CONSUMERS)
                .map(check -> describeAnomalies(verdicts.with("fail", check), hasDataLoss))
                .filter(anomalies -> !anomalies.isEmpty())
                .map(anomalies -> translator.translate("consumers.anomalies", translator.list(anomalies)))
                .distinct()
                .toList();
        boolean hasFailed = !verdicts.with("fail", PROCESSING, CONSUMERS).isEmpty();
        if (hasFailed && failures.isEmpty() && !hasDataLoss) {
            return List.of(translator.translate("consumers.failed"));
        }
        return failures;
    }

    private List<String> describeAnomalies(List<Event> failedVerdicts, boolean hasDataLoss) {
        Map<Findings.Kind, Long> counts = new LinkedHashMap<>();
        for (Event verdict : failedVerdicts) {
            failingAnomalies(verdict)
                    .filter(kind -> verdict.whole(kind.field(), 0) > 0)
                    .filter(kind -> !hasDataLoss || !SIDE_EFFECTS_OF_LOSS.contains(kind))
                    .forEach(kind -> counts.merge(kind, verdict.whole(kind.field()), Long::sum));
        }

        return counts.entrySet().stream()
                .map(entry -> describeAnomaly(entry.getKey(), entry.getValue()))
                .toList();
    }

    /**
     * Returns the anomalies that would fail the verdict. They are fixed for the witness proxy's check, whereas in a
     * processing check they depend on the guarantees of the group's processing mode.
     */
    private static Stream<? extends Findings.Kind> failingAnomalies(Event verdict) {
        boolean isFromWitness = !verdict.has("processed");
        if (isFromWitness) {
            return Stream.of(ConsumerAnomaly.values()).filter(anomaly -> anomaly.fails);
        }

        Optional<ProcessingMode> mode = Stream.of(ProcessingMode.values())
                .filter(candidate -> candidate.toString().equals(verdict.value("mode")))
                .findFirst();
        return Stream.of(ProcessingAnomaly.values())
                .filter(anomaly -> mode.map(anomaly::fails).orElse(true));
    }

    /** Converts an anomaly into a phrase that can follow "The consumers". */
    private String describeAnomaly(Findings.Kind kind, long count) {
        if (!(kind instanceof ConsumerAnomaly anomaly)) {
            return describeProcessingAnomaly((ProcessingAnomaly) kind, count);
        }
        return switch (anomaly) {
            case SKIPPED -> describeProcessingAnomaly(ProcessingAnomaly.SKIPPED, count);
            case AHEAD -> translator.translate("consumers.ahead", count);
            case EXPIRED, TWICE -> describeByLabel(anomaly, count);
        };
    }

    private String describeProcessingAnomaly(ProcessingAnomaly anomaly, long count) {
        return switch (anomaly) {
            case SKIPPED -> translator.translate("consumers.skipped", count);
            case TWICE -> translator.translate("consumers.twice", count);
            case OUT_OF_ORDER -> translator.translate("consumers.out-of-order", count);
            case COMMITTED_EARLY -> translator.translate("consumers.committed-early", count);
            case BACKWARDS -> translator.translate("consumers.backwards", count);
            case PHANTOM -> translator.translate("consumers.phantoms", count);
            case WITHOUT_OUTPUT -> translator.translate("consumers.without-output", count);
            case OUTPUT_TWICE -> translator.translate("consumers.output-twice", count);
            case ABORTED_OUTPUT -> translator.translate("consumers.aborted-outputs", count);
            case TWO_OWNERS, LOST_SINCE -> describeByLabel(anomaly, count);
        };
    }

    private String describeByLabel(Findings.Kind kind, long count) {
        return translator.translate("consumers.other-anomaly", count, kind.words());
    }

    /** Returns sentences about the inconclusive checks. */
    List<String> caveats() {
        List<Event> inconclusive = verdicts.with("incomplete", PROCESSING, CONSUMERS);
        return Verdicts.caveat(translator.translate("consumers.incomplete"), inconclusive);
    }

    /** Returns a sentence for each type of check, but only if all groups passed all checks. */
    List<String> passedChecks() {
        List<Event> all = verdicts.of(PROCESSING, CONSUMERS);
        List<Event> passed = verdicts.with("pass", PROCESSING, CONSUMERS);
        if (passed.size() < all.size()) {
            return List.of();
        }

        List<String> sentences = new ArrayList<>();
        if (!verdicts.of(PROCESSING).isEmpty()) {
            sentences.add(describeProcessing(verdicts.of(PROCESSING)));
        }
        if (!verdicts.of(CONSUMERS).isEmpty()) {
            sentences.add(describeDelivery(verdicts.of(CONSUMERS)));
        }
        return sentences;
    }

    private String describeProcessing(List<Event> processingVerdicts) {
        List<String> modesWithAnomalies = processingVerdicts.stream()
                .filter(verdict -> Verdicts.count(List.of(verdict), "skipped", "processedTwice") > 0)
                .map(verdict -> verdict.text("mode", ""))
                .distinct()
                .toList();
        if (modesWithAnomalies.isEmpty()) {
            return translator.translate("consumers.passed");
        }

        long skipped = Verdicts.count(processingVerdicts, "skipped");
        long processedTwice = Verdicts.count(processingVerdicts, "processedTwice");
        return translator.translate(
                "consumers.permitted",
                skipped == 0 ? translator.translate("consumers.no") : skipped,
                processedTwice == 0 ? translator.translate("consumers.none") : processedTwice,
                translator.list(modesWithAnomalies),
                modesWithAnomalies.size(),
                skipped);
    }

    private String describeDelivery(List<Event> witnessVerdicts) {
        long redelivered = Verdicts.count(witnessVerdicts, ConsumerAnomaly.TWICE.field());
        String firstClause = redelivered == 0
                ? translator.translate("consumers.no-redelivery")
                : translator.translate("consumers.redelivered", redelivered);
        return firstClause + translator.translate("consumers.commits-valid");
    }
}
