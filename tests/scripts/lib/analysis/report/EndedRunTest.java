package scripts.lib.analysis.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import support.PlantedRun;

/** Tests the report of a finished run, whose outages are analyzed only once. */
class EndedRunTest {
    @TempDir
    Path directory;

    private ReportRun openEndedRun() {
        return ReportRun.ofEnded(directory);
    }

    private static Map<?, ?> onlyOutage(ReportRun run) {
        List<?> outages = (List<?>) run.forPage(ReportTranslator.ENGLISH).data().get("outages");
        assertEquals(1, outages.size());
        return (Map<?, ?>) outages.get(0);
    }

    /** Extra files appear if --events points into the run's directory, or if the directory already had files. */
    @Test
    void ignoresOtherFilesInRunDirectory() throws Exception {
        new PlantedRun("en")
                .boot("default", "all", 0)
                .writes(10)
                .kill(1, 5)
                .writes(5)
                .write(directory);
        Files.copy(directory.resolve("events.jsonl"), directory.resolve("all.jsonl"));
        Files.writeString(directory.resolve("other.jsonl.gz"), "no gzip");

        ReportRun run = openEndedRun();
        run.readNew();

        ReportRun eventsFileOnly = new ReportRun("alone");
        eventsFileOnly.files.add(directory.resolve("events.jsonl"));
        eventsFileOnly.readAll();

        assertEquals(eventsFileOnly.events(), run.events());
    }

    /** The lab can restore a node after it has written the notebook, but before it writes the HTML report. */
    @Test
    void reportsNodeThatIsRestoredAfterOutageAnalysis() throws Exception {
        PlantedRun planted = new PlantedRun("en")
                .boot("default", "all", 0)
                .writes(10)
                .kill(1, 5)
                .writes(5);
        planted.write(directory);

        ReportRun run = openEndedRun();
        run.readNew();

        assertFalse(onlyOutage(run).containsKey("restored"));

        planted.start(1).write(directory);
        run.readNew();
        Map<?, ?> outage = onlyOutage(run);

        assertTrue(outage.containsKey("restored"), outage.toString());
        assertFalse(outage.get("notes").toString().contains("not-restored"), outage.toString());
    }
}
