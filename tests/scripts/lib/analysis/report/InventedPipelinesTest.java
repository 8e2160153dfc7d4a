package scripts.lib.analysis.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.jr.ob.JSON;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import scripts.Outages;
import scripts.Report;
import scripts.lib.analysis.report.InventedPipeline.Fault;
import scripts.lib.analysis.report.InventedPipeline.Watcher;
import scripts.lib.analysis.report.InventedPipeline.Writer;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.events.Event;
import support.TestCluster;

/** Checks that outages, its gate and the report all give the known stalls of invented pipelines. */
class InventedPipelinesTest {
    /** A producer notices a stall only with its next record. */
    private static final double PRECISION_SECONDS = InventedPipeline.SEND_INTERVAL_SECONDS + 0.01;

    @TempDir
    Path directory;

    private InventedPipeline pipeline;
    private List<String> files;

    static LongStream seeds() {
        return LongStream.rangeClosed(1, 24);
    }

    private TestCluster.Run run(TestCluster.Script script, String... options) {
        return TestCluster.run(
                script, Stream.concat(files.stream(), Stream.of(options)).toArray(String[]::new));
    }

    private int gate(String figure, double seconds) {
        return run(Outages::run, "--slo", figure + "=" + Math.round(seconds * 1e3) + "ms")
                .code();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everyOutputTellsTheSameStory(long seed) throws Exception {
        pipeline = new InventedPipeline(seed);
        files = pipeline.writeTo(directory);

        List<Event> outages = TestCluster.ofType(
                        run(Outages::run, "--json").exits(Cli.OK).events(), "outage")
                .stream()
                .map(Event::new)
                .toList();
        Event page = report();

        assertEquals(pipeline.faults.size(), outages.size());
        for (int i = 0; i < outages.size(); i++) {
            double known =
                    pipeline.writers.isEmpty() ? 0 : pipeline.faults.get(i).stallSeconds();
            assertEquals(known, stallSeconds(outages.get(i)), PRECISION_SECONDS);
            assertEquals(
                    stallSeconds(outages.get(i)),
                    stallSeconds(page.objects("outages").get(i)),
                    0.001);
            assertEquals(
                    pipeline.watcher == Watcher.LOOKS_LATE,
                    outages.get(i).list("noteKeys").contains("note.in-sync-by"));
        }
        assertGate();
        assertLoadChart(page.object("windows").orElseThrow());
    }

    private static double stallSeconds(Event outage) {
        return outage.object("gap").map(gap -> gap.number("ms") / 1e3).orElse(0.0);
    }

    @SuppressWarnings("unchecked") // The page's data is a JSON object.
    private Event report() throws Exception {
        Path file = directory.resolve("report.html");
        run(Report::run, "--out", file.toString()).exits(Cli.OK);

        String html = Files.readString(file);
        int start = html.indexOf('>', html.indexOf("id=\"data\"")) + 1;
        Map<String, Object> data = JSON.std.mapFrom(html.substring(start, html.indexOf("</script>", start)));
        return new Event(((List<Map<String, Object>>) data.get("runs")).get(0));
    }

    private void assertGate() {
        double longest =
                pipeline.faults.stream().mapToDouble(Fault::stallSeconds).max().orElseThrow();
        boolean hasWriter = !pipeline.writers.isEmpty();
        boolean isExact = pipeline.writers.stream().anyMatch(writer -> writer != Writer.PERF_WITHOUT_STALLS);
        assertEquals(isExact ? Cli.OK : Cli.INCOMPLETE, gate("stall", longest + PRECISION_SECONDS));
        assertEquals(hasWriter ? Cli.MISSED : Cli.INCOMPLETE, gate("stall", longest - 2 * PRECISION_SECONDS));

        boolean isWatched = pipeline.watcher == Watcher.THROUGHOUT;
        assertEquals(isWatched ? Cli.OK : Cli.INCOMPLETE, gate("in-sync", InventedPipeline.CATCH_UP_SECONDS + 1));
        assertEquals(isWatched ? Cli.MISSED : Cli.INCOMPLETE, gate("in-sync", InventedPipeline.CATCH_UP_SECONDS - 1));
    }

    private void assertLoadChart(Event chart) {
        if (pipeline.loadRate == 0) {
            assertEquals(List.of(), chart.list("x"));
            return;
        }

        assertEquals(pipeline.loadRate, rateAt(chart, 4), 1);
        assertFalse(chart.list("x").size() > 2_000);
        for (Fault fault : pipeline.writers.contains(Writer.PERF_WITHOUT_STALLS) ? List.<Fault>of() : pipeline.faults) {
            assertEquals(0, rateAt(chart, fault.at() + 0.1));
            assertEquals(0, rateAt(chart, fault.end() - 0.1));
            assertTrue(rateAt(chart, fault.at() - 0.1) > 0 && rateAt(chart, fault.end() + 0.1) > 0);
        }
    }

    /** Every load test starts with the pipeline, which is earlier than the page's start if it has the first event. */
    private static double rateAt(Event chart, double seconds) {
        double origin = ((Number) chart.list("from").get(0)).doubleValue();
        int index = IntStream.range(0, chart.list("x").size())
                .filter(i -> ((Number) chart.list("x").get(i)).doubleValue() - origin > seconds)
                .findFirst()
                .orElseThrow();
        return ((Number) chart.list("rate").get(index)).doubleValue();
    }
}
