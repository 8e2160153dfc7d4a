package scripts.lib.analysis.report;

import static org.junit.jupiter.api.Assertions.*;
import static support.TestCluster.cluster;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.*;
import scripts.CreateTopic;
import scripts.Dashboard;
import support.Browser;
import support.OwnCluster;
import support.TestCluster;

/** Tests the page on a cluster with 10,000 partitions; bench scale has the command lines. */
@Tag("soak") // The cluster has 10,000 partitions.
@Tag("shapes")
class PageScaleTest {
    private static final int TOPICS = 5;
    private static final int PARTITIONS = 2000;

    private final Path data = TestCluster.HOME.resolve("scale");
    private final OwnCluster cluster = new OwnCluster(data);

    @BeforeEach
    void manyPartitions() throws Exception {
        Browser.required();
        cluster.up("--heap", "2g");
        for (int i = 1; i <= TOPICS; i++) {
            String[] args = {"scale" + i, "--partitions", "" + PARTITIONS, "--timeout", "5m"};
            assertEquals(0, cluster.run(CreateTopic::run, args).code());
        }
    }

    @AfterEach
    void end() {
        cluster(data, "down").exits(0);
    }

    @Test
    void dashboardShowsTheCluster() throws Exception {
        String[] args = cluster.withAddress("--port", "0", "--data-dir", data.toString());
        TestCluster.Child child = TestCluster.child(Dashboard.class, args);
        try (Browser browser = new Browser()) {
            TestCluster.await("its address", () -> child.text().contains("The dashboard is running."));
            String address = child.text().lines().findFirst().orElseThrow();
            TestCluster.await(
                    "the partitions",
                    () -> DashboardTest.data(address).toString().contains("partitions=[" + TOPICS * PARTITIONS + "]"));

            browser.open(address);

            TestCluster.await("the controller", () -> browser.text("h1").contains("is the active controller"));
            assertEquals(List.of(), browser.complaints(), "on the console");
        } finally {
            child.interrupt();
        }
    }
}
