package support;

import static org.junit.jupiter.api.Assertions.*;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.*;
import java.net.*;
import java.nio.channels.*;
import java.nio.charset.StandardCharsets;
import java.nio.file.*;
import java.time.Duration;
import java.util.*;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.*;
import org.junit.jupiter.api.function.Executable;
import org.opentest4j.TestAbortedException;
import scripts.Cluster;
import scripts.CreateTopic;
import scripts.KillNode;
import scripts.lib.cluster.embedded.BrokerJars;
import scripts.lib.cluster.embedded.ClassArchive;
import scripts.lib.cluster.embedded.ClusterSettings;
import scripts.lib.cluster.embedded.EmbeddedCluster;
import scripts.lib.cluster.embedded.NodeSpec;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Connection;
import scripts.lib.core.os.OwnFiles;
import scripts.lib.core.os.PortOwner;
import scripts.lib.steps.watchisr.Snapshot;
import scripts.lib.steps.watchisr.Until;
import scripts.lib.steps.watchisr.WatchSettings;
import scripts.lib.steps.watchisr.Watcher;
import toolkit.EventSchema;

/**
 * The embedded cluster that the integration tests share, in a folder that a test run creates and deletes; and helpers
 * around it: run scripts in this JVM or in a child, wait for conditions, read events.
 *
 * <p>The cluster starts when the first test calls {@link #healthy()}, is repaired by the same call, and ends with the
 * JVM.
 */
public class TestCluster {
    private static final String MARK = "-Dkraft-lab.node=";
    public static final Duration PATIENCE = Duration.ofSeconds(120);
    /** For what starts a node: beside other tests, that can take longer than the 30 s that scripts wait. */
    public static final String PATIENT = "--timeout=" + PATIENCE.toSeconds() + "s";

    /**
     * Shows that a command honours a short timeout: one that waited for the default of 30 s would exceed this limit. It
     * is just below that default, so that a busy machine doesn't reach it.
     */
    public static final Duration BELOW_DEFAULT_TIMEOUT = Duration.ofSeconds(25);

    private static volatile boolean ending;
    private static boolean ours;
    private static Map<Integer, Object> checkedPids = Map.of();
    /** With when each began. */
    private static final Map<Process, Long> CHILDREN = new ConcurrentHashMap<>();

    /** Used as KRAFT_LAB_HOME: the shared cluster is in its cluster/; cache/ is the user's, with the CDS archive. */
    public static final Path HOME = home();

    public static final String DATA = HOME.resolve("cluster").toString();

    private static Path home() {
        System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "off"); // before the first client class is loaded
        try {
            Path home = Files.createTempDirectory("kraft-lab-test").toRealPath();
            // The CDS archive is created once, also for children and the other lanes.
            Path cache = Path.of(System.getProperty("user.home"), ".kraft-lab", "cache");
            OwnFiles.makeFolders(cache);
            Files.createSymbolicLink(home.resolve("cache"), cache);
            Runtime.getRuntime().addShutdownHook(new Thread(TestCluster::end));
            return home;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Waits until all three nodes are up and every replica is in sync. Aborts the test if other processes have the
     * ports; where CI is set, fails it.
     */
    public static synchronized void healthy() throws Exception {
        TestEngine.down();
        requirePorts();
        Run up = up();
        assertEquals(0, up.code, up.err);
        awaitInSync();

        // The check takes a second, so it is repeated only after a node has been restarted.
        if (!pids().equals(checkedPids)) {
            new SoundCluster(Cli.Common.LAB_NODES).requireNoProblem();
            checkedPids = pids();
        }
    }

    /** Starts the cluster. On a bare machine one lane first creates the CDS archive; the others do not wait for it. */
    private static Run up() throws Exception {
        String[] up = {"up", "--timeouts", "fast", "--data-dir", DATA};
        try (FileChannel file = FileChannel.open(
                        HOME.resolve("cache/tests.lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                FileLock held = file.tryLock()) {
            Run first = run(Cluster::run, up);
            ClassArchive archive = new ClassArchive(Path.of(DATA), BrokerJars.OWN);
            if (held == null || first.code != 0 || !archive.isMissing()) return first;
            cluster(DATA, "down");
            await("the CDS archive", () -> !archive.isBeingCreated());
            return run(Cluster::run, up);
        }
    }

    public static void awaitInSync() throws Exception {
        awaitSnapshot(Cli.Common.LAB_NODES, Set.of(), Until.IN_SYNC);
    }

    /** An empty set of topics stands for all, including the internal ones. */
    public static Snapshot awaitSnapshot(String addresses, Set<String> topics, Predicate<Snapshot> condition)
            throws Exception {
        Cli.Common common = Connection.of("watch-isr", quiet(), event -> {}, List.of("-b", addresses));
        var settings = new WatchSettings(topics, true, Duration.ofMillis(100), false);
        return new Watcher(common::clients, settings).await(condition, PATIENCE, new Watcher.Listener() {});
    }

    /**
     * Stops the shared cluster and keeps its data. A test that isn't about the default ports uses {@link OwnCluster} or
     * {@link AvoidsDefaultPorts} instead.
     */
    public static synchronized void down() throws Exception {
        TestEngine.down();
        requirePorts();
        embedded(Path.of(DATA)).down(true);
        for (int port : ports())
            assertTrue(isFree(port), "cluster down came back while port " + port + " was still taken");
    }

    public static EmbeddedCluster embedded(Path dataDir) {
        return new EmbeddedCluster(
                dataDir, new ClusterSettings(), Connection.of("cluster", quiet(), event -> {}, List.of()));
    }

    private static void requirePorts() {
        TestRun.needs("cluster");
        if (ending) throw new TestAbortedException("The tests are being ended.");
        for (int port : ours ? List.<Integer>of() : ports()) {
            if (isFree(port)) continue;
            String reason = "Port " + port + " is in use by " + PortOwner.describe(port)
                    + "; then the tests on a real cluster will run.";
            if (System.getenv("CI") != null) fail(reason);
            throw new TestAbortedException(reason);
        }
        ours = true;
    }

    public static List<Integer> ports() {
        return NodeSpec.IDS.stream()
                .flatMap(id -> Stream.of(NodeSpec.clientPort(id), NodeSpec.clientPort(id) + 1))
                .toList();
    }

    public static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (IOException taken) {
            return false;
        }
    }

    // ---- Scripts ----

    public interface Script {
        int run(PrintWriter out, PrintWriter err, String... args);
    }

    /** What a script has printed, and its exit code. */
    public record Run(int code, String out, String err) {
        /** Fails unless the script ended with this exit code. */
        public Run exits(int expected) {
            assertEquals(expected, code, toString());
            return this;
        }

        /** Returns the events on stdout, each line checked against docs/reference/events.md. */
        public List<Map<String, Object>> events() throws Exception {
            return TestCluster.events(out.lines().toList());
        }

        /** Returns the first event of a type. */
        public Map<String, Object> event(String type) throws Exception {
            return ofType(events(), type).get(0);
        }

        @Override
        public String toString() {
            return "exit " + code + "\nstdout: " + out + "\nstderr: " + err;
        }
    }

    /** Runs a script in this JVM. */
    public static Run run(Script script, String... args) {
        StringWriter out = new StringWriter(), err = new StringWriter();
        int code = script.run(new PrintWriter(out), new PrintWriter(err), args);
        return new Run(code, out.toString(), err.toString());
    }

    /** Runs a command of cluster on the data in a folder. */
    public static Run cluster(Object dataDir, String... args) {
        return run(Cluster::run, with(args, "--data-dir", dataDir.toString()));
    }

    /** Runs kill-node on the shared cluster. */
    public static Run killNode(String... args) {
        return run(KillNode::run, with(args, "--data-dir", DATA));
    }

    public static Run startNode(String... args) {
        return killNode(with(args, "--restore", PATIENT));
    }

    public static String[] with(String[] args, String... more) {
        return Stream.concat(Stream.of(args), Stream.of(more)).toArray(String[]::new);
    }

    /** A script in its own JVM, to be interrupted or killed. */
    public record Child(Process process, Path out) {
        public String text() throws IOException {
            return Files.readString(out);
        }

        /** Interrupts it as Ctrl-C does, and returns its exit code. */
        public int interrupt() throws Exception {
            new ProcessBuilder("kill", "-INT", "" + process.pid()).start().waitFor();
            return awaitExit();
        }

        public int awaitExit() throws Exception {
            return awaitExit(PATIENCE);
        }

        public int awaitExit(Duration patience) throws Exception {
            if (!process.waitFor(patience.toSeconds(), TimeUnit.SECONDS)) {
                fail("Still running after " + patience + ":\n" + textWithThreadDump());
            }
            return process.exitValue();
        }

        /** A JVM prints the stacks of its threads when it receives SIGQUIT. */
        private String textWithThreadDump() throws Exception {
            new ProcessBuilder("kill", "-QUIT", String.valueOf(process.pid()))
                    .start()
                    .waitFor();
            long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(10);
            while (!text().contains("JNI global refs") && System.nanoTime() - deadlineNanos < 0) {
                Thread.sleep(100);
            }
            return text();
        }
    }

    /**
     * Returns the prefix of a command that has to receive Ctrl-C: a shell that starts tests in the background makes
     * them ignore SIGINT, and their children inherit that.
     */
    public static List<String> signalled() throws Exception {
        return new ProcessBuilder("sh", "-c", "env --default-signal=INT true 2> /dev/null")
                                .start()
                                .waitFor()
                        == 0
                ? List.of("env", "--default-signal=INT")
                : List.of();
    }

    /** Ends what a test left running that began at a System.nanoTime(): the next one finds nobody on its cluster. */
    public static void endChildren(long since) {
        CHILDREN.forEach((process, began) -> {
            if (began >= since && process.isAlive()) end(process);
        });
    }

    private static void end(Process process) {
        process.destroy();
        process.onExit()
                .completeOnTimeout(null, PATIENCE.toSeconds(), TimeUnit.SECONDS)
                .join();
        process.destroyForcibly();
    }

    public static Child child(Class<?> script, String... args) throws Exception {
        return child(Map.of(), script, args);
    }

    public static Child child(Map<String, String> environment, Class<?> script, String... args) throws Exception {
        List<String> command = new ArrayList<>(signalled());
        command.addAll(ChildArchive.java());
        command.add(script.getName());
        command.addAll(List.of(args));
        Path out = Files.createTempFile(HOME, "child", ".out");
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().putAll(environment);
        long began = System.nanoTime();
        Process process = builder.redirectErrorStream(true)
                .redirectInput(new File("/dev/null"))
                .redirectOutput(out.toFile())
                .start();
        CHILDREN.put(process, began);
        return new Child(process, out);
    }

    // ---- What tests inspect ----

    /** Returns a client that soon turns to another node if one does not answer because it is paused. */
    public static Admin admin() {
        return admin(Cli.Common.LAB_NODES);
    }

    public static Admin admin(String addresses) {
        return Admin.create(Map.of(
                "bootstrap.servers",
                (Object) addresses,
                "request.timeout.ms",
                2000,
                "reconnect.backoff.ms",
                3000,
                "reconnect.backoff.max.ms",
                3000));
    }

    /** Returns as soon as the condition holds, and fails if it does not in time. */
    public static void await(String what, Callable<Boolean> condition) throws Exception {
        await(what, PATIENCE, condition);
    }

    static void await(String what, Duration patience, Callable<Boolean> condition) throws Exception {
        long deadline = System.nanoTime() + patience.toNanos();
        while (true) {
            long asked = System.nanoTime();
            if (condition.call()) return;
            if (System.nanoTime() > deadline) fail("Not within " + patience.toSeconds() + " s: " + what);
            long tookMs = (System.nanoTime() - asked) / 1_000_000;
            // A condition that starts a process is checked less often.
            Thread.sleep(Math.min(200, Math.max(20, 3 * tookMs)));
        }
    }

    /** Runs checks that mostly wait at the same time. Returns when all have ended, and reports every failure. */
    public static void concurrently(Executable... checks) {
        List<Executable> results = new ArrayList<>();
        for (Executable check : checks) {
            FutureTask<Void> task = new FutureTask<>(() -> assertAll(check), null);
            new Thread(task, "concurrent-check").start();
            results.add(task::get);
        }
        assertAll(results);
    }

    public static List<Map<String, Object>> events(List<String> lines) throws Exception {
        List<Map<String, Object>> events = new ArrayList<>();
        for (String line : lines) {
            events.add(JSON.std.mapFrom(line));
            EventSchema.validate(events.get(events.size() - 1));
        }
        return events;
    }

    public static List<Map<String, Object>> ofType(List<Map<String, Object>> events, String type) {
        return events.stream().filter(e -> type.equals(e.get("type"))).toList();
    }

    public static void createTopic(String topic, String... options) {
        Run create = run(CreateTopic::run, with(options, topic));
        assertEquals(0, create.code, create.err);
    }

    /** Deletes topics with a single replica; otherwise a later test would need --force to kill that replica's node. */
    public static void deleteTopics(List<String> topics) throws Exception {
        try (Admin admin = admin()) {
            admin.deleteTopics(topics).all().get();
        }
    }

    /** Returns the IDs of the groups of every type. */
    public static Set<String> groups() throws Exception {
        try (Admin admin = admin()) {
            return admin.listGroups().all().get().stream()
                    .map(GroupListing::groupId)
                    .collect(Collectors.toCollection(TreeSet::new));
        }
    }

    /** Returns the active controller, according to the metadata quorum. */
    public static int controller() throws Exception {
        try (Admin admin = admin()) {
            return admin.describeMetadataQuorum().quorumInfo().get().leaderId();
        }
    }

    /** Returns a node that is not the active controller. */
    public static int follower() throws Exception {
        return controller() % 3 + 1;
    }

    public static Path nodeFile(int id) {
        return Path.of(DATA, NodeSpec.name(id), "node.json");
    }

    public static Map<String, Object> node(int id) throws IOException {
        return JSON.std.mapFrom(nodeFile(id).toFile());
    }

    /** Returns whether the node's process is alive. A zombie, not yet reaped by its parent, is not. */
    public static boolean runs(int id) throws IOException {
        long pid = ((Number) node(id).get("pid")).longValue();
        if (!ProcessHandle.of(pid).map(ProcessHandle::isAlive).orElse(false)) return false;
        try {
            return !Files.readString(Path.of("/proc/" + pid + "/stat")).matches("(?s).*\\) Z .*");
        } catch (IOException gone) {
            return ProcessHandle.of(pid).map(ProcessHandle::isAlive).orElse(false);
        }
    }

    public static String log(int id) throws IOException {
        return Files.readString(Path.of(DATA, NodeSpec.name(id), "server.log"));
    }

    /** Returns the process id of each node. */
    public static Map<Integer, Object> pids() throws IOException {
        Map<Integer, Object> pids = new TreeMap<>();
        for (int id : NodeSpec.IDS) pids.put(id, node(id).get("pid"));
        return pids;
    }

    /** Returns the processes of nodes whose data is in a folder, whatever their node.json says. */
    public static List<ProcessHandle> processesOf(Path dataDir) {
        return ProcessHandle.allProcesses()
                .filter(p -> p.info()
                        .arguments()
                        .map(a -> Stream.of(a).anyMatch(x -> x.startsWith(MARK + dataDir + File.separator)))
                        .orElse(false))
                .toList();
    }

    /**
     * Returns true if any process has the given consecutive arguments. This reads /proc directly, because the JVM
     * truncates long command lines. It finds nothing on a system without /proc.
     */
    public static boolean isRunning(String arguments) {
        String nulSeparated = "\0" + arguments.replace(' ', '\0') + "\0";
        return ProcessHandle.allProcesses().anyMatch(process -> {
            try {
                return Files.readString(Path.of("/proc/" + process.pid() + "/cmdline"), StandardCharsets.ISO_8859_1)
                        .contains(nulSeparated);
            } catch (IOException processExited) {
                return false;
            }
        });
    }

    public static PrintWriter quiet() {
        return new PrintWriter(Writer.nullWriter());
    }

    // ---- The end ----

    /** Ends every process of this run. An interrupted script may just be starting a node again, so it looks twice. */
    private static void end() {
        ending = true;
        TestLane.endAll();
        try {
            for (int quiet = 0; quiet < 2; ) {
                List<ProcessHandle> left = Stream.concat(
                                ProcessHandle.current().descendants(), processesOf(HOME).stream())
                        .distinct()
                        .toList();
                left.forEach(ProcessHandle::destroyForcibly);
                for (ProcessHandle p : left) p.onExit().get(10, TimeUnit.SECONDS);
                quiet = left.isEmpty() ? quiet + 1 : 0;
                if (quiet < 2) Thread.sleep(100);
            }
        } catch (Exception e) {
            System.err.println("Not all processes of the tests could be ended: " + e);
        }
        try {
            TestEngine.end();
        } catch (Throwable e) {
            System.err.println("The compose cluster of the tests could not be ended: " + e);
        }
        TestKubernetes.stopAtExit();
        try (Stream<Path> files = Files.walk(HOME)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) Files.delete(file);
        } catch (IOException | UncheckedIOException e) {
            System.err.println("The tests' folder " + HOME + " could not be deleted: " + e.getMessage());
        }
    }
}
