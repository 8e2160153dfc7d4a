package scripts.lib.analysis.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.core.cli.Cli;
import scripts.lib.steps.watchisr.IsrEvents;
import scripts.lib.steps.watchisr.Snapshot;
import scripts.lib.steps.watchisr.Snapshot.Port;
import support.Browser;
import support.PlantedRun;
import support.TestCluster;

/** Checks that the report and the dashboard stay truthful and usable while a reader clicks, zooms, prints or waits. */
@Tag("browser")
class PageInteractionTest {
    private static final int HOUR_SECONDS = 3_600;

    private static final Node ONE = new Node(1, "localhost", 1);
    private static final List<Node> BOTH = List.of(ONE, new Node(2, "localhost", 2));
    private static final List<TopicPartitionInfo> ON_BOTH_NODES = List.of(new TopicPartitionInfo(0, ONE, BOTH, BOTH));
    private static final List<TopicPartitionInfo> ON_FIRST_NODE =
            List.of(new TopicPartitionInfo(0, ONE, List.of(ONE), List.of(ONE)));

    /** Records the texts on each canvas, because they don't appear in the DOM. */
    private static final String CANVAS_READER = """
        const { fillText, clearRect } = CanvasRenderingContext2D.prototype;
        CanvasRenderingContext2D.prototype.clearRect = function(...area) {
          this.texts = [];
          clearRect.apply(this, area);
        };
        CanvasRenderingContext2D.prototype.fillText = function(text, x, y) {
          this.texts?.push({ text: String(text), y });
          fillText.call(this, text, x, y);
        };
        window.chart = kind => views[0].plots.find(plot => plot.kind === kind).u;
        """;

    private static Browser browser;

    @TempDir
    Path directory;

    /** Passes snapshots to a run in the same way as the dashboard's watch of the cluster. */
    private static final class WatchedCluster {
        private final LiveCluster cluster;
        private final IsrEvents events;
        private final Map<String, List<TopicPartitionInfo>> topics;
        private Snapshot previous =
                new Snapshot("", Snapshot.Quorum.ledBy(0, -1), List.of(), Map.of(), Set.of(), Map.of());

        WatchedCluster(ReportRun run, Map<String, List<TopicPartitionInfo>> topics) {
            this.topics = new TreeMap<>(topics);
            cluster = new LiveCluster(run);
            var silent = new PrintWriter(Writer.nullWriter());
            events = new IsrEvents(new Cli.Common().forStep("watch-isr", silent, run)::emit);
            seeSecondNode(Port.ANSWERS);
        }

        /** The snapshot's time is in the future, so that it can't expire on a busy machine. */
        void seeSecondNode(Port port) {
            String time = PlantedRun.UTC.format(Instant.now().plusSeconds(HOUR_SECONDS));
            var ports = Map.of(1, Port.ANSWERS, 2, port);
            var seen = new Snapshot(
                    time, Snapshot.Quorum.ledBy(1, 1), List.of(1, 2), ports, Set.of(), new TreeMap<>(topics));

            events.onChange(previous, seen);
            cluster.recordLeaderChanges(seen);
            cluster.publish(seen);
            previous = seen;
        }
    }

    @BeforeAll
    static void openBrowser() throws Exception {
        browser = new Browser();
        browser.devTools("Page.addScriptToEvaluateOnNewDocument", Map.of("source", CANVAS_READER));
    }

    @BeforeEach
    void useLaptopScreen() throws Exception {
        browser.viewport(1280, 800, false);
    }

    @AfterAll
    static void closeBrowser() throws Exception {
        if (browser != null) {
            browser.close();
        }
    }

    /** The runs are named run-1, run-2 and so on. */
    private void openReport(PlantedRun... planted) throws Exception {
        List<ReportRun> runs = new ArrayList<>();
        for (PlantedRun run : planted) {
            runs.add(run.inOrder().writeAndRead(directory.resolve("run-" + (runs.size() + 1))));
        }

        Path page = Files.writeString(directory.resolve("report.html"), ReportPage.html(runs));
        browser.open(page.toUri().toString());
    }

    private static PlantedRun startedAgo(int seconds) {
        return new PlantedRun(Instant.now().minusSeconds(seconds), "en");
    }

    private static List<String> strings(String script, Object... arguments) throws IOException {
        return ((List<?>) browser.js(script, arguments))
                .stream().map(String::valueOf).toList();
    }

    private static List<String> texts(String selector) throws IOException {
        return strings("return [...document.querySelectorAll(arguments[0])].map(e => e.textContent)", selector);
    }

    private static List<String> drawnTexts(String chart) throws IOException {
        return strings("return chart(arguments[0]).ctx.texts.map(({ text }) => text)", chart);
    }

    /** Adds the latest event of the planted run to the live one, and waits until the page shows it. */
    private static void deliverLatest(PlantedRun planted, ReportRun run) throws Exception {
        run.accept(planted.events.getLast());
        TestCluster.await("the update", () -> browser.number("return data.runs[0].events") == run.events());
    }

    // ---- A dashboard that stays open ----

    private static PlantedRun checkedRun(String verdict, int lost) {
        return startedAgo(30)
                .producer(0, "start", "p")
                .ack(0, 1, 1.1)
                .with("producer", "p")
                .producer(2, "end", "p")
                .delivery(verdict, 1, lost);
    }

    @Test
    void theHeadlineNamesANodeThatDiesAfterTheCheck() throws Exception {
        for (PlantedRun checked : List.of(checkedRun("pass", 0), checkedRun("fail", 1))) {
            ReportRun run = checked.toLiveRun();
            var cluster = new WatchedCluster(run, Map.of("orders", ON_BOTH_NODES));

            try (LivePage page = new LivePage(List.of(run), 0)) {
                browser.open(page.address());
                assertTrue(browser.text("h1").contains("was lost"), browser.text("h1"));

                cluster.seeSecondNode(Port.REFUSES);

                TestCluster.await("the dead node", () -> browser.text("h1").contains("Node 2 is down."));
                assertTrue(browser.text(".checks").contains("critical_data"), browser.text(".checks"));
            }
        }
    }

    @Test
    void theVerdictStaysWhileANodeReturnsThatDiedBeforeTheCheck() throws Exception {
        PlantedRun planted = checkedRun("pass", 0).node(0, 2, "answers").node(1, 2, "refuses");
        planted.node(10, 2, "refuses").node(11, 2, "silent").node(12, 2, "answers");

        try (LivePage page = new LivePage(List.of(planted.toLiveRun()), 0)) {
            browser.open(page.address());

            assertTrue(browser.text("h1").startsWith("Nothing was lost."), browser.text("h1"));
        }
    }

    @Test
    void theRowUnderThePointerStaysThereWhileTheHeadlineAndTheOrderChange() throws Exception {
        ReportRun run = new ReportRun("live");
        WatchedCluster cluster = new WatchedCluster(run, Map.of("audit", ON_FIRST_NODE, "orders", ON_BOTH_NODES));
        try (LivePage page = new LivePage(List.of(run), 0)) {
            browser.open(page.address());
            double[] position = browser.pointAt("[data-topic=audit]");
            String pointed = "return document.elementFromPoint(%s, %s).textContent".formatted(position[0], position[1]);
            String header = "return document.getElementById('top').offsetHeight";

            for (Port port : List.of(Port.REFUSES, Port.ANSWERS)) {
                Object heightBefore = browser.js(header);
                cluster.seeSecondNode(port);
                TestCluster.await(
                        "a header of another height", () -> !browser.js(header).equals(heightBefore));

                assertEquals("audit", browser.js(pointed), port.toString());
            }

            cluster.seeSecondNode(Port.REFUSES);
            browser.moveTo(0, 0);
            TestCluster.await(
                    "the worst topic first", () -> browser.text(".topic button").equals("orders"));
        }
    }

    @Test
    void everyStateIsLastKnownAfterTheServerStops() throws Exception {
        ReportRun run = new ReportRun("live");
        new WatchedCluster(run, Map.of("orders", ON_BOTH_NODES));
        try (LivePage page = new LivePage(List.of(run), 0)) {
            browser.open(page.address());
            browser.click(".topic button");
            TestCluster.await("current states", () -> !browser.text("main").contains("last known"));
        }

        TestCluster.await("the last known figures", () -> texts("#cluster .old").size() == 5);

        List<String> states = texts("td:not(:has(table))").stream()
                .filter(text -> text.matches(".*(healthy|responding|unfenced).*"))
                .distinct()
                .toList();
        assertEquals(List.of("healthy (last known)", "responding (last known)", "unfenced (last known)"), states);
        assertEquals(List.of(), texts("td.good"));
        assertEquals("Last known node status", browser.text("#now h2"));
        assertFalse(browser.text("[data-kind=isr] output").endsWith("now"));
    }

    // ---- Zoom and focus ----

    private static Object shownSpan() throws IOException {
        return browser.js("return span");
    }

    private static void dragOverLanes() throws IOException {
        double y = browser.number("""
            chart('nodes').over.scrollIntoView({ block: 'center' });
            return chart('nodes').over.getBoundingClientRect().y + 5;
            """);
        browser.drag(400, 700, y);
    }

    private static void pressInTimeline(String key) throws IOException {
        browser.js("document.getElementById('timeline').focus()");
        browser.key(key);
    }

    private interface Gesture {
        void perform() throws Exception;
    }

    @Test
    void zoomingOrMovingStopsFollowingTheLastMinute() throws Exception {
        PlantedRun planted = new PlantedRun().controller(0, 1, 1).node(2 * HOUR_SECONDS, 1, "answers");
        ReportRun run = planted.toLiveRun();
        List<Gesture> gestures = List.of(
                () -> browser.click("[aria-label='Zoom in']"),
                () -> browser.click("[aria-label='Earlier']"),
                () -> pressInTimeline("-"),
                PageInteractionTest::dragOverLanes);

        try (LivePage page = new LivePage(List.of(run), 0)) {
            browser.open(page.address());

            int end = 2 * HOUR_SECONDS;
            for (Gesture gesture : gestures) {
                browser.click("[aria-label='Follow the last minute']");
                deliverLatest(planted.node(++end, 1, "answers"), run);
                Object followed = shownSpan();

                gesture.perform();
                Object chosen = shownSpan();
                deliverLatest(planted.node(++end, 1, "answers"), run);

                assertNotEquals(followed, chosen);
                assertEquals(chosen, shownSpan());
                assertEquals(List.of(end - 61, end - 1), followed, "the last minute ends with the run");
            }
        }
    }

    private static String focusedText() throws IOException {
        return (String)
                browser.js("return document.activeElement.matches('body') ? '' : document.activeElement.innerText");
    }

    private static void focus(String selector) throws IOException {
        browser.js("document.querySelector(arguments[0]).focus()", selector);
    }

    /** In the larger cluster, the topics that the dead node affects fill the whole table. */
    @Test
    void aTopicKeepsTheFocusWhenItsRowMoves() throws Exception {
        for (int affectedTopics : List.of(1, 30)) {
            Map<String, List<TopicPartitionInfo>> topics = new TreeMap<>(Map.of("audit", ON_FIRST_NODE));
            for (int i = 0; i < affectedTopics; i++) {
                topics.put("orders-" + i, ON_BOTH_NODES);
            }
            ReportRun run = new ReportRun("live");
            var cluster = new WatchedCluster(run, topics);

            try (LivePage page = new LivePage(List.of(run), 0)) {
                browser.open(page.address());
                focus("[data-topic=audit]");

                cluster.seeSecondNode(Port.REFUSES);

                TestCluster.await(
                        "the new order", () -> browser.text(".topic button").equals("orders-0"));
                assertEquals("audit", focusedText());
            }
        }
    }

    @Test
    void aFaultKeepsTheFocusAndTheSettingsStayOpenAfterAnotherFault() throws Exception {
        PlantedRun planted = new PlantedRun().experiment("classic", "brokerSettings", Map.of("num.io.threads", "2"));
        ReportRun run = planted.fault(1, 1, "kill").toLiveRun();

        try (LivePage page = new LivePage(List.of(run), 0)) {
            browser.open(page.address());
            browser.click("#top summary");
            browser.click("#more summary");

            int node = 1;
            for (String selector : List.of(".incidents a", ".faults button")) {
                focus(selector);
                node++;
                deliverLatest(planted.fault(10 * node, node, "kill"), run);

                assertEquals("kill node 1", focusedText(), selector);
                assertTrue(browser.text("#top details").contains("num.io.threads=2"));
            }
        }
    }

    @Test
    void theRulerLeavesTheLanesOfAClickedOutageVisible() throws Exception {
        openReport(PlantedRun.controllerKilled());
        browser.click("#more summary");

        for (String selector : List.of(".incidents a", ".faults button")) {
            browser.click(selector);

            assertEquals(true, browser.js("""
                const lanes = document.querySelector('[data-kind=nodes]').getBoundingClientRect();
                const ruler = document.getElementById('pinned').getBoundingClientRect();
                return lanes.top >= ruler.bottom && lanes.bottom <= innerHeight;
                """), selector);
        }
    }

    // ---- Tables ----

    private static PlantedRun addLoadSummary(PlantedRun run, int records) {
        run.event(5, "perf", "perf-summary", "records", records, "recordsPerSec", 200, "mbPerSec", 1, "failed", 0);
        return run.with("avgMs", 3, "p50Ms", 2, "p95Ms", 5, "p99Ms", 8, "p999Ms", 20, "maxMs", 150);
    }

    private static List<String> latencyRows() throws IOException {
        return strings("""
            return [...document.querySelectorAll('#tables tbody tr')]
              .map(row => [...row.cells].map(cell => cell.textContent).join(' | '));
            """);
    }

    @Test
    void theLatencyTableShowsTheSummaryWithoutALatencyLog() throws Exception {
        PlantedRun run = addLoadSummary(new PlantedRun(), 1_000);
        run.with("responseAvgMs", 4, "responseP50Ms", 3, "responseP95Ms", 6, "responseP99Ms", 9);
        run.with("responseP999Ms", 30, "responseMaxMs", 160);
        openReport(addLoadSummary(run, 900).with("steady", true).validate());

        assertEquals(
                List.of(
                        "Service time | 1,000 | 2.00 ms | 5.00 ms | 8.00 ms | 20.0 ms | 150 ms",
                        "Response time | 1,000 | 3.00 ms | 6.00 ms | 9.00 ms | 30.0 ms | 160 ms",
                        "Service time, after the warm-up | 900 | 2.00 ms | 5.00 ms | 8.00 ms | 20.0 ms | 150 ms"),
                latencyRows());
    }

    private static PlantedRun runWithEveryTable() throws Exception {
        PlantedRun run = PlantedRun.controllerKilled();
        run.event(5, "resilient-producer", "send-error", "seq", 1, "attempt", 1, "error", "TimeoutException");
        return run.with("outcome", "failed");
    }

    @Test
    void everyTableAndPrintedTimeAxisOfAComparisonNamesItsRun() throws Exception {
        openReport(runWithEveryTable(), runWithEveryTable());
        String namedRuns = """
            return [...document.querySelectorAll(arguments[0])]
              .filter(element => element.checkVisibility())
              .map(element => element.innerText.match(/run-\\d/)?.[0] ?? 'no name');
            """;

        for (String selector :
                List.of("table.faults", "table.phases", "#tables table", "table.errors", "#ruler .panel")) {
            assertEquals(List.of("run-1", "run-2"), strings(namedRuns, selector), selector);
        }

        browser.devTools("Emulation.setEmulatedMedia", Map.of("media", "print"));
        assertEquals(Set.of("run-1", "run-2"), Set.copyOf(strings(namedRuns, "#times .panel")));
    }

    // ---- Lanes and times ----

    @Test
    void aPhoneShortensALongTopicNameInTheMiddle() throws Exception {
        PlantedRun run = new PlantedRun().controller(0, 1, 1).node(20, 1, "answers");
        for (String suffix : List.of("v1", "v2")) {
            run.led(1, 0, 1, 0, 1).with("topic", "com.example.payments.settlement.europe.transactions.retry." + suffix);
        }
        browser.viewport(390, 800, false);
        openReport(run);

        List<String> names = drawnTexts("parts").stream()
                .filter(text -> text.startsWith("com.example."))
                .map(text -> text.replaceAll("^[^\u2026]+\u2026.+\\.retry", ""))
                .toList();
        assertEquals(List.of(".v1", ".v2"), names);
    }

    @Test
    void aLongRunHasOneFormatOfTimeAtEveryZoom() throws Exception {
        PlantedRun run = new PlantedRun().controller(0, 1, 1).fault(5_430, 1, "kill");
        openReport(run.node(2 * HOUR_SECONDS + 100, 1, "answers"));

        assertTrue(drawnTexts("time").contains("1:30:00"), drawnTexts("time").toString());
        assertEquals("1:30:30", texts(".faults td small").getFirst());

        browser.js("zoom(5400, 5460)");

        TestCluster.await("the zoomed ruler", () -> drawnTexts("time").contains("1:30:30"));
        assertEquals("Showing 1:30:00 to 1:31:00 (h:min:s)", browser.text("#where"));
        TestCluster.await("the link", () -> browser.js("return location.hash").equals("#t=1:30:00-1:31:00"));
    }

    @Test
    void theHeaderAndTheChartsRoundADurationAlike() throws Exception {
        openReport(PlantedRun.controllerKilled());

        for (double seconds : List.of(0.0, 0.285, 0.995, 1.15, 5.65, 9.996, 59.949, 59.95, 171.5, 3_599.5, 7_230.0)) {
            // A sum of phases can be slightly less than the difference between the start and the end of their stall.
            double sumOfPhases = Math.max(0, seconds - 1e-9);
            String inHeader = ReportTranslator.ENGLISH.duration(sumOfPhases);

            assertEquals(inHeader, browser.js("return dur(arguments[0])", seconds));
            assertEquals(inHeader, browser.js("return dur(arguments[0])", sumOfPhases));
        }
    }

    private static boolean isDrawnAsController(int node, double seconds) throws IOException {
        return (Boolean) browser.js("""
            const u = chart('nodes');
            const { y } = u.ctx.texts.find(({ text }) => text === 'node ' + arguments[0]);
            const [red, green, blue, alpha] = u.ctx.getImageData(u.valToPos(arguments[1], 'x', true), y, 1, 1).data;
            return alpha === 255 && Math.max(red, green, blue) < 60;
            """, node, seconds);
    }

    /** A paused controller may still be the leader when it resumes, but a restarted one needs a new election. */
    @Test
    void aNodeThatIsDownIsNotDrawnAsTheController() throws Exception {
        PlantedRun run = new PlantedRun().node(0, List.of(1, 2), "up").controller(0, 1, 1);
        run.fault(4, 1, "pause").restored(6, 1).fault(10, 1, "kill").restored(14, 1);
        openReport(run.controller(18, 2, 2).node(22, 1, "answers"));

        List<Double> drawn = new ArrayList<>();
        for (double seconds : List.of(2.3, 5.3, 8.3, 12.3, 16.3, 20.3)) {
            if (isDrawnAsController(1, seconds)) {
                drawn.add(seconds);
            }
        }
        assertEquals(List.of(2.3, 8.3), drawn);
        assertTrue(isDrawnAsController(2, 20.3));

        browser.js("hover(16)");
        assertEquals("last known controller: node 1", browser.text("[data-kind=nodes] output"));
    }
}
