package scripts.lib.experiments.engine;

import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import scripts.lib.analysis.report.ReportRun;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.os.ChecksumFile;
import scripts.lib.core.os.OwnFiles;

/** Writes the results of a run, however it ended: verdict.json, the HTML report and the checksums. */
public abstract class RunReport {
    protected final Cli.Common common;
    protected final LabJournal journal;
    protected final LabFolder folder;

    /** The model of the run, which reads each event only once. */
    protected final ReportRun account;

    /** The reason why a file couldn't be written, by file name. */
    protected final Map<String, String> missing = new LinkedHashMap<>();

    private final RunVerdict verdict;
    private final AtomicReference<String> delayedSummary = new AtomicReference<>();
    private boolean delaysSummary;

    protected interface FileTask {
        void run() throws IOException;
    }

    protected RunReport(Cli.Common common, LabJournal journal, LabFolder folder, RunVerdict verdict) {
        this.verdict = verdict;
        this.common = common;
        this.journal = journal;
        this.folder = folder;
        account = ReportRun.ofEnded(folder.absolute());
    }

    /**
     * Writes any further files, and prints the result. It must call {@link LabJournal#reserveStdout} before it prints.
     *
     * @param time a phrase that says how long the run took
     */
    protected abstract void present(RunVerdict.End end, String time) throws IOException;

    /**
     * Delays the summary on a terminal until the returned object is closed, so that the messages from the cleanup
     * appear above the verdict. A pipe or a file still gets the verdict at once.
     */
    public AutoCloseable delayTerminalSummary() {
        delaysSummary = true;
        return this::printDelayedSummary;
    }

    protected void printTerminalSummary(String text) {
        delayedSummary.set(text);
        if (!delaysSummary) {
            printDelayedSummary();
        }
    }

    /** Prints the summary at most once. Call this early if the cleanup is cut short. */
    public void printDelayedSummary() {
        Optional.ofNullable(delayedSummary.getAndSet(null)).ifPresent(common.out::println);
    }

    /** Writes the verdict, adds the outages to the events, and presents the result. */
    public void write(RunVerdict.End end) throws IOException {
        double waited = LabJournal.seconds(journal.waited());
        String time = journal.text("ended.time", LabJournal.seconds(end.took()), waited) + reportOverload();
        attempt(
                "verdict.json",
                () -> folder.write("verdict.json", common.secrets.hideInJson(verdict.json(end, journal))));

        account.readNew();
        account.outages().emitTo(journal::emit);
        present(end, time);
    }

    /** Emits an event if the machine was overloaded, which explains long times, and returns a phrase about it. */
    private String reportOverload() {
        Duration overloaded = journal.machine.overloadedTime();
        if (overloaded.isZero()) {
            return "";
        }

        journal.emit("busy", "ms", overloaded.toMillis());
        return journal.text("ended.busy", LabJournal.seconds(overloaded));
    }

    /** Writes the HTML report and the checksums, and names the missing files. Call this after the last event. */
    public void writePage() {
        tryPage();
        if (missing.isEmpty()) {
            attempt(ChecksumFile.FILE_NAME, folder::writeSums);
        }

        if (!missing.isEmpty()) {
            String why = String.join("; ", new LinkedHashSet<>(missing.values()));
            common.say("%s", journal.text("ended.not-written", String.join(", ", missing.keySet()), folder, why));
        }
    }

    /** Writes the HTML report with the events so far, and returns false if its path mustn't be printed. */
    protected boolean tryPage() {
        missing.remove("report.html");
        attempt("report.html", () -> {
            account.readNew();
            folder.writePage(account);
        });
        return !missing.containsKey("report.html");
    }

    public boolean hasVerdict() {
        return !missing.containsKey("verdict.json");
    }

    /** A file that can't be written doesn't prevent the others. */
    protected void attempt(String fileName, FileTask task) {
        try {
            task.run();
        } catch (IOException | RuntimeException | LinkageError | OutOfMemoryError e) {
            missing.put(fileName, e instanceof IOException io ? OwnFiles.reason(io) : Cli.reason(e));
        }
    }
}
