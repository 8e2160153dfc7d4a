package scripts.lib.analysis.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.core.cli.Cli;
import support.PlantedRun;
import support.TestCluster;

/** Tests the reports of event files that standalone scripts have written. */
class PipelineReportTest {
    @TempDir
    Path directory;

    @Test
    void errorsThatDifferOnlyInANumberAreOneKind() throws Exception {
        PlantedRun run = new PlantedRun();
        for (int second = 0; second < 16; second++) {
            addError(run, second, "TimeoutException", "Expiring 1 record: " + (990 + second) + " ms have passed");
        }
        addError(run, 20, "NetworkException", "Disconnected from node 2");

        List<Map<?, ?>> errors = ReportTest.list(ReportTest.page(run, directory).get("errors")).stream()
                .<Map<?, ?>>map(ReportTest::map)
                .toList();

        assertEquals(
                List.of(16, 1), errors.stream().map(error -> error.get("n")).toList());
        assertTrue(errors.getFirst().get("error").toString().contains("990 ms"), errors.toString());
    }

    private static void addError(PlantedRun run, double at, String error, String message) {
        run.event(at, "resilient-producer", "send-error", "error", error, "message", message, "outcome", "failed");
    }

    @Test
    void aFaultAfterTheGateMakesItsPassInconclusive() throws Exception {
        PlantedRun run = new PlantedRun().fault(10, 1, "kill").restored(20, 1);
        run.event(30, "outages", "objective", "met", true, "text", "Every fault met the SLOs stall=5s.");
        assertTrue(ReportPage.mainThing(List.of(run.writeAndRead(directory))).contains("no verdict"));

        assertEquals(
                "A fault came after the last check of the SLOs. Run outages with --slo again.",
                ReportPage.mainThing(List.of(run.fault(40, 2, "kill").writeAndRead(directory))));
    }

    @Test
    void aComparisonOfLoadTestsLeadsWithTheirStalls() throws Exception {
        List<ReportRun> runs = List.of(loadTest("fast", 3, 90_000), loadTest("slow", 69, 20_000));

        assertEquals("Longest write stall: 3.0 s in fast, 1 min 9 s in slow.", ReportPage.mainThing(runs));
    }

    /** Returns a load test of 100 s that stalls after 10 s. */
    private ReportRun loadTest(String name, int stallSeconds, int records) throws IOException {
        PlantedRun run = new PlantedRun();
        int stallEnd = 10 + stallSeconds;
        for (int partition : List.of(-1, 0)) {
            run.stall(partition, 10, stallEnd).with("source", "perf", "writer", name, "ended", true);
        }

        run.event(100, "perf", "coverage", "writer", name, "topic", "critical_data", "number", 1, "last", true);
        run.with("from", run.ts(0), "ms", 100_000, "partitions", 1, "slowestMs", stallSeconds * 1000, "stalls", 2);
        run.with("acknowledged", List.of(List.of(0, 0, 10_000), List.of(0, stallEnd * 1000, 100_000)));
        run.with("waiting", List.of(), "run", name).event(100, "perf", "perf-summary", "run", name, "records", records);
        return run.writeAndRead(directory.resolve(name));
    }

    @Test
    void eventFilesThatAreDaysApartAreRefused() throws Exception {
        Path first = eventFile("first", Duration.ZERO);
        Path page = directory.resolve("report.html");

        TestCluster.Run refused = ReportTest.report(first, eventFile("days", Duration.ofHours(79)), "--out", page);

        refused.exits(Cli.USAGE);
        assertTrue(refused.err().contains("different runs, because 79 hours lie between them"), refused.err());
        assertFalse(Files.exists(page));
        ReportTest.report(first, eventFile("hours", Duration.ofHours(2)), "--out", page)
                .exits(Cli.OK);
    }

    private Path eventFile(String name, Duration start) throws IOException {
        return new PlantedRun().controller(start.toSeconds(), 1, 3).write(directory.resolve(name));
    }
}
