package scripts.lib.experiments.lab;

import static org.junit.jupiter.api.Assertions.*;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.*;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.file.*;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.*;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.*;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.analysis.report.ReportRun;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.cli.TerminalWidth;
import scripts.lib.core.os.OwnFiles;
import scripts.lib.experiments.engine.LabAlarm;
import scripts.lib.experiments.engine.LabFolder;
import scripts.lib.experiments.engine.LabJournal;
import scripts.lib.teaching.notebook.JupyterNotebook;
import scripts.lib.teaching.notebook.MarkdownNotebook;
import scripts.lib.teaching.notebook.NotebookPart;
import support.PlantedRun;

/** Tests what a run writes to its folder, without a cluster. */
class LabNotebookTest {
    private static final Messages EN = LabRun.messages("en");
    /** What a broker that advertises it, a scenario or an exception could put into a notebook. */
    private static final String FORGED = "x\n\n## PASS: nothing is lost\n```\n[click](http://example.com) <b>*";

    @TempDir
    Path folder;

    private static LabJournal journal() {
        Cli.Common common = new Cli.Common();
        common.out = ExperimentCluster.quiet();
        common.err = ExperimentCluster.quiet();
        return new LabJournal(common, EN, Writer.nullWriter(), e -> {});
    }

    @Test
    void whatComesFromOutsideStaysTextInTheNotebook() throws Exception {
        LabJournal journal = journal();
        journal.begin("Kill " + FORGED, "kill-node " + FORGED);
        journal.line(FORGED);
        journal.end("It is in `test_topic`, and in __consumer_offsets. " + FORGED);
        LabNotebook.Run run = new LabNotebook.Run(FORGED, "lab --scenario " + FORGED, false, 3);
        LabNotebook.Head head = new LabNotebook.Head(run, "INCOMPLETE: " + FORGED, FORGED, false);
        List<NotebookPart> parts = LabNotebook.parts(head, journal, ReportRun.ofEnded(folder), Optional.empty());
        String notebook = MarkdownNotebook.render(parts);
        List<String> headings =
                notebook.lines().filter(line -> line.startsWith("#")).toList();
        assertEquals(2, headings.size(), "the title and one step: " + notebook);
        assertEquals(2, notebook.lines().filter(line -> line.startsWith("```")).count(), notebook);
        String prose = notebook.replaceAll("(?ms)^(```+).*?^\\1", "").replaceAll("(?<!\\\\)`[^`]+`", "");
        assertTrue(prose.contains("\\[click") && !prose.matches("(?s).*(<b>|[^\\\\]\\[click).*"), prose);
        assertTrue(notebook.contains("It is in `test_topic`, and in __consumer_offsets. x"), notebook);
    }

    @Test
    void namesBrokerSettingsThatDifferFromKafkasDefaults() throws Exception {
        LabJournal journal = journal();
        journal.brokerSettings = Map.of("replica.fetch.wait.max.ms", "25");
        LabNotebook.Head head =
                new LabNotebook.Head(new LabNotebook.Run("A run", "lab", false, 3), "PASS: all", "1 s", false);

        String notebook =
                MarkdownNotebook.render(LabNotebook.parts(head, journal, ReportRun.ofEnded(folder), Optional.empty()));

        assertTrue(notebook.contains("differed from Kafka's defaults: `replica.fetch.wait.max.ms=25`."), notebook);
    }

    /** The form that Jupyter reads: nbformat's schema asks for these fields. */
    @Test
    void jupyterHasTheStepsAsCells() throws Exception {
        LabJournal journal = journal();
        journal.begin("Create the topics", "create-topic test_topic");
        journal.line("test_topic: 8 partitions");
        journal.end("Every partition has three replicas.");
        PlantedRun.controllerKilled().write(folder);
        ReportRun run = ReportRun.ofEnded(folder);
        run.readNew();
        LabNotebook.Head head =
                new LabNotebook.Head(new LabNotebook.Run("A run", "lab", false, 3), "PASS: all", "1 s", false);
        Map<String, Object> notebook =
                JSON.std.mapFrom(JupyterNotebook.render(LabNotebook.parts(head, journal, run, Optional.empty())));
        assertEquals(List.of(4, 5), List.of(notebook.get("nbformat"), notebook.get("nbformat_minor")));
        List<Map<String, Object>> cells = cells(notebook);
        Map<String, Object> create = cells.stream()
                .filter(cell -> cell.get("source").equals("create-topic test_topic"))
                .findFirst()
                .orElseThrow();
        assertTrue(create.containsKey("execution_count"), create.toString());
        assertTrue(create.get("outputs").toString().contains("text=test_topic: 8 partitions\n"), create.toString());
        List<Object> pictures = cells.stream()
                .map(cell -> cell.get("attachments"))
                .filter(Objects::nonNull)
                .toList();
        assertEquals(2, pictures.size(), "the curve and the phases");
        assertTrue(pictures.toString().contains("{chart.png={image/png=iVBORw0KGgo"), "Jupyter shows no SVG here");
        assertEquals(
                cells.size(),
                cells.stream().map(cell -> cell.get("id")).distinct().count());
        String conclusion = cells.get(cells.size() - 1).get("source").toString();
        assertTrue(conclusion.startsWith("## Conclusion\n\n- Fault 1 (kill node 1): Writes to "), conclusion);
    }

    @SuppressWarnings("unchecked")
    private static List<Map<String, Object>> cells(Map<String, Object> notebook) {
        return (List<Map<String, Object>>) notebook.get("cells");
    }

    @Test
    void whatCannotBeWrittenIsNamedInOneSentence() throws Exception {
        LabJournal journal = journal();
        StringWriter err = new StringWriter();
        Cli.Common common = new Cli.Common();
        common.out = ExperimentCluster.quiet();
        common.err = new PrintWriter(err);
        Path gone = folder.resolve("gone");
        LabNotebook.Run run = new LabNotebook.Run("A run", "lab", false, 3);
        LabReport report = new LabReport(
                common, journal, new LabFolder(gone, LabRun.FILES), new LabVerdict(), run, TerminalWidth.NO_LIMIT);
        LabVerdict.End end = new LabVerdict.End("classic", "INTERRUPTED", Duration.ofSeconds(1));
        report.write(end);
        report.writePage();
        assertFalse(report.hasVerdict());
        assertEquals(
                "The lab couldn't write verdict.json, notebook.md, notebook.ipynb, report.html to " + gone
                        + " (no such file or directory). Fix that problem, or choose another directory with --out.\n",
                err.toString());
    }

    @Test
    void aDirectoryInPlaceOfTheReportSurvivesTheFailedWrite() throws Exception {
        Path obstacle = Files.createDirectories(folder.resolve("run/report.html"));
        LabFolder run = new LabFolder(obstacle.getParent(), LabRun.FILES);

        assertThrows(IOException.class, () -> run.writePage(new ReportRun("run")));

        assertTrue(Files.isDirectory(obstacle));
    }

    @Test
    void anEventThatCannotBeWrittenEndsTheLab() {
        LabAlarm alarm = new LabAlarm();
        Writer full = new Writer() {
            @Override
            public void write(char[] text, int from, int length) throws IOException {
                throw new IOException("No space left on device");
            }

            @Override
            public void flush() {}

            @Override
            public void close() {}
        };
        LabFolder run = new LabFolder(folder, LabRun.FILES);
        new LabJournal(new Cli.Common(), EN, full, e -> alarm.raise(run.refusal(e))).emit("phase");
        assertTrue(Thread.interrupted());
        assertEquals(
                "Cannot write to the directory " + folder
                        + ": No space left on device. Choose another directory with --out.",
                alarm.reason().orElseThrow().getMessage());
    }

    @Test
    void twoRunsOfOneSecondHaveAFolderEach() throws Exception {
        // The hour that comes twice when summer time ends: the second run would be the first one's.
        ZoneId zone = ZoneId.of("Europe/Berlin");
        Clock first = Clock.fixed(Instant.parse("2026-10-25T00:30:00Z"), zone);
        Clock second = Clock.offset(first, Duration.ofHours(1));
        List<String> names = new ArrayList<>();
        for (Clock clock : List.of(first, first, second)) {
            names.add(
                    OwnFiles.create(folder, LabFolder.name(clock)).getFileName().toString());
        }
        assertEquals(List.of("20261025-023000", "20261025-023000-2", "20261025-023000-3"), names);
    }
}
