package scripts.lib.experiments.matrix;

import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import java.util.stream.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.common.TopicPartitionInfo;
import scripts.WatchIsr;
import scripts.lib.cluster.embedded.Timeouts;
import scripts.lib.core.cli.Cli;
import scripts.lib.faults.node.Faults;

/** Has programs meet the same fault at the same moment, on a new cluster, and judges each by its own topic. */
final class ProgramTrial {
    /** Three on three nodes, so that each node leads one of each topic. */
    private static final int PARTITIONS = 3;

    private static final Duration START = Duration.ofMinutes(2);
    private static final long LOOK_MS = 100;
    /** How long programs are left alone with the whole cluster, at most: some ask seldom whether it is back. */
    private static final long LONGEST_AFTER_MS = 40_000;

    private final MatrixCluster cluster;
    private final ProgramFolder folder;
    private final List<ProgramResult.Plan> plans;
    private final List<ProgramUnderTest> programs = new ArrayList<>();

    /** @param plans of one fault */
    ProgramTrial(MatrixCluster cluster, ProgramFolder folder, List<ProgramResult.Plan> plans) {
        this.cluster = cluster;
        this.folder = folder;
        this.plans = plans;
    }

    List<ProgramResult> run(Timeouts timeouts) throws Exception {
        MatrixCell.Fault fault = plans.get(0).fault();
        cluster.hasLinks = fault.needsLinks();
        cluster.start(timeouts);
        try (Admin admin = cluster.admin()) {
            start(admin);
            Broken broken = fault == MatrixCell.Fault.LOSE_ANSWERS ? loseAnswers() : breakLeader(admin);
            cluster.await(String.join(",", topics()), WatchIsr.Until.IN_SYNC);
            long whole = System.currentTimeMillis();
            Thread.sleep(Math.min(LONGEST_AFTER_MS, plans.get(0).holdMs()));
            long end = System.currentTimeMillis();
            endAll();
            cluster.say("   comparing what they said with their topics");
            return sideBySide(program -> program.judge(
                    new ProgramHistory.Moments(broken.led.getOrDefault(program.topic, 0), broken.at, whole, end)));
        } finally {
            endAll();
            cluster.end();
        }
    }

    private void start(Admin admin) throws Exception {
        Map<String, String> configs = Map.of("min.insync.replicas", "2");
        for (ProgramResult.Plan plan : plans) {
            String topic = MatrixFolder.TOPIC + "program-" + (programs.size() + 1);
            cluster.createTopic(admin, topic, PARTITIONS, configs);
            programs.add(new ProgramUnderTest(cluster, plan, topic, folder.log(plan)));
        }
        long deadline = System.nanoTime() + START.toNanos();
        while (!programs.stream().allMatch(ProgramUnderTest::isReady) && System.nanoTime() < deadline) {
            Thread.sleep(LOOK_MS);
        }
        programs.forEach(ProgramUnderTest::expectFault);
    }

    private List<String> topics() {
        return programs.stream().map(program -> program.topic).toList();
    }

    // ---- The faults: each is undone when it returns ----

    /** @param led the partition of each topic whose leader was broken */
    private record Broken(long at, Map<String, Integer> led) {}

    private Broken loseAnswers() throws InterruptedException {
        ProgramResult.Plan plan = plans.get(0);
        cluster.say(
                "   %s for %d s: one every %d s", plan.fault(), plan.holdMs() / 1000, ResponseDropper.EVERY_MS / 1000);
        List<ResponseDropper> all =
                programs.stream().flatMap(program -> program.answers.stream()).toList();
        long began = System.currentTimeMillis();
        for (long left = plan.holdMs(); left > 0; left -= ResponseDropper.EVERY_MS) {
            all.forEach(ResponseDropper::loseNext);
            Thread.sleep(Math.min(left, ResponseDropper.EVERY_MS));
        }
        all.forEach(ResponseDropper::stop);
        return new Broken(began, Map.of());
    }

    private Broken breakLeader(Admin admin) throws Exception {
        ProgramResult.Plan plan = plans.get(0);
        int victim = victim(admin);
        Map<String, Integer> led = partitionsLedBy(victim, admin);
        Faults.Applied applied = cluster.fail(plan.fault(), "" + victim);
        cluster.say("   %s for %d s: node %d", plan.fault(), plan.holdMs() / 1000, applied.node());
        Thread.sleep(plan.holdMs()); // no condition to await: the fault has to last for this long
        cluster.restoreAll();
        return new Broken(applied.at().toEpochMilli(), led);
    }

    /** Returns a node that leads a partition of each topic, and is not the active controller. */
    private int victim(Admin admin) throws Exception {
        int controller = admin.describeMetadataQuorum().quorumInfo().get().leaderId();
        for (int node : cluster.cluster.roles().nodes()) {
            if (node != controller && partitionsLedBy(node, admin).size() == programs.size()) {
                return node;
            }
        }
        throw new Cli.Exit(Cli.FAILED, "No node leads a partition of each topic: the same command tries it again.");
    }

    /** Returns the partition of each topic that a node leads. */
    private Map<String, Integer> partitionsLedBy(int node, Admin admin) throws Exception {
        Map<String, Integer> led = new TreeMap<>();
        for (TopicDescription topic :
                admin.describeTopics(topics()).allTopicNames().get().values()) {
            for (TopicPartitionInfo partition : topic.partitions()) {
                if (partition.leader().id() == node) {
                    led.put(topic.name(), partition.partition());
                }
            }
        }
        return led;
    }

    // ---- The end ----

    /** Ends the programs, also after Ctrl-C. */
    private void endAll() throws Exception {
        boolean isInterrupted = Thread.interrupted();
        try {
            sideBySide(program -> {
                program.end();
                return program;
            });
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** What is done with one of the programs. */
    private interface Work<T> {
        T of(ProgramUnderTest program) throws Exception;
    }

    /** Does with all what is mostly waiting: for a program's last records, or for a proof that a log ends. */
    private <T> List<T> sideBySide(Work<T> work) throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            List<Callable<T>> all = programs.stream()
                    .<Callable<T>>map(program -> () -> work.of(program))
                    .toList();
            List<T> done = new ArrayList<>();
            for (Future<T> one : threads.invokeAll(all)) {
                done.add(one.get());
            }
            return done;
        } finally {
            threads.shutdownNow();
        }
    }
}
