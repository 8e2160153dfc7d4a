package scripts.lib.analysis.report;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.Report;
import scripts.lib.core.cli.Cli;
import support.PlantedRun;
import support.TestCluster;

/** Tests the report of a lab whose checks have passed, but whose events may end before its objectives were judged. */
class CutDrillTest {
    @TempDir
    Path directory;

    private static PlantedRun checkedRun(Object... settings) {
        PlantedRun run = new PlantedRun().experiment("failover", settings);
        run.producer(8, "start", "p").writesWithStalls(20).fault(10, 1, "kill").producer(21, "end", "p");
        return run.delivery("pass", 100, 0).replicas("pass", 18, 18);
    }

    private void assertColour(String verdict, PlantedRun run) throws Exception {
        run.inOrder().write(directory);
        TestCluster.run(Report::run, directory.toString()).exits(Cli.OK);

        String page = Files.readString(directory.resolve("report.html"));
        assertTrue(page.contains("class=\"verdict " + verdict + "\""), page.substring(page.indexOf("<main>")));
    }

    @Test
    void aDeclaredObjectiveNeedsItsResult() throws Exception {
        PlantedRun run = checkedRun("objectives", List.of("stall=8s"));
        assertColour("incomplete", run);

        assertColour("pass", run.event(40, "lab", "objective", "met", true, "text", "Every fault met stall=8s."));
    }

    @Test
    void aRunWithoutObjectivesNeedsNone() throws Exception {
        assertColour("pass", checkedRun("objectives", List.of(), "producerSettings", Map.of()));
    }

    @Test
    void aRunOfAnEarlierReleaseMayHaveHadObjectives() throws Exception {
        assertColour("incomplete", checkedRun("producerSettings", Map.of()));
    }
}
