package scripts.lib.steps.killnode;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.cluster.embedded.LocalNode;
import scripts.lib.cluster.embedded.NodeFileTest;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.util.Await;
import scripts.lib.core.util.Daemons;
import scripts.lib.core.util.ExitCodes.Exit;
import support.TestCluster;

/** Tests that a local fault is reported only after it took effect. The node is a shell that ignores SIGTERM. */
class LocalKillTest {
    /** A restarted node lacks the variable, so it does exit on SIGTERM. */
    private static final List<String> COMMAND =
            List.of("sh", "-c", "[ $IGNORES_TERM ] || exec sleep 60; trap '' TERM; echo ready; read line");

    @TempDir
    Path directory;

    private Path file;
    private Process process;
    private Target node;
    private Embedded runtime;
    private Embedded impatientRuntime;

    @BeforeEach
    void startNode() throws Exception {
        ProcessBuilder builder = new ProcessBuilder(COMMAND);
        builder.environment().put("IGNORES_TERM", "1");
        process = builder.start();
        assertEquals("ready", process.inputReader().readLine());

        file = Files.createDirectory(directory.resolve("kafka01")).resolve("node.json");
        String log = directory.resolve("server.log").toString();
        NodeFileTest.writeNode(
                file,
                Map.of("id", 1, "name", "kafka01", "port", 0, "pid", process.pid(), "command", COMMAND, "log", log));
        Files.createFile(Files.createDirectory(directory.resolve("links")).resolve("rules"));

        runtime = new Embedded(directory, TestCluster.PATIENCE);
        impatientRuntime = new Embedded(directory, Duration.ZERO);
        node = runtime.nodes().get(0);
    }

    @AfterEach
    void stopNode() {
        process.destroyForcibly();
    }

    private Target.State state() throws IOException {
        return runtime.nodes().get(0).state();
    }

    /** A shell that has survived exits with another code when its input ends. */
    private void assertKilled() throws Exception {
        process.getOutputStream().close();
        assertEquals(128 + 9, process.waitFor());
    }

    private void assertTimesOut(FaultRequest.Mode mode) {
        assertEquals(Cli.MISSED, assertThrows(Exit.class, () -> impatientRuntime.fault(node, mode)).code);
    }

    @Test
    void aKillReturnsAfterTheProcessHasExited() throws Exception {
        Instant before = Instant.now();
        runtime.requireAlive(node);

        assertFalse(runtime.fault(node, FaultRequest.Mode.KILL).isBefore(before));

        assertThrows(Exit.class, () -> runtime.requireAlive(node));
        assertKilled();
    }

    @Test
    void aStopCountsOnlyIfTheProcessExits() throws Exception {
        assertTimesOut(FaultRequest.Mode.STOP);
        assertEquals(Target.State.STOPPING, state());

        assertNotNull(runtime.restore(node));
        assertEquals(Target.State.RUNNING, state());
        assertKilled();

        runtime.fault(node, FaultRequest.Mode.STOP);
        assertEquals(Target.State.DOWN, state());
    }

    @Test
    void aPausedProcessIsStoppedUntilItIsRestored() throws Exception {
        Path status = Path.of("/proc/" + process.pid() + "/status");
        Assumptions.assumeTrue(Files.exists(status), "This system has no /proc.");

        runtime.fault(node, FaultRequest.Mode.PAUSE);
        TestCluster.await("the pause", () -> Files.readString(status).contains("(stopped)"));
        assertEquals(Target.State.PAUSED, state());

        runtime.restore(node);
        assertFalse(Files.readString(status).contains("(stopped)"));
    }

    @Test
    void aProcessThatHasReusedTheIdIsNotTheNode() throws Exception {
        Map<String, Object> fields = JSON.std.mapFrom(file.toFile());
        fields.put("startTicks", -1);
        NodeFileTest.writeNode(file, fields);

        assertEquals(Target.State.DOWN, state());
    }

    @ParameterizedTest
    @CsvSource({"DISCONNECT, off 1, DISCONNECTED", "ISOLATE, alone 1, ISOLATED"})
    void aNetworkFaultCountsOnlyIfTheProxyHasAppliedIt(FaultRequest.Mode mode, String rule, Target.State expected)
            throws Exception {
        runtime.require(mode);
        assertTimesOut(mode);

        Files.writeString(directory.resolve("links/applied"), rule);
        impatientRuntime.fault(node, mode);
        assertEquals(expected, state());
        assertTrue(runtime.linkFaults().isPresent());
        assertThrows(Exit.class, () -> impatientRuntime.restore(node));
    }

    @ParameterizedTest
    @CsvSource({"DISCONNECT, --mode disconnect needs Docker", "ISOLATE, --mode isolate needs a local cluster"})
    void aNetworkFaultIsRejectedWithoutAProxy(FaultRequest.Mode mode, String message) throws Exception {
        Files.delete(directory.resolve("links/rules"));

        assertTrue(assertThrows(Exit.class, () -> runtime.require(mode))
                .getMessage()
                .startsWith(message));
    }

    @Test
    void aNetworkFaultWaitsForTheProxy() throws Exception {
        Path rules = directory.resolve("links/rules");
        Daemons.start("proxy", new FutureTask<>(() -> {
            Await.within(TestCluster.PATIENCE, () -> rules.toFile().length() > 0);
            return Files.copy(rules, rules.resolveSibling("applied"));
        }));

        runtime.fault(node, FaultRequest.Mode.ISOLATE);

        assertEquals(List.of("alone 1"), Files.readAllLines(rules.resolveSibling("applied")));
    }

    @Test
    void aKilledProcessIsDownEvenIfItsParentNeverReapsIt() throws Exception {
        Path bootId = Path.of("/proc/sys/kernel/random/boot_id");
        Assumptions.assumeTrue(Files.exists(bootId), "This system has no /proc.");
        process.destroyForcibly();
        process = new ProcessBuilder("sh", "-c", "sleep 60 & cat /proc/$!/stat; exec cat").start();

        // According to proc(5), the first field is the process ID, and field 22 is the start time.
        String[] stat = process.inputReader().readLine().split(" ");
        Map<String, Object> fields = JSON.std.mapFrom(file.toFile());
        fields.putAll(Map.of(
                "pid",
                Long.valueOf(stat[0]),
                "startTicks",
                Long.valueOf(stat[21]),
                "bootId",
                Files.readString(bootId).strip()));
        NodeFileTest.writeNode(file, fields);
        assertEquals(Target.State.RUNNING, state());

        runtime.fault(node, FaultRequest.Mode.KILL);
        assertEquals(Target.State.DOWN, state());
    }

    @Test
    void noFaultIsReportedWhileAnotherCommandMayRestartTheNode() throws Exception {
        try (RandomAccessFile lock =
                new RandomAccessFile(directory.resolve("lock").toFile(), "rw")) {
            lock.getChannel().lock();

            assertTimesOut(FaultRequest.Mode.KILL);
            assertEquals(Target.State.RUNNING, state());
        }
    }

    @Test
    void noRestartIsReportedIfTheNodeCannotUseItsData() throws Exception {
        runtime.fault(node, FaultRequest.Mode.KILL);
        Files.createFile(Files.createDirectory(file.resolveSibling("power-cut")).resolve(LocalNode.HALF_MADE));

        assertEquals(Cli.REFUSED, assertThrows(Exit.class, () -> runtime.restore(node)).code);
        assertEquals(Target.State.DOWN, state());
    }

    /** The other program's responses would otherwise look like the node's return. */
    @Test
    void noRestartIsReportedIfAnotherProgramHasTheNodesPort() throws Exception {
        runtime.fault(node, FaultRequest.Mode.KILL);
        Files.delete(directory.resolve("links/rules"));

        try (var other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Map<String, Object> fields = JSON.std.mapFrom(file.toFile());
            fields.put("port", other.getLocalPort());
            NodeFileTest.writeNode(file, fields);

            assertEquals(Cli.FAILED, assertThrows(Exit.class, () -> runtime.restore(node)).code);
            assertEquals(Target.State.DOWN, state());
        }
    }

    @Test
    void aRestartEndsAPowerCut() throws Exception {
        runtime.fault(node, FaultRequest.Mode.KILL);
        Path powerCut = Files.createDirectory(file.resolveSibling("power-cut"));

        runtime.restore(node);
        runtime.fault(node, FaultRequest.Mode.KILL);

        assertFalse(Files.exists(powerCut));
    }
}
