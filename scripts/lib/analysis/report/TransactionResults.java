package scripts.lib.analysis.report;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import scripts.lib.checks.transactions.TransactionAnomaly;
import scripts.lib.checks.transactions.TransactionVerdict;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.events.Event;

/** Describes the verdicts on a run's transactions. */
final class TransactionResults {
    private final List<Event> verdicts;
    private final ReportTranslator translator;
    private final Messages messages;

    TransactionResults(Verdicts all, ReportTranslator translator) {
        verdicts = all.of(Verdicts.Check.TRANSACTIONS);
        this.translator = translator;
        messages = Messages.of(translator.language, TransactionVerdict.MESSAGES);
    }

    private Stream<TransactionAnomaly> found() {
        return Stream.of(TransactionAnomaly.values()).filter(anomaly -> count(anomaly) > 0);
    }

    private long count(TransactionAnomaly anomaly) {
        return Verdicts.count(verdicts, anomaly.field());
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
        List<Event> inconclusive = verdicts.stream()
                .filter(verdict -> verdict.text("verdict").equals("incomplete")
                        || !verdict.list("incomplete").isEmpty())
                .toList();
        return Verdicts.caveat(translator.translate("check.transactions-incomplete"), inconclusive);
    }

    /** Returns nothing unless transactions were checked and all of them passed. */
    Optional<String> describePass() {
        boolean hasPassed = !verdicts.isEmpty()
                && verdicts.stream().allMatch(verdict -> verdict.text("verdict").equals("pass"));
        return hasPassed
                ? Optional.of(translator.translate("check.transactions", Verdicts.count(verdicts, "transactions")))
                : Optional.empty();
    }
}
