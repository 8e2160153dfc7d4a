package scripts.lib.analysis.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import support.Browser;
import support.Pictures;
import support.PlantedRun;
import support.TestCluster;

/** Checks in a browser that the report has the right headline and language in each state of a run. */
@Tag("browser")
class PageStatesTest {
    private static final int DESKTOP_WIDTH_PX = 1440;
    private static final int PHONE_WIDTH_PX = 390;
    private static final int HEIGHT_PX = 900;

    /** If this directory is set, the tests save a screenshot of each state in it for manual review. */
    private static final Optional<Path> SCREENSHOT_DIRECTORY =
            Optional.ofNullable(System.getenv("KRAFT_LAB_PICTURES")).map(Path::of);

    /** Collects all text that is drawn on a canvas, because it doesn't appear in the DOM. */
    private static final String CANVAS_TEXT_RECORDER = """
        window.drawn = new Set();
        const write = CanvasRenderingContext2D.prototype.fillText;
        CanvasRenderingContext2D.prototype.fillText = function(text, ...place) {
          window.drawn.add(text);
          return write.call(this, text, ...place);
        };\
        """;

    /** Matches identifiers and technical terms that stay in English in a Russian report. */
    private static final Pattern UNTRANSLATED_TERMS =
            Pattern.compile("\\S*[-=_./]\\S*|m-\\d|kafka\\d+|controller\\d+|Kafka|ISR|UTC"
                    + "|JavaScript|Shift|fenced|default|fast|classic|slower|passed|min|acks|lab|load|all");

    private static Browser browser;

    @TempDir
    Path directory;

    @BeforeAll
    static void openBrowser() throws Exception {
        Browser.required();
        browser = new Browser();
        browser.viewport(DESKTOP_WIDTH_PX, HEIGHT_PX, false);
        browser.devTools("Page.addScriptToEvaluateOnNewDocument", Map.of("source", CANVAS_TEXT_RECORDER));
    }

    /** Call this before stopping the server, or the connection error appears in the next page's console. */
    private static void leaveLivePage() throws Exception {
        browser.js("location.href = 'about:blank'");
        browser.js("return 0"); // This call returns only after the navigation has finished.
    }

    @AfterAll
    static void closeBrowser() throws Exception {
        if (browser != null) {
            browser.close();
        }
    }

    private static PlantedRun startRun(String language, int controllers) {
        return new PlantedRun(language).boot("default", "all", controllers);
    }

    private static PlantedRun passedRun(String language) {
        return startRun(language, 0)
                .writes(10)
                .kill(1, 11)
                .writes(15)
                .start(1)
                .writes(6)
                .finishWithChecks(0, 0);
    }

    private static PlantedRun runWithDataLoss(String language) {
        PlantedRun run = new PlantedRun(language).boot("fast", "1", 0);
        return run.writes(25).kill(1, 4).writes(15).start(1).writes(6).finishWithChecks(160, 20_000);
    }

    private static PlantedRun runWithPowerCut(String language) {
        return startRun(language, 0)
                .writes(10)
                .cutPower(14)
                .start(1, 2, 3)
                .writes(9)
                .finishWithChecks(90, 0);
    }

    private static PlantedRun runWithKilledConsumer(String language) throws Exception {
        PlantedRun run = startRun(language, 0).writes(16).memberKilled().finishWithChecks(0, 0);
        return run.processing("pass", "at-least-once", "processedTwice", 5);
    }

    private static PlantedRun incompleteRun(String language) {
        PlantedRun run = startRun(language, 0).writes(10).kill(1, 11).writes(15);
        run.delivery("incomplete", 250, 0).with("unseen", 12);
        return run.load("pass", 1_000_000, 0);
    }

    /** Maps the name of each final state to the runs that its report shows. */
    static Map<String, List<ReportRun>> finishedRuns(String language, Path directory) throws Exception {
        Map<String, List<ReportRun>> pages = new LinkedHashMap<>();
        pages.put("passed", List.of(passedRun(language).inOrder().writeAndRead(directory.resolve("passed"))));
        pages.put("lost", List.of(runWithDataLoss(language).inOrder().writeAndRead(directory.resolve("slower"))));

        String abortMessage = language.equals("ru")
                ? "\u041f\u0440\u0435\u0440\u0432\u0430\u043d\u043e \u043d\u0430 \u0448\u0430\u0433\u0435" + " 3."
                : "Interrupted in step 3: nothing is proved.";
        pages.put(
                "incomplete", List.of(incompleteRun(language).inOrder().writeAndRead(directory.resolve("incomplete"))));
        PlantedRun interrupted = startRun(language, 0).writes(10).kill(1, 11).writes(2);
        pages.put(
                "interrupted",
                List.of(interrupted.aborted(abortMessage).inOrder().writeAndRead(directory.resolve("interrupted"))));

        pages.put(
                "power cut", List.of(runWithPowerCut(language).inOrder().writeAndRead(directory.resolve("power-cut"))));
        pages.put(
                "members killed",
                List.of(runWithKilledConsumer(language).inOrder().writeAndRead(directory.resolve("members"))));

        PlantedRun dedicated = startRun(language, 3)
                .writes(10)
                .kill(101, 0)
                .writes(10)
                .start(101)
                .writes(9);
        pages.put(
                "dedicated controllers",
                List.of(dedicated.finishWithChecks(0, 0).inOrder().writeAndRead(directory.resolve("dedicated"))));

        pages.put(
                "compared",
                List.of(pages.get("passed").get(0), pages.get("lost").get(0)));
        return pages;
    }

    /** Maps the name of each live state to a run that is still in progress. */
    static Map<String, ReportRun> runsInProgress(String language) {
        // These events lie in the future, so that the writer's report is current however slow the test is.
        PlantedRun stalled = new PlantedRun(Instant.now().plusSeconds(3600), language).boot("default", "all", 0);
        ReportRun blocked = PlantedStall.lasting(stalled.writes(18).kill(1, 0), "resilient-producer", 27, 33)
                .toLiveRun();

        PlantedRun frozen = new PlantedRun(Instant.now().minusSeconds(33), language).boot("default", "all", 0);
        frozen.writes(8).kill(1, 9).loseQuorum(2);
        ReportRun quorumLost = frozen.toLiveRun();
        quorumLost.cluster(HeadlineTest.cluster(frozen.ts(26.5), false));
        return Map.of("writes blocked", blocked, "quorum lost", quorumLost);
    }

    private static void takeScreenshots(String state) throws Exception {
        if (SCREENSHOT_DIRECTORY.isPresent()) {
            new Pictures(browser, SCREENSHOT_DIRECTORY.get()).take(state);
        }
    }

    private static void assertHeadline(Map<String, String> headlinePatterns, String state) throws Exception {
        String headline = browser.text("h1");
        assertTrue(headline.replace('\u00a0', ' ').matches(headlinePatterns.get(state)), state + ": " + headline);
        assertEquals(List.of(), browser.complaints(), "console errors in state " + state);
    }

    @Test
    void showsExpectedHeadlineInEachState() throws Exception {
        Map<String, String> headlinePatterns = Map.of(
                "passed", "Nothing was lost\\. All 1,000,3\\d\\d acknowledged records are in the log\\.",
                "lost", "20,160 acknowledged records were lost\\.",
                "incomplete", "12 of 1,000,250 acknowledged records could not be checked\\.",
                "interrupted", "Interrupted in step 3: nothing is proved\\.",
                "power cut", "90 acknowledged records were lost\\.",
                "members killed", "Nothing was lost\\. All 1,000,\\d+ acknowledged records are in the log\\.",
                "dedicated controllers", "Nothing was lost\\. All 1,000,\\d+ acknowledged records are in the log\\.",
                "compared", "These runs differ in timeouts \\(default; fast\\) and acks \\(all; 1\\)\\.",
                "writes blocked", "No write acknowledged for 6\\.0 s\\.",
                "quorum lost", "The quorum is lost\\. Nodes 2, 3 are down\\.");

        for (Map.Entry<String, List<ReportRun>> page :
                finishedRuns("en", directory).entrySet()) {
            openReport(page.getValue());
            assertHeadline(headlinePatterns, page.getKey());
            takeScreenshots(page.getKey());
        }

        for (Map.Entry<String, ReportRun> page : runsInProgress("en").entrySet()) {
            try (LivePage live = new LivePage(List.of(page.getValue()), 0)) {
                browser.open(live.address());
                assertHeadline(headlinePatterns, page.getKey());
                takeScreenshots(page.getKey());
                leaveLivePage();
            }
        }
    }

    private void openReport(List<ReportRun> runs) throws Exception {
        Path page = Files.writeString(directory.resolve("page.html"), ReportPage.html(runs));
        browser.open(page.toUri().toString());
    }

    /** The frozen metadata still lists the dead node as a leader. */
    @Test
    void marksLeadersAsStaleWithoutQuorum() throws Exception {
        try (LivePage live = new LivePage(List.of(runsInProgress("en").get("quorum lost")), 0)) {
            browser.open(live.address());
            browser.js("hover(30)");

            String readout = browser.text("[data-kind=parts] output");
            String expectedPattern = "3 last led by node 2 \\(not responding\\) \u00b7 3 last led by node 3"
                    + " \u00b7 as of [\\d:]{8} \u00b7 no partition stalled";
            assertTrue(readout.matches(expectedPattern), readout);
            assertTrue(browser.text(".nodes").contains("unfenced (as of "), browser.text(".nodes"));
            leaveLivePage();
        }
    }

    @Test
    void translatesWholeReportOfRussianRun() throws Exception {
        for (Map.Entry<String, List<ReportRun>> page :
                finishedRuns("ru", directory).entrySet()) {
            openReport(page.getValue());
            assertRussian(page.getKey());
            takeScreenshots(page.getKey() + " ru");

            browser.viewport(PHONE_WIDTH_PX, HEIGHT_PX, false);
            TestCluster.await(
                    page.getKey() + " fits a phone",
                    () -> browser.number("return document.documentElement.scrollWidth") == PHONE_WIDTH_PX);
            browser.viewport(DESKTOP_WIDTH_PX, HEIGHT_PX, false);
        }

        for (Map.Entry<String, ReportRun> page : runsInProgress("ru").entrySet()) {
            try (LivePage live = new LivePage(List.of(page.getValue()), 0)) {
                browser.open(live.address());
                assertRussian(page.getKey());
                leaveLivePage();
            }
        }
    }

    /** The dashboard can be opened before the run's first step reveals the language. */
    @Test
    void switchesDashboardToLanguageOfRun() throws Exception {
        ReportRun run = new ReportRun("run");
        try (LivePage live = new LivePage(List.of(run), 0)) {
            browser.open(live.address());
            assertEquals("en", browser.js("return document.documentElement.lang"));

            new PlantedRun(Instant.now(), "ru").boot("default", "all", 0).events.forEach(run);
            TestCluster.await(
                    "the Russian page",
                    () -> browser.js("return document.documentElement.lang").equals("ru"));
            leaveLivePage();
        }
    }

    private static void assertRussian(String state) throws Exception {
        assertEquals("ru", browser.js("return document.documentElement.lang"));
        assertTrue(browser.text("h1").matches("(?s).*\\p{IsCyrillic}{3}.*"), browser.text("h1"));

        String allText = (String) browser.js("document.getElementById('more').open = true; hover(20);"
                + " const said = [...document.querySelectorAll('[title], [aria-label]')].flatMap(e =>"
                + " [e.title, e.ariaLabel ?? '']); return [document.body.innerText, ...said, ...drawn].join('\\n')");
        List<String> englishWords = Pattern.compile("[A-Za-z]{3,}")
                .matcher(UNTRANSLATED_TERMS.matcher(allText).replaceAll(" "))
                .results()
                .map(MatchResult::group)
                .distinct()
                .toList();
        assertEquals(List.of(), englishWords, state);
    }
}
