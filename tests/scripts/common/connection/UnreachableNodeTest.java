package scripts.common.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.CreateTopic;
import scripts.FindController;
import scripts.Health;
import scripts.KillNode;
import scripts.WatchIsr;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.observer.StallDiagnosis;
import support.PlantedBrokers;
import support.Ports;
import support.TestCluster;

/** Checks against mock brokers that a node which this client can't use isn't taken for a dead one. */
@Tag("slow")
class UnreachableNodeTest {
    private PlantedBrokers brokers;

    @BeforeEach
    void startBrokers() throws Exception {
        brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0);
    }

    @AfterEach
    void stopBrokers() throws Exception {
        brokers.close();
    }

    private TestCluster.Run run(TestCluster.Script script, String... options) {
        return TestCluster.run(script, TestCluster.with(options, "-b", brokers.address()));
    }

    @Test
    void aNodeThatRejectsTheClientHasResponded() throws Exception {
        try (var secured = new ReachTest.Planted(ReachTest.Kind.SASL)) {
            brokers.portOfThird = OptionalInt.of(secured.server.getLocalPort());

            String stall = StallDiagnosis.explain(brokers.clients(), List.of("t"), Optional.empty());
            assertTrue(stall.contains("rejected at " + secured.address()) && !stall.contains("no response"), stall);

            TestCluster.Run watch = run(WatchIsr::run, "--once", "--json").exits(Cli.OK);
            assertTrue(watch.event("isr").get("summary").toString().startsWith("Node 3 rejects"), watch.toString());
            assertEquals(List.of(1, 2), watch.event("isr").get("answering"));
            assertEquals(List.of(), watch.event("isr").get("partitionFaults"));
            assertTrue(run(WatchIsr::run, "--once").out().contains("ports: answers 1,2, silent 3"));

            brokers.isLeaderless = true;
            brokers.settings.put("controller.quorum.voters", "1@localhost:1,2@localhost:2,3@localhost:3");
            TestCluster.Run find =
                    run(FindController::run, "--json", "--timeout=15s").exits(Cli.NO_CONTROLLER);
            assertEquals(List.of(1, 2, 3), find.event("controller").get("answering"), find.toString());
        }
    }

    @Test
    void createTopicRefersToHealthForANodeThatItCannotReach() {
        brokers.takesTopics = true;
        brokers.portOfThird = OptionalInt.of(Ports.reserve());

        String err =
                run(CreateTopic::run, "new", "--partitions=3", "--timeout=10s").err();

        assertTrue(err.contains("jbang health -b " + brokers.address()) && !err.contains("start node"), err);
    }

    @Test
    void aClosedAddressOfTheUserIsNoReasonForANewCluster() {
        for (TestCluster.Run run : List.of(
                TestCluster.run(WatchIsr::run, "--once", "-b", "localhost:1"),
                TestCluster.run(Health::run, "-b", "localhost:1"),
                TestCluster.run(KillNode::run, "1", "--kill-command=false", "-b", "localhost:1"))) {
            assertTrue(run.exits(Cli.UNREACHABLE).err().contains("the other brokers"), run.toString());
            assertFalse(run.err().contains("cluster up"), run.toString());
        }
    }

    @Test
    void killNodeDoesNotAdviseANewClusterForAClosedAddress(@TempDir Path home) throws Exception {
        var environment = Map.of("KRAFT_LAB_HOME", home.toString(), "DOCKER_HOST", "unix://" + home + "/no-engine");
        TestCluster.Child kill = TestCluster.child(environment, KillNode.class, "1", "-b", "localhost:1");

        assertEquals(Cli.UNREACHABLE, kill.awaitExit());
        assertFalse(kill.text().contains("cluster up"), kill.text());
    }

    /** The mock answers late, so that requests are pending when the watcher is stopped. */
    @Test
    void aSuspendedWatcherDoesNotReportSilence() throws Exception {
        brokers.responseDelayMs = 200;
        TestCluster.Child watch = TestCluster.child(WatchIsr.class, "--interval=20ms", "-b", brokers.address());
        TestCluster.await("the first state", () -> watch.text().contains("controller 2"));

        // The pause itself is the subject of this test, and it must exceed the patience with a node.
        signal("STOP", watch);
        Thread.sleep(5_000);
        signal("CONT", watch);
        brokers.leaderEpoch = 42;
        TestCluster.await("the next epoch", () -> watch.text().contains("epoch " + brokers.leaderEpoch));
        watch.interrupt();

        assertFalse(watch.text().matches("(?s).*(silent|respond|no active|not shown|unknown).*"), watch.text());
    }

    private static void signal(String name, TestCluster.Child child) throws Exception {
        String pid = String.valueOf(child.process().pid());
        assertEquals(0, new ProcessBuilder("kill", "-" + name, pid).start().waitFor());
    }
}
