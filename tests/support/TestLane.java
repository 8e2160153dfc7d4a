package support;

import java.io.*;
import java.lang.management.ManagementFactory;
import java.util.*;
import java.util.concurrent.*;
import java.util.function.Consumer;
import java.util.stream.Stream;
import support.TestOutcome.Level;
import support.TestOutcome.Status;
import support.TestTier.Tags;

/**
 * A JVM that runs the tests of one tag expression. If possible, a lane with an embedded cluster gets its own network
 * and process namespaces, so that the lab's ports are free and it sees no other lane's nodes. That takes root on Linux,
 * {@code unshare} and {@code ip} (or busybox).
 */
public class TestLane {
    /** A lane prints this line last. Without it, the lane crashed and some of its tests didn't run. */
    public static final String FINISHED = "= finished";

    /** The first process of a lane ends what is orphaned, as init does, and passes on SIGTERM. */
    private static final String INIT = """
        (ip link set lo up || busybox ip link set lo up) 2> /dev/null || exit
        # JVMs name their counters by pid there: one of the same pid elsewhere would make them print a warning.
        mkdir -p /tmp/hsperfdata_root && mount -t tmpfs lane /tmp/hsperfdata_root
        set -m
        "$@" < /dev/null & tests=$!
        set +m
        trap 'kill -TERM $tests' TERM
        until wait $tests; code=$?; ! kill -0 $tests 2> /dev/null; do :; done
        exit $code\
        """;

    /**
     * The lane also gets its own session. With autogroup scheduling, Linux divides the CPU time evenly between
     * sessions. Every node has one, so the tests and clients of all lanes would otherwise share one node's time.
     */
    private static final List<String> ISOLATED = List.of(
            "unshare",
            "--net",
            "--pid",
            "--fork",
            "--mount-proc",
            "--kill-child",
            "setsid",
            "bash",
            "-c",
            INIT,
            "lane");

    /**
     * Turns on the optimizing compiler, which pays only in a JVM that computes for minutes. The lower limits for
     * inlining and loops shorten the compilation.
     */
    private static final List<String> OPTIMIZING_COMPILER = List.of(
            "-XX:CompilationMode=default",
            "-XX:TieredStopAtLevel=4",
            "-XX:CompileThresholdScaling=1",
            "-XX:MaxInlineLevel=7",
            "-XX:FreqInlineSize=80",
            "-XX:InlineSmallCode=600",
            "-XX:LoopOptsCount=5",
            "-XX:LoopUnrollLimit=0");

    /**
     * The unit tests load nearly all of the code, and run most of it only briefly. With the default sizes, the growing
     * heap, metaspace and code cache would each cause full collections.
     */
    private static final List<String> LARGE_PROGRAM = List.of(
            "-XX:CompileThresholdScaling=2",
            "-XX:InitialRAMPercentage=6",
            "-XX:MetaspaceSize=400m",
            "-XX:ReservedCodeCacheSize=400m");

    /** There are more threads than cores, because many tests wait for a mock or for a child process. */
    private static final List<String> CONCURRENT_CLASSES = Stream.of(
                    "enabled=true",
                    "mode.classes.default=concurrent",
                    "config.executor-service=worker_thread_pool",
                    "config.strategy=fixed",
                    "config.fixed.parallelism=" + (Runtime.getRuntime().availableProcessors() + 3))
            .map(setting -> "-Djunit.jupiter.execution.parallel." + setting)
            .toList();

    private static final List<TestLane> STARTED = new ArrayList<>();
    /** Whether the tests are being ended, so that no lane starts any more. */
    private static boolean ending;

    private static Boolean canIsolate;

    private final Process process;
    private final boolean isIsolated;

    private TestLane(Process process, boolean isIsolated) {
        this.process = process;
        this.isIsolated = isIsolated;
    }

    /** Returns true if the lane's tests use an embedded cluster or Docker. */
    static boolean needsCluster(String lane) {
        return Tags.CLUSTER.contains(lane) || lane.equals(Tags.DOCKER);
    }

    /** Shortens the tag expression of a lane without a cluster. */
    static String displayName(String lane) {
        return lane.replace(Tags.UNIT, "unit").replace(Tags.NO_CLUSTER, "no cluster");
    }

    /** Runs a lane to its end. Lines that the tests print go to {@code output}. */
    static void run(String lane, List<String> args, Consumer<TestOutcome> outcomes, Consumer<String> output)
            throws IOException, InterruptedException {
        Process process = start(lane, args).process;
        try (BufferedReader lines = process.inputReader()) {
            read(lane, lines, outcomes, output);
        }
        process.waitFor();
    }

    /** Reads a lane's stdout. If that ends too early, the lane itself is reported as a failed test. */
    public static void read(
            String lane, BufferedReader lines, Consumer<TestOutcome> outcomes, Consumer<String> output) {
        String problem = "Its JVM exited before all tests had run.";
        try {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (line.endsWith(FINISHED)) {
                    return;
                }
                Optional<TestOutcome> outcome = TestOutcome.fromLine(line);
                if (outcome.isPresent()) {
                    outcomes.accept(outcome.get().inLane(lane));
                } else {
                    output.accept(line);
                }
            }
        } catch (IOException e) {
            problem = "Its output can't be read: " + e.getMessage();
        }

        String name = "the lane '" + displayName(lane) + "'";
        outcomes.accept(new TestOutcome(name, name, Level.OTHER, Status.FAILED, 1, 0, problem));
    }

    private static TestLane start(String lane, List<String> args) throws IOException, InterruptedException {
        boolean isIsolated = Tags.CLUSTER.contains(lane) && canIsolate();
        List<String> command = new ArrayList<>(isIsolated ? ISOLATED : List.of());
        command.addAll(ChildArchive.java());
        // JBang also gives the runner the options and the start caches of all the scripts that it includes.
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option -> !option.matches("-XX:(?!CompilationMode|.DisplayVM).*|-Dkraft-lab.cache=.*"))
                .forEach(command::add);
        if (lane.equals(TestScheduler.SIMULATION_LANE)) {
            command.addAll(OPTIMIZING_COMPILER);
        }
        if (lane.equals(TestScheduler.UNIT_LANE)) {
            command.addAll(OPTIMIZING_COMPILER);
            command.addAll(LARGE_PROGRAM);
            command.addAll(CONCURRENT_CLASSES);
        }
        command.add("-Dorg.slf4j.simpleLogger.defaultLogLevel=off");
        command.addAll(List.of("AllTests", TestOptions.LANE + lane));
        command.addAll(args);

        ProcessBuilder builder = new ProcessBuilder(command).redirectInput(new File("/dev/null"));
        builder.redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment().keySet().removeAll(TestEnvironment.REMOVED_VARIABLES);
        // The tests expect advice for the launcher, even if an installed JBang started them.
        builder.environment().putIfAbsent("KRAFT_LAB_LAUNCHER", "./jbang");
        // Other lanes must not mistake the containers of the Docker lane for their own cluster.
        if (Tags.CLUSTER.contains(lane)
                || lane.equals(TestScheduler.UNIT_LANE)
                || lane.equals(TestScheduler.SHARED_LANE)
                || lane.equals(TestScheduler.SIMULATION_LANE)) {
            builder.environment().put("DOCKER_HOST", "unix:///no/engine/in/this/lane");
        }

        synchronized (STARTED) {
            if (ending) throw new IOException("The tests are being ended.");
            TestLane started = new TestLane(builder.start(), isIsolated);
            STARTED.add(started);
            return started;
        }
    }

    static synchronized boolean canIsolate() throws InterruptedException {
        if (canIsolate == null) {
            ProcessBuilder probe = new ProcessBuilder(
                            Stream.concat(ISOLATED.stream(), Stream.of("true")).toList())
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD);
            try {
                canIsolate = probe.start().waitFor() == 0;
            } catch (IOException noUnshare) {
                canIsolate = false;
            }
        }
        return canIsolate;
    }

    /** unshare ignores SIGTERM, and so what it has started gets it. */
    private void interrupt() {
        if (isIsolated) process.children().forEach(ProcessHandle::destroy);
        else process.destroy();
    }

    /** Ends them as Ctrl-C does: each ends its own nodes. Meanwhile none takes the place of one that has ended. */
    static void endAll() {
        synchronized (STARTED) {
            ending = true;
            for (TestLane lane : STARTED) lane.interrupt();
            for (TestLane lane : STARTED) {
                try {
                    if (!lane.process.waitFor(60, TimeUnit.SECONDS)) lane.process.destroyForcibly();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            }
        }
    }
}
