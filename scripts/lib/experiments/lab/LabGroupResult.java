package scripts.lib.experiments.lab;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import scripts.lib.checks.delivery.DeliveryVerdict;
import scripts.lib.checks.processing.ProcessingVerdict;
import scripts.lib.checks.reported.ReportedAnomaly;
import scripts.lib.checks.reported.ReportedVerdict;
import scripts.lib.checks.verdict.Result;
import scripts.lib.checks.verdict.Verdict;
import scripts.lib.checks.verdict.VerdictRule;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.events.EventFields;

/**
 * The result of checking a consumer group. The built-in group logs the records that it processes. For the user's group,
 * the witness proxy logs the delivered records and the committed offsets.
 *
 * @param verdicts the verdicts on the group, and on any records that the same program produced
 */
record LabGroupResult(List<? extends Verdict<?>> verdicts) {
    /** The check passed, including the comparison with the records that the program reported as processed. */
    private static final String ALL_REPORTED_KEY = "said";

    /** The check failed only because the program committed records that it didn't report as processed. */
    private static final String UNREPORTED_KEY = "unsaid";

    /** The check failed only because the program claims exactly-once, and reported some records twice. */
    private static final String REPEATED_KEY = "twice";

    /** Only the check of the records that the consumers wrote has failed. */
    private static final String OUTPUT_KEY = "output";

    static LabGroupResult of(ProcessingVerdict processing) {
        return new LabGroupResult(List.of(processing));
    }

    Result result() {
        return VerdictRule.of(verdicts).result();
    }

    boolean hasFailed() {
        return result() == Result.FAIL;
    }

    private Stream<? extends Verdict<?>> failed() {
        return verdicts.stream().filter(Verdict::hasFailed);
    }

    /** Appends the command that repeats the failed check, unless that check also needs the program's output. */
    String withAdvice(String failure, Messages messages, Path ledger, CheckAdvice advice) {
        boolean needsOutput = failed().allMatch(ReportedVerdict.class::isInstance);
        if (needsOutput) {
            return failure;
        }

        String command = verdicts.get(0) instanceof ProcessingVerdict ? "check-processing" : "check-delivery";
        return advice.appendTo(failure, messages, "verdict.see-records", command, ledger);
    }

    /** Returns the key suffix of the message that explains the result in the notebook. */
    String explanationKey() {
        boolean hasOnlyOutputFailed = failed().allMatch(DeliveryVerdict.class::isInstance);
        if (hasFailed() && hasOnlyOutputFailed) {
            return OUTPUT_KEY;
        }

        boolean checkedReported = verdicts.stream().anyMatch(ReportedVerdict.class::isInstance);
        if (!checkedReported || result() == Result.INCOMPLETE) {
            return result().word();
        }
        if (!hasFailed()) {
            return ALL_REPORTED_KEY;
        }

        if (!failed().allMatch(verdict -> verdict instanceof ReportedVerdict || verdict instanceof DeliveryVerdict)) {
            return result().word();
        }

        boolean hasUnreported = verdicts.stream()
                .anyMatch(verdict -> verdict.outcome().failed().contains(ReportedAnomaly.NOT_PROCESSED));
        return hasUnreported ? UNREPORTED_KEY : REPEATED_KEY;
    }

    /** Explains why records that the program produced were lost. Returns an empty string if no cause is known. */
    String describeFailureCauses(Messages messages) {
        List<DeliveryVerdict> produced = verdicts.stream()
                .filter(DeliveryVerdict.class::isInstance)
                .map(DeliveryVerdict.class::cast)
                .toList();
        return new LabDelivery(produced).describeFailureCauses(messages);
    }

    /** Adds the result to verdict.json. */
    void addTo(EventFields json) {
        if (verdicts.get(0) instanceof ProcessingVerdict processing) {
            json.with("processing", processing.storedFields());
        } else {
            json.with("consumers", verdicts.stream().map(Verdict::storedFields).toList());
        }
    }
}
