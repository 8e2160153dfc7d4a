package scripts.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import scripts.Lab;
import scripts.lib.core.cli.Cli;
import support.TestCluster;
import support.TestOrder;

/** Runs {@code lab --explore} on a real cluster. */
@Tag("faults")
@Order(TestOrder.BEFORE_SHARED_CLUSTER)
class ExploreTest {
    /** The first schedule of this seed isolates a node for long enough to fence it. */
    private static final String ISOLATING_SEED = "15";

    @TempDir
    Path directory;

    private Path home;

    @BeforeEach
    void chooseHome() {
        home = TestCluster.HOME.resolve("explore-" + directory.getFileName());
    }

    private String[] args(String... options) {
        return TestCluster.with(
                options,
                "--out",
                directory.resolve("out").toString(),
                "--junit",
                directory.resolve("junit.xml").toString(),
                "--data-dir",
                home.resolve("cluster").toString());
    }

    @Tag("nightly")
    @Test
    void findsShrinksAndReplaysTheLossOfAcks1() throws Exception {
        TestCluster.Run run =
                TestCluster.run(Lab::run, args("--explore", "5m", "--acks", "1", "--seed", ISOLATING_SEED, "--json"));

        Map<String, Object> summary = run.exits(Cli.ANOMALY).event("exploration");
        assertEquals(3, summary.get("replays"), run.toString());
        assertTrue((int) summary.get("reproduced") > 0, run.toString());

        String scenario = Files.readString(Path.of((String) summary.get("scenario")));
        assertTrue(scenario.contains(" from others\n"), scenario);
        String junit = Files.readString(directory.resolve("junit.xml"));
        assertTrue(junit.contains("Set acks=all."), junit);
        assertFalse(junit.contains("check-delivery"), "a check can't read the deleted topics: " + junit);
        assertClusterIsGone();
    }

    @Tag("nightly")
    @Test
    void ctrlCPrintsTheSummaryAndLeavesNothingBehind() throws Exception {
        TestCluster.Child lab = TestCluster.child(Lab.class, args("--explore", "1h", "--seed", ISOLATING_SEED));
        TestCluster.await("the first schedule", () -> Files.exists(directory.resolve("out/schedule-1/ledger.jsonl")));
        TestCluster.await("the second schedule", () -> Files.exists(directory.resolve("out/schedule-2/ledger.jsonl")));

        assertEquals(Cli.INTERRUPTED, lab.interrupt(), lab.text());

        assertTrue(lab.text().contains("The lab ran 1 schedule in "), lab.text());
        assertTrue(lab.text().contains(": 1 passed, 0 failed and 0 were inconclusive."), lab.text());
        assertTrue(lab.text().contains("isolate (1)"), lab.text());
        assertFalse(
                Files.exists(directory.resolve("out/schedule-1")), "the files of a passed schedule should be deleted");
        assertClusterIsGone();
    }

    @Tag("soak")
    @Timeout(value = 3, unit = TimeUnit.HOURS)
    @Test
    void builtInClientsPassOneHundredSafeSchedules() throws Exception {
        TestCluster.Run run = TestCluster.run(Lab::run, args("--explore", "3h", "--schedules", "100", "--json"));

        assertEquals(100, run.exits(Cli.OK).event("exploration").get("schedules"));
    }

    private void assertClusterIsGone() {
        Path dataDir = home.resolve("explore/cluster");
        assertEquals(List.of(), TestCluster.processesOf(dataDir));
        assertFalse(Files.exists(dataDir.resolve("kafka01")));
    }
}
