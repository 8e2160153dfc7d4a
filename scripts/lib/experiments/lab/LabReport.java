package scripts.lib.experiments.lab;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import scripts.lib.analysis.outage.OutageTable;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Invocation;
import scripts.lib.core.cli.TerminalWidth;
import scripts.lib.experiments.engine.LabFolder;
import scripts.lib.experiments.engine.LabJournal;
import scripts.lib.experiments.engine.RunReport;
import scripts.lib.experiments.engine.RunVerdict;
import scripts.lib.experiments.scenario.LabScenario;
import scripts.lib.teaching.notebook.JupyterNotebook;
import scripts.lib.teaching.notebook.MarkdownNotebook;
import scripts.lib.teaching.notebook.NotebookPart;

/** Adds the notebook and the last lines on stdout to the results of a lab run. */
public final class LabReport extends RunReport {
    private final LabVerdict verdict;
    private final LabNotebook.Run run;
    private final int width;

    /** @param width the number of columns on a terminal, and otherwise {@link TerminalWidth#NO_LIMIT} */
    public LabReport(
            Cli.Common common,
            LabJournal journal,
            LabFolder folder,
            LabVerdict verdict,
            LabNotebook.Run run,
            int width) {
        super(common, journal, folder, verdict);
        this.verdict = verdict;
        this.run = run;
        this.width = width;
    }

    @Override
    protected void present(RunVerdict.End end, String time) throws IOException {
        writeNotebooks(new LabNotebook.Head(run, end.text(), time, verdict.hasFailed()));
        journal.reserveStdout();
        print(end, time);
    }

    private void writeNotebooks(LabNotebook.Head head) {
        List<NotebookPart> parts = new ArrayList<>();
        attempt("notebook.md", () -> {
            LabNotebook.parts(head, journal, account, verdict.slo.map(slo -> slo.table))
                    .forEach(part -> parts.add(part.mapText(common.secrets::hideInOwnText)));
            folder.write("notebook.md", MarkdownNotebook.render(parts));
        });
        if (parts.isEmpty()) missing.put("notebook.ipynb", missing.get("notebook.md"));
        else attempt("notebook.ipynb", () -> folder.write("notebook.ipynb", JupyterNotebook.render(asRecord(parts))));
    }

    /** Says below the title what Jupyter does not show: that the cells have been run, and are not there to be run. */
    private List<NotebookPart> asRecord(List<NotebookPart> parts) {
        List<NotebookPart> all = new ArrayList<>(parts);
        all.add(1, new NotebookPart.Prose(journal.text("notebook.record")));
        return all;
    }

    private void print(RunVerdict.End end, String time) throws IOException {
        if (common.json) return;
        boolean isTerminal = width != TerminalWidth.NO_LIMIT;

        // A wrong answer isn't a failed check. Only programs need the prefix, and they don't read a terminal.
        String lastLine = isTerminal && verdict.isOnlyMisread() ? end.sentence() : end.lastLine();
        String details =
                end.details().stream().map(line -> printable(line) + "\n").collect(Collectors.joining());
        String ending = (details.isEmpty() ? "" : details + "\n")
                + journal.text("ended.took", time) + "\n"
                + journal.cluster
                        .map(tested ->
                                journal.text("ended.cluster", Cli.printable(tested.addresses()), tested.runtime())
                                        + "\n")
                        .orElse("")
                + journal.text("ended.run", folder) + "\n"
                + (tryPage() ? journal.text("ended.page", folder.file("report.html")) + "\n" : "")
                + printable(lastLine);
        List<String> checks = verdict.headline(journal.words).linesAbove(end.sentence()).stream()
                .map(Cli::printable)
                .toList();
        String objectives = verdict.slo.map(slo -> slo.table.text(width) + "\n").orElse("");
        // The drill's table of objectives covers the same faults as the outages, and its verdict includes the checks.
        boolean isBrief = verdict.scenarioName.equals(LabScenario.FAILOVER) && verdict.isDecidedBySlo();
        if (isTerminal) {
            String summary = isBrief ? "" : new LabSummary(journal.words, width, account.incidents()).text(checks);
            printTerminalSummary("\n" + summary + objectives + ending);
            return;
        }

        if (!isBrief) {
            String table = new OutageTable(account.outages(), OutageTable.Gaps.LONGEST, journal.words).moments(width);
            common.out.printf(Locale.ROOT, "%n%s%n", table);
            checks.forEach(common.out::println);
        }
        if (!objectives.isEmpty()) {
            ("\n" + objectives).lines().forEach(common.out::println);
        } else if (verdict.delivery != null) {
            common.out.println(LabSummary.describeLongestStall(journal.words, verdict.sent));
        }
        ending.lines().forEach(common.out::println);
        if (common.out.checkError()) { // nobody reads the pipe any more
            ending.lines().forEach(line -> common.say("%s", line));
        }
    }

    private static String printable(String line) {
        return Cli.printable(Invocation.adapt(line));
    }
}
