package scripts.lib.experiments.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.analysis.report.ReportPage;
import scripts.lib.analysis.report.ReportRun;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.core.cli.Cli;
import scripts.lib.experiments.engine.LabIdentity;
import scripts.lib.experiments.engine.LabJournal;
import scripts.lib.teaching.notebook.MarkdownNotebook;
import support.PlantedRun;

/** Tests that a run's output shows its ID, its student and its machine. */
class LabIdentityTest {
    private static LabJournal journal(String language) {
        Cli.Common common = new Cli.Common();
        common.out = ExperimentCluster.quiet();

        LabJournal journal = new LabJournal(common, LabRun.messages(language), new StringWriter(), e -> {});
        journal.identity = new LabIdentity("20261222T101112123456", "Ann", "lab-7");
        return journal;
    }

    @Test
    void consecutiveRunsHaveDifferentIds() throws Exception {
        LabIdentity first = LabIdentity.forNewRun(" Ann ");
        Thread.sleep(1);
        LabIdentity second = LabIdentity.forNewRun("Ann");

        assertNotEquals(first.runId(), second.runId());
        assertTrue(first.runId().matches("\\d{8}T\\d{12}"), first.runId());
        assertEquals("Ann", first.student());
    }

    @Test
    void notebookAndVerdictFileContainIdentity(@TempDir Path directory) throws Exception {
        for (String language : List.of("en", "ru")) {
            LabJournal journal = journal(language);
            LabNotebook.Head header =
                    new LabNotebook.Head(new LabNotebook.Run("A run", "lab", false, 3), "PASS: all", "1 s", false);
            String notebook = MarkdownNotebook.render(
                    LabNotebook.parts(header, journal, ReportRun.ofEnded(directory), Optional.empty()));

            for (String expected : List.of("Ann", "20261222T101112123456", "lab-7")) {
                assertTrue(notebook.contains(expected), notebook);
            }
        }

        LabVerdict.End end = new LabVerdict.End("classic", "INTERRUPTED", Duration.ofSeconds(1));
        Map<String, Object> verdict = JSON.std.mapFrom(new LabVerdict().json(end, journal("en")));

        assertEquals(
                List.of("20261222T101112123456", "Ann", "lab-7"),
                List.of(verdict.get("run"), verdict.get("student"), verdict.get("machine")));
    }

    @Test
    void htmlReportContainsEscapedIdentity(@TempDir Path directory) throws Exception {
        PlantedRun run = PlantedRun.controllerKilled().experiment("classic", "run", "r1", "student", "Ann <b>");

        String html = ReportPage.html(List.of(run.validate().writeAndRead(directory)));

        assertTrue(html.contains(">Ann &lt;b&gt;: run r1 on ?</p>"), "the student's name must be HTML-escaped");
    }
}
