package scripts.lib.analysis.report;

import static scripts.lib.checks.verdict.Check.TRANSACTIONS;
import static scripts.lib.checks.verdict.CheckResult.sum;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import scripts.lib.checks.transactions.TransactionAnomaly;
import scripts.lib.checks.transactions.TransactionVerdict;
import scripts.lib.checks.verdict.CheckResult;
import scripts.lib.checks.verdict.Count;
import scripts.lib.checks.verdict.Result;
import scripts.lib.checks.verdict.RunResult;
import scripts.lib.core.cli.Messages;

/** Describes the verdicts on a run's transactions. */
final class TransactionResults {
    private final List<CheckResult> verdicts;
    private final ReportTranslator translator;
    private final Messages messages;

    TransactionResults(RunResult run, ReportTranslator translator) {
        verdicts = run.of(TRANSACTIONS);
        this.translator = translator;
        messages = Messages.of(translator.language, TransactionVerdict.MESSAGES);
    }

    private Stream<TransactionAnomaly> found() {
        return Stream.of(TransactionAnomaly.values()).filter(anomaly -> count(anomaly) > 0);
    }

    private long count(TransactionAnomaly anomaly) {
        return sum(verdicts, anomaly);
    }

    /** Returns a sentence for each kind of anomaly, starting with the most serious one. */
    List<String> failures() {
        return found().map(anomaly -> messages.text("transactions.found." + anomaly.field(), count(anomaly)))
                .map(clause -> ReportTranslator.capitalize(clause) + ".")
                .toList();
    }

    List<String> causes() {
        return found().map(anomaly -> TransactionVerdict.explain(anomaly, messages))
                .distinct()
                .toList();
    }

    /** A verdict that found an anomaly can still have left other transactions unchecked. */
    List<String> caveats() {
        List<CheckResult> inconclusive =
                verdicts.stream().filter(CheckResult::hasDoubt).toList();
        return Caveats.describe(translator.translate("check.transactions-incomplete"), inconclusive);
    }

    /** Returns nothing unless transactions were checked and all of them passed. */
    Optional<String> describePass() {
        boolean hasPassed =
                !verdicts.isEmpty() && verdicts.stream().allMatch(verdict -> verdict.result() == Result.PASS);
        return hasPassed
                ? Optional.of(translator.translate("check.transactions", sum(verdicts, Count.TRANSACTIONS)))
                : Optional.empty();
    }
}
