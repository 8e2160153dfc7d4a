package scripts.lib.analysis.report;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import scripts.Dashboard;
import scripts.PerfTest;
import support.Browser;
import support.TestCluster;

/** Follows a real cluster through the classic lab in a browser. */
@Tag("screen")
@Tag("nightly")
class DashboardLabTest {
    private static final String HEALTHY = "3 of 3; node \\d; 16 of 16; 0; 48 of 48";
    private static final String LOADED = "test_topic; 8; 3; 2; 0; 12,345; 1[12]\\.?\\d? MiB; healthy";

    /** Appends an exclamation mark to a value that is red, and a question mark to one that is the last known. */
    private static final String READ_CELLS = """
        return [...document.querySelectorAll(arguments[0])]
          .map(cell => cell.textContent + (cell.matches('.bad') ? '!' : '') + (cell.closest('.old') ? '?' : ''))
          .join('; ');
        """;

    private Browser browser;

    @Test
    void thePageFollowsTheLab() throws Exception {
        Browser.required();
        TestCluster.healthy();
        try (Admin admin = TestCluster.admin()) {
            TestCluster.deleteTopics(List.copyOf(admin.listTopics().names().get()));
        }

        TestCluster.Child dashboard = TestCluster.child(Dashboard.class, "--port", "0", "--data-dir", TestCluster.DATA);
        try (Browser opened = new Browser()) {
            browser = opened;
            TestCluster.await("its address", () -> dashboard.text().contains("The dashboard is running."));
            browser.open(dashboard.text().lines().findFirst().orElseThrow());

            loadTopic();
            killController();
            loseQuorum();

            TestCluster.startNode("all").exits(0);
            awaitState("recovered", HEALTHY, LOADED);
            assertEquals(List.of(), browser.complaints(), "on the console");
        } finally {
            dashboard.interrupt();
        }
    }

    private void loadTopic() throws Exception {
        TestCluster.createTopic("critical_data");
        TestCluster.createTopic("test_topic");
        TestCluster.run(
                        PerfTest::run,
                        "--topic=test_topic",
                        "--num-records=12345",
                        "--record-size=1000",
                        "--throughput=-1")
                .exits(0);

        awaitState("healthy", HEALTHY, LOADED);
        awaitCells("h1", "Node " + TestCluster.controller() + " is the active controller.*");
        awaitCells(".nodes td", "(.*?responding; running; unfenced; (leader|follower); \\d+ records?){3}");
    }

    private void killController() throws Exception {
        int killed = TestCluster.controller();
        String survivor = "[1-3&&[^" + killed + "]]";
        browser.click("[data-topic=test_topic]");
        TestCluster.killNode("controller").exits(0);

        awaitState(
                "killed",
                "2 of 3!; node " + survivor + "; 16 of 16; 16!; 32 of 48!",
                "test_topic; 8; 3; 2; 8!; 12,345; .* MiB; at min ISR");
        awaitCells(
                ".partitions td",
                "(\\d; S; \\d, \\d, \\d; S, S!; [\\d,]+; at min ISR(; )?){8}".replaceAll("\\bS\\b", survivor));
        awaitCells(".nodes tr:nth-child(" + killed + ") td", ".*; refusing connections!; down!; fenced!; .*");
    }

    private void loseQuorum() throws Exception {
        TestCluster.killNode("controller", "--force").exits(0);

        TestCluster.await(
                "the lost quorum",
                () -> browser.text("[data-now]")
                        .matches(
                                "(?s)The quorum is lost\\. Nodes \\d, \\d are down\\..*1 of 3 voters is responding.*"));
        awaitState(
                "no-quorum",
                "1 of 3!; none!; \\d+ of 16!; 16!; 16 of 48!",
                "test_topic; 8; 3; 2; 16!; unknown; unknown; no leader!");
        awaitCells("#now", ".*\\(as of .*frozen since .*");
    }

    /** Checks the layout at two widths, and saves screenshots if KRAFT_LAB_PICTURES names a directory. */
    private void awaitState(String name, String figures, String topic) throws Exception {
        awaitCells("#cluster dt + dd", figures);
        awaitCells(".topic:has([data-topic=test_topic]) td", topic);

        String pictures = System.getenv("KRAFT_LAB_PICTURES");
        for (int width : List.of(390, 1240)) {
            browser.viewport(width, 900, false);
            TestCluster.await(
                    "a layout that fits", () -> browser.number("return document.documentElement.scrollWidth") <= width);
            if (pictures != null) {
                Files.write(Path.of(pictures, "dashboard-" + name + "-" + width + ".png"), browser.picture());
            }
        }
    }

    private void awaitCells(String selector, String pattern) throws Exception {
        try {
            TestCluster.await(
                    pattern, () -> browser.js(READ_CELLS, selector).toString().matches(pattern));
        } catch (AssertionError e) {
            throw new AssertionError("Expected " + pattern + ", but found " + browser.js(READ_CELLS, selector), e);
        }
    }
}
