package scripts.lib.analysis.report;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import scripts.lib.core.events.Event;

/** Describes the results of a scenario's expectations, and the absence of a known failure. */
final class ScenarioResults {
    private static final int MAX_EXPECTATIONS = 20;

    private final RunModel run;
    private final ReportTranslator translator;

    ScenarioResults(RunModel run, ReportTranslator translator) {
        this.run = run;
        this.translator = translator;
    }

    /** Returns a line for each expectation, starting with the unmet ones. */
    List<StatusLine> statusLines() {
        return run.expectations.stream()
                .map(this::describe)
                .distinct()
                .sorted(Comparator.comparing(StatusLine::severity))
                .limit(MAX_EXPECTATIONS)
                .toList();
    }

    Optional<String> describeUnmetExpectation() {
        return statusLines().stream()
                .filter(line -> line.severity() == Severity.FAIL)
                .map(StatusLine::text)
                .findFirst();
    }

    private StatusLine describe(Event expectation) {
        String condition = expectation.text("condition", "");
        return expectation.denies("met")
                ? new StatusLine(Severity.FAIL, translator.translate("check.expectation-unmet", condition))
                : new StatusLine(Severity.PASS, translator.translate("check.expectation-met", condition));
    }

    /** Returns the headline of a run that has passed, if its scenario reproduces a known failure. */
    Optional<String> describeAvoidedFailure() {
        return Optional.ofNullable(
                switch (String.valueOf(run.setup.get("scenario"))) {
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
