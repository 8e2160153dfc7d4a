package support;

import java.io.*;
import java.lang.management.ManagementFactory;
import java.util.*;
import java.util.concurrent.*;
import java.util.stream.Stream;

/**
 * Tests that run beside the others: those with a tag, in a JVM of their own. Tests on an embedded cluster also have a
 * network and process ids of their own: the lab's ports are free there whatever else has them outside, and they see no
 * nodes but theirs. It takes root on Linux, {@code unshare} and {@code ip} (or busybox, which has one).
 *
 * <p>Three run at a time, since those on clusters mostly wait for Kafka.
 */
public class TestLane {
    /**
     * The tags of tests on an embedded cluster: records and their check, faults, a lab's whole run, what is drawn, and
     * whole commands from a shell.
     */
    public static final List<String> ON_A_CLUSTER = List.of("records", "faults", "lab", "screen", "shell", "shapes");
    /** Tests on containers, whose ports are those of the lab in the network of all. */
    static final String DOCKER = "docker";
    /** Tests without a cluster that measure times: they run first. */
    private static final String TIMED = "timed";
    /** Tests that bench soak runs: a kind that others have as well, more often or at another height. */
    public static final String SOAK = "soak";
    /** Classes that start many processes: with --fast they run beside those that compute. */
    private static final String PROCESSES = "processes";

    private static final String REST = " & !" + TIMED + " & !" + DOCKER + " & !" + String.join(" & !", ON_A_CLUSTER);
    private static final String COMPUTING = "!" + PROCESSES + REST;
    /** Long lanes and those that mostly wait start first, so that all end at about the same time. */
    private static final List<String> SHARED =
            List.of("records", "faults | screen", COMPUTING, "shapes", "lab", PROCESSES + REST, "shell");
    /** Only one of three takes these, before it joins the others: Docker has one set of ports. */
    private static final List<String> FIRST = List.of(TIMED, DOCKER);

    private static final List<List<String>> FAST = List.of(List.of(PROCESSES), List.of("!" + PROCESSES));

    public static final String OPTION = "--lane=";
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

    private static final List<String> ISOLATED =
            List.of("unshare", "--net", "--pid", "--fork", "--mount-proc", "--kill-child", "bash", "-c", INIT, "lane");

    /** What a lane prints at its end, for the one that has started it. */
    private static final String COUNTS = "= counts ", SECONDS = "= seconds ";

    private static final List<TestLane> STARTED = new ArrayList<>();
    /** Whether the tests are being ended, so that no lane starts any more. */
    private static boolean ending;

    public interface Question {
        boolean of(String tag) throws Exception;
    }

    private final String tag;
    private final Process process;
    private final Thread reader = new Thread(this::read);
    private final List<String> told = new ArrayList<>();

    private TestLane(String tag, Process process) {
        this.tag = tag;
        this.process = process;
        reader.start();
    }

    /** The tags of the lanes that have tests; none where there can be no lanes. */
    public static Queue<String> tags(Question hasTests) throws Exception {
        Queue<String> tags = new ConcurrentLinkedQueue<>();
        if (Runtime.getRuntime().availableProcessors() < 2 || !TestRun.fast && !canIsolate()) return tags;
        List<String> all = TestRun.fast
                ? FAST.stream().flatMap(List::stream).toList()
                : Stream.concat(FIRST.stream(), SHARED.stream()).toList();
        for (String tag : all) if (hasTests.of(tag)) tags.add(tag);
        return tags;
    }

    /** Runs the lanes of these tags, three at a time; with --fast, or --soak, whose tests are the largest, two. */
    public static void run(Queue<String> tags, List<String> args, TestRun.Counts counts, Map<String, Double> seconds)
            throws Exception {
        Runtime.getRuntime().addShutdownHook(new Thread(TestLane::endAll));
        boolean isSoak = args.contains("--" + SOAK);
        boolean areAll = args.size() == (isSoak ? 1 : 0);
        if (areAll) ChildArchive.createMeanwhile(); // for fewer tests it takes longer than it saves
        ExecutorService workers = Executors.newCachedThreadPool();
        List<Future<?>> working = new ArrayList<>();
        Queue<String> shared = present(tags, TestRun.fast ? List.of() : SHARED);
        List<List<String>> workersOwn = List.of(FIRST, List.of(), List.of());
        if (isSoak) workersOwn = workersOwn.subList(0, 2);
        for (List<String> own : TestRun.fast ? FAST : workersOwn) {
            Queue<String> first = present(tags, own);
            working.add(workers.submit(() -> {
                for (String tag = next(first, shared); tag != null; tag = next(first, shared)) {
                    start(tag, args).awaitEnd(counts, seconds);
                }
                return null;
            }));
        }
        workers.shutdown();
        for (Future<?> one : working) one.get();
    }

    private static Queue<String> present(Queue<String> tags, List<String> some) {
        return new ConcurrentLinkedQueue<>(some.stream().filter(tags::contains).toList());
    }

    private static String next(Queue<String> first, Queue<String> shared) {
        String tag = first.poll();
        return tag == null ? shared.poll() : tag;
    }

    /** @param tag of a lane, or several that share a cluster */
    private static boolean isOnACluster(String tag) {
        return ON_A_CLUSTER.containsAll(List.of(tag.split(" \\| ")));
    }

    private static TestLane start(String tag, List<String> args) throws IOException {
        boolean onACluster = isOnACluster(tag);
        List<String> command = new ArrayList<>(onACluster ? ISOLATED : List.of());
        // Even the tests that compute end before the optimizing compiler would pay, and the brokers need the cores.
        command.addAll(ChildArchive.java());
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        command.addAll(List.of("AllTests", OPTION + tag));
        command.addAll(args);
        ProcessBuilder builder = new ProcessBuilder(command).redirectInput(new File("/dev/null"));
        builder.redirectError(ProcessBuilder.Redirect.INHERIT);
        // The engine's containers are of the Docker lane, and have the lab's ports elsewhere.
        if (onACluster || tag.equals(COMPUTING))
            builder.environment().put("DOCKER_HOST", "unix:///no/engine/in/this/lane");
        synchronized (STARTED) {
            if (ending) throw new IOException("The tests are being ended.");
            TestLane lane = new TestLane(tag, builder.start());
            STARTED.add(lane);
            return lane;
        }
    }

    private static boolean canIsolate() throws InterruptedException {
        try {
            List<String> command =
                    Stream.concat(ISOLATED.stream(), Stream.of("true")).toList();
            ProcessBuilder builder = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD);
            return builder.start().waitFor() == 0;
        } catch (IOException noUnshare) {
            return false;
        }
    }

    /** Passes on what it prints, as much at a time as is there, and keeps what is meant for us. */
    private void read() {
        try (BufferedReader in = process.inputReader()) {
            StringBuilder lines = new StringBuilder();
            for (String line; (line = in.readLine()) != null; ) {
                if (line.startsWith(COUNTS) || line.startsWith(SECONDS)) told.add(line);
                else lines.append(line).append('\n');
                if (in.ready()) continue;
                System.out.print(lines);
                lines.setLength(0);
            }
            System.out.print(lines);
        } catch (IOException e) { // its end is noticed by its counts, which are not there
            if (process.isAlive())
                System.err.println("The lane " + tag + " cannot be read any longer: " + e.getMessage());
        }
    }

    /** Prints what {@link #awaitEnd} reads. */
    public static void tell(TestRun.Counts counts, Map<String, Double> seconds) {
        seconds.forEach((name, s) -> System.out.println(SECONDS + s + " " + name));
        System.out.println(COUNTS + counts.passed + " " + counts.failed + " " + counts.skipped);
    }

    /** Waits for the last of its tests, and adds what came of them. A lane that ends without its counts has failed. */
    Void awaitEnd(TestRun.Counts counts, Map<String, Double> seconds) throws InterruptedException {
        reader.join();
        process.waitFor();
        synchronized (counts) {
            if (add(told, counts, seconds)) return null;
            counts.failed++;
        }
        System.out.println(
                "FAIL  the tests of the lane " + tag + " ended with " + process.exitValue() + " before they were done");
        return null;
    }

    /** Returns whether it told its counts, which is the last that it does. */
    public static boolean add(List<String> told, TestRun.Counts counts, Map<String, Double> seconds) {
        boolean counted = false;
        for (String line : told) {
            String[] words = line.split(" ");
            if (line.startsWith(SECONDS)) {
                seconds.merge(words[3], Double.parseDouble(words[2]), Double::sum);
                continue;
            }
            counted = true;
            counts.passed += Integer.parseInt(words[2]);
            counts.failed += Integer.parseInt(words[3]);
            counts.skipped += Integer.parseInt(words[4]);
        }
        return counted;
    }

    /** unshare ignores SIGTERM, and so what it has started gets it. */
    private void interrupt() {
        if (isOnACluster(tag)) process.children().forEach(ProcessHandle::destroy);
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
