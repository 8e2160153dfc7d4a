package scripts.killnode;

import static org.junit.jupiter.api.Assertions.*;

import java.nio.file.*;
import java.util.*;
import java.util.concurrent.*;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.Tag;
import scripts.KillNode;
import scripts.lib.cluster.embedded.NodeSpec;
import scripts.lib.core.cli.Cli;
import support.TestCluster;

/** Runs kill-node and start-node with commands as hooks, through failures, timeouts and Ctrl-C. */
@Tag("faults")
class FaultHooksTest {
    @BeforeAll
    static void healthy() throws Exception {
        TestCluster.healthy();
    }

    @Test
    @Order(10)
    void hooksAreRunWithTheNodesValues() throws Exception {
        Path file = TestCluster.HOME.resolve("hook");
        TestCluster.Run run = TestCluster.run(
                KillNode::run,
                "2",
                "--kill-command",
                "echo {id} {name} {host} {mode} > " + file,
                "--timeout=3s",
                "-b",
                Cli.Common.LAB_NODES);
        assertEquals(Cli.MISSED, run.code(), run.toString());
        assertEquals("2 kafka02 localhost kill\n", Files.readString(file));
        assertTrue(run.err().startsWith("About to kill node 2 (kafka02)"), run.err());
        run = TestCluster.run(
                KillNode::run,
                "kafka03",
                "--mode",
                "pause",
                "--kill-command",
                "echo {id} {mode} > " + file,
                "--timeout=3s");
        assertEquals(Cli.MISSED, run.code(), run.toString());
        assertEquals("3 pause\n", Files.readString(file));
        run = TestCluster.run(KillNode::run, "3", "--restore", "--start-command", "echo start {id} {name} > " + file);
        assertEquals(0, run.code(), run.toString());
        assertEquals("start 3 kafka03\n", Files.readString(file));
        for (int id : NodeSpec.IDS) assertTrue(TestCluster.runs(id), "a hook is all that is run");
    }

    @Test
    @Order(11)
    void aHookThatFailsIsReported() throws Exception {
        TestCluster.Run run = TestCluster.run(KillNode::run, "2", "--kill-command", "echo no such unit >&2; exit 7");
        assertEquals(1, run.code(), run.toString());
        assertTrue(run.err().contains("exited with code 7: no such unit"), run.err());
        assertEquals("", run.out());
        assertEquals(
                2,
                TestCluster.run(KillNode::run, "2", "--restore", "--kill-command", "true")
                        .code(),
                "no --start-command");
        assertEquals(
                2,
                TestCluster.run(KillNode::run, "2", "--mode", "stop", "--kill-command", "true")
                        .code(),
                "no {mode}");
        aHookThatTimesOutIsKilled();
        whatIsNotRestoredIsReported();
        assertEquals(
                12,
                TestCluster.run(KillNode::run, "1", "2", "--kill-command", "touch " + TestCluster.HOME.resolve("harm"))
                        .code());
        assertFalse(Files.exists(TestCluster.HOME.resolve("harm")));
    }

    /** A command that times out is killed with its children: it must not break the node later. */
    private static void aHookThatTimesOutIsKilled() throws Exception {
        Path pid = TestCluster.HOME.resolve("hook.pid");
        assertEquals(
                15,
                TestCluster.run(
                                KillNode::run,
                                "2",
                                "--timeout",
                                "1500ms",
                                "--kill-command",
                                "(echo $(exec sh -c 'echo $PPID') > " + pid + "; sleep 300) & wait")
                        .code());
        ProcessHandle.of(Long.parseLong(Files.readString(pid).trim()))
                .ifPresent(p -> assertDoesNotThrow(() -> p.onExit().get(60, TimeUnit.SECONDS)));
    }

    /** The user's command does not "restore" what was not broken. */
    private static void whatIsNotRestoredIsReported() {
        assertEquals(
                2,
                TestCluster.run(
                                KillNode::run,
                                "2",
                                "--for",
                                "1s",
                                "--start-command",
                                "touch " + TestCluster.HOME.resolve("harm"))
                        .code());
        TestCluster.Run stuck = TestCluster.run(
                KillNode::run,
                "2",
                "--for",
                "100ms",
                "--no-wait",
                "--kill-command",
                "true",
                "--start-command",
                "exit 3");
        assertEquals(1, stuck.code(), stuck.toString());
        assertTrue(
                stuck.err().contains("kafka02 couldn't be restored. 'exit 3' exited with code 3")
                        && stuck.err().contains("To undo the fault manually, run: ./jbang start-node 2 ")
                        && stuck.err().contains("--start-command 'exit 3'"),
                stuck.err());
    }

    /** Prints more than a pipe buffers. */
    @Test
    @Order(11)
    void aHookThatPrintsMuchEnds() throws Exception {
        TestCluster.Run run = TestCluster.run(KillNode::run, "2", "--timeout", "5s", "--kill-command", "seq 1 100000");
        assertTrue(run.err().contains("Nothing shows that the kill command has affected"), run.toString());
        run = TestCluster.run(KillNode::run, "2", "--timeout", "10s", "--kill-command", "seq 1 100000; exit 7");
        assertEquals(1, run.code(), run.toString());
        assertTrue(run.err().contains("exited with code 7: ") && run.err().contains(" / 99999 / 100000"), run.err());
    }

    /** In sequence, the hooks would take longer than Ctrl-C waits by default. */
    @Tag("nightly")
    @Test
    @Order(11)
    void slowHooksUndoAllThatTheyBrokeOnCtrlC() throws Exception {
        Path file = TestCluster.HOME.resolve("undone");
        TestCluster.Child child = TestCluster.child(
                KillNode.class,
                "all",
                "--for",
                "60s",
                "--force",
                "-b",
                Cli.Common.LAB_NODES,
                "--kill-command",
                "true",
                "--start-command",
                "sleep 3.6; echo {id} >> " + file);
        TestCluster.await(
                "the faults", () -> !child.process().isAlive() || child.text().contains("The fault will be undone in"));
        assertEquals(130, child.interrupt(), child.text());
        assertEquals(
                List.of("1", "2", "3"),
                Files.readAllLines(file).stream().sorted().toList(),
                child.text());
        for (int id : NodeSpec.IDS) {
            assertTrue(
                    child.text().contains("Ran the start command for node " + id + " (" + NodeSpec.name(id) + ")."),
                    child.text());
        }
    }
}
