package scripts.lib.analysis.report;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import support.PlantedRun;
import support.Repository;

/** Checks that the report's header shows the throughput and latency of each load test. */
class LoadTestResultsTest {
    private static final String FIGURES =
            "41,235 records/s (39.32 MB/s), average latency 712.50 ms, 99th percentile 1,403 ms";

    /** Matches the informational status lines that start with "Load test", in English or Russian, or "Only". */
    private static final Pattern LOAD_TEST_LINE =
            Pattern.compile("<li class=\"none\">((?:Load test|Only|\u041d\u0430\u0433\u0440\u0443\u0437)[^<]*)</li>");

    @TempDir
    Path directory;

    private static PlantedRun addLoadTest(PlantedRun run, double atSeconds) {
        run.event(atSeconds, "perf", "perf-summary", "records", 1_000_000, "failed", 0);
        run.with("recordsPerSec", 41_234.6, "mbPerSec", 39.3244, "avgMs", 712.5, "maxMs", 1600.0);
        return run.with("p50Ms", 690.0, "p95Ms", 1100.0, "p99Ms", 1402.879, "p999Ms", 1550.0);
    }

    private List<String> loadTestLines(PlantedRun run) throws IOException {
        return loadTestLines(run.writeAndRead(directory));
    }

    private static List<String> loadTestLines(ReportRun run) throws IOException {
        String html = ReportPage.html(List.of(run));
        String header = html.substring(html.indexOf("<main>"), html.indexOf("<noscript>"));
        return LOAD_TEST_LINE
                .matcher(header)
                .results()
                .map(line -> line.group(1).replace('\u00a0', ' '))
                .toList();
    }

    @Test
    void showsThroughputNextToLatency() throws Exception {
        PlantedRun run = addLoadTest(new PlantedRun(), 1).delivery("pass", 5, 0);

        assertEquals(List.of("Load test: " + FIGURES), loadTestLines(run));
    }

    @Test
    void countsSendsWithoutAResponse() throws Exception {
        PlantedRun run = addLoadTest(new PlantedRun(), 1).with("outstanding", 12);

        assertEquals(List.of("Load test: " + FIGURES + "; 12 sends got no response"), loadTestLines(run));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        829ca37 | 57 records/s (0.05 MB/s), average latency 923.18 ms, 99th percentile 1,403 ms
        dab7af2 | 228 records/s (0.22 MB/s), average latency 187.79 ms, 99th percentile 255 ms
        """)
    void readsRunsOfEarlierReleases(String release, String figures) throws Exception {
        ReportRun run = ReportRun.ofFolder(Repository.ROOT.resolve("tests/released/" + release + "/run"));
        run.list();
        run.readAll();

        assertEquals(List.of("Load test: " + figures), loadTestLines(run));
    }

    @Test
    void usesRussianWordsAndNumberFormat() throws Exception {
        PlantedRun run = addLoadTest(new PlantedRun("ru").phase(0, "load", "start"), 1);

        List<String> withWordsMasked = loadTestLines(run).stream()
                .map(line -> line.replaceAll("\\p{IsCyrillic}+", "w"))
                .toList();

        assertEquals(List.of("w w: 41 235 w/w (39,32 w/w), w w 712,50 w, 99-w w \u2014 1 403 w"), withWordsMasked);
    }

    @Test
    void showsTheSteadyFiguresAfterAWarmUp() throws Exception {
        PlantedRun run = addLoadTest(new PlantedRun(), 1);
        addLoadTest(run, 2).with("steady", true, "recordsPerSec", 50_000.0);

        assertEquals(
                List.of("Load test: " + FIGURES.replace("41,235", "50,000") + ", after the warm-up"),
                loadTestLines(run));
    }

    @Test
    void listsFirstThreeTestsWithTheirFailures() throws Exception {
        PlantedRun run = addLoadTest(new PlantedRun(), 1);
        addLoadTest(run, 2).with("failed", 12);
        addLoadTest(run, 3).with("records", 0, "failed", 100);
        addLoadTest(run, 4);

        assertEquals(
                List.of(
                        "Load test 1: " + FIGURES,
                        "Load test 2: " + FIGURES + "; 12 sends failed",
                        "Load test 3: no records were acknowledged",
                        "Only the first 3 load tests are listed"),
                loadTestLines(run));
    }

    @Test
    void skipsSummaryWithMissingFigures() throws Exception {
        ReportRun run = addLoadTest(new PlantedRun(), 1).writeAndRead(directory);
        run.accept(Map.of("ts", new PlantedRun().ts(2), "type", "perf-summary", "recordsPerSec", 5.0));

        assertEquals(List.of("Load test: " + FIGURES), loadTestLines(run));
    }
}
