package support;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.Stream;
import support.TestOutcome.Status;
import support.TestTier.Tags;

/** Runs the {@link TestLane}s side by side, and retries failed cluster tests. */
public final class TestScheduler {
    /** These tiers have at most one cluster, and the other lanes only compute. */
    private static final Set<TestTier> SHORT_TIERS = Set.of(TestTier.FAST, TestTier.DEFAULT);

    /**
     * A cluster with clients and watchers needs almost a core for as long as it runs. With more clusters than cores,
     * every test takes longer and therefore uses more CPU time, and nodes miss their heartbeats.
     */
    private static final int MAX_PARALLEL_CLUSTERS = 4;

    /** If more tests fail than this, the cause is a bug rather than bad luck, and a retry only wastes time. */
    private static final int MAX_RETRIED_SCOPES = 6;

    /** The JVM of this lane computes for minutes, so it uses the optimizing compiler. */
    static final String SIMULATION_LANE = Tags.SIMULATION + " & !" + Tags.PROCESSES + " & " + Tags.NO_CLUSTER;

    /** Every worker joins this lane when it has no other work, so that all workers end at about the same time. */
    static final String SHARED_LANE = "!" + Tags.SIMULATION + " & !" + Tags.PROCESSES + " & " + Tags.NO_CLUSTER;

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
            Tags.PROCESSES + " & " + Tags.NO_CLUSTER,
            SIMULATION_LANE,
            "screen",
            SHARED_LANE,
            Tags.WINDOWS);

    private final TestOptions options;
    private final List<String> args;
    private final TestReport report;
    private final Map<String, Set<String>> retryScopesByLane = new ConcurrentHashMap<>();

    /** @param args the command line that the options were parsed from */
    public TestScheduler(TestOptions options, List<String> args, TestReport report) {
        this.options = options;
        this.args = args;
        this.report = report;
    }

    public void run(boolean retriesClusterTests) throws Exception {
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

        int failedScopes =
                retryScopesByLane.values().stream().mapToInt(Set::size).sum();
        if (retriesClusterTests && failedScopes <= MAX_RETRIED_SCOPES) {
            retryOneByOne();
        }
    }

    private void runSideBySide() throws Exception {
        Queue<String> withCluster = new ConcurrentLinkedQueue<>();
        Queue<String> others = new ConcurrentLinkedQueue<>();
        LANES.stream()
                .filter(lane -> !lane.equals(SHARED_LANE) && !lane.equals(Tags.WINDOWS))
                .forEach(lane -> (TestLane.needsCluster(lane) ? withCluster : others).add(lane));
        ClassQueue shared = findClasses(SHARED_LANE, List.of());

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
        runLane(SHARED_LANE, shared, args, firstAttempt(SHARED_LANE));
        return null;
    }

    private Consumer<TestOutcome> firstAttempt(String lane) {
        return outcome -> {
            report.add(outcome);
            if (outcome.status() == Status.FAILED
                    && TestLane.needsCluster(lane)
                    && !outcome.retryScope().isEmpty()) {
                retryScopesByLane.computeIfAbsent(lane, key -> new TreeSet<>()).add(outcome.retryScope());
            }
        };
    }

    private void retryOneByOne() throws Exception {
        for (Map.Entry<String, Set<String>> lane : retryScopesByLane.entrySet()) {
            report.println("Retrying " + String.join(", ", lane.getValue()) + ".");
            Stream<String> only = lane.getValue().stream().map(scope -> TestOptions.ONLY + scope);
            ClassQueue classes = findClasses(lane.getKey(), List.copyOf(lane.getValue()));
            runLane(lane.getKey(), classes, Stream.concat(args.stream(), only).toList(), report::addRetry);
        }
    }

    private ClassQueue findClasses(String lane, List<String> only) throws IOException {
        return ClassQueue.of(TestSelection.findClasses(options.inLane(lane, only)));
    }

    private void runLane(String lane) throws Exception {
        runLane(lane, findClasses(lane, List.of()), args, firstAttempt(lane));
    }

    private void runLane(String lane, ClassQueue classes, List<String> laneArgs, Consumer<TestOutcome> outcomes)
            throws Exception {
        if (classes.isEmpty()) {
            return;
        }

        long startNanos = System.nanoTime();
        Stream<String> queue = Stream.of(TestOptions.CLASSES + classes.directory());
        TestLane.run(lane, Stream.concat(laneArgs.stream(), queue).toList(), outcomes, report::printDetail);

        String name = TestLane.displayName(lane);
        report.printDetail("The lane '" + name + "' took " + (System.nanoTime() - startNanos) / 1_000_000_000 + " s.");
    }
}
