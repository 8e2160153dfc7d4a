package scripts.lib.analysis.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.Report;
import scripts.lib.steps.watchisr.Snapshot;
import support.Browser;
import support.PlantedRun;
import support.TestCluster;

/** Checks the texts and pixels that a browser shows for runs and clusters that could mislead a reader. */
@Tag("browser")
class TrustedPagesTest {
    private static final int TWO_HOURS = 7_200;
    private static final String OUTDATED = "The cluster's state may be out of date.";

    private static final Node ONE = new Node(1, "localhost", 1);
    private static final List<Node> BOTH = List.of(ONE, new Node(2, "localhost", 2));
    private static final List<TopicPartitionInfo> HEALTHY = List.of(new TopicPartitionInfo(0, ONE, BOTH, BOTH));
    private static final List<TopicPartitionInfo> DEGRADED =
            List.of(new TopicPartitionInfo(0, ONE, BOTH, List.of(ONE)));

    /** Records the texts on each canvas, separately for the screen and for paper, and reads the charts' pixels. */
    private static final String CANVAS_READER = """
        const { fillText, clearRect } = CanvasRenderingContext2D.prototype;
        const medium = () => matchMedia('print').matches ? 'paper' : 'screen';
        CanvasRenderingContext2D.prototype.clearRect = function(...area) {
          this[medium()] = [];
          clearRect.apply(this, area);
        };
        CanvasRenderingContext2D.prototype.fillText = function(text, x, y) {
          this[medium()]?.push({ text: String(text), y, isInside: y < this.canvas.height - 10 });
          fillText.call(this, text, x, y);
        };

        window.chart = kind => views[0].plots.find(plot => plot.kind === kind).u;
        window.pixel = (u, t, y) => [...u.ctx.getImageData(u.valToPos(t, 'x', true), y, 1, 1).data];
        window.timeLabels = (u, medium) =>
          (u.ctx[medium] ?? []).filter(({ text, isInside }) => isInside && /^\\d+:\\d\\d$/.test(text));

        window.lineValues = (u, t) => {
          const line = [1, 3, 5].map(i => parseInt(C.lines[0].slice(i, i + 2), 16));
          const isLine = rgba => rgba[3] > 150 && line.every((channel, i) => Math.abs(channel - rgba[i]) < 40);
          const rows = Array.from({ length: u.bbox.height + 3 }, (none, i) => u.bbox.top + i);
          return rows.filter(y => isLine(pixel(u, t, y))).map(y => u.posToVal(y, 'y', true));
        };
        """;

    private static Browser browser;

    @TempDir
    Path directory;

    @BeforeAll
    static void openBrowser() throws Exception {
        browser = new Browser();
        browser.viewport(1200, 900, false);
        browser.devTools("Page.addScriptToEvaluateOnNewDocument", Map.of("source", CANVAS_READER));
    }

    @AfterAll
    static void closeBrowser() throws Exception {
        if (browser != null) {
            browser.close();
        }
    }

    /** Returns the run's directory. */
    private String save(PlantedRun run, String name) throws IOException {
        return run.inOrder().write(directory.resolve(name)).getParent().toString();
    }

    private void openReport(String... runs) throws Exception {
        Path page = directory.resolve("report.html");
        TestCluster.run(Report::run, TestCluster.with(runs, "--out", page.toString()))
                .exits(0);
        browser.open(page.toUri().toString());
    }

    private static List<?> texts(String selector) throws IOException {
        return (List<?>)
                browser.js("return [...document.querySelectorAll(arguments[0])].map(e => e.innerText)", selector);
    }

    // ---- Lanes ----

    /** Returns the labels of the lanes that are hatched in red at this time. */
    private static Object lanesDownAt(double seconds) throws IOException {
        return browser.js("""
            const u = chart('nodes');
            const isRed = ([red, green, blue]) => red > 150 && green < 80 && blue < 80;
            return u.ctx.screen
              .filter(({ text, y }) => text.startsWith('node ') && isRed(pixel(u, arguments[0], y)))
              .map(({ text }) => text);
            """, seconds);
    }

    private static Object laneColour(String label, double seconds) throws IOException {
        return browser.js("""
            const u = chart('nodes');
            return pixel(u, arguments[1], u.ctx.screen.find(({ text }) => text === arguments[0]).y);
            """, label, seconds);
    }

    private static PlantedRun runWithKill(int node) {
        return new PlantedRun().fault(0, node, "kill").restored(10, node).node(20, node, "answers");
    }

    @Test
    void theOnlyNodeKeepsItsNameAndColour() throws Exception {
        openReport(save(runWithKill(3).node(0, List.of(1, 2), "up"), "all"));
        Object amongOthers = laneColour("node 3", 15.5);

        openReport(save(runWithKill(3), "alone"));

        assertEquals(List.of("node 3"), lanesDownAt(5.5));
        assertEquals(amongOthers, laneColour("node 3", 15.5));
    }

    @Test
    void leadersWithoutALaneDoNotLookLikeTheFailedNode() throws Exception {
        openReport(save(runWithKill(3).led(0, 0, 1, 0, 1).led(0, 1, 2, 0, 2).led(11, 2, 3, 0, 3), "run"));

        assertEquals(3, browser.number("""
            const u = chart('parts');
            return new Set([0, 1, 2].map(row => pixel(u, 15.5, u.valToPos(row, 'y', true)).join())).size;
            """));
        assertTrue(browser.text("[data-kind=parts] .key").contains("led by node 2"));
    }

    @Test
    void aFaultHasItsLaneInALargeCluster() throws Exception {
        openReport(save(runWithKill(15).node(0, IntStream.range(1, 15).boxed().toList(), "up"), "run"));

        assertEquals(List.of("node 15"), lanesDownAt(5.5));
    }

    // ---- Printing ----

    /** Any panel may be the first on a sheet, where the ruler is out of sight. */
    @Test
    void everyPrintedPanelHasATimeAxis() throws Exception {
        openReport(save(PlantedRun.controllerKilled(), "run"));
        String panelsWithoutAxis = """
            return views[0].plots
              .filter(({ section, u }) => !section.hidden && timeLabels(u, arguments[0]).length < 3)
              .map(({ kind }) => kind);
            """;
        Object onScreen = browser.js(panelsWithoutAxis, "screen");
        double height = browser.number("return document.body.scrollHeight");

        browser.devTools("Page.printToPDF", Map.of("paperWidth", 8.27, "paperHeight", 6));

        assertEquals(List.of(), browser.js(panelsWithoutAxis, "paper"));
        TestCluster.await(
                "the layout for the screen",
                () -> onScreen.equals(browser.js(panelsWithoutAxis, "screen"))
                        && height == browser.number("return document.body.scrollHeight"));
    }

    // ---- Comparisons ----

    private static PlantedRun pipeline() {
        return new PlantedRun().node(0, List.of(1, 2, 3), "up");
    }

    @Test
    void comparedRunsHaveDistinctNamesAndCurves() throws Exception {
        PlantedRun run = pipeline().ack(0, 1, 1.01).ack(0, 2, 2.02);
        String before = save(run, "before/nightly/run");
        openReport(before, save(run, "after/nightly/run"), save(run, "other"), before);

        var names = List.of("before/nightly/run (1)", "after/nightly/run", "other", "before/nightly/run (4)");
        assertEquals(names, texts(".head > h2"));
        assertEquals(names, texts("#timeline h2"));
        assertEquals(4, browser.number("""
            return new Set([...document.querySelectorAll('#curve .key i')].map(line => line.style.color)).size;
            """));
    }

    @Test
    void aComparisonNamesDifferentOrUnknownTimeouts() throws Exception {
        String fast = save(pipeline().with("timeouts", "fast").validate(), "a");

        openReport(fast, save(pipeline().with("timeouts", "default"), "b"));
        assertEquals("These runs differ in timeouts (fast; default).", browser.text("h1"));

        openReport(fast, save(pipeline(), "older"));
        assertEquals(
                "These runs may have used different timeouts, because the events of older don't record them.",
                browser.text("h1"));
    }

    // ---- The dashboard ----

    private static void publish(LiveCluster cluster, Instant time, Map<String, List<TopicPartitionInfo>> topics) {
        var ports = Map.of(1, Snapshot.Port.ANSWERS, 2, Snapshot.Port.ANSWERS);
        var seen = new Snapshot(
                PlantedRun.UTC.format(time),
                Snapshot.Quorum.ledBy(1, 1),
                List.of(1, 2),
                ports,
                Set.of(),
                new TreeMap<>(topics));
        cluster.recordLeaderChanges(seen);
        cluster.publish(seen);
    }

    private static ReportRun liveRun() {
        ReportRun run = new ReportRun("live");
        new PlantedRun(Instant.now().minusSeconds(5), "en")
                .controller(0, 1, 1)
                .events
                .forEach(run);
        return run;
    }

    private static boolean showsTopic(String name) throws IOException {
        return (Boolean) browser.js("""
            const drawn = views[0].plots.flatMap(({ u }) => u.ctx.screen.map(({ text }) => text));
            return [document.body.innerText, ...drawn].some(text => text.includes(arguments[0]));
            """, name);
    }

    @Test
    void aDeletedTopicDisappearsUntilItIsCreatedAgain() throws Exception {
        ReportRun run = liveRun();
        LiveCluster cluster = new LiveCluster(run);
        publish(cluster, Instant.now(), Map.of("orders", HEALTHY, "scratch", HEALTHY));

        try (LivePage page = new LivePage(List.of(run), 0)) {
            browser.open(page.address());
            assertTrue(showsTopic("scratch"));

            publish(cluster, Instant.now(), Map.of("orders", HEALTHY));
            TestCluster.await("the table's update", () -> texts(".topic button").equals(List.of("orders")));
            assertFalse(showsTopic("scratch"));

            publish(cluster, Instant.now(), Map.of("orders", HEALTHY, "scratch", HEALTHY));
            TestCluster.await("the new topic", () -> browser.text("#timeline").contains("scratch"));
        }
    }

    @Test
    void everyUnhealthyTopicIsListedAmong300() throws Exception {
        Map<String, List<TopicPartitionInfo>> topics = new TreeMap<>();
        List<String> unhealthy = new ArrayList<>();
        for (int i = 100; i < 400; i++) {
            topics.put("t" + i, i % 5 == 0 ? DEGRADED : HEALTHY);
            if (i % 5 == 0) {
                unhealthy.add("t" + i);
            }
        }
        ReportRun run = liveRun();
        publish(new LiveCluster(run), Instant.now(), topics);

        try (LivePage page = new LivePage(List.of(run), 0)) {
            browser.open(page.address());

            assertEquals(unhealthy, texts(".topic button"));
            assertTrue(browser.text("#topics").contains("60 of 300 topics"), browser.text("#topics"));
        }
    }

    private static boolean isGreen() throws IOException {
        return !texts(".verdict.pass").isEmpty();
    }

    @Test
    void theHeadlineWarnsIfTheWatchOrTheServerStops() throws Exception {
        ReportRun run = liveRun();
        LiveCluster cluster = new LiveCluster(run);

        // These snapshots are too old, as the last one would be if the watch had stopped.
        Instant aMinuteAgo = Instant.now().minusSeconds(60);
        publish(cluster, aMinuteAgo, Map.of("orders", HEALTHY));
        try (LivePage page = new LivePage(List.of(run), 0)) {
            browser.open(page.address());
            assertEquals(OUTDATED, browser.text("h1"));
            assertFalse(isGreen());

            publish(cluster, aMinuteAgo, Map.of("orders", DEGRADED));
            TestCluster.await(
                    "the problem and the warning", () -> browser.text("h1").endsWith(". " + OUTDATED));

            publish(cluster, Instant.now().plusSeconds(3_600), Map.of("orders", HEALTHY));
            TestCluster.await("a green headline", TrustedPagesTest::isGreen);
        }

        TestCluster.await(
                "the warning without a server", () -> browser.text("h1").equals(OUTDATED));
        assertFalse(isGreen());
    }

    // ---- Stalls in a long run ----

    /** Returns the lowest value at which the chart's line is drawn at this time, or NaN for a hole. */
    private static double drawnRate(String chart, double seconds) throws IOException {
        List<?> values = (List<?>) browser.js("return lineValues(chart(arguments[0]), arguments[1])", chart, seconds);
        return values.stream()
                .mapToDouble(value -> ((Number) value).doubleValue())
                .min()
                .orElse(Double.NaN);
    }

    /**
     * Checks the chart of the whole run, in which the stall is narrower than a pixel, and then zooms in.
     *
     * @param rateBefore the mean rate of the interval in which the stall begins, since no other rate was measured
     * @param rateAfter the mean rate of the interval in which it ends
     */
    private static void assertStallIsDrawn(String chart, double from, double to, double rateBefore, double rateAfter)
            throws IOException {
        double tolerance = rateBefore / 5;
        double lowest = browser.number("""
            const [kind, t] = arguments;
            return Math.min(...[-7, 0, 7].flatMap(offset => lineValues(chart(kind), t + offset)));
            """, chart, from);
        assertEquals(0, lowest, tolerance, "in the whole run");

        browser.js("zoom(arguments[0] - 10, arguments[1] + 10)", from, to);
        assertEquals(0, drawnRate(chart, from + 0.1), tolerance, "at the start of the stall");
        assertEquals(0, drawnRate(chart, to - 0.1), tolerance, "at the end of the stall");
        assertEquals(rateBefore, drawnRate(chart, from - 0.1), tolerance, "before the stall");
        assertEquals(rateAfter, drawnRate(chart, to + 0.1), tolerance, "after the stall");
    }

    @Test
    void aLoadTestShowsAStallAsZeroAndMissingEventsAsAHole() throws Exception {
        PlantedRun run = pipeline();
        for (int end = 1; end <= TWO_HOURS; end++) {
            double stalledSeconds = Math.max(0, Math.min(end, 4003.5) - Math.max(end - 1, 4000.5));
            long records = Math.round((980 + end * 7 % 40) * (1 - stalledSeconds));
            if (end <= 6000 || end > 6060) {
                run.event(end, "perf", "perf-window", "run", "r", "ms", 1000, "recordsStalls", true);
                run.with("records", records, "recordsPerSec", records, "mbPerSec", 1, "avgMs", 4, "maxMs", 9);
            }
        }
        openReport(save(run.stall(-1, 4000.5, 4003.5).with("source", "perf", "run", "r"), "run"));

        assertEquals(Double.NaN, drawnRate("load", 6030));
        assertEquals(1000, drawnRate("load", 5900), 100);
        assertStallIsDrawn("load", 4000.5, 4003.5, 1000, 1000);
    }

    /** The stall begins and ends in the middle of the two-second bins. */
    @Test
    void aProducerShowsAStallAsZero() throws Exception {
        PlantedRun run = new PlantedRun().producer(0, "start", "p");
        for (double at = 0.25; at < TWO_HOURS; at += 0.5) {
            if (at < 4001 || at > 4003.5) {
                run.ack(0, at - 0.01, at).with("producer", "p");
            }
        }
        openReport(save(run.stall(-1, 4000.75, 4003.75).producer(TWO_HOURS, "end", "p"), "run"));

        assertStallIsDrawn("rate", 4000.75, 4003.75, 2, 2);
    }

    /** Both producers stall after 4,000 seconds, but only the first one does after 5,000. */
    @Test
    void severalProducersShowAStallAsZeroOnlyIfAllHaveStopped() throws Exception {
        PlantedRun run = new PlantedRun().producer(0, "start", "p").producer(0, "start", "q");
        for (double at = 0.25; at < TWO_HOURS; at += 0.5) {
            if (at < 4001 || at > 4003.5) {
                run.ack(1, at - 0.01, at).with("producer", "q");
                if (at < 5001 || at > 5003.5) {
                    run.ack(0, at - 0.01, at).with("producer", "p");
                }
            }
        }
        run.stall(-1, 4000.75, 4003.75).stall(-1, 4000.75, 4003.75).stall(-1, 5000.75, 5003.75);
        openReport(save(run.producer(TWO_HOURS, "end", "p").producer(TWO_HOURS, "end", "q"), "run"));

        assertStallIsDrawn("rate", 4000.75, 4003.75, 4, 4);

        browser.js("zoom(4990, 5010)");
        for (double at = 5000.9; at < 5003.7; at += 0.2) {
            assertTrue(drawnRate("rate", at) > 1, "at " + at);
        }
    }
}
