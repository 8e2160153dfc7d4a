package scripts.lib.analysis.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.jr.ob.JSON;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.Outages;
import scripts.Report;
import scripts.lib.analysis.outage.Outage;
import scripts.lib.analysis.outage.OutageAnalysis;
import scripts.lib.analysis.outage.OutageFindings;
import scripts.lib.analysis.outage.OutageGate;
import scripts.lib.analysis.outage.OutageObjective;
import scripts.lib.analysis.outage.OutageObjective.Figure;
import scripts.lib.analysis.outage.Range;
import scripts.lib.analysis.report.InventedCluster.Fault;
import scripts.lib.checks.verdict.Result;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.events.Event;
import support.TestCluster;
import support.TestOrder;

/** Checks the figures, the gate and the report against invented pipelines, from which evidence may be withheld. */
@Order(TestOrder.LONG)
class InventedPipelinesTest {
    /** The events round their times to milliseconds. */
    private static final double ROUNDING_SECONDS = 0.01;

    /** Complete evidence decides every limit that is this far from the truth. watch-isr looks twice a second. */
    private static final double PRECISION_SECONDS = 0.6;

    @TempDir
    Path directory;

    /** A client's own delay shows only to a steady writer. Without one, the usable leader counts too. */
    private record Truth(double least, double most) {}

    @Tag("simulation")
    @Tag("slow")
    @Test
    void theTruthIsWithinEveryRangeOfASample() {
        assertTruthIsWithinRanges(300);
    }

    @Test
    @Tag("nightly")
    @Tag("simulation")
    void theTruthIsWithinEveryRange() {
        assertTruthIsWithinRanges(10_000);
    }

    private static void assertTruthIsWithinRanges(int seeds) {
        List<String> mistakes = LongStream.rangeClosed(1, seeds)
                .boxed()
                .flatMap(seed -> {
                    InventedPipeline pipeline = new InventedPipeline(seed);
                    return findMistakes(pipeline).stream()
                            .limit(1)
                            .map(text -> "Seed " + seed + ": " + text + " in " + pipeline);
                })
                .toList();

        assertEquals(0, mistakes.size(), String.join("\n", mistakes.subList(0, Math.min(60, mistakes.size()))));
    }

    private static List<String> findMistakes(InventedPipeline pipeline) {
        OutageFindings findings = new OutageAnalysis(pipeline.evidence()).findings;
        List<String> mistakes = new ArrayList<>();
        for (Figure figure : Figure.values()) {
            for (Outage outage : figure == Figure.SLOWEST_RECORD ? List.<Outage>of() : findings.outages()) {
                Truth truth = truthOf(figure, pipeline.faultOf(outage), pipeline);
                Range range = outage.figure(figure);
                if (range.least() / 1e6 > truth.most + ROUNDING_SECONDS
                        || range.most() / 1e6 < truth.least - ROUNDING_SECONDS) {
                    mistakes.add(figure + " of fault " + outage.number() + " is " + truth + ", not " + range);
                }
            }
            mistakes.addAll(findWrongVerdicts(figure, findings, pipeline));
        }
        return mistakes;
    }

    private static List<String> findWrongVerdicts(Figure figure, OutageFindings findings, InventedPipeline pipeline) {
        Truth truth = worstTruthOf(figure, pipeline);
        double margin = pipeline.isComplete ? PRECISION_SECONDS : ROUNDING_SECONDS;

        // A file that ends before a fault is the record of a shorter run.
        double least = pipeline.mishap != InventedPipeline.Mishap.LOST_END
                ? truth.least
                : findings.outages().stream()
                        .mapToDouble(outage -> truthOf(figure, pipeline.faultOf(outage), pipeline).least)
                        .reduce(0, Math::max);
        Result below = least > margin ? judge(findings, figure, least - margin) : Result.FAIL;
        Result above = judge(findings, figure, truth.most + margin);

        boolean isRight = pipeline.isComplete
                ? below == Result.FAIL && above == Result.PASS
                : below != Result.PASS && above != Result.FAIL;
        return isRight ? List.of() : List.of(figure + " is " + truth + ", but got " + below + " and " + above);
    }

    private static Result judge(OutageFindings findings, Figure figure, double seconds) {
        var objective = new OutageObjective("", figure, Duration.ofNanos(Math.round(seconds * 1e9)));
        return OutageGate.resultOf(OutageGate.judge(findings, List.of(objective)));
    }

    private static Truth worstTruthOf(Figure figure, InventedPipeline pipeline) {
        return pipeline.cluster.faults.stream()
                .map(fault -> truthOf(figure, fault, pipeline))
                .reduce((one, other) -> new Truth(Math.max(one.least, other.least), Math.max(one.most, other.most)))
                .orElseThrow();
    }

    private static Truth truthOf(Figure figure, Fault fault, InventedPipeline pipeline) {
        var writable =
                pipeline.cluster.partitions().mapToDouble(fault::writable).summaryStatistics();
        double seconds = switch (figure) {
            case STALL, ALL_WRITABLE, SLOWEST_RECORD -> writable.getMax();
            case FIRST_WRITABLE -> writable.getMin();
            case CONTROLLER -> fault.elected();
            case LEADERS -> fault.led();
            case IN_SYNC -> fault.inSync();
        };
        boolean isSteady = pipeline.writers.stream().anyMatch(writer -> writer.kind == InventedWriter.Kind.STEADY);
        double least = isSteady || figure == Figure.IN_SYNC ? seconds : Math.min(seconds, fault.led());

        // Without a common clock, a stall starts with the first record that waits.
        boolean isShifted = pipeline.mishap == InventedPipeline.Mishap.SHIFTED_CLOCK;
        return new Truth(least - (isShifted ? InventedWriter.SEND_INTERVAL : 0), seconds);
    }

    @ParameterizedTest
    @ValueSource(longs = {4, 8, 12, 16, 20, 24, 28, 32})
    void everyOutputTellsTheSameStory(long seed) throws Exception {
        InventedPipeline pipeline = new InventedPipeline(seed);
        List<String> files = pipeline.writeTo(directory);

        var outages = TestCluster.ofType(
                run(Outages::run, files, "--json").exits(Cli.OK).events(), "outage");
        Event page = report(files);

        assertEquals(pipeline.cluster.faults.size(), outages.size());
        for (int i = 0; i < outages.size(); i++) {
            double known = truthOf(Figure.STALL, pipeline.cluster.faults.get(i), pipeline).most;
            double found = stallSeconds(new Event(outages.get(i)));
            assertEquals(known, found, InventedWriter.SEND_INTERVAL + ROUNDING_SECONDS);
            assertEquals(found, stallSeconds(page.objects("outages").get(i)), 0.001);
        }

        long longestMs = Math.round(worstTruthOf(Figure.STALL, pipeline).most * 1e3);
        run(Outages::run, files, "--slo", "stall=" + (longestMs + 200) + "ms").exits(Cli.OK);
        run(Outages::run, files, "--slo", "stall=" + (longestMs - 200) + "ms").exits(Cli.MISSED);

        double measured = pipeline.writers.stream()
                .mapToDouble(writer -> writer.highestRate)
                .sum();
        for (Object rate : page.object("windows").orElseThrow().list("rate")) {
            assertTrue(((Number) rate).doubleValue() <= measured + 0.001, rate + " exceeds " + measured);
        }
    }

    private static TestCluster.Run run(TestCluster.Script script, List<String> files, String... options) {
        return TestCluster.run(
                script, Stream.concat(files.stream(), Stream.of(options)).toArray(String[]::new));
    }

    private static double stallSeconds(Event outage) {
        return outage.object("gap").orElseThrow().number("ms") / 1e3;
    }

    @SuppressWarnings("unchecked") // The page's data is a JSON object.
    private Event report(List<String> files) throws Exception {
        Path file = directory.resolve("report.html");
        run(Report::run, files, "--out", file.toString()).exits(Cli.OK);
        String html = Files.readString(file);
        int start = html.indexOf('>', html.indexOf("id=\"data\"")) + 1;
        Map<String, Object> data = JSON.std.mapFrom(html.substring(start, html.indexOf("</script>", start)));
        return new Event(((List<Map<String, Object>>) data.get("runs")).getFirst());
    }
}
