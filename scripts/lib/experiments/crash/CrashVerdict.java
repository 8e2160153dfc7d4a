package scripts.lib.experiments.crash;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import scripts.lib.checks.app.Judgement;
import scripts.lib.checks.app.VerdictFields;
import scripts.lib.checks.verdict.JUnitReport;
import scripts.lib.checks.verdict.Quantity;
import scripts.lib.checks.verdict.Verdict;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.events.Event;
import scripts.lib.core.events.EventFields;
import scripts.lib.experiments.engine.LabFolder;
import scripts.lib.experiments.engine.RunVerdict;

/** Presents the judgement of a crash test as an exit code, as verdict.json and as JUnit tests. */
final class CrashVerdict extends RunVerdict {
    private static final String TEST_CLASS = "crash-test";

    /** Is empty until the run has ended, and stays empty if its options are invalid. */
    private Optional<Judgement> judgement = Optional.empty();

    private final EventFields fields = new EventFields();

    /** @param repeatCommand repeats the first fault that failed */
    void set(Judgement result, Optional<String> repeatCommand) {
        judgement = Optional.of(result);
        VerdictFields.of(result).asMap().forEach(fields::with);
        repeatCommand.ifPresent(command -> fields.with("repeat", command));
    }

    /** Returns the fields of the crash-test-verdict event. */
    EventFields fields() {
        return fields;
    }

    String lastLine() {
        return judgement.orElseThrow().lastLine();
    }

    @Override
    public boolean hasFailed() {
        return exitCode() == Cli.ANOMALY;
    }

    @Override
    public boolean hasAnswer() {
        return judgement.flatMap(Judgement::differences).isPresent();
    }

    @Override
    public int exitCode() {
        return judgement.map(Judgement::result).orElse(Verdict.Result.INCOMPLETE).exitCode;
    }

    /** The run's cluster is deleted unless the user keeps it. */
    @Override
    protected boolean needsClusterData(int exitCode) {
        return false;
    }

    @Override
    public String sentence(Messages words, LabFolder folder) {
        return lastLine();
    }

    @Override
    public void addTo(JUnitReport junit, String lastLine) {
        Map<String, Integer> occurrences = new HashMap<>();
        for (Event row : new Event(fields.asMap()).objects("faults")) {
            int occurrence = occurrences.merge(row.text("fault"), 1, Integer::sum);
            var test = new JUnitReport.TestCase(
                    TEST_CLASS, row.text("fault") + (occurrence == 1 ? "" : " (" + occurrence + ")"));
            switch (row.text("result")) {
                case "skipped" -> junit.addSkipped(test, "Skipped, because " + row.text("reason") + ".");
                case "fail" -> junit.addResult(test, describeCounts(row) + lastLine);
                case "pass" -> junit.addResult(test, null);
                default -> junit.addError(test, lastLine);
            }
        }

        expectations.forEach(result -> junit.addResult(
                new JUnitReport.TestCase(TEST_CLASS, "expect " + result.condition()),
                result.isMet() ? null : lastLine));
        var completeness = new JUnitReport.TestCase(TEST_CLASS, JUnitReport.COMPLETENESS_TEST);
        Optional<String> doubt = judgement.flatMap(Judgement::doubt);
        if (hasBrokenOff || doubt.isPresent()) {
            junit.addError(completeness, doubt.filter(reason -> !hasBrokenOff).orElse(lastLine));
        } else {
            junit.addResult(completeness, null);
        }
    }

    private static String describeCounts(Event row) {
        if (!row.has("lost")) {
            return "";
        }
        return Quantity.of(row.whole("lost")) + " lost, " + Quantity.of(row.whole("duplicated")) + " duplicated, "
                + Quantity.of(row.whole("wrong")) + " wrong. ";
    }

    @Override
    protected void addResults(EventFields json, Messages words) {
        fields.asMap().forEach(json::with);
    }
}
