package scripts.lab;

import static org.junit.jupiter.api.Assertions.*;

import com.fasterxml.jackson.jr.ob.JSON;
import java.nio.file.*;
import java.util.*;
import org.junit.jupiter.api.*;
import scripts.Lab;
import scripts.Nodes;
import scripts.lib.core.cli.Cli;
import support.Golden;
import support.TestCluster;

/** Runs lab on a cluster that was already up: lab leaves it up, with every node restored. */
@Tag("faults")
class LabFoundTest {
    private final Path out = TestCluster.HOME.resolve("found" + System.nanoTime());

    @BeforeEach
    void healthy() throws Exception {
        TestCluster.healthy();
    }

    private TestCluster.Run status() {
        return TestCluster.cluster(TestCluster.DATA, "status");
    }

    @Test
    void otherTimeoutsAreRefused() throws Exception {
        TestCluster.Run other = TestCluster.run(
                Lab::run,
                "--timeouts",
                "default",
                "--records",
                "1000",
                "--out",
                out.toString(),
                "--data-dir",
                TestCluster.DATA);
        assertEquals(12, other.code(), other.toString());
        assertEquals(0, status().code(), "refused, and the cluster is as it was");
    }

    @Tag("nightly")
    @Test
    void ctrlCWithANodeKilledStartsItAgain() throws Exception {
        Path events = out.resolve("events.jsonl");
        TestCluster.Child child = TestCluster.child(
                Lab.class, "--records", "1000", "--out", out.toString(), "--data-dir", TestCluster.DATA, "--json");
        TestCluster.await(
                "the first kill",
                () -> !child.process().isAlive()
                        || Files.exists(events) && Files.readString(events).contains("\"type\":\"fault\""));
        refusesOthers(child);
        assertEquals(130, child.interrupt(), child.text());
        Golden.compare("lab-interrupted", 130, out);
        List<String> printed =
                child.text().lines().filter(line -> line.startsWith("{")).toList();
        assertEquals(Files.readAllLines(events), printed, "--json prints the events");
        TestCluster.await("all three are up", () -> status().code() == 0);
        assertTrue(
                Files.readString(out.resolve("notebook.md")).contains("**INTERRUPTED during step "), "what there was");
    }

    /** Checks that nobody ends the nodes under a lab, or runs another one there: each is told which it is. */
    private void refusesOthers(TestCluster.Child lab) throws Exception {
        String who = " is in use by a lab run that writes to " + out + " (pid "
                + lab.process().pid() + ")";
        Path other = TestCluster.HOME.resolve("other" + System.nanoTime());
        for (TestCluster.Run run : List.of(
                TestCluster.run(Lab::run, "--out", other.toString(), "--data-dir", TestCluster.DATA),
                TestCluster.cluster(TestCluster.DATA, "up", "--fresh"),
                TestCluster.cluster(TestCluster.DATA, "down"))) {
            assertEquals(12, run.code(), run.toString());
            assertTrue(run.err().startsWith("The cluster in " + TestCluster.DATA + who), run.err());
            assertEquals(1, run.err().lines().count(), run.err());
        }
        assertFalse(Files.exists(other), "a lab that is refused leaves no folder");
        String[] external = {"--runtime", "external", "-b", Cli.Common.LAB_NODES, "--out", out.toString()};
        String[] commands = {"--kill-command", "false", "--start-command", "false"};
        TestCluster.Run same = TestCluster.run(Lab::run, TestCluster.with(external, commands));
        assertEquals(12, same.code(), same.toString());
        String announced = "The lab command is about to take down nodes of the cluster at " + Cli.Common.LAB_NODES
                + " (cluster ID ";
        assertTrue(same.err().startsWith(announced), same.err());
    }

    @Test
    void anUnknownNodeOfAnExternalClusterIsRejectedBeforeTheRunBegins() throws Exception {
        Path scenario = Files.writeString(TestCluster.HOME.resolve("unknown-node.txt"), "kill 4\n");
        Path run = TestCluster.HOME.resolve("unknown-node");
        String[] external = {"--runtime", "external", "-b", Cli.Common.LAB_NODES, "--out", run.toString()};
        String[] steps = {"--kill-command", "false", "--start-command", "false", "--scenario", scenario.toString()};

        TestCluster.Run refusal =
                TestCluster.run(Lab::run, TestCluster.with(external, steps)).exits(Cli.USAGE);

        assertTrue(refusal.err().contains("line 1: The cluster has no node 4."), refusal.err());
        assertFalse(Files.exists(run), "the lab must not create any directory");
    }

    /** What a lab left that was killed is not judged with the next one: its group, and the topics' records. */
    @Tag("nightly")
    @Test
    void aLabAfterOneThatWasKilledPasses() throws Exception {
        Path file = Files.writeString(TestCluster.HOME.resolve("wait.txt"), "wait 5m\n");
        Path killed = TestCluster.HOME.resolve("killed" + System.nanoTime());
        String[] lab = {"--records", "1000", "--data-dir", TestCluster.DATA, "--scenario"};
        TestCluster.Child child =
                TestCluster.child(Lab.class, TestCluster.with(lab, file.toString(), "--out", killed.toString()));
        TestCluster.await(
                "its consumers",
                () -> !child.process().isAlive()
                        || Files.exists(killed.resolve("consumers.jsonl"))
                                && Files.readString(killed.resolve("consumers.jsonl"))
                                        .contains("\"committed\""));
        child.process().destroyForcibly().waitFor();
        Files.writeString(file, "pause 1 for 100ms\nawait writes\n");
        TestCluster.run(Lab::run, TestCluster.with(lab, file.toString(), "--out", out.toString()))
                .exits(0);
        assertEquals(0, status().code(), "it is left running");
    }

    @Tag("nightly")
    @Test
    void ctrlCWhileAFollowerIsSlowLeavesItWhole() throws Exception {
        Path file = Files.writeString(TestCluster.HOME.resolve("slow.txt"), "slow 2 for 60s\n");
        TestCluster.Child child = TestCluster.child(
                Lab.class,
                "--scenario",
                file.toString(),
                "--records",
                "1000",
                "--out",
                out.toString(),
                "--data-dir",
                TestCluster.DATA);
        // In the middle of a burst: the process is stopped.
        TestCluster.await(
                "a burst",
                () -> !child.process().isAlive()
                        || JSON.std.mapFrom(TestCluster.nodeFile(2).toFile()).get("fault") != null);
        assertEquals(130, child.interrupt(), child.text());
        assertEquals(0, status().code());
        TestCluster.Run nodes = TestCluster.run(Nodes::run, "--data-dir", TestCluster.DATA);
        assertEquals(3, nodes.out().lines().filter(l -> l.endsWith(" running")).count(), nodes.toString());
    }
}
