package scripts.lib.analysis.report;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.*;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.PrintStream;
import java.nio.file.*;
import java.util.*;
import java.util.regex.Pattern;
import java.util.stream.*;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.HistogramLogWriter;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import scripts.Outages;
import scripts.Report;
import support.Browser;
import support.PlantedRun;
import support.TestCluster;

/**
 * Opens the report from disk in a real browser: each panel shows its data, all share one zoom and one cursor, tooltips
 * show what events.jsonl has, text is never markup, and the page fits every width.
 */
@Tag("browser")
class BrowserTest {
    private static final String EVIL = "<img src=x"
            + " onerror=\"document.body.dataset.evil=1\"></script><script>document.body.dataset.evil=2</script>";
    private static final List<String> PANELS =
            List.of("rate", "nodes", "latency", "isr", "parts", "load", "loadLatency");
    private static Browser browser;

    @TempDir
    static Path folder;

    private static Path page;

    @BeforeAll
    static void open() throws Exception {
        Browser.required();
        PlantedRun run = PlantedRun.controllerKilled();
        run.event(5, "resilient-producer", "send-error", "seq", 1, "attempt", 1, "error", "TimeoutException");
        run.with("message", EVIL, "outcome", "failed").event(2, "create-topic", "topic", "topic", EVIL);
        run.with("created", true, "partitions", List.of(Map.of("partition", 0, "leader", 3)));
        page = report("run", run.lines());
        browser = new Browser();
    }

    @AfterAll
    static void close() throws Exception {
        if (browser != null) browser.close();
    }

    private static Path report(String name, List<String> lines) throws Exception {
        Path events = Files.createDirectories(folder.resolve(name)).resolve("events.jsonl");
        Files.write(events, lines);
        TestCluster.run(Report::run, folder.resolve(name).toString()).exits(0);
        return folder.resolve(name + "/report.html");
    }

    private void show(Path page, int width, boolean dark) throws Exception {
        browser.viewport(width, 900, dark);
        browser.open(page.toUri().toString());
        browser.js("document.getElementById('more').open = true");
        assertEquals(List.of(), browser.complaints(), "on the console");
    }

    /** Returns the window coordinates, in pixels, of a time of the run in the middle of a panel. */
    private double[] place(String panel, double t) throws Exception {
        List<?> at = (List<?>) browser.js(
                "const p = views[0].plots.find(p => p.kind === arguments[0]), o = p.u.over; o.scrollIntoView({block:"
                    + " 'center'}); const r = o.getBoundingClientRect();return [r.x + p.u.valToPos(arguments[1], 'x'),"
                    + " r.y + r.height / 2]",
                panel,
                t);
        return at.stream().mapToDouble(n -> ((Number) n).doubleValue()).toArray();
    }

    private void hover(String panel, double t) throws Exception {
        double[] p = place(panel, t);
        browser.moveTo(p[0], p[1]);
    }

    private String said(String panel) throws Exception {
        return browser.text("[data-kind=" + panel + "] output");
    }

    private List<Double> scale(String panel) throws Exception {
        return ((List<?>) browser.js(
                        "const s = views[0].plots.find(p => p.kind === arguments[0]).u.scales.x; return [s.min, s.max]",
                        panel))
                .stream()
                        .map(n -> Math.round(((Number) n).doubleValue() * 1e6) / 1e6)
                        .toList();
    }
    /** Returns the number of pixels of a panel's plot that differ from the background. */
    private double drawn(String panel) throws Exception {
        return browser.number(
                "const u = views[0].plots.find(p => p.kind === arguments[0]).u, b = u.bbox, c = new"
                        + " OffscreenCanvas(b.width, b.height).getContext('2d', {willReadFrequently: true});"
                        + " c.drawImage(u.ctx.canvas, -b.left, -b.top); const d = c.getImageData(0, 0, b.width,"
                        + " b.height).data; let n = 0; for (let i = 3; i < d.length; i += 4) if (d[i]) n++; return n",
                panel);
    }

    @Test
    void theMainThingIsOnTopAndTheRestIsFolded() throws Exception {
        show(page, 1440, false);
        assertEquals(
                "Nothing was lost. All 388 acknowledged records are in the log. The check covered critical_data.",
                browser.text("h1"));
        assertEquals("388 of 388 records found in critical_data", browser.text(".checks li"));
        browser.js("document.getElementById('more').open = false");
        assertEquals(false, browser.js("return document.querySelector('.figures').checkVisibility()"));
        browser.click(".incidents a");
        assertTrue(scale("rate").get(0) > 8 && scale("rate").get(1) < 18, "the fault is shown: " + scale("rate"));
    }

    @Test
    void theConsumersHalfIsShown() throws Exception {
        PlantedRun run = PlantedRun.controllerKilled().memberKilled();
        Path both = report(
                "consumers",
                run.processing("pass", "at-least-once", "processedTwice", 5).lines());
        for (boolean dark : new boolean[] {false, true}) {
            show(both, 1440, dark);
            for (String panel : List.of("processed", "owners")) {
                assertTrue(drawn(panel) > 800, panel + " is empty: " + drawn(panel) + " pixels");
            }
        }
        assertEquals(
                "147 processed \u00b7 longest stall 14.5 s \u00b7 2 rebalances (longest 3.0 s)", said("processed"));
        hover("processed", 9.2);
        assertEquals("140 in this second", said("processed"));
        assertEquals("m-1 owns 0 \u00b7 m-2 owns 1 \u00b7 no partition stalled", said("owners"));
        hover("owners", 11);
        assertEquals(
                "m-2 owns 1 \u00b7 1 unassigned \u00b7 2 stalled (critical_data-0, critical_data-1)", said("owners"));
        assertEquals("0 in this second \u00b7 3.0 s rebalance starting at 12:00:10.000", said("processed"));
    }

    @Test
    void eachPanelHasItsData() throws Exception {
        show(page, 1440, false);
        assertEquals(PANELS, browser.js("return views[0].plots.map(p => p.kind).filter(kind => kind !== 'time')"));
        for (String panel : PANELS) assertTrue(drawn(panel) > 800, panel + " is empty: " + drawn(panel) + " pixels");
        assertTrue(browser.number("return curvePlot.data[0].length") > 20, "percentiles");
        String faults = browser.text(".faults tbody");
        for (String s : List.of(
                "kill node 1",
                "12:00:10.000",
                "+2.0 s",
                "+5.5 s",
                "12:00:15.450",
                "12:00:15.500",
                "+10.0 s",
                "+12.0 s")) assertTrue(faults.contains(s), s + " in " + faults);
        assertTrue(browser.text(".phases tbody").contains("5.6 s"), browser.text(".phases tbody"));
    }

    /** Uses the events that outages emits, which are those at the end of a lab's stream. */
    @Test
    void theGapsPhasesAreShown() throws Exception {
        List<String> lines = PlantedRun.controllerKilled().lines();
        TestCluster.Run outages = TestCluster.run(
                Outages::run, page.resolveSibling("events.jsonl").toString(), "--json");
        lines.addAll(outages.out().lines().toList());
        Path apart = report("apart", lines);
        for (int width : new int[] {1440, 900, 390}) {
            show(apart, width, false);
            String phases = browser.text(".phases tbody");
            for (String s : List.of("kill node 1", "critical_data-0", "2.0 s", "5.6 s"))
                assertTrue(phases.contains(s), s + " in " + phases);
            assertEquals(width, browser.number("return document.documentElement.scrollWidth"));
        }
    }

    @Test
    void hoveringSaysWhatTheStreamHas() throws Exception {
        show(page, 1440, false);
        hover("latency", 8);
        assertEquals(
                "4.16 ms \u00b7 record 160, partition 0, at 0:08.00",
                said("latency"),
                "as the acknowledgement at 8 s has it");
        assertEquals("20 in this second", said("rate"));
        assertEquals("controller 1, epoch 3", said("nodes"));
        assertEquals("6 of 6 \u00b7 0 of 2 partitions under-replicated \u00b7 0 offline", said("isr"));
        hover("isr", 14);
        assertEquals("4 of 6 \u00b7 2 of 2 partitions under-replicated \u00b7 0 offline", said("isr"));
        assertEquals("controller 2, epoch 4 \u00b7 node 1 down", said("nodes"));
        assertEquals(
                "0 in this second \u00b7 2.5 s first acknowledgement \u00b7 5.6 s write stall starting at"
                        + " 12:00:09.850",
                said("rate"));
        assertTrue(said("parts").contains("2 stalled (critical_data-0, critical_data-1)"), said("parts"));
        hover("load", 2.5);
        assertEquals("p50 3.50 ms \u00b7 p99 8.50 ms \u00b7 maximum 9.50 ms", said("loadLatency"));
        assertTrue(said("load").startsWith("1,000 records/s"), said("load"));
    }

    @Test
    void linksThatWereCutOrSlowHaveTheirOwnPanel() throws Exception {
        PlantedRun run = PlantedRun.controllerKilled().links(5, "cut", 0, "1->3", "3->1");
        run.links(6, "slow", 200, "2->3").links(9, "up", 0, "1->3", "3->1");
        show(report("links", run.lines()), 1440, false);
        assertTrue(drawn("links") > 800, "the panel is empty");
        hover("links", 7);
        assertEquals("1 \u2013 3 cut \u00b7 2 \u2192 3 slowed by 200 ms", said("links"));
        hover("links", 12);
        assertEquals("2 \u2192 3 slowed by 200 ms", said("links"));
    }

    @Test
    void zoomIsShared() throws Exception {
        show(page, 1440, false);
        browser.js("zoom(...whole())");
        List<Double> whole = scale("rate");
        double[] from = place("isr", 9), to = place("isr", 17);
        browser.drag(from[0], to[0], to[1]);
        List<Double> zoomed = scale("isr");
        assertEquals(9, zoomed.get(0), 0.1);
        assertEquals(17, zoomed.get(1), 0.1);
        for (String panel : PANELS) assertEquals(zoomed, scale(panel), panel);
        browser.click("#tools button");
        for (String panel : PANELS) assertEquals(whole, scale(panel), panel);
        browser.click(".faults button");
        assertTrue(
                scale("rate").get(0) > 8 && scale("rate").get(1) < 18,
                "the fault's button shows the fault: " + scale("rate"));
    }

    @Test
    void aMomentIsALink() throws Exception {
        browser.viewport(1440, 900, false);
        browser.open(page.toUri() + "#t=0:09-0:17.5");
        assertEquals(List.of(9.0, 17.5), scale("rate"));
        assertEquals(scale("rate"), scale("isr"));
        browser.js("zoom(10, 12.25)");
        TestCluster.await(
                "its address", () -> browser.js("return location.hash").equals("#t=0:10-0:12.3"));
        browser.js("location.hash = '#t=0:05-0:06'");
        TestCluster.await("what it names", () -> scale("rate").equals(List.of(5.0, 6.0)));
        assertEquals(List.of(), browser.complaints(), "on the console");
    }

    /** Plants a load before the producer begins, and a check a minute after it has ended. */
    @Test
    void whatIsShownEndsWithTheLastClient() throws Exception {
        PlantedRun run = PlantedRun.controllerKilled();
        String start = run.ts(4);
        run.events.removeIf(event -> event.get("type").equals("ack") && start.compareTo((String) event.get("ts")) > 0);
        run.producer(4, "start", "p").producer(26, "end", "p").delivery("pass", 388, 0);
        run.with("ts", run.ts(90));
        show(report("long", run.lines()), 1440, false);
        assertTrue(scale("rate").get(0) > 3 && scale("rate").get(1) < 28, "" + scale("rate"));
        String isLoadShown = "return document.querySelector('[data-kind=load]').checkVisibility()";
        assertEquals(false, browser.js(isLoadShown), "the load was before that");
        browser.click("#tools button");
        assertTrue(scale("rate").get(1) >= 90, "" + scale("rate"));
        assertEquals(true, browser.js(isLoadShown));
    }

    @Test
    void theKeyboardDoesAllThat() throws Exception {
        show(page, 1440, false);
        browser.js("zoom(...whole())");
        List<Double> whole = scale("rate");
        browser.js("document.getElementById('timeline').focus()");
        browser.key("+");
        assertEquals(
                (whole.get(1) - whole.get(0)) / 2,
                scale("rate").get(1) - scale("rate").get(0),
                0.01);
        browser.key("ArrowRight");
        assertTrue(browser.text("#where").contains("UTC") && said("isr").contains(" of 6"), browser.text("#where"));
        browser.key("0");
        for (String panel : PANELS) assertEquals(whole, scale(panel), panel);
    }

    /** On a phone, what is said of a moment takes several lines, and less at other moments. */
    @Test
    void noChartMovesUnderThePointer() throws Exception {
        show(page, 390, false);
        for (String panel : PANELS) {
            double[] before = place(panel, 14);
            browser.moveTo(before[0], before[1]);
            assertFalse(said(panel).isEmpty());
            Object after = browser.js(
                    "const r = views[0].plots.find(p => p.kind === arguments[0]).u.over.getBoundingClientRect();"
                            + " return r.y + r.height / 2",
                    panel);
            assertEquals(before[1], ((Number) after).doubleValue(), 0.5, panel);
            browser.moveTo(1, 1);
        }
    }

    @Test
    void onAPhoneTheBarsOfAllFaultsHaveOneScale() throws Exception {
        PlantedRun run = new PlantedRun().fault(10, 1, "kill").fault(40, 2, "kill");
        run.led(1, 0, 1, 1, 1, 2, 3).led(18, 0, 2, 2, 2, 3).writesWithStalls(50, 10, 10, 40, 2);
        show(report("bars", run.lines()), 390, false);
        assertEquals(
                List.of("80", "20", "20"),
                browser.js("return [...document.querySelectorAll('.bar li')].map(part =>"
                        + " getComputedStyle(part).backgroundSize.match(/[\\d.]+(?=%)/)[0])"));
    }

    @Test
    void markupStaysText() throws Exception {
        show(page, 1440, false);
        assertTrue(
                browser.text(".errors").contains("TimeoutException: " + EVIL + " (failed)"), browser.text(".errors"));
        assertTrue(said("parts").contains(EVIL), said("parts"));
        assertNull(browser.js("return document.body.dataset.evil"));
        assertEquals(0, browser.number("return document.images.length"));
    }

    /** Every name that a run's folder can bring: in events, verdicts, latency logs, and of the folder itself. */
    @Test
    void noNameIsMarkup() throws Exception {
        Path events = page.resolveSibling("events.jsonl");
        PlantedRun run = PlantedRun.controllerKilled().memberKilled();
        List<String> lines =
                run.processing("fail", "at-least-once", "skipped", 2).lines();
        TestCluster.Run outages = TestCluster.run(Outages::run, events.toString(), "--json");
        outages.out().lines().forEach(lines::add);
        String evil = JSON.std.asString(EVIL);
        for (String name : List.of("critical_data", "lab", "m-1", "kafka01", "kill", "Boot three nodes", "pass"))
            lines.replaceAll(line -> line.replace(":\"" + name + "\"", ":" + evil));
        Path evilRun = Files.createDirectories(folder.resolve("<img src=x onerror=alert(1)>"));
        Files.write(evilRun.resolve("events.jsonl"), lines);
        Histogram latency = new Histogram(3);
        latency.recordValue(1000);
        latency.setTag(EVIL);
        try (PrintStream out =
                new PrintStream(evilRun.resolve("<img src=x>.hlog").toFile())) {
            HistogramLogWriter log = new HistogramLogWriter(out);
            log.outputComment("values in us " + EVIL);
            log.outputLogFormatVersion();
            log.outputIntervalHistogram(0, 1, latency, 1000);
            out.println(EVIL);
        }
        TestCluster.run(Report::run, evilRun.toString()).exits(0);
        show(evilRun.resolve("report.html"), 1440, false);
        for (String part : List.of("#top", ".faults", ".phases", "#tables", "#foot"))
            assertTrue(browser.text(part).contains("<img src=x"), part + ": " + browser.text(part));
        assertEquals(0, browser.number("return document.images.length"));
        assertNull(browser.js("return document.body.dataset.evil"));
    }

    @Test
    void itFitsEveryWidth() throws Exception {
        for (int w : new int[] {1440, 900, 390, 320})
            for (boolean dark : new boolean[] {false, true}) {
                int width = w;
                show(page, width, dark);
                assertEquals(width, browser.number("return document.documentElement.scrollWidth"), () -> {
                    try {
                        return "scrolls sideways: "
                                + browser.js(
                                        "return [...document.querySelectorAll('body *')].filter(e =>"
                                            + " e.getBoundingClientRect().right > arguments[0]).map(e => e.tagName +"
                                            + " '.' + e.className + ' ' + e.textContent.slice(0, 40))",
                                        width);
                    } catch (Exception e) {
                        return "" + e;
                    }
                });
                List<?> cut = (List<?>)
                        browser.js("return [...document.querySelectorAll('td, dd, dt, h1, h3, output, .key span,"
                                + " button')].filter(e => e.getClientRects().length && (e.scrollWidth >"
                                + " e.clientWidth + 1 && getComputedStyle(e).display !== 'inline' ||"
                                + " e.getBoundingClientRect().right > innerWidth)).map(e => e.textContent.slice(0,"
                                + " 60))");
                assertEquals(List.of(), cut, "cut at " + width);
                int[] rgb = Stream.of(((String) browser.js("return getComputedStyle(document.body).backgroundColor"))
                                .replaceAll("[^\\d,]", "")
                                .split(","))
                        .mapToInt(Integer::parseInt)
                        .toArray();
                assertEquals(dark, rgb[0] < 128, "background");
            }
    }

    @Test
    void aFaultInAComparisonIsShownAtItsAlignedTime() throws Exception {
        Path earlier = report(
                "earlier",
                PlantedRun.controllerKilled().controller(-20, 1, 3).inOrder().lines());
        Path both = folder.resolve("aligned.html");
        ReportTest.report(page.getParent(), earlier.getParent(), "--out", both).exits(0);
        show(both, 1440, false);

        assertEquals("[-10, -30]", "" + browser.js("return data.runs.map(run => run.begin)"));
        for (String link :
                List.of(".head:first-child .incidents a", ".head:last-child .incidents a", ".faults button")) {
            browser.js("zoom(...whole())");
            browser.click(link);
            assertEquals(-0.83, scale("rate").get(0), 0.02, link);
        }
    }

    @Test
    void severalRunsAreSideBySideWithDifferences() throws Exception {
        List<String> slower = PlantedRun.controllerKilled().lines().stream()
                .map(l -> l.contains("\"controller\":2") ? l.replace("12:00:12.0", "12:00:14.0") : l)
                .toList();
        Files.write(Files.createDirectories(folder.resolve("slower")).resolve("events.jsonl"), slower);
        TestCluster.Run both = TestCluster.run(
                Report::run,
                folder.resolve("run").toString(),
                folder.resolve("slower").toString(),
                "--out",
                folder.resolve("both.html").toString());
        assertEquals(0, both.code(), both.toString());
        show(folder.resolve("both.html"), 1440, false);
        assertTrue(browser.text(".differences").contains("+2.0 s (+100%)"), browser.text(".differences"));
        List<?> tops = (List<?>) browser.js("return [...document.querySelectorAll('[data-kind=isr]')].map(e =>"
                + " e.getBoundingClientRect()).map(r => [r.x, r.y])");
        assertTrue(
                ((Number) ((List<?>) tops.get(0)).get(0)).doubleValue()
                        < ((Number) ((List<?>) tops.get(1)).get(0)).doubleValue(),
                "one beside the other: " + tops);
        assertEquals(
                List.of(-10.0, 0.0),
                browser.js("return [views[0].plots[0].u.scales.x.min, views[1].run.faults[0].t].map(v =>"
                                        + " Number(v.toFixed(3)))")
                                .toString()
                                .equals("[-10, 0]")
                        ? List.of(-10.0, 0.0)
                        : null,
                "laid over each other at the first fault");
        browser.js("zoom(-1, 5)");
        assertEquals(2, browser.number("return views.filter(v => v.plots.every(p => p.u.scales.x.max === 5)).length"));
    }

    /** Otherwise there are minutes of 60 seconds. */
    @Test
    void timesAreRoundedBeforeTheyAreDivided() throws Exception {
        show(page, 1440, false);
        for (double seconds : List.of(59.96, 119.7, 3599.7, 7199.8))
            assertEquals(ReportTranslator.ENGLISH.duration(seconds), browser.js("return dur(arguments[0])", seconds));
        assertEquals(
                List.of("1 min 0 s", "1 s", "100 ms", "10.0 s"),
                browser.js("return [ms(59996), ms(999.7), ms(99.97), dur(9.996)]"));
        assertEquals(
                List.of("2:00", "1:00.0", "1:00.00", "0:09.5", "1:05"),
                browser.js("return [rel(119.7), rel(59.96, .1), rel(59.996, .01), rel(9.5, .1), rel(65)]"));
    }

    /** Plants a pause that was over before the watcher noticed it, and one that it saw. */
    @Test
    void aNodeIsAsBeforeAfterAPauseThatNobodyNoticed() throws Exception {
        show(page, 1440, false);
        String run = "const run = {nodes: {1: {x: [0, 21, 24], state: [UP, SILENT, UP]}}, end: 30,"
                + " faults: [5, 20].map(t => ({t, node: 1, mode: 'pause'})),"
                + " restored: [6, 23].map(t => ({t, node: 1}))}; ";
        assertEquals("5-6 20-21 21-24", browser.js(run + "return brokenTimes(run, 1).map(s => s.join('-')).join(' ')"));
    }

    @Test
    void aControllerThatWasAwayWasNotThereAllTheTime() throws Exception {
        show(page, 1440, false);
        String rest = "return nodesPanel.rest({controller: {x: [0], node: arguments[0]}, end: 1,"
                + " nodes: {}, faults: [], restored: [], phases: []})[0]";
        assertEquals("node 1 was the controller throughout", browser.js(rest, List.of(1)));
        assertEquals("node 1 was the only active controller observed", browser.js(rest, List.of(1, -1, 1)));
    }

    @Test
    void itPrints() throws Exception {
        show(page, 1440, true);
        assertEquals("exact", browser.js("return getComputedStyle(document.querySelector('.key i')).printColorAdjust"));
        long pages = pagesOnPaper();
        browser.js("document.getElementById('more').open = false");
        assertEquals(pages, pagesOnPaper(), "what is folded is printed as well, and nothing is lost for that");
    }

    private static long pagesOnPaper() throws Exception {
        byte[] pdf = Base64.getDecoder().decode((String) browser.devTools(
                        "Page.printToPDF", Map.of("printBackground", true, "paperWidth", 8.27, "paperHeight", 6))
                .get("data"));
        String text = new String(pdf, ISO_8859_1);
        assertTrue(pdf.length > 30_000 && text.startsWith("%PDF-"), "a page of " + pdf.length + " bytes");
        return Pattern.compile("/Type /Page\\b").matcher(text).results().count();
    }

    @Tag("soak") // The input has 864,000 events.
    @Test
    void reportOfAWholeDayOpensAndZooms() throws Exception {
        Path big = folder.resolve("big.jsonl");
        try (var out = Files.newOutputStream(big)) {
            ReportTest.lines(
                            864_000,
                            i -> "{\"ts\":\"" + ReportTest.fast(i * 100_000) + "\",\"source\":\"x\",\"type\":"
                                    + (i % 100 == 0
                                            ? "\"isr\",\"online\":16,\"partitions\":16,\"underReplicated\":"
                                                    + i / 100 % 5 + ",\"inSync\":" + (48 - i / 100 % 5)
                                                    + ",\"replicas\":48"
                                            : "\"ack\",\"seq\":" + i + ",\"attempt\":1,\"topic\":\"t\",\"partition\":"
                                                    + i % 40 + ",\"offset\":1,\"latencyUs\":" + (2000 + i % 5000))
                                    + "}\n")
                    .transferTo(out);
        }
        TestCluster.Run run = TestCluster.run(
                Report::run, big.toString(), "--out", folder.resolve("big.html").toString());
        assertEquals(0, run.code(), run.toString());

        show(folder.resolve("big.html"), 1440, false);
        browser.js("zoom(3600, 7200)");

        TestCluster.await("the second hour", () -> scale("rate").equals(List.of(3600.0, 7200.0)));
        assertTrue(
                browser.text("footer").contains("Acknowledgements are counted in intervals"), browser.text("footer"));
    }
}
