package scripts;

import static org.junit.jupiter.api.Assertions.*;

import java.io.*;
import java.nio.file.*;
import java.util.*;
import java.util.stream.*;
import org.apache.kafka.common.record.internal.FileRecords;
import org.junit.jupiter.api.*;
import scripts.lib.checks.replicas.ReplicaCheck;
import scripts.lib.checks.replicas.ReplicaQuery;
import scripts.lib.checks.replicas.ReplicaVerdict;
import scripts.lib.checks.stored.ReplicaResultWriter;
import scripts.lib.cluster.embedded.NodeSpec;
import scripts.lib.core.cli.Cli;
import support.Golden;
import support.TestCluster;

/** Plants differences in a copy of a cluster's disks, and expects check-replicas to name each of them. */
@Tag("records")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CheckReplicasTest {
    private static final String TOPIC = "same";

    private Path copy;

    @BeforeAll
    void records() throws Exception {
        TestCluster.healthy();
        TestCluster.createTopic(TOPIC, "--partitions", "16", "--if-not-exists");
        String load = "--topic " + TOPIC + " --num-records 2000 --record-size 100 --throughput -1 --command-property"
                + " batch.size=300 acks=all";
        TestCluster.run(PerfTest::run, load.split(" ")).exits(0);

        // The check of all topics must also find transaction markers and a compacted topic, the transaction log.
        TestCluster.createTopic("same-transactions", "--partitions", "1", "--if-not-exists");
        String transactions = "--topic same-transactions --num-records 10 --record-size 100 --throughput -1"
                + " --transactional-id same --transaction-duration-ms 20";
        TestCluster.run(PerfTest::run, transactions.split(" ")).exits(0);
        TestCluster.awaitInSync();
    }

    @BeforeEach
    void copyTheDisks() throws Exception {
        copy = Files.createTempDirectory(TestCluster.HOME, "disks");
        Path data = Path.of(TestCluster.DATA);
        Files.copy(data.resolve("cluster.json"), copy.resolve("cluster.json"));
        for (int id : NodeSpec.IDS) {
            Path disk = Files.createDirectories(copy.resolve(NodeSpec.name(id) + "/data"));
            Path from = data.resolve(NodeSpec.name(id) + "/data");
            Files.copy(from.resolve("meta.properties"), disk.resolve("meta.properties"));
            for (int partition = 0; partition < 16; partition++) {
                copy(from.resolve(TOPIC + "-" + partition), disk.resolve(TOPIC + "-" + partition));
            }
        }
    }

    /** Leaves out the indexes. The check doesn't read them, and Kafka preallocates 10 MB for each. */
    private static void copy(Path from, Path to) throws IOException {
        Files.createDirectories(to);
        try (Stream<Path> files = Files.list(from)) {
            for (Path file : files.toList()) {
                if (!file.toString().endsWith("index")) {
                    Files.copy(file, to.resolve(file.getFileName()));
                }
            }
        }
    }

    private TestCluster.Run check(int code) throws Exception {
        TestCluster.Run run =
                TestCluster.run(CheckReplicas::run, "--topic", TOPIC, "--data-dir", copy.toString(), "--json");
        assertEquals(code, run.code(), run.toString());
        Golden.compare("check-replicas", run);
        return run;
    }

    private Path log(int node, int partition) {
        return copy.resolve(NodeSpec.name(node) + "/data/" + TOPIC + "-" + partition + "/00000000000000000000.log");
    }

    @Test
    void replicasThatAreTheSamePass() throws Exception {
        Map<String, Object> verdict = check(0).events().get(0);
        assertEquals(
                List.of("pass", 48, 48), List.of(verdict.get("verdict"), verdict.get("replicas"), verdict.get("same")));
        // Without --topic, the check also reads the internal topics.
        TestCluster.Run all = TestCluster.run(CheckReplicas::run, "--data-dir", TestCluster.DATA, "--json");
        assertEquals(List.of(), TestCluster.ofType(all.exits(0).events(), "replica-difference"));
        assertTrue((int) all.events().get(0).get("replicas") > 48, all.toString());
    }

    @Test
    void withoutTheDisksTheReplicasAreFetched() throws Exception {
        Path nowhere = Files.createDirectory(copy.resolve("none"));
        TestCluster.Run run =
                TestCluster.run(CheckReplicas::run, "--topic", TOPIC, "--data-dir", nowhere.toString(), "--json");
        assertEquals(0, run.code(), run.toString());
        assertTrue(run.err().contains("fetched from its broker"), run.err());
        Map<String, Object> verdict = run.events().get(0);
        assertEquals(List.of("pass", 48), List.of(verdict.get("verdict"), verdict.get("same")));
        assertTrue(((Number) verdict.get("bytes")).longValue() > 3 * 2000 * 100, verdict.toString());
    }

    /** The cluster names the topic, which is gone when its replicas are looked for. */
    @Test
    void aTopicThatIsDeletedMeanwhileHasNoMissingReplica() throws Exception {
        TestCluster.createTopic("deleted", "--partitions", "1");
        StringWriter out = new StringWriter();
        CheckReplicas script = new CheckReplicas();
        script.common.configure(
                script, TestCluster.quiet(), event -> {}, List.of("--json", "-b", Cli.Common.LAB_NODES));
        script.common.out = new PrintWriter(out);
        ReplicaCheck check =
                new ReplicaCheck(script.common, script.common, List.of("deleted"), Path.of(TestCluster.DATA)) {
                    @Override
                    protected List<ReplicaQuery.Partition> partitions() throws Exception {
                        List<ReplicaQuery.Partition> found = super.partitions();
                        TestCluster.deleteTopics(List.of("deleted"));
                        TestCluster.await(
                                "the deletion",
                                () -> NodeSpec.IDS.stream()
                                        .noneMatch(id -> Files.exists(
                                                Path.of(TestCluster.DATA, NodeSpec.name(id), "data", "deleted-0"))));
                        return found;
                    }
                };
        ReplicaVerdict verdict = check.compareAll();
        ReplicaResultWriter.emit(verdict, script.common);
        assertEquals(List.of(), verdict.findings());
        Golden.compare("check-replicas", verdict.exitCode(), out.toString());
    }

    /** Where the third batch of a log begins, where it ends, and what its first offset is. */
    record Third(int from, int to, long offset) {
        static Third of(Path log) throws IOException {
            try (FileRecords records = FileRecords.open(log.toFile(), false)) {
                var batches = records.batches().iterator();
                batches.next();
                batches.next();
                var third = batches.next();
                return new Third(third.position(), third.position() + third.sizeInBytes(), third.baseOffset());
            }
        }
    }

    interface Damage {
        void to(byte[] log, Third third, ByteArrayOutputStream damaged) throws IOException;
    }

    private void assertFound(String kind, long later, Damage damage) throws Exception {
        Path log = log(2, 7);
        Third third = Third.of(log);
        ByteArrayOutputStream damaged = new ByteArrayOutputStream();
        damage.to(Files.readAllBytes(log), third, damaged);
        Files.write(log, damaged.toByteArray());
        List<Map<String, Object>> found = TestCluster.ofType(check(13).events(), "replica-difference");
        assertEquals(1, found.size(), found.toString());
        Map<String, Object> difference = found.get(0);
        assertEquals(
                List.of(TOPIC + "-7", 2, kind),
                List.of(difference.get("partition"), difference.get("node"), difference.get("kind")));
        assertTrue(difference.get("place").toString().startsWith(log + ", byte "), difference.toString());
        assertEquals(third.offset, ((Number) difference.get("offset")).longValue() - later, difference.toString());
    }

    @Test
    void aFlippedByteIsFound() throws Exception {
        assertFound("corrupt", 0, (log, third, damaged) -> {
            log[third.to - 3] ^= 1;
            damaged.write(log);
        });
    }

    @Test
    void aMissingBatchIsFound() throws Exception {
        assertFound("hole", 0, (log, third, damaged) -> {
            damaged.write(log, 0, third.from);
            damaged.write(log, third.to, log.length - third.to);
        });
    }

    @Test
    void aBatchTooManyIsFound() throws Exception {
        long next = 0;
        try (FileRecords records = FileRecords.open(log(2, 7).toFile(), false)) {
            var batches = records.batches().iterator();
            batches.next();
            batches.next();
            next = batches.next().nextOffset() - Third.of(log(2, 7)).offset;
        }
        assertFound("extra", next, (log, third, damaged) -> {
            damaged.write(log, 0, third.to);
            damaged.write(log, third.from, log.length - third.from);
        });
    }

    /** The checksum does not cover the leader's epoch, in which logs part after an unclean election. */
    @Test
    void anotherEpochIsFound() throws Exception {
        assertFound("different", 0, (log, third, damaged) -> {
            log[third.from + 15] ^= 64;
            damaged.write(log);
        });
    }

    @Test
    void aTornTailIsFound() throws Exception {
        assertFound("short", 0, (log, third, damaged) -> damaged.write(log, 0, third.to - 5));
    }

    @Test
    void aMissingReplicaIsFound() throws Exception {
        Path folder = log(3, 4).getParent();
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file : files.toList()) Files.delete(file);
        }
        Files.delete(folder);
        Map<String, Object> difference = check(13).events().get(0);
        assertEquals(List.of("missing", 3), List.of(difference.get("kind"), difference.get("node")));
    }
}
