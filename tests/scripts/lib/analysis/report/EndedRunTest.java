package scripts.lib.analysis.report;

import static org.junit.jupiter.api.Assertions.*;

import java.nio.file.*;
import java.util.*;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import support.PlantedRun;

/** Tests what is said of a run at its end, when everything is read once. */
class EndedRunTest {
    @TempDir
    Path folder;

    private ReportRun ended() {
        return ReportRun.ofEnded(folder);
    }

    private static Map<?, ?> onlyOutage(ReportRun run) {
        List<?> outages = (List<?>) run.forPage(ReportTranslator.ENGLISH).data().get("outages");
        assertEquals(1, outages.size());
        return (Map<?, ?>) outages.get(0);
    }

    /** As with --events into the run's folder, or in a folder that had others' files. */
    @Test
    void otherFilesInTheFolderAreNotOfTheRun() throws Exception {
        new PlantedRun("en")
                .begin("default", "all", 0)
                .writes(10)
                .kill(1, 5)
                .writes(5)
                .write(folder);
        Files.copy(folder.resolve("events.jsonl"), folder.resolve("all.jsonl"));
        Files.writeString(folder.resolve("other.jsonl.gz"), "no gzip");
        ReportRun run = ended();
        run.readNew();
        ReportRun alone = new ReportRun("alone");
        alone.files.add(folder.resolve("events.jsonl"));
        alone.readAll();
        assertEquals(alone.events(), run.events());
    }

    /** The notebook has been written by then, and the page comes last. */
    @Test
    void aNodeThatIsStartedAtTheVeryEndIsBackOnThePage() throws Exception {
        PlantedRun planted = new PlantedRun("en")
                .begin("default", "all", 0)
                .writes(10)
                .kill(1, 5)
                .writes(5);
        planted.write(folder);
        ReportRun run = ended();
        run.readNew();
        assertFalse(onlyOutage(run).containsKey("restored"));
        planted.start(1).write(folder);
        run.readNew();
        Map<?, ?> outage = onlyOutage(run);
        assertTrue(outage.containsKey("restored"), outage.toString());
        assertFalse(outage.get("notes").toString().contains("not-restored"), outage.toString());
    }
}
