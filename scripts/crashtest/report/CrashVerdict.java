package scripts.crashtest.report;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import scripts.crashtest.checks.Finding;
import scripts.crashtest.checks.Judgement;
import scripts.lib.checks.verdict.JUnitReport;
import scripts.lib.checks.verdict.Result;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.events.EventFields;
import scripts.lib.experiments.engine.LabFolder;
import scripts.lib.experiments.engine.RunVerdict;

/** Presents the judgement of a crash test as an exit code, as verdict.json and as JUnit tests. */
public final class CrashVerdict extends RunVerdict {
    /** With --fail-fast, a run that ends at a failure is short without being inconclusive. */
    public boolean failsFast;

    /** Is empty until the run has ended, and stays empty if its options are invalid. */
    private Optional<CrashTestCases> testCases = Optional.empty();

    /** @param repeatCommand repeats the first fault that failed */
    public void set(Judgement judged, Optional<String> repeatCommand, Path report) {
        CrashResult result = ResultBuilder.from(judged).withRepeatCommand(repeatCommand);
        testCases = Optional.of(new CrashTestCases(judged, result, report));
    }

    CrashResult crashResult() {
        return testCases.orElseThrow().result();
    }

    private Optional<Judgement> judgement() {
        return testCases.map(CrashTestCases::judgement);
    }

    public String lastLine() {
        return crashResult().sentence();
    }

    @Override
    public boolean hasFailed() {
        return result() == Result.FAIL;
    }

    @Override
    public boolean hasAnswer() {
        return judgement().flatMap(Judgement::differences).isPresent();
    }

    @Override
    public Result result() {
        return judgement().map(Judgement::result).orElse(Result.INCOMPLETE);
    }

    @Override
    public int exitCode() {
        boolean isRefused = judgement().stream()
                .flatMap(judged -> judged.all(Finding.Field.class).stream())
                .anyMatch(field -> field.name().equals("foreignCluster"));
        return isRefused && !hasFailed() ? Cli.REFUSED : result().exitCode;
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
        testCases.ifPresent(cases -> cases.addTo(junit, lastLine));
        expectations.forEach(expectation -> junit.addResult(
                new JUnitReport.TestCase(CrashTestCases.TEST_CLASS, "expect " + expectation.condition()),
                expectation.isMet() ? null : lastLine));
        var completeness = new JUnitReport.TestCase(CrashTestCases.TEST_CLASS, JUnitReport.COMPLETENESS_TEST);
        Optional<String> doubt = judgement().flatMap(Judgement::doubt);
        if (doubt.isPresent() && hasOnlyFailedFast()) {
            junit.addSkipped(completeness, "Skipped, because --fail-fast ended the run at its first failure.");
        } else if (hasBrokenOff || doubt.isPresent()) {
            String reason = doubt.filter(text -> !hasBrokenOff).orElse(lastLine);
            junit.addError(
                    completeness,
                    testCases.map(cases -> cases.describeDoubt(reason)).orElse(reason));
        } else {
            junit.addResult(completeness, null);
        }
    }

    private boolean hasOnlyFailedFast() {
        List<Finding.Doubt> doubts = judgement().orElseThrow().all(Finding.Doubt.class);
        return failsFast && hasFailed() && doubts.stream().allMatch(Finding.Doubt::isEarlyEnd);
    }

    @Override
    protected void addResults(EventFields json, Messages words) {
        testCases.ifPresent(cases -> ResultJson.write(cases.result()).asMap().forEach(json::with));
    }
}
