package scripts.common.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.FindController;
import scripts.WatchIsr;
import scripts.lib.core.util.Daemons;
import support.OddCluster;
import support.TestCluster;
import support.TestOrder;

/**
 * Runs find-controller and watch-isr on three dedicated controllers and a broker that is not a voter, with all
 * controllers up and with two killed.
 */
@Tag("records")
@Tag("nightly")
@Order(TestOrder.BEFORE_SHARED_CLUSTER)
class DedicatedQuorumTest {
    @TempDir
    static Path temp;

    private static OddCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = OddCluster.dedicated(temp, 3, 1);
    }

    @AfterAll
    static void end() throws Exception {
        if (cluster != null) cluster.close();
    }

    private static TestCluster.Run find(String... options) {
        return TestCluster.run(FindController::run, TestCluster.with(options, "-b", cluster.address("broker101")));
    }

    private static TestCluster.Run watch(String... options) {
        return TestCluster.run(WatchIsr::run, TestCluster.with(options, "-b", cluster.address("broker101")));
    }

    @Test
    @Order(1)
    void votersAndObserversAreShownApart() throws Exception {
        TestCluster.Run run = find("--long");
        assertEquals(0, run.code(), run.toString());
        List<String> rows = run.out()
                .lines()
                .skip(2)
                .map(line -> line.replaceAll(" +", " "))
                .toList();
        assertEquals(4, rows.size(), run.toString());
        for (int i = 0; i < 3; i++) {
            String row = rows.get(i);
            assertTrue(row.matches("300" + i + " (leader|follower) .* " + cluster.address("controller300" + i)), row);
        }
        assertTrue(rows.get(3).matches("101 observer .* " + cluster.address("broker101") + " [\\w-]{22}"), rows.get(3));

        Map<String, Object> event = find("--json").events().get(0);
        assertEquals(List.of(3000, 3001, 3002), ids(event.get("voters")));
        assertEquals(List.of(101), ids(event.get("observers")));
    }

    @Test
    @Order(2)
    void aControllersPortIsAskedForTheController() {
        TestCluster.Run run = TestCluster.run(FindController::run, "-b", cluster.address("controller3001"));
        assertEquals(0, run.code(), run.toString());
        assertTrue(run.out().matches("300[012]\n"), run.toString());
    }

    @Test
    @Order(3)
    void watchIsrShowsControllersApartFromBrokers() throws Exception {
        TestCluster.createTopic(
                "led", "--partitions", "1", "--replication-factor", "1", "-b", cluster.address("broker101"));
        TestCluster.Run run = watch("--once", "--until", "in-sync");
        assertEquals(0, run.code(), run.toString());
        assertTrue(run.out().contains("dedicated controllers 3000,3001,3002"), run.toString());
        assertTrue(run.out().contains("brokers 101\n"), run.toString());
        Map<String, Object> event = watch("--once", "--json").events().get(0);
        assertEquals(List.of(3000, 3001, 3002), event.get("controllers"));
        assertEquals(List.of(101), event.get("brokers"));
    }

    @Test
    @Order(4)
    void watchIsrSeesThatTheQuorumIsLostThoughEveryBrokerAnswers() throws Exception {
        Path events = temp.resolve("watch.jsonl");
        Future<TestCluster.Run> watching = CompletableFuture.supplyAsync(
                () -> watch("--until", "no-quorum", "--timeout", "1m", "--events", events.toString()),
                Daemons.NEW_THREAD);
        TestCluster.await(
                "a watcher that sees the quorum",
                () -> Files.exists(events) && Files.readString(events).contains("\"isr\""));
        cluster.kill(3000);
        cluster.kill(3002);
        TestCluster.Run run = watching.get(2, TimeUnit.MINUTES);
        assertEquals(0, run.code(), run.toString());
        String last = run.out().lines().reduce((a, b) -> b).orElse("");
        assertTrue(last.contains("quorum lost, metadata frozen since "), run.toString());
        assertTrue(last.contains("ports: answers 101,3001, refuses 3000,3002"), run.toString());

        TestCluster.Run anew = watch("--once");
        String headline = "The quorum is lost. Nodes 3000, 3002 don't respond.";
        assertTrue(
                anew.out().startsWith(headline + "\nquorum lost, metadata frozen since "),
                "by a watcher that never saw the quorum: " + anew);
    }

    @Test
    @Order(5)
    void brokersAreNotCountedAsVoters() throws Exception {
        cluster.kill(3000); // also without the tests before
        cluster.kill(3002);
        String survivor = "3001 at " + cluster.address("controller3001");
        String dead = "3000 at " + cluster.address("controller3000") + ", 3002 at " + cluster.address("controller3002");
        String sentence = "No active controller was found, because the quorum is lost. 1 of 3 voters responded ("
                + survivor + "), and a majority needs 1 more. Start one of these voters: " + dead + ".";
        String advice = " If a voter runs but can't be reached, './jbang health -b " + cluster.address("broker101")
                + "' may show why.\n";

        TestCluster.concurrently(
                () -> assertEquals(sentence + advice, awaitNoController("broker101")),
                () -> assertTrue(
                        awaitNoController("controller3001").contains(sentence), "a controller names the others"));
    }

    /** Returns the error message. The last node of a lost quorum may remain its leader for some seconds. */
    private static String awaitNoController(String node) throws Exception {
        AtomicReference<TestCluster.Run> last = new AtomicReference<>();
        TestCluster.await("the loss of the quorum", () -> {
            last.set(TestCluster.run(FindController::run, "-b", cluster.address(node), "--timeout", "10s"));
            return last.get().code() == 11;
        });
        return last.get().err();
    }

    private static List<Object> ids(Object members) {
        return ((List<?>) members)
                .stream().map(member -> (Object) ((Map<?, ?>) member).get("id")).toList();
    }
}
