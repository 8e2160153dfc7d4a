package scripts.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import scripts.KillNode;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.events.Event;
import support.NodeCertificates;
import support.Repository;
import support.RestartTrial;
import support.SoundCluster;
import support.TestCluster;
import support.WriteProbe;

/**
 * Builds a cluster from each seed, breaks it, and lets Kafka's own producer judge every yes of health. It also
 * compares kill-node's answers with those of health. Set
 * KRAFT_LAB_HEALTH_SEEDS to a list such as 1-60,75 to try other seeds than the usual ones. Each seed adds its
 * cluster and its answers to target/seeded-health.txt.
 */
@Tag("shapes")
@Tag("nightly")
@Timeout(value = 6, unit = TimeUnit.MINUTES)
class SeededHealthTest {
    /**
     * These have no fault, former controller addresses, a closed client port, a slow follower, a dropped inter-broker
     * listener, a closed inter-broker port, and a leader that lacks the client's listener.
     */
    private static final String USUAL_SEEDS = "10,11,15,18,19,22,41";

    /** A slow follower rejoins the ISR once in this time, and a user's loop would keep asking until then. */
    private static final Duration RETRY_TIME = RestartTrial.REPLICA_LAG_TIME.multipliedBy(2);

    private static final Path DIRECTORY = TestCluster.HOME.resolve("seeded-health");
    private static final Path RESULTS = Repository.ROOT.resolve("target/seeded-health.txt");

    /** What no read-only request reveals. The manual states each of these under "Cluster health". */
    private enum Limit {
        MESSAGE_SIZE,
        IDLE_SLOW_FOLLOWER,
        UNPROVABLE_ADDRESS;

        /** @param faults the faults of the brokers that hold the partition in which a write has failed */
        boolean explains(String failure, Set<ClusterFault> faults, ClusterPlan plan, TestCluster.Run answer) {
            return switch (this) {
                case MESSAGE_SIZE -> failure.contains("RecordTooLarge");
                case IDLE_SLOW_FOLLOWER -> faults.contains(ClusterFault.SLOW_FOLLOWER) && plan.recordsPerSecond() == 0;
                // The address leads to another broker, as it would with a proxy.
                case UNPROVABLE_ADDRESS ->
                    answer.out().contains("assumes that the brokers can reach each other")
                            && failure.contains("NotEnoughReplicas")
                            && faults.contains(ClusterFault.SHARED_INTER_BROKER_ADDRESS);
            };
        }
    }

    private static Path tlsSettings;

    private ClusterPlan plan;
    private SeededCluster cluster;
    private SoundCluster users;
    private final List<String> log = new ArrayList<>();

    @BeforeAll
    static void createCertificates() throws Exception {
        tlsSettings = NodeCertificates.create(Files.createDirectories(DIRECTORY));
    }

    static LongStream seeds() {
        String list = System.getenv().getOrDefault("KRAFT_LAB_HEALTH_SEEDS", USUAL_SEEDS);
        return Stream.of(list.split(","))
                .map(range -> range.split("-"))
                .flatMapToLong(
                        ends -> LongStream.rangeClosed(Long.parseLong(ends[0]), Long.parseLong(ends[ends.length - 1])));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void everyYesIsTrue(long seed) throws Exception {
        plan = ClusterPlan.of(seed);
        Path directory = Files.createDirectories(DIRECTORY.resolve("seed-" + seed));
        cluster = new SeededCluster(plan, directory, DIRECTORY);
        users = new SoundCluster(
                cluster.nodes.addresses(cluster.usersPort, cluster.brokers()),
                Optional.of(tlsSettings).filter(file -> plan.usesTls()));
        try {
            cluster.start();
            judgeHealth();
            judgeFirstApprovedRestart();
        } finally {
            cluster.delete();
            Files.createDirectories(RESULTS.getParent());
            Files.writeString(
                    RESULTS,
                    "Seed " + seed + ": " + plan + " " + log + "\n",
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        }
        Utils.delete(directory.toFile());
    }

    private void judgeHealth() throws Exception {
        if (plan.faults().isEmpty()) {
            users.requireNoProblem();
        }

        TestCluster.Run answer = ask(() -> users.health("--json"));
        log.add("health: " + answer.code());
        if (answer.code() == Cli.OK) {
            try (WriteProbe probe = new WriteProbe(users.clientProperties())) {
                var failures = probe.writeOnce(cluster.replicas.keySet()).entrySet().stream()
                        .map(failure -> failure.getKey() + ": " + failure.getValue());
                requireNone(failures.toList(), answer);
            }
        }
    }

    private void judgeFirstApprovedRestart() throws Exception {
        for (int node : plan.restartOrder()) {
            if (plan.faults().stream()
                    .anyMatch(each -> each.node() == node && each.fault().removesNode())) {
                continue;
            }

            TestCluster.Run answer = ask(() ->
                    plan.faults().isEmpty() ? users.askForRestart(node) : users.health("--json", "--restart=" + node));
            log.add("restart " + node + ": " + answer.code());
            if (plan.faults().isEmpty()) {
                assertEquals(plan.canSpare(node) ? Cli.OK : Cli.REFUSED, answer.code(), plan + "\n" + answer);
            }

            judgeKillNode(node, answer);
            if (answer.code() == Cli.OK) {
                stopAndJudge(node, answer);
                return;
            }
        }
    }

    /** If clients would lose the quorum or a leader, kill-node must refuse. In a sound cluster, it must not. */
    private void judgeKillNode(int node, TestCluster.Run health) throws Exception {
        String config =
                "--command-config=" + users.clientFile().map(Path::toString).orElse("");
        TestCluster.Run run = TestCluster.run(
                KillNode::run, "" + node, "--runtime=external", "--dry-run", "--json", "-b", users.bootstrap(), config);
        boolean wouldKill =
                run.code() == Cli.OK && run.event("forecast").get("refused").equals(false);
        log.add("kill-node " + node + ": " + (wouldKill ? "yes" : "no"));

        requireSameImpact(health, run);

        String reason = health.code() == Cli.REFUSED ? health.out() : "";
        boolean losesLeader = reason.contains("this client can't reach broker") && !reason.contains("no-leader");
        if (reason.contains("\"quorumHolds\":false") || losesLeader) {
            assertFalse(wouldKill, plan + "\n" + health + "\n" + run);
        } else if (plan.faults().isEmpty() && health.code() == Cli.OK) {
            assertTrue(wouldKill, plan + "\n" + run);
        }
    }

    /** A fault can change a cluster between the two commands, so only a sound one is compared. */
    private void requireSameImpact(TestCluster.Run health, TestCluster.Run kill) throws Exception {
        if (plan.faults().isEmpty()) {
            long stops = new Event(health.event("health"))
                    .object("restart").orElseThrow().objects("stops").stream()
                            .mapToLong(topic -> topic.whole("partitions"))
                            .sum();
            int faults =
                    new Event(kill.event("forecast")).objects("partitionFaults").size();
            assertEquals(stops, faults, plan + "\n" + health + "\n" + kill);
        }
    }

    private void stopAndJudge(int node, TestCluster.Run answer) throws Exception {
        if (plan.stopsCleanly()) {
            cluster.nodes.stop(node);
        } else {
            cluster.nodes.kill(node);
        }

        // A restart isn't to blame for a partition that has a broken replica, and none on this node.
        List<Integer> broken =
                plan.faults().stream().map(ClusterPlan.Injection::node).toList();
        Set<TopicPartition> partitions = new HashSet<>(cluster.replicas.keySet());
        partitions.removeIf(partition -> !cluster.replicas.get(partition).contains(node)
                && !Collections.disjoint(cluster.replicas.get(partition), broken));

        var trial = new RestartTrial(cluster.nodes, users, SeededCluster.SETUP_PORT, cluster.brokers());
        requireNone(trial.findFailures(partitions), answer);
    }

    private TestCluster.Run ask(Callable<TestCluster.Run> question) throws Exception {
        long endNanos = System.nanoTime() + (plan.has(ClusterFault.SLOW_FOLLOWER) ? RETRY_TIME.toNanos() : 0);
        TestCluster.Run answer;
        do {
            answer = question.call();
        } while (answer.code() != Cli.OK && System.nanoTime() - endNanos < 0);

        assertFalse(answer.code() == Cli.USAGE || answer.code() == Cli.FAILED, plan + "\n" + answer);
        return answer;
    }

    private void requireNone(List<String> failures, TestCluster.Run answer) {
        for (String failure : failures) {
            Set<ClusterFault> faults = cluster.replicas.entrySet().stream()
                    .filter(partition -> failure.startsWith(partition.getKey() + ":"))
                    .flatMap(partition -> plan.faults().stream()
                            .filter(each -> partition.getValue().contains(each.node())))
                    .map(ClusterPlan.Injection::fault)
                    .collect(Collectors.toSet());
            Optional<Limit> limit = Stream.of(Limit.values())
                    .filter(each -> each.explains(failure, faults, plan, answer))
                    .findFirst();

            String outcome = limit.map(known -> "the limit " + known).orElse("a false yes");
            if (!log.get(log.size() - 1).equals(outcome)) {
                log.add(outcome);
            }
            assertTrue(limit.isPresent(), "health said yes to " + plan + ", but " + failures + "\n" + answer);
        }
    }
}
