package scripts.lib.analysis.report;

import static org.junit.jupiter.api.Assertions.*;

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
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import support.Browser;
import support.Pictures;
import support.PlantedRun;
import support.TestCluster;

/** Tests in a browser that the page says the main thing of each state first, in the language of the run. */
@Order(56)
class PageStatesTest {
    /** A folder for pictures of the states, for somebody to look at. */
    private static final Optional<Path> PICTURES =
            Optional.ofNullable(System.getenv("KRAFT_LAB_PICTURES")).map(Path::of);
    /** Notes what is written on canvases. */
    private static final String LISTENER = """
        window.drawn = new Set();
        const write = CanvasRenderingContext2D.prototype.fillText;
        CanvasRenderingContext2D.prototype.fillText = function(text, ...place) {
          window.drawn.add(text);
          return write.call(this, text, ...place);
        };\
        """;
    /** Names, and what Kafka and the scripts call a thing. */
    private static final Pattern NAMES = Pattern.compile("\\S*[-=_./]\\S*|m-\\d|kafka\\d+|controller\\d+|Kafka|ISR|UTC"
            + "|JavaScript|Shift|fenced|default|fast|classic|slower|passed|min|acks|lab|load|all");

    private static Browser browser;

    @TempDir
    Path folder;

    @BeforeAll
    static void open() throws Exception {
        Browser.required();
        browser = new Browser();
        browser.viewport(1440, 900, false);
        browser.devTools("Page.addScriptToEvaluateOnNewDocument", Map.of("source", LISTENER));
    }

    /** Leaves a live page before its server ends, which would be a complaint on the console of the next page. */
    private static void leave() throws Exception {
        browser.js("location.href = 'about:blank'");
        browser.js("return 0"); // answers when that has happened
    }

    @AfterAll
    static void close() throws Exception {
        if (browser != null) {
            browser.close();
        }
    }

    // ---- The states ----

    private static PlantedRun begin(String language, int controllers) {
        return new PlantedRun(language).begin("default", "all", controllers);
    }

    private static PlantedRun passed(String language) {
        return begin(language, 0)
                .writes(10)
                .kill(1, 11)
                .writes(15)
                .start(1)
                .writes(6)
                .checked(0, 0);
    }

    private static PlantedRun lost(String language) {
        PlantedRun run = new PlantedRun(language).begin("fast", "1", 0);
        return run.writes(25).kill(1, 4).writes(15).start(1).writes(6).checked(160, 20_000);
    }

    private static PlantedRun powerCut(String language) {
        return begin(language, 0)
                .writes(10)
                .cutPower(14)
                .start(1, 2, 3)
                .writes(9)
                .checked(90, 0);
    }

    private static PlantedRun members(String language) throws Exception {
        PlantedRun run = begin(language, 0).writes(16).memberKilled().checked(0, 0);
        return run.processing("pass", "at-least-once", "processedTwice", 5);
    }

    private static PlantedRun incomplete(String language) {
        PlantedRun run = begin(language, 0).writes(10).kill(1, 11).writes(15);
        run.delivery("incomplete", 250, 0).with("unseen", 12);
        return run.load("pass", 1_000_000, 0);
    }

    /** Returns the pages of runs that are over, by the name of their state. */
    static Map<String, List<ReportRun>> pages(String language, Path folder) throws Exception {
        Map<String, List<ReportRun>> pages = new LinkedHashMap<>();
        pages.put("passed", List.of(passed(language).in(folder.resolve("passed"))));
        pages.put("lost", List.of(lost(language).in(folder.resolve("slower"))));
        String why = language.equals("ru")
                ? "\u041f\u0440\u0435\u0440\u0432\u0430\u043d\u043e \u043d\u0430 \u0448\u0430\u0433\u0435" + " 3."
                : "Interrupted in step 3: nothing is proved.";
        pages.put("incomplete", List.of(incomplete(language).in(folder.resolve("incomplete"))));
        PlantedRun interrupted = begin(language, 0).writes(10).kill(1, 11).writes(2);
        pages.put("interrupted", List.of(interrupted.brokeOff(why).in(folder.resolve("interrupted"))));
        pages.put("power cut", List.of(powerCut(language).in(folder.resolve("power-cut"))));
        pages.put("members killed", List.of(members(language).in(folder.resolve("members"))));
        PlantedRun dedicated =
                begin(language, 3).writes(10).kill(101, 0).writes(10).start(101).writes(9);
        pages.put("dedicated controllers", List.of(dedicated.checked(0, 0).in(folder.resolve("dedicated"))));
        pages.put(
                "compared",
                List.of(pages.get("passed").get(0), pages.get("lost").get(0)));
        return pages;
    }

    /** Returns the live pages of runs that go on, by the name of their state. */
    static Map<String, ReportRun> livePages(String language) {
        Instant began = Instant.now().minusSeconds(33);
        ReportRun blocked = new PlantedRun(began, language)
                .begin("default", "all", 0)
                .writes(18)
                .kill(1, 0)
                .live();
        PlantedRun frozen = new PlantedRun(began, language).begin("default", "all", 0);
        frozen.writes(8).kill(1, 9).loseQuorum(2);
        ReportRun lost = frozen.live();
        lost.cluster(HeadlineTest.cluster(frozen.ts(26.5), frozen.ts(26.5)));
        return Map.of("writes blocked", blocked, "quorum lost", lost);
    }

    private static void takePictures(String state) throws Exception {
        if (PICTURES.isPresent()) {
            new Pictures(browser, PICTURES.get()).take(state);
        }
    }

    // ---- What they say ----

    private static void assertSays(Map<String, String> sentences, String state) throws Exception {
        String said = browser.text("h1");
        assertTrue(said.replace('\u00a0', ' ').matches(sentences.get(state)), state + ": " + said);
        assertEquals(List.of(), browser.complaints(), "on the console of " + state);
    }

    @Test
    void eachStateSaysItsMainThingFirst() throws Exception {
        Map<String, String> sentences = Map.of(
                "passed", "Nothing was lost\\. All 1,000,3\\d\\d acknowledged records are in the log\\.",
                "lost", "20,160 acknowledged records are lost\\.",
                "incomplete", "12 of 1,000,250 acknowledged records could not be checked\\.",
                "interrupted", "Interrupted in step 3: nothing is proved\\.",
                "power cut", "90 acknowledged records are lost\\.",
                "members killed", "Nothing was lost\\. All 1,000,\\d+ acknowledged records are in the log\\.",
                "dedicated controllers", "Nothing was lost\\. All 1,000,\\d+ acknowledged records are in the log\\.",
                "compared", "These runs differ in timeouts \\(default; fast\\) and acks \\(all; 1\\)\\.",
                "writes blocked", "No write acknowledged for \\d+ s\\.",
                "quorum lost", "Quorum lost: 1 of 3 voters answers\\.");
        for (Map.Entry<String, List<ReportRun>> page : pages("en", folder).entrySet()) {
            show(page.getValue());
            assertSays(sentences, page.getKey());
            takePictures(page.getKey());
        }
        for (Map.Entry<String, ReportRun> page : livePages("en").entrySet()) {
            try (LivePage live = new LivePage(List.of(page.getValue()), 0)) {
                browser.open(live.address());
                assertSays(sentences, page.getKey());
                takePictures(page.getKey());
                leave();
            }
        }
    }

    private void show(List<ReportRun> runs) throws Exception {
        Path page = Files.writeString(folder.resolve("page.html"), ReportPage.html(runs));
        browser.open(page.toUri().toString());
    }

    /** The metadata still has the dead node as a leader. */
    @Test
    void withoutAQuorumNobodyIsSaidToLeadNow() throws Exception {
        try (LivePage live = new LivePage(List.of(livePages("en").get("quorum lost")), 0)) {
            browser.open(live.address());
            browser.js("hover(30)");
            String said = browser.text("[data-kind=parts] output");
            String old =
                    "node 2 led 3 and does not answer \u00b7 node 3 led 3 \u00b7 as of [\\d:]{8} \u00b7 none waits";
            assertTrue(said.matches(old), said);
            assertTrue(browser.text(".nodes").contains("unfenced (as of "), browser.text(".nodes"));
            leave();
        }
    }

    @Test
    void thePageOfARussianRunIsRussian() throws Exception {
        for (Map.Entry<String, List<ReportRun>> page : pages("ru", folder).entrySet()) {
            show(page.getValue());
            assertRussian(page.getKey());
            takePictures(page.getKey() + " ru");
            browser.viewport(390, 900, false);
            TestCluster.await(
                    page.getKey() + " fits a phone",
                    () -> browser.number("return document.documentElement.scrollWidth") == 390);
            browser.viewport(1440, 900, false);
        }
        for (Map.Entry<String, ReportRun> page : livePages("ru").entrySet()) {
            try (LivePage live = new LivePage(List.of(page.getValue()), 0)) {
                browser.open(live.address());
                assertRussian(page.getKey());
                leave();
            }
        }
    }

    /** The page may be opened before the first step of the run says its language. */
    @Test
    void aLivePageTakesTheLanguageOfItsRun() throws Exception {
        ReportRun run = new ReportRun("run");
        try (LivePage live = new LivePage(List.of(run), 0)) {
            browser.open(live.address());
            assertEquals("en", browser.js("return document.documentElement.lang"));
            new PlantedRun(Instant.now(), "ru")
                    .begin("default", "all", 0)
                    .events
                    .forEach(run);
            TestCluster.await(
                    "the Russian page",
                    () -> browser.js("return document.documentElement.lang").equals("ru"));
            leave();
        }
    }

    private static void assertRussian(String state) throws Exception {
        assertEquals("ru", browser.js("return document.documentElement.lang"));
        assertTrue(browser.text("h1").matches("(?s).*\\p{IsCyrillic}{3}.*"), browser.text("h1"));
        String all = (String) browser.js("document.getElementById('more').open = true; hover(20);"
                + " const said = [...document.querySelectorAll('[title], [aria-label]')].flatMap(e =>"
                + " [e.title, e.ariaLabel ?? '']); return [document.body.innerText, ...said, ...drawn].join('\\n')");
        List<String> english = Pattern.compile("[A-Za-z]{3,}")
                .matcher(NAMES.matcher(all).replaceAll(" "))
                .results()
                .map(MatchResult::group)
                .distinct()
                .toList();
        assertEquals(List.of(), english, state);
    }
}
