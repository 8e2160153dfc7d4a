package scripts.lib.analysis.report;

import static scripts.lib.checks.verdict.Check.CONSUMERS;
import static scripts.lib.checks.verdict.Check.PROCESSING;
import static scripts.lib.checks.verdict.CheckResult.sum;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import scripts.lib.checks.delivery.ConsumerAnomaly;
import scripts.lib.checks.processing.ProcessingAnomaly;
import scripts.lib.checks.verdict.CheckResult;
import scripts.lib.checks.verdict.Findings;
import scripts.lib.checks.verdict.Result;
import scripts.lib.checks.verdict.RunResult;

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

    private final RunResult run;
    private final ReportTranslator translator;

    ConsumerResults(RunResult run, ReportTranslator translator) {
        this.run = run;
        this.translator = translator;
    }

    /**
     * Returns a sentence for each type of check that failed.
     *
     * @param hasDataLoss true if the report already states that records were lost, so that side effects are omitted
     */
    List<String> failures(boolean hasDataLoss) {
        List<String> failures = Stream.of(PROCESSING, CONSUMERS)
                .map(check -> describeAnomalies(run.with(Result.FAIL, check), hasDataLoss))
                .filter(anomalies -> !anomalies.isEmpty())
                .map(anomalies -> translator.translate("consumers.anomalies", translator.list(anomalies)))
                .distinct()
                .toList();
        boolean hasFailed = !run.with(Result.FAIL, PROCESSING, CONSUMERS).isEmpty();
        if (hasFailed && failures.isEmpty() && !hasDataLoss) {
            return List.of(translator.translate("consumers.failed"));
        }
        return failures;
    }

    private List<String> describeAnomalies(List<CheckResult> failedVerdicts, boolean hasDataLoss) {
        Map<Findings.Kind, Long> counts = new LinkedHashMap<>();
        for (CheckResult verdict : failedVerdicts) {
            Stream.<Findings.Kind>concat(Stream.of(ProcessingAnomaly.values()), Stream.of(ConsumerAnomaly.values()))
                    .filter(verdict.failed()::contains)
                    .filter(kind -> !hasDataLoss || !SIDE_EFFECTS_OF_LOSS.contains(kind))
                    .forEach(kind -> counts.merge(kind, verdict.count(kind), Long::sum));
        }

        return counts.entrySet().stream()
                .map(entry -> describeAnomaly(entry.getKey(), entry.getValue()))
                .toList();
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
        List<CheckResult> inconclusive = run.with(Result.INCOMPLETE, PROCESSING, CONSUMERS);
        return Caveats.describe(translator.translate("consumers.incomplete"), inconclusive);
    }

    /** Returns a sentence for each type of check, but only if all groups passed all checks. */
    List<String> passedChecks() {
        List<CheckResult> all = run.of(PROCESSING, CONSUMERS);
        List<CheckResult> passed = run.with(Result.PASS, PROCESSING, CONSUMERS);
        if (passed.size() < all.size()) {
            return List.of();
        }

        List<String> sentences = new ArrayList<>();
        if (!run.of(PROCESSING).isEmpty()) {
            sentences.add(describeProcessing(run.of(PROCESSING)));
        }
        if (!run.of(CONSUMERS).isEmpty()) {
            sentences.add(describeDelivery(run.of(CONSUMERS)));
        }
        return sentences;
    }

    private String describeProcessing(List<CheckResult> processingVerdicts) {
        List<String> modesWithAnomalies = processingVerdicts.stream()
                .filter(verdict -> sum(List.of(verdict), ProcessingAnomaly.SKIPPED, ProcessingAnomaly.TWICE) > 0)
                .map(verdict -> verdict.subject().mode())
                .distinct()
                .toList();
        if (modesWithAnomalies.isEmpty()) {
            return translator.translate("consumers.passed");
        }

        long skipped = sum(processingVerdicts, ProcessingAnomaly.SKIPPED);
        long processedTwice = sum(processingVerdicts, ProcessingAnomaly.TWICE);
        return translator.translate(
                "consumers.permitted",
                skipped == 0 ? translator.translate("consumers.no") : skipped,
                processedTwice == 0 ? translator.translate("consumers.none") : processedTwice,
                translator.list(modesWithAnomalies),
                modesWithAnomalies.size(),
                skipped);
    }

    private String describeDelivery(List<CheckResult> witnessVerdicts) {
        long redelivered = sum(witnessVerdicts, ConsumerAnomaly.TWICE);
        String firstClause = redelivered == 0
                ? translator.translate("consumers.no-redelivery")
                : translator.translate("consumers.redelivered", redelivered);
        return firstClause + translator.translate("consumers.commits-valid");
    }
}
