package scripts.lib.experiments.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.Report;
import scripts.lib.core.cli.Cli;
import scripts.lib.experiments.lab.RunOutputConsistencyTest.Outputs;
import support.Browser;
import support.PlantedRun;
import support.TestCluster;

/** Opens the report of a planted drill in a browser. Each of its nine pauses stalls the writes for 2 s. */
@Tag("browser")
class DrillPagesTest {
    private static final int FAULTS = 9;
    private static final int PERIOD_SECONDS = 45;
    private static final int FAULT_AT = 5;
    private static final int RECORDS_PER_SECOND = 5;

    private static Browser browser;
    private static Path withDefaults;
    private static Path tuned;

    @BeforeAll
    static void openBrowser(@TempDir Path directory) throws Exception {
        browser = new Browser();
        withDefaults = drill(directory, "defaults", 30, Map.of());
        tuned = drill(directory, "tuned", 3, Map.of("request.timeout.ms", "1000"));
    }

    @AfterAll
    static void closeBrowser() throws Exception {
        if (browser != null) {
            browser.close();
        }
    }

    private static Path drill(Path parent, String name, int consumerStall, Map<String, String> consumerSettings)
            throws Exception {
        PlantedRun run = new PlantedRun().experiment("failover", "run", name, "timeouts", "default");
        run.with("producerSettings", Map.of(), "consumerSettings", consumerSettings);
        run.with("brokerSettings", Map.of("broker.session.timeout.ms", "2000"));
        run.controller(0, 2, 7).led(1, 0, 1, 0, 1, 2, 3).producer(1, "start", "p");
        run.member(1, "m-1", "member", "state", "start").assignment(1.1, "m-1", "assigned", 0);

        for (int fault = 0; fault < FAULTS; fault++) {
            int at = fault * PERIOD_SECONDS + FAULT_AT;
            run.fault(at, 1, "pause").led(at + 1.8, 0, 2, 2 * fault + 1, 2, 3);
            run.restored(at + 35, 1).led(at + 36, 0, 1, 2 * fault + 2, 1, 2, 3);
        }

        int end = FAULTS * PERIOD_SECONDS;
        for (int offset = 2 * RECORDS_PER_SECOND; offset < end * RECORDS_PER_SECOND; offset++) {
            double sent = (double) offset / RECORDS_PER_SECOND;
            double faultAt = Math.floor((sent - FAULT_AT) / PERIOD_SECONDS) * PERIOD_SECONDS + FAULT_AT;
            double processed = Math.max(sent + 0.02, faultAt + consumerStall);
            run.ack(0, sent, Math.max(sent + 0.01, faultAt + 2)).with("offset", offset);
            run.processed(processed, sent, 0, 1).with("offset", offset, "from", run.ts(processed));
        }
        run.producer(end, "end", "p").member(end + 1, "m-1", "member", "state", "end");

        return new Outputs(parent, name, RunOutputConsistencyTest.drill(run, "stall=8s")).directory;
    }

    private static void show(Path directory, int width) throws Exception {
        browser.viewport(width, 900, false);
        browser.open(directory.resolve("report.html").toUri().toString());
        assertEquals(List.of(), browser.complaints());
    }

    private static List<?> texts(String selector) throws IOException {
        return (List<?>)
                browser.js("return [...document.querySelectorAll(arguments[0])].map(e => e.textContent)", selector);
    }

    @Test
    void whereTheTimeWentHasTheConsumersStalls() throws Exception {
        show(withDefaults, 1280);

        String incidents = browser.text(".incidents");
        assertTrue(incidents.contains("pause node 1, consumers") && incidents.contains("30.0 s"), incidents);
    }

    @Test
    void theHeadlineNamesTheMissedFaultsAndTheUsersTimeouts() throws Exception {
        show(withDefaults, 1280);

        List<?> paragraphs = texts(".verdict p");
        assertTrue(paragraphs.getFirst().toString().startsWith("These faults didn't meet"), paragraphs::toString);
        assertFalse(paragraphs.toString().contains("`"), paragraphs::toString);
        assertTrue(texts(".verdict code").contains("request.timeout.ms"), paragraphs::toString);
        assertTrue(browser.text(".head").contains("your own timeouts"), browser.text(".head"));
    }

    @Test
    void theTableOfFaultsIsReadableOnAPhone() throws Exception {
        show(withDefaults, 390);

        assertEquals(FAULTS, texts("[data-type=slo-table] td:last-child").size());
        assertEquals(List.of(), browser.js("""
            const cells = [...document.querySelectorAll('[data-type=slo-table] td')];
            const isCutOff = cell =>
                cell.getBoundingClientRect().right > 390 || cell.scrollWidth > cell.clientWidth + 1;
            const isCramped = cell => cell.cellIndex === 1 && cell.clientWidth < 250;
            return cells.filter(cell => isCutOff(cell) || isCramped(cell)).map(cell => cell.textContent);
            """));
    }

    @Test
    void aComparisonLeadsWithTheConsumersAndCoversEveryFault(@TempDir Path directory) throws Exception {
        String page = directory.resolve("report.html").toString();
        TestCluster.run(Report::run, withDefaults.toString(), tuned.toString(), "--out", page)
                .exits(Cli.OK);
        show(directory, 1280);

        String summary = browser.text("h1");
        assertTrue(summary.contains("consumer") && summary.contains("30.0 s"), summary);
        String all = texts("main").toString();
        assertTrue(all.contains("Fault 9: longest consumer stall"), all);
        assertTrue(all.contains("request.timeout.ms (30000; 1000)"), all);
    }

    @Test
    void printingOpensEverythingThatIsFolded() throws Exception {
        show(withDefaults, 1280);
        String folded = "details:not([open])";
        int foldedOnScreen = texts(folded).size();
        assertTrue(foldedOnScreen > 1, "The settings must be folded too.");

        browser.js("dispatchEvent(new Event('beforeprint'))");
        assertEquals(List.of(), texts(folded));

        browser.js("dispatchEvent(new Event('afterprint'))");
        assertEquals(foldedOnScreen, texts(folded).size());
    }

    @Test
    void theFocusFollowsAnOutageToItsChart() throws Exception {
        show(withDefaults, 1280);

        browser.click(".incidents a");

        assertEquals("timeline", browser.js("return document.activeElement.id"));
    }
}
