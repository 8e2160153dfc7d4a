package scripts.lib.experiments.lab;

import java.io.*;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import scripts.lib.analysis.outage.OutageTable;
import scripts.lib.analysis.report.ReportRun;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Invocation;
import scripts.lib.core.cli.TerminalWidth;
import scripts.lib.core.os.ChecksumFile;
import scripts.lib.core.os.OwnFiles;
import scripts.lib.teaching.notebook.JupyterNotebook;
import scripts.lib.teaching.notebook.MarkdownNotebook;
import scripts.lib.teaching.notebook.NotebookPart;

/** What a run comes to, whatever its end was: verdict.json, the notebook, the page, and the last lines on stdout. */
public final class LabReport {
    private final Cli.Common common;
    private final LabJournal journal;
    private final LabFolder folder;
    private final LabNotebook.Run run;
    private final int width;
    /** What the run's events say, which are read once. */
    private final ReportRun account;
    /** Why a file could not be written, by its name. */
    private final Map<String, String> missing = new LinkedHashMap<>();

    private final AtomicReference<String> delayedSummary = new AtomicReference<>();
    private Consumer<String> terminalSummaryPrinter;

    /** @param width how many columns a terminal has; else, there is no limit */
    public LabReport(Cli.Common common, LabJournal journal, LabFolder folder, LabNotebook.Run run, int width) {
        this.common = common;
        this.journal = journal;
        this.folder = folder;
        this.run = run;
        this.width = width;
        account = ReportRun.ofEnded(folder.absolute());
        terminalSummaryPrinter = text -> common.out.println(text);
    }

    /**
     * Delays the summary on a terminal until the returned object is closed, so that the messages from the cleanup
     * appear above the verdict. A pipe or a file still gets the verdict at once.
     */
    public AutoCloseable delayTerminalSummary() {
        terminalSummaryPrinter = delayedSummary::set;
        return this::printDelayedSummary;
    }

    /** Prints the summary at most once. Call this early if the cleanup is cut short. */
    public void printDelayedSummary() {
        Optional.ofNullable(delayedSummary.getAndSet(null)).ifPresent(common.out::println);
    }

    /** Writes the verdict and the notebook, and prints what each fault cost and the verdict, also without these. */
    public void write(LabVerdict verdict, LabVerdict.End end) throws IOException {
        double waited = LabJournal.seconds(journal.waited());
        String time = journal.text("ended.time", LabJournal.seconds(end.took()), waited) + busy();
        attempt("verdict.json", () -> folder.write("verdict.json", verdict.json(end, journal)));
        account.readNew();
        account.outages().emitTo(journal::emit);
        LabNotebook.Head head = new LabNotebook.Head(run, end.text(), time);
        writeNotebooks(head);
        journal.reserveStdout();
        print(verdict, end.text(), time);
    }

    /** Notes that the machine was busy, which explains long times, and returns it as a part of a sentence. */
    private String busy() {
        Duration late = journal.machine.overloadedTime();
        if (late.isZero()) return "";
        journal.emit("busy", "ms", late.toMillis());
        return journal.text("ended.busy", LabJournal.seconds(late));
    }

    private void writeNotebooks(LabNotebook.Head head) {
        List<NotebookPart> parts = new ArrayList<>();
        attempt("notebook.md", () -> {
            parts.addAll(LabNotebook.parts(head, journal, account));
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

    /** Writes the page and the checksums, when the last event is written, and says what is missing. */
    public void writePage() {
        attempt("report.html", () -> {
            account.readNew();
            folder.writePage(account);
        });
        if (missing.isEmpty()) attempt(ChecksumFile.FILE_NAME, folder::writeSums);
        if (!missing.isEmpty()) {
            String why = String.join("; ", new LinkedHashSet<>(missing.values()));
            common.say("%s", journal.text("ended.not-written", String.join(", ", missing.keySet()), folder, why));
        }
    }

    /** Returns whether there is a verdict for other programs; the notebook and the page are for people. */
    public boolean hasVerdict() {
        return !missing.containsKey("verdict.json");
    }

    private interface Writing {
        void run() throws IOException;
    }

    /** Whatever goes wrong in one costs the others nothing. */
    private void attempt(String name, Writing writing) {
        try {
            writing.run();
        } catch (IOException | RuntimeException | LinkageError | OutOfMemoryError e) {
            missing.put(name, e instanceof IOException io ? OwnFiles.reason(io) : Cli.reason(e));
        }
    }

    private void print(LabVerdict verdict, String ended, String time) throws IOException {
        if (common.json) return;
        String summary = journal.text("ended.took", time) + "\n" + journal.text("ended.run", folder) + "\n"
                + journal.text("ended.page", folder.file("report.html"));
        if (width != TerminalWidth.NO_LIMIT) {
            String lastLine = Invocation.adapt(verdict.withoutCounts(ended, journal.words));
            String text = new LabSummary(journal.words, width, account.incidents())
                    .text(Cli.printable(lastLine), verdict.checks(journal.words));
            terminalSummaryPrinter.accept("\n" + text + "\n\n" + summary);
            return;
        }
        String table = new OutageTable(account.outages(), OutageTable.Gaps.LONGEST, journal.words).moments(width);
        common.out.printf(Locale.ROOT, "%n%s%n%s%n%s%n", table, summary, Cli.printable(Invocation.adapt(ended)));
        if (common.out.checkError()) { // nobody reads the pipe any more
            (summary + "\n" + ended).lines().forEach(line -> common.say("%s", line));
        }
    }
}
