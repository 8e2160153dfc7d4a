package scripts.lib.crashtest.report;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import scripts.lib.checks.verdict.JUnitReport;
import scripts.lib.checks.verdict.Quantity;
import scripts.lib.checks.verdict.Verdict;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.events.EventFields;
import scripts.lib.crashtest.checks.Differences;
import scripts.lib.crashtest.checks.Judgement;
import scripts.lib.experiments.engine.LabFolder;
import scripts.lib.experiments.engine.RunVerdict;

/** Presents the judgement of a crash test as an exit code, as verdict.json and as JUnit tests. */
public final class CrashVerdict extends RunVerdict {
    private static final String TEST_CLASS = "crash-test";

    /** Is empty until the run has ended, and stays empty if its options are invalid. */
    private Optional<Judgement> judgement = Optional.empty();

    private Optional<CrashResult> result = Optional.empty();

    /** @param repeatCommand repeats the first fault that failed */
    public void set(Judgement judged, Optional<String> repeatCommand) {
        judgement = Optional.of(judged);
        result = Optional.of(ResultBuilder.from(judged).withRepeatCommand(repeatCommand));
    }

    CrashResult result() {
        return result.orElseThrow();
    }

    public String lastLine() {
        return result().sentence();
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
        for (CrashResult.Row row : result.map(CrashResult::rows).orElse(List.of())) {
            int occurrence = occurrences.merge(row.title(), 1, Integer::sum);
            var test = new JUnitReport.TestCase(
                    TEST_CLASS, row.title() + (occurrence == 1 ? "" : " (" + occurrence + ")"));
            if (row.verdict().isEmpty()) {
                junit.addSkipped(test, "Skipped, because " + row.reason().orElseThrow() + ".");
                continue;
            }
            switch (row.verdict().get()) {
                case FAIL -> junit.addResult(test, describeCounts(row) + lastLine + describeFindings(row));
                case PASS -> junit.addResult(test, null);
                case INCOMPLETE -> junit.addError(test, lastLine);
            }
        }

        expectations.forEach(expectation -> junit.addResult(
                new JUnitReport.TestCase(TEST_CLASS, "expect " + expectation.condition()),
                expectation.isMet() ? null : lastLine));
        var completeness = new JUnitReport.TestCase(TEST_CLASS, JUnitReport.COMPLETENESS_TEST);
        Optional<String> doubt = judgement.flatMap(Judgement::doubt);
        if (hasBrokenOff || doubt.isPresent()) {
            junit.addError(completeness, doubt.filter(reason -> !hasBrokenOff).orElse(lastLine));
        } else {
            junit.addResult(completeness, null);
        }
    }

    private String describeFindings(CrashResult.Row row) {
        return result().remarks().findings().stream()
                .filter(finding -> finding.rows().contains(row.title()))
                .map(finding -> "\n\n" + FindingTexts.toText(finding, Cli::printable))
                .collect(Collectors.joining());
    }

    private static String describeCounts(CrashResult.Row row) {
        if (row.counts().isEmpty()) {
            return "";
        }
        return Quantity.of(row.counts().get(Differences.Kind.LOST)) + " lost, "
                + Quantity.of(row.counts().get(Differences.Kind.DUPLICATED)) + " duplicated, "
                + Quantity.of(row.counts().get(Differences.Kind.WRONG)) + " wrong. ";
    }

    @Override
    protected void addResults(EventFields json, Messages words) {
        result.ifPresent(present -> ResultJson.write(present).asMap().forEach(json::with));
    }
}
