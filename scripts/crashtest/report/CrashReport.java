package scripts.crashtest.report;

import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.TerminalWidth;
import scripts.lib.experiments.engine.LabFolder;
import scripts.lib.experiments.engine.LabJournal;
import scripts.lib.experiments.engine.RunReport;
import scripts.lib.experiments.engine.RunVerdict;

/** Emits and prints the result of a crash test. */
public final class CrashReport extends RunReport {
    private final CrashVerdict verdict;
    private final int width;

    public CrashReport(
            Cli.Common common, LabJournal journal, LabFolder folder, CrashVerdict verdict, CrashTestModel page) {
        super(common, journal, folder, verdict);
        page.replaceResult(verdict.crashResult());
        account.offer(page);
        this.verdict = verdict;
        width = TerminalWidth.of(common.out);
    }

    @Override
    protected void present(RunVerdict.End end, String time) {
        CrashResult result = verdict.crashResult();
        journal.emit("crash-test-verdict", ResultJson.write(result).toArray());
        journal.reserveStdout();
        if (common.json) {
            return;
        }

        String screen = new ResultScreen(result, width).text(folder.file("report.html"), end.text());
        printTerminalSummary("\n" + (tryPage() ? screen : screen.replaceFirst("(?m)^Report: .*\n", "")));
    }
}
