package scripts.lib.analysis.report;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import scripts.lib.checks.verdict.RunResult;

/** Describes the results of a scenario's expectations, and the absence of a known failure. */
final class ScenarioResults {
    private final RunResult run;
    private final ReportTranslator translator;

    ScenarioResults(RunResult run, ReportTranslator translator) {
        this.run = run;
        this.translator = translator;
    }

    /** Returns a line for each expectation, starting with the unmet ones. */
    List<StatusLine> statusLines() {
        return run.expectations().entrySet().stream()
                .map(expectation -> describe(expectation.getKey(), expectation.getValue()))
                .sorted(Comparator.comparing(StatusLine::severity))
                .toList();
    }

    Optional<String> describeUnmetExpectation() {
        return statusLines().stream()
                .filter(line -> line.severity() == Severity.FAIL)
                .map(StatusLine::text)
                .findFirst();
    }

    private StatusLine describe(String condition, boolean isMet) {
        return isMet
                ? new StatusLine(Severity.PASS, translator.translate("check.expectation-met", condition))
                : new StatusLine(Severity.FAIL, translator.translate("check.expectation-unmet", condition));
    }

    /** Returns the headline of a run that has passed, if its scenario reproduces a known failure. */
    Optional<String> describeAvoidedFailure() {
        return Optional.ofNullable(
                switch (run.scenario()) {
                    case "last-replica-standing" -> translator.translate("avoided.last-replica");
                    case "late-abort" -> translator.translate("avoided.late-abort");
                    case "late-commit" -> translator.translate("avoided.late-commit");
                    case "hanging-transaction" -> translator.translate("avoided.hanging");
                    case "disruptive-voter" -> translator.translate("avoided.disruptive-voter");
                    case "stale-controller" -> translator.translate("avoided.stale-controller");
                    case "isolated-leader" -> translator.translate("avoided.isolated-leader");
                    case "kill-and-power-cut" -> translator.translate("avoided.kill-and-power-cut");
                    default -> null;
                });
    }
}
