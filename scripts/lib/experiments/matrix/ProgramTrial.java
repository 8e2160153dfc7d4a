package scripts.lib.experiments.matrix;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartitionInfo;
import scripts.lib.cluster.embedded.Timeouts;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.connection.QuorumRequests;
import scripts.lib.core.util.Await;
import scripts.lib.experiments.engine.StepListener;
import scripts.lib.experiments.engine.Workload;
import scripts.lib.experiments.scenario.ScenarioAction;
import scripts.lib.faults.model.Injection;
import scripts.lib.faults.model.RequestFault;
import scripts.lib.faults.wire.WireFault;

/**
 * Runs several programs concurrently on a new cluster and exposes them to the same fault. Each program writes to a
 * separate topic, which is then compared with the records that the program reported as stored.
 */
final class ProgramTrial implements Workload, RequestFault.Proxied, StepListener {
    /** The cluster has three nodes, so each node leads one partition of every topic. */
    private static final int PARTITIONS = 3;

    private static final Duration STARTUP_TIMEOUT = Duration.ofMinutes(2);

    /** The programs get up to this long to resume after the cluster recovers, because some clients retry rarely. */
    private static final long MAX_RESUME_WAIT_MS = 40_000;

    private interface ProgramTask<T> {
        T apply(ProgramUnderTest program) throws Exception;
    }

    private final MatrixCluster cluster;
    private final ProgramDirectory directory;
    private final List<ProgramResult.Plan> plans;
    private final MatrixCell.Fault fault;
    private final long faultDurationMs;
    private final List<ProgramUnderTest> programs = new ArrayList<>();

    /** The partition of each topic whose leader the fault affects. It is empty if no leader is affected. */
    private Map<String, Integer> partitionByTopic = Map.of();

    private long faultStartMs;
    private long recoveredMs;
    private long stopMs;

    /** All plans must have the same fault and fault duration. */
    ProgramTrial(MatrixCluster cluster, ProgramDirectory directory, List<ProgramResult.Plan> plans) {
        this.cluster = cluster;
        this.directory = directory;
        this.plans = plans;
        fault = plans.get(0).fault();
        faultDurationMs = plans.get(0).faultDurationMs();
    }

    List<ProgramResult> run(Timeouts timeouts) throws Exception {
        cluster.hasLinks = fault.needsLinks();
        cluster.start(timeouts);
        try {
            return new MatrixExperiment<>(List.of(this), this::actions, this::check).run(cluster, topics());
        } finally {
            abort();
            cluster.end();
        }
    }

    private List<String> topics() {
        return IntStream.rangeClosed(1, plans.size())
                .mapToObj(number -> MatrixFolder.TOPIC + "program-" + number)
                .toList();
    }

    @Override
    public void start() throws Exception {
        for (ProgramResult.Plan plan : plans) {
            String topic = topics().get(programs.size());
            cluster.createTopic(topic, PARTITIONS, Map.of("min.insync.replicas", "2"));
            programs.add(new ProgramUnderTest(cluster, plan, topic, directory.prepareLog(plan)));
        }

        Await.within(STARTUP_TIMEOUT, () -> programs.stream().allMatch(ProgramUnderTest::isReadyForFault));
        programs.forEach(ProgramUnderTest::markFaultStart);
    }

    private List<ScenarioAction> actions() throws Exception {
        if (fault == MatrixCell.Fault.LOSE_ANSWERS) {
            return dropResponses();
        }

        try (Admin admin = cluster.admin()) {
            int target = chooseTarget(admin);
            partitionByTopic = partitionsLedBy(target, admin);
            cluster.say("   Injecting %s on node %d for %d s.", fault, target, faultDurationMs / 1000);
            return List.of(
                    MatrixScenario.onNode(fault, target), ScenarioAction.waitFor(Duration.ofMillis(faultDurationMs)));
        }
    }

    /** Drops one produce response per program and interval, until the fault duration has elapsed. */
    private List<ScenarioAction> dropResponses() {
        cluster.say(
                "   Injecting %s for %d s. Each program loses one produce response every %d s.",
                fault, faultDurationMs / 1000, ResponseDropper.INTERVAL_MS / 1000);

        List<ScenarioAction> actions = new ArrayList<>();
        for (long remainingMs = faultDurationMs; remainingMs > 0; remainingMs -= ResponseDropper.INTERVAL_MS) {
            actions.add(ScenarioAction.inject(fault.kind, null).withText("drop produce after it is written once"));
            actions.add(ScenarioAction.waitFor(Duration.ofMillis(Math.min(remainingMs, ResponseDropper.INTERVAL_MS))));
        }
        return actions;
    }

    private Stream<ResponseDropper> droppers() {
        return programs.stream().flatMap(program -> program.responseDropper.stream());
    }

    @Override
    public void injectWireFault(WireFault wireFault) {
        droppers().forEach(dropper -> dropper.dropNext(wireFault));
    }

    @Override
    public void onFault(Injection injection) {
        if (faultStartMs == 0) {
            long elapsedMs =
                    Duration.ofNanos(System.nanoTime() - injection.startNanos()).toMillis();
            faultStartMs = System.currentTimeMillis() - elapsedMs;
        }
    }

    @Override
    public void onLastStep() {
        droppers().forEach(ResponseDropper::stopDropping);
    }

    @Override
    public void stop() throws Exception {
        recoveredMs = System.currentTimeMillis();
        Thread.sleep(Math.min(MAX_RESUME_WAIT_MS, faultDurationMs));
        stopMs = System.currentTimeMillis();
        abort();
    }

    private List<ProgramResult> check() throws Exception {
        cluster.say("   Checking that the topics contain the records that were reported as stored ...");
        return runInParallel(program -> {
            int partition = partitionByTopic.getOrDefault(program.topic, 0);
            return program.check(new ProgramHistory.Timeline(partition, faultStartMs, recoveredMs, stopMs));
        });
    }

    /** Returns a node that leads a partition of every topic and isn't the active controller. */
    private int chooseTarget(Admin admin) throws Exception {
        int controller = QuorumRequests.describe(admin).leaderId();
        for (int node : cluster.cluster.roles().nodes()) {
            if (node != controller && partitionsLedBy(node, admin).size() == programs.size()) {
                return node;
            }
        }
        throw new Cli.Exit(
                Cli.FAILED,
                "The fault needs a node that leads a partition of every topic and isn't the active controller, but no"
                        + " node qualifies. Run the same command again.");
    }

    /** Maps each topic to a partition that the node leads. Omits a topic if the node leads none of its partitions. */
    private Map<String, Integer> partitionsLedBy(int node, Admin admin) throws Exception {
        Map<String, TopicDescription> descriptions =
                admin.describeTopics(topics()).allTopicNames().get();

        Map<String, Integer> led = new TreeMap<>();
        for (TopicDescription topic : descriptions.values()) {
            for (TopicPartitionInfo partition : topic.partitions()) {
                if (partition.leader().id() == node) {
                    led.put(topic.name(), partition.partition());
                }
            }
        }
        return led;
    }

    /** Clears the interrupt flag while it works, so that the programs also stop after Ctrl-C. */
    @Override
    public void abort() throws Exception {
        boolean wasInterrupted = Thread.interrupted();
        try {
            runInParallel(program -> {
                program.stop();
                return program;
            });
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /**
     * Runs a task for each program on a separate thread. The tasks spend most of their time waiting, either for a
     * program's last records or for confirmation that a log has stopped growing.
     */
    private <T> List<T> runInParallel(ProgramTask<T> task) throws Exception {
        ExecutorService executor = Executors.newCachedThreadPool();
        try {
            List<Callable<T>> calls = new ArrayList<>();
            for (ProgramUnderTest program : programs) {
                calls.add(() -> task.apply(program));
            }

            List<T> results = new ArrayList<>();
            for (Future<T> future : executor.invokeAll(calls)) {
                results.add(future.get());
            }
            return results;
        } finally {
            executor.shutdownNow();
        }
    }
}
