package scripts.lib.cluster.embedded;

import static org.junit.jupiter.api.Assertions.*;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.*;
import java.nio.channels.FileLock;
import java.nio.file.*;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.*;
import java.util.*;
import java.util.stream.Stream;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import scripts.KillNode;
import scripts.Nodes;
import scripts.lib.core.os.LocalProcess;
import scripts.lib.steps.killnode.Embedded;
import scripts.lib.steps.killnode.FaultRequest;
import scripts.lib.steps.killnode.NodeRuntime;
import support.TestCluster;

/** Checks which node.json kill-node and start-node trust, and which processes they signal. */
public class NodeFileTest {
    @TempDir
    Path temp;

    private final List<Process> processes = new ArrayList<>();

    /** Messages name the real path, and on macOS the temporary directory is below a symbolic link. */
    @BeforeEach
    void resolveLinks() throws IOException {
        temp = temp.toRealPath();
    }

    @AfterEach
    void end() {
        for (Process p : processes) {
            p.descendants().forEach(ProcessHandle::destroyForcibly);
            p.destroyForcibly();
        }
    }

    // ---- A node.json that others can write ----

    /** Plants a node.json of a node that is down, whose start command creates a file. */
    private Path plant() throws Exception {
        Path data = Files.createDirectories(temp.resolve("cluster")),
                folder = Files.createDirectories(data.resolve("kafka01"));
        Map<String, Object> json = new LinkedHashMap<>();
        json.putAll(Map.of(
                "id",
                1,
                "name",
                "kafka01",
                "pid",
                0,
                "started",
                "2024-01-01T00:00:00Z",
                "port",
                11001, // which any user may bind
                "controllerPort",
                11002));
        json.put("log", folder.resolve("server.log").toString());
        json.put("command", List.of("touch", temp.resolve("started").toString()));
        write(json);
        return data;
    }

    /** Writes it as cluster up does, whatever the umask is here: only the owner may write the file and its folders. */
    public static void writeNode(Path file, Map<String, Object> json) throws Exception {
        Files.writeString(file, JSON.std.asString(json));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        for (Path folder : List.of(file.getParent(), file.getParent().getParent()))
            Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private Path file() {
        return temp.resolve("cluster/kafka01/node.json");
    }

    private void write(Map<String, Object> json) throws Exception {
        writeNode(file(), json);
    }

    private Map<String, Object> json() throws Exception {
        return JSON.std.mapFrom(file().toFile());
    }

    private TestCluster.Run run(String... args) {
        return TestCluster.run(
                KillNode::run,
                TestCluster.with(
                        args,
                        "--runtime",
                        "embedded",
                        "--data-dir",
                        temp.resolve("cluster").toString()));
    }

    private TestCluster.Run start() {
        return run("1", "--restore", "--no-wait");
    }

    /** Waits until the process has done its work, too: it has no place to do it after the test. */
    private void starts() throws Exception {
        start().exits(0);
        TestCluster.await("the process", () -> Files.exists(temp.resolve("started")));
    }

    private void isRefused(Path path) {
        for (TestCluster.Run run : List.of(
                start(),
                run("1", "--force"),
                TestCluster.run(
                        Nodes::run,
                        "--runtime",
                        "embedded",
                        "--data-dir",
                        temp.resolve("cluster").toString()))) {
            assertEquals(12, run.code(), run.toString());
            assertTrue(
                    run.err()
                            .contains(path + " must be owned by you, must not be writable by other users, and must"
                                    + " not be a symbolic link"),
                    run.err());
        }
        assertFalse(Files.exists(temp.resolve("started")), "its command was run");
    }

    @Test
    void aNodesFileThatOthersMayWriteIsNotObeyed() throws Exception {
        Path data = plant();
        for (Path path : List.of(file(), file().getParent(), data)) {
            String before = PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
            for (String open : List.of("rwxrwxr-x", "rwxr-xrwx")) {
                Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(open));
                isRefused(path);
            }
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(before));
        }
        starts();
        TestCluster.await("its command", () -> Files.exists(temp.resolve("started")));
    }

    @Test
    void aNodeIsNotStartedWhileAnotherProgramHasItsPort() throws Exception {
        plant();
        for (String port : List.of("port", "controllerPort")) {
            try (var other = new java.net.ServerSocket(0, 1, java.net.InetAddress.getLoopbackAddress())) {
                Map<String, Object> json = json();
                json.put(port, other.getLocalPort());
                write(json);
                TestCluster.Run run = start().exits(1);
                assertTrue(run.err().contains("Another program is using port " + other.getLocalPort()), run.err());
                assertFalse(Files.exists(temp.resolve("started")), "its command was run");
            }
        }
    }

    @Test
    void aDryRunSaysWhatWouldBeRestored() throws Exception {
        plant();
        TestCluster.Run run = run("1", "--restore", "--dry-run").exits(0);
        assertEquals(
                "Runtime: embedded\nWould restore node 1 (kafka01), which is down.\nNothing was done.\n", run.err());
        assertFalse(Files.exists(temp.resolve("started")), "its command was run");
    }

    @Test
    void aNodeThatEndsByItselfIsNotWaitedFor() throws Exception {
        plant();
        TestCluster.Run run = run("1", "--restore");
        String log = file().resolveSibling("server.log").toString();
        assertEquals(1, run.code(), run.toString());
        assertTrue(run.err().endsWith("kafka01 exited unexpectedly. See its log: " + log + "\n"), run.err());
        assertFalse(run.out().contains("restored"), run.out());
    }

    @Test
    void aNodesFileOfAnotherUserIsNotObeyed() throws Exception {
        assumeTrue("root".equals(System.getProperty("user.name")), "only root can give a file away");
        Path data = plant();
        for (Path path : List.of(file(), file().getParent(), data)) {
            Files.setAttribute(path, "unix:uid", 65534);
            isRefused(path);
            Files.setAttribute(path, "unix:uid", 0);
        }
    }

    @Test
    void aNodesFileThatIsALinkIsNotObeyed() throws Exception {
        plant();
        Path elsewhere = Files.move(file(), temp.resolve("elsewhere.json"));
        Files.createSymbolicLink(file(), elsewhere);
        isRefused(file());
        Files.delete(file());
        Files.move(elsewhere, file());
        Path folder = Files.move(file().getParent(), temp.resolve("folder"));
        Files.createSymbolicLink(temp.resolve("cluster/kafka01"), folder);
        isRefused(file().getParent());
    }

    @Test
    void aNodesFileThatIsNoneIsOneSentence() throws Exception {
        plant();
        Files.writeString(file(), "{ cut o");
        TestCluster.Run run = start().exits(1);
        assertEquals(1, run.err().lines().count(), run.err());
    }

    /** Else it would count as one that has ended by itself. */
    @Test
    void aNodeThatCannotBeStartedStillHasItsFault() throws Exception {
        plant();
        Map<String, Object> json = json();
        Map<String, String> fault = Map.of("mode", "kill", "since", "2026-12-20T12:00:00.000000Z");
        try (var other = new java.net.ServerSocket(0, 1, java.net.InetAddress.getLoopbackAddress())) {
            json.putAll(Map.of("port", other.getLocalPort(), "fault", fault));
            write(json);
            TestCluster.Run run = start().exits(1);
            assertTrue(run.err().contains("Another program is using port " + other.getLocalPort()), run.err());
        }
        assertEquals(fault, json().get("fault"));
    }

    // ---- The node's process ----

    private Process process(String... command) throws Exception {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        processes.add(process);
        return process;
    }

    private static long ticks(long pid) throws Exception {
        String stat = Files.readString(Path.of("/proc/" + pid + "/stat"));
        return Long.parseLong(stat.substring(stat.lastIndexOf(')') + 2).split(" ")[19]);
    }

    private static String boot() throws Exception {
        return Files.readString(Path.of("/proc/sys/kernel/random/boot_id")).strip();
    }

    private void plantProcess(Process node, Instant started, Long ticks, String boot) throws Exception {
        plant();
        Map<String, Object> json = json();
        json.putAll(Map.of("pid", node.pid(), "started", started.toString()));
        if (ticks != null) json.putAll(Map.of("startTicks", ticks, "bootId", boot));
        write(json);
    }

    private void isLeftAlone(Process process) throws Exception {
        for (String mode : List.of("kill", "stop", "pause"))
            assertEquals(1, run("1", "--force", "--mode", mode).code());
        assertTrue(process.isAlive());
        assertFalse(isPaused(process), "it is stopped");
    }

    /** macOS has no /proc, and a Linux container often has no ps. */
    private boolean isPaused(Process target) throws Exception {
        Path stat = Path.of("/proc/" + target.pid() + "/stat");
        if (Files.exists(stat)) {
            return Files.readString(stat).matches("(?s).*\\) T .*");
        }

        Process ps = process("ps", "-o", "state=", "-p", String.valueOf(target.pid()));
        String state = ps.inputReader().readLine();
        assertEquals(0, ps.waitFor(), state);
        return state.strip().startsWith("T");
    }

    @Test
    void aStepOfTheClockMakesNoNodeDown() throws Exception {
        assumeTrue(Files.exists(Path.of("/proc/self/stat")), "no /proc here");
        Process node = process("sleep", "305");
        for (Duration step : List.of(Duration.ofSeconds(-10), Duration.ofSeconds(10), Duration.ofHours(1))) {
            plantProcess(node, Instant.now().plus(step), ticks(node.pid()), boot());
            TestCluster.Run nodes = TestCluster.run(
                    Nodes::run,
                    "--runtime",
                    "embedded",
                    "--data-dir",
                    temp.resolve("cluster").toString());
            assertTrue(
                    nodes.out().lines().anyMatch(l -> l.startsWith("1 ") && l.endsWith("broker,controller  running")),
                    nodes.toString());
            TestCluster.Run start = start();
            assertTrue(
                    start.err().contains("nothing to restore, because the selected nodes are already running."),
                    start.toString());
            assertFalse(Files.exists(temp.resolve("started")), "a second process was started");
        }
        fault(FaultRequest.Mode.KILL);
        assertEquals(128 + 9, node.waitFor());
    }

    /** Breaks the node without the cluster, which kill-node would ask for the impact. */
    private void fault(FaultRequest.Mode mode) throws Exception {
        NodeRuntime runtime = new Embedded(temp.resolve("cluster"), TestCluster.PATIENCE);
        runtime.fault(runtime.nodes().get(0), mode);
    }

    @Test
    void aProcessOfAnotherStartOrBootIsNotSignalled() throws Exception {
        assumeTrue(Files.exists(Path.of("/proc/self/stat")), "no /proc here");
        Process stranger = process("sleep", "306");
        Instant started = stranger.info().startInstant().orElseThrow();
        plantProcess(stranger, started, ticks(stranger.pid()) + 1, boot());
        isLeftAlone(stranger);
        plantProcess(stranger, started, ticks(stranger.pid()), "00000000-0000-0000-0000-000000000000");
        isLeftAlone(stranger);
    }

    /** An earlier release noted no ticks, and its cluster may still run. */
    @Test
    void withoutNotedTicksTheCommandTellsTheProcess() throws Exception {
        List<String> command = List.of("sh", "-c", "read node", LocalProcess.NODE + temp.resolve("cluster/kafka01"));
        for (String other : List.of("read other", "read node")) {
            Process stranger = process("sh", "-c", other);
            plantOfEarlierRelease(stranger, command);
            if (LocalProcess.startTicks(stranger.pid()) == null) {
                // Without /proc, a matching start time identifies the node, so the stranger must have another one.
                Map<String, Object> json = json();
                json.put("started", Instant.EPOCH.toString());
                write(json);
            }
            isLeftAlone(stranger);
        }
        Process node = process(command.toArray(String[]::new));
        plantOfEarlierRelease(node, command);
        assertTrue(new LocalCluster(temp.resolve("cluster")).node(1).process().isPresent());
        TestCluster.Run start = start();
        assertTrue(
                start.err().contains("nothing to restore, because the selected nodes are already running."),
                start.toString());
        fault(FaultRequest.Mode.KILL);
        assertEquals(128 + 9, node.waitFor());
    }

    private void plantOfEarlierRelease(Process node, List<String> command) throws Exception {
        plantProcess(node, node.info().startInstant().orElseThrow(), null, null);
        Map<String, Object> json = json();
        json.put("command", Stream.concat(Stream.of("setsid"), command.stream()).toList());
        write(json);
    }

    // ---- Locks ----

    /** Holds the lock on a file until it is killed. */
    static class Holder {
        public static void main(String... args) throws Exception {
            try (RandomAccessFile file = new RandomAccessFile(args[0], "rw");
                    FileLock lock = file.getChannel().lock()) {
                System.out.println("held " + lock.isValid());
                System.in.read();
                Thread.sleep(60_000);
            }
        }
    }

    private Process holding(Path file) throws Exception {
        Process holder = process(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                Holder.class.getName(),
                file.toString());
        assertEquals("held true", holder.inputReader().readLine());
        return holder;
    }

    @Test
    void noSecondProcessIsStartedOnTheSameData() throws Exception {
        plant();
        Path lock =
                Files.createDirectories(temp.resolve("cluster/kafka01/data")).resolve(".lock");
        Process broker = holding(lock);
        TestCluster.Run run = start().exits(12);
        assertTrue(run.err().contains("Another process is using " + file().getParent()), run.err());
        assertFalse(Files.exists(temp.resolve("started")));
        broker.destroyForcibly().waitFor();
        starts();
        TestCluster.await("its command", () -> Files.exists(temp.resolve("started")));
        Map<String, Object> json = json();
        assertTrue(json.get("pid") instanceof Number pid && pid.intValue() > 0, json.toString());
        assertEquals(
                "rw-r--r--",
                PosixFilePermissions.toString(Files.getPosixFilePermissions(file())),
                "whatever the umask");
    }

    @Test
    void nothingIsStartedWhileAnotherCommandIsAtWork() throws Exception {
        Path data = plant();
        Process up = holding(data.resolve("lock"));
        TestCluster.Run run = run("1", "--restore", "--no-wait", "--timeout", "300ms");
        assertEquals(15, run.code(), run.toString());
        assertTrue(run.err().contains("another command to finish") && run.err().contains(data.toString()), run.err());
        assertFalse(Files.exists(temp.resolve("started")));
        up.destroyForcibly().waitFor();
        try (RandomAccessFile file = new RandomAccessFile(data.resolve("lock").toFile(), "rw");
                FileLock here = file.getChannel().lock()) { // as cluster does in the JVM of a lab
            assertTrue(here.isValid());
            run = run("1", "--restore", "--no-wait", "--timeout", "300ms");
            assertEquals(15, run.code(), run.toString());
            assertTrue(run.err().contains("another command to finish"), run.err());
        }
        starts();
    }
}
