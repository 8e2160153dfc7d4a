package support;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import support.TestTier.Tags;

/** Runs the {@link TestLane}s side by side. */
public final class TestScheduler {
    /** These tiers have at most one cluster, and the other lanes only compute. */
    private static final Set<TestTier> SHORT_TIERS = Set.of(TestTier.FAST, TestTier.DEFAULT);

    /**
     * A cluster with clients and watchers needs almost a core for as long as it runs. With more clusters than cores,
     * every test takes longer and therefore uses more CPU time, and nodes miss their heartbeats.
     */
    private static final int MAX_PARALLEL_CLUSTERS = 4;

    /** The JVM of this lane computes for minutes, so it uses the optimizing compiler. */
    static final String SIMULATION_LANE = Tags.SIMULATION + " & !" + Tags.PROCESSES + " & " + Tags.NO_CLUSTER;

    /** One JVM runs several of these classes at once, so that it loads and compiles their code only once. */
    public static final String UNIT_LANE = "!" + Tags.SIMULATION + " & !" + Tags.PROCESSES + " & " + Tags.UNIT;

    /** Every worker joins this lane when it has no other work, so that all workers end at about the same time. */
    static final String SHARED_LANE =
            "!(" + Tags.UNIT + ") & !" + Tags.SIMULATION + " & !" + Tags.PROCESSES + " & " + Tags.NO_CLUSTER;

    /** The lanes in the order in which they start. Long ones come first. */
    public static final List<String> LANES = List.of(
            Tags.README,
            "releases",
            "shell",
            "lab",
            Tags.APPS,
            "records",
            "faults",
            Tags.DOCKER,
            "shapes",
            Tags.KUBERNETES,
            UNIT_LANE,
            Tags.PROCESSES + " & " + Tags.NO_CLUSTER,
            SIMULATION_LANE,
            "screen",
            SHARED_LANE,
            Tags.WINDOWS);

    private final TestOptions options;
    private final List<String> args;
    private final TestReport report;

    /** @param args the command line that the options were parsed from */
    public TestScheduler(TestOptions options, List<String> args, TestReport report) {
        this.options = options;
        this.args = args;
        this.report = report;
    }

    public void run() throws Exception {
        Runtime.getRuntime().addShutdownHook(new Thread(TestLane::endAll));
        if (options.names().isEmpty() && !SHORT_TIERS.contains(options.tier())) {
            // For fewer tests, creating the archive takes longer than it saves.
            ChildArchive.createMeanwhile();
        }

        if (!SHORT_TIERS.contains(options.tier())) {
            TestDownloads.fetch(options.tier(), TestSelection.findMethods(options), report::println);
        }

        runSideBySide();
        // Every socket operation passes through Wine's server, so a cluster under Wine needs the whole machine.
        runLane(Tags.WINDOWS);
    }

    private void runSideBySide() throws Exception {
        Queue<String> withCluster = new ConcurrentLinkedQueue<>();
        Queue<String> others = new ConcurrentLinkedQueue<>();
        LANES.stream()
                .filter(lane -> !lane.equals(SHARED_LANE) && !lane.equals(Tags.WINDOWS))
                .forEach(lane -> (TestLane.needsCluster(lane) ? withCluster : others).add(lane));
        ClassQueue shared = findClasses(SHARED_LANE);

        // Without network namespaces, all clusters use the same ports, so one worker takes all their lanes in turn.
        int cores = Math.min(Runtime.getRuntime().availableProcessors(), MAX_PARALLEL_CLUSTERS);
        int clusters = TestLane.canIsolate() ? cores : 1;

        CountDownLatch clusterWorkers = new CountDownLatch(clusters);
        List<Callable<Void>> workers = new ArrayList<>();
        while (workers.size() < clusters) {
            workers.add(() -> {
                try {
                    runLanes(withCluster);
                } finally {
                    clusterWorkers.countDown();
                }
                return runWithoutCluster(others, shared);
            });
        }

        if (cores > 1) {
            // With one worker more than cores, the CPU stays busy while the clusters wait for Kafka's timeouts.
            while (workers.size() < cores + 1) {
                workers.add(() -> runWithoutCluster(others, shared));
            }
        }

        // Once the clusters have stopped, the tests that wait for timeouts would leave the cores idle.
        if (cores > 1 && options.names().isEmpty() && options.tier() != TestTier.FAST) {
            workers.add(() -> {
                clusterWorkers.await();
                return runWithoutCluster(others, shared);
            });
        }

        ExecutorService executor = Executors.newCachedThreadPool();
        try {
            for (Future<Void> worker : executor.invokeAll(workers)) {
                worker.get();
            }
        } finally {
            executor.shutdown();
        }
    }

    private void runLanes(Queue<String> lanes) throws Exception {
        for (String lane = lanes.poll(); lane != null; lane = lanes.poll()) {
            runLane(lane);
        }
    }

    private Void runWithoutCluster(Queue<String> lanes, ClassQueue shared) throws Exception {
        runLanes(lanes);
        runLane(SHARED_LANE, shared);
        return null;
    }

    private ClassQueue findClasses(String lane) throws IOException {
        return ClassQueue.of(TestSelection.findClasses(options.inLane(lane)));
    }

    private void runLane(String lane) throws Exception {
        runLane(lane, findClasses(lane));
    }

    private void runLane(String lane, ClassQueue classes) throws Exception {
        if (classes.isEmpty()) {
            return;
        }

        long startNanos = System.nanoTime();
        Stream<String> queue = Stream.of(TestOptions.CLASSES + classes.directory());
        TestLane.run(lane, Stream.concat(args.stream(), queue).toList(), report::add, report::printDetail);

        String name = TestLane.displayName(lane);
        report.printDetail("The lane '" + name + "' took " + (System.nanoTime() - startNanos) / 1_000_000_000 + " s.");
    }
}
