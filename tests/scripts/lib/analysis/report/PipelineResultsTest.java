package scripts.lib.analysis.report;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import support.PlantedRun;

/** A check that passes doesn't make the whole run green. */
class PipelineResultsTest {
    @TempDir
    Path directory;

    private void assertVerdict(String severity, String text, PlantedRun run) throws Exception {
        String html = ReportPage.html(List.of(run.writeAndRead(directory)));
        String header = html.substring(html.indexOf("<main>"), html.indexOf("<noscript>"));
        assertTrue(header.contains("class=\"verdict " + severity + "\"") && header.contains(text), header);
    }

    @ParameterizedTest
    @CsvSource({"true, pass", ", incomplete", "false, fail"})
    void anObjectiveCounts(Boolean isMet, String verdict) throws Exception {
        PlantedRun run = new PlantedRun().delivery("pass", 5, 0);
        run.event(9, "outages", "objective", "met", isMet, "text", "The SLO stall=5s was checked.");

        assertVerdict(verdict, "The SLO stall=5s was checked", run);
    }

    @Test
    void theRecordsOfAnUncheckedLoadTestCount() throws Exception {
        PlantedRun run = new PlantedRun().delivery("pass", 5, 0);
        run.event(1, "perf", "perf-summary", "records", 500, "recordsPerSec", 100);

        assertVerdict("incomplete", "500 acknowledged records", run);
    }

    @Test
    void theEventsOfTwoClustersAreInconclusive() throws Exception {
        PlantedRun run = new PlantedRun().delivery("pass", 5, 0);
        run.event(1, "watch-leaders", "controller", "controller", 1, "epoch", 1, "clusterId", "a");
        run.event(2, "watch-leaders", "controller", "controller", 2, "epoch", 1, "clusterId", "b");

        assertVerdict("incomplete", "several clusters", run);
    }
}
