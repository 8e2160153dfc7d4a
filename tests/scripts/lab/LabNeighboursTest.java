package scripts.lab;

import static org.junit.jupiter.api.Assertions.*;

import java.nio.file.*;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.TimeUnit;
import java.util.stream.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import scripts.Cluster;
import scripts.Lab;
import scripts.lib.cluster.embedded.OursTest;
import scripts.lib.experiments.scenario.LabScenario;
import support.AvoidsDefaultPorts;
import support.OddCluster;
import support.OwnCluster;
import support.TestCluster;
import support.TestOrder;

/**
 * Runs lab after lab in one home, some of them ended by Ctrl-C or SIGKILL at a random moment, beside what belongs to
 * others: a cluster, a process that looks like a node but sees other files, and a folder in the home.
 */
@Tag("soak") // Runs twenty labs in a row.
@Tag("lab")
@AvoidsDefaultPorts
@Order(TestOrder.BEFORE_SHARED_CLUSTER)
class LabNeighboursTest {
    private static final Set<Integer> CTRL_C = Set.of(3, 7, 12, 16);
    private static final Set<Integer> SIGKILL = Set.of(5, 14);
    private static final int LATEST_MS = 60_000;

    /** What a lab says when its cluster lost what it had acknowledged; only this scenario may. */
    private static final String LOSING = "power-cut-all";

    private final Random random = new Random(Long.getLong("seed", System.nanoTime() & 0xffff));
    private final List<String> wrong = new ArrayList<>();
    private int run;

    @Test
    @Timeout(value = 2, unit = TimeUnit.HOURS)
    void labsLeaveNothingAndTouchNobody(@TempDir Path folder) throws Exception {
        Path home = Files.createDirectories(folder.resolve("home"));
        Path notes = Files.writeString(
                Files.createDirectories(home.resolve("cluster/notes")).resolve("a.txt"), "mine");
        Path node = home.resolve("cluster/kafka01");
        String hidden = "mount -t tmpfs theirs " + folder + " && mkdir -p " + node;
        try (OddCluster prod = OddCluster.dedicated(Files.createDirectories(folder.resolve("prod")), 1, 1)) {
            write(prod);
            Process container = OursTest.likeNode(home.resolve("cluster"), hidden);
            try {
                for (String scenario : scenarios()) {
                    runLab(scenario, home);
                    String at = run + " " + scenario;
                    check(at, container.isAlive(), "a container's node was ended");
                    check(at, Files.readString(notes).equals("mine"), "a folder was touched");
                    check(at, count(prod) == 100, "prod has " + count(prod) + " records");
                }
                endAll(home, container.toHandle());
            } finally {
                container.destroyForcibly().waitFor();
            }
        }
        assertEquals(List.of(), wrong, String.join("\n", wrong));
    }

    private void check(String run, boolean holds, String otherwise) {
        if (!holds) {
            wrong.add(run + ": " + otherwise);
            System.out.println("WRONG " + run + ": " + otherwise);
        }
    }

    /**
     * Returns the scenarios, and the classic one in between, as often as makes twenty. rolling-upgrade is not among
     * them: it begins with an older Kafka, which a lane cannot fetch.
     */
    private static List<String> scenarios() {
        List<String> all = new ArrayList<>(LabScenario.BUILT_IN);
        all.remove("rolling-upgrade");

        // The known failures come last, and KnownFailuresTest runs them.
        all.subList(all.indexOf("last-replica-standing"), all.size()).clear();
        for (int i = 1; all.size() < 20; i += 3) all.add(i, "classic");
        return all;
    }

    private void runLab(String scenario, Path home) throws Exception {
        run++;
        String data = home.resolve("cluster").toString();
        boolean needsRacks = scenario.equals("power-cut-rack");
        if (needsRacks) {
            cluster(
                    "up",
                    "--fresh",
                    "--port-base=" + OwnCluster.findFreePortBase(),
                    "--brokers=4",
                    "--controllers=1",
                    "--racks=a,b",
                    "--timeouts=fast",
                    "--data-dir=" + data);
        }
        Path out = home.resolve("run" + run);
        TestCluster.Child lab = TestCluster.child(
                Lab.class,
                "--scenario=" + scenario,
                "--timeouts=fast",
                "--records=5000",
                "--out=" + out,
                "--data-dir=" + data);
        String end = "whole";
        int expected = scenario.equals(LOSING) ? 13 : 0;
        int moment = random.nextInt(LATEST_MS);
        if (SIGKILL.contains(run) && !lab.process().waitFor(moment, TimeUnit.MILLISECONDS)) {
            end = "SIGKILL after " + moment + " ms";
            expected = 137;
            lab.process().destroyForcibly();
        } else if (CTRL_C.contains(run) && !lab.process().waitFor(moment, TimeUnit.MILLISECONDS)) {
            end = "Ctrl-C after " + moment + " ms";
            expected = 130;
            lab.interrupt();
        }
        int code = lab.awaitExit(Duration.ofMinutes(6));
        System.out.printf("%d %s: %s, exit %d%n", run, scenario, end, code);
        check(run + " " + scenario, code == expected, "exit " + code + ": " + lab.text());
        if (needsRacks) cluster("delete", "--force", "--data-dir=" + data);
    }

    private void cluster(String... args) {
        TestCluster.Run done = TestCluster.run(Cluster::run, args);
        check(run + " cluster " + args[0], done.code() == 0, done.toString());
    }

    private void endAll(Path home, ProcessHandle container) throws Exception {
        Path data = home.resolve("cluster");
        TestCluster.cluster(data, "down");
        check(
                "the end",
                TestCluster.processesOf(data).equals(List.of(container)),
                "nodes are left, or the container's is gone");
        try (Stream<Path> files = Files.walk(data)) {
            long mb = files.filter(Files::isRegularFile)
                            .mapToLong(f -> f.toFile().length())
                            .sum()
                    / 1_000_000;
            check("the end", mb < 100, mb + " MB are left in the home");
        }
    }

    private static void write(OddCluster prod) throws Exception {
        Map<String, Object> client = Map.of("bootstrap.servers", prod.address("broker101"));
        try (Admin admin = Admin.create(client);
                Producer<String, String> producer =
                        new KafkaProducer<>(client, new StringSerializer(), new StringSerializer())) {
            admin.createTopics(List.of(new NewTopic("critical_data", 1, (short) 1)))
                    .all()
                    .get();
            for (int i = 0; i < 100; i++) producer.send(new ProducerRecord<>("critical_data", "order " + i));
        }
    }

    private static long count(OddCluster prod) throws Exception {
        TopicPartition partition = new TopicPartition("critical_data", 0);
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", prod.address("broker101")))) {
            return admin.listOffsets(Map.of(partition, OffsetSpec.latest()))
                    .partitionResult(partition)
                    .get()
                    .offset();
        }
    }
}
