package scripts.lib.checks.replicas;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static scripts.lib.checks.log.PlantedPartition.batch;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.lib.checks.log.PlantedPartition;
import scripts.lib.checks.stored.ReplicaResultWriter;
import scripts.lib.core.cli.Cli;

/** Runs the whole check on replicas with known differences, both on disk and on mock brokers. */
class ReplicaCheckTest {
    @RegisterExtension
    final PlantedPartition cluster = new PlantedPartition();

    @TempDir
    Path directory;

    private ReplicaVerdict verdict;

    @BeforeEach
    void fillLog() {
        cluster.append("a", "b", "c");
    }

    private Path segment(int node, int offset) {
        return directory.resolve(String.format(Locale.ROOT, "kafka%02d/data/orders-0/%020d.log", node, offset));
    }

    /** Saves each batch in a segment of its own. The check then prefers these files to the brokers. */
    private void saveToDisks(String clusterId) throws IOException {
        for (int node = 1; node <= 3; node++) {
            Path partition = Files.createDirectories(segment(node, 0).getParent());
            Files.writeString(partition.resolveSibling("meta.properties"), "cluster.id=" + clusterId);
            Files.createFile(partition.resolve("00000000000000000000.index"));

            List<MemoryRecords> batches = cluster.replica(node).batches;
            for (int offset = 0; offset < batches.size(); offset++) {
                Files.write(
                        segment(node, offset), Utils.toArray(batches.get(offset).buffer()));
            }
        }
    }

    private String check(String... topics) throws Exception {
        verdict = new ReplicaCheck(cluster.common, cluster.common, List.of(topics), directory).compareAll();
        ReplicaResultWriter.emit(verdict, cluster.common);
        return verdict.verdict()
                + verdict.findings().stream()
                        .map(finding -> ": node " + finding.node() + " " + finding.kind() + " at " + finding.offset())
                        .collect(Collectors.joining());
    }

    private void assertOnBrokersAndDisks(String expected) throws Exception {
        assertEquals(expected, check());
        saveToDisks(PlantedPartition.CLUSTER_ID);
        assertEquals(expected, check("orders"));
    }

    @Test
    void equalReplicasPassAfterAllTheirBytesWereRead() throws Exception {
        assertOnBrokersAndDisks("pass");

        long bytes = 9L * batch(0, "a").sizeInBytes();
        assertEquals(
                List.of(bytes, bytes),
                cluster.events.stream().map(event -> event.get("bytes")).toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"delete", "compact"})
    void theFollowersOutvoteADamagedLeader(String policy) throws Exception {
        cluster.cleanupPolicy = policy;
        cluster.replica(1).batches.set(1, batch(1, "x"));

        assertOnBrokersAndDisks("fail: node 1 different at 1");
        assertEquals("different", cluster.events.get(0).get("kind"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"delete", "compact"})
    void theLeaderWinsATie(String policy) throws Exception {
        cluster.cleanupPolicy = policy;
        cluster.isr = List.of(1, 2);
        cluster.leader = cluster.replica(2).node;
        cluster.replica(1).batches.set(1, batch(1, "x"));

        assertEquals("fail: node 1 different at 1", check());
    }

    @ParameterizedTest
    @ValueSource(strings = {"delete", "compact"})
    void ignoresOffsetsThatHaveExpiredOrAreNotCommitted(String policy) throws Exception {
        cluster.cleanupPolicy = policy;
        cluster.startOffset = 1;
        cluster.replica(2).batches.set(0, batch(0, "expired"));
        cluster.replica(1).batches.add(batch(3, "uncommitted"));
        assertEquals("pass", check());

        saveToDisks(PlantedPartition.CLUSTER_ID);
        Files.delete(segment(3, 0));
        assertEquals("pass", check());
    }

    @ParameterizedTest
    @CsvSource({"delete, fail: node 2 hole at 1", "compact, pass"})
    void onlyCompactionMayRemoveAnOverwrittenRecord(String policy, String expected) throws Exception {
        cluster.cleanupPolicy = policy;
        cluster.append("b");
        saveToDisks(PlantedPartition.CLUSTER_ID);
        Files.delete(segment(2, 1));

        assertEquals(expected, check());
    }

    @Test
    void aRepeatedBatchFails() throws Exception {
        cluster.replica(2).batches.set(1, batch(0, "a"));

        assertOnBrokersAndDisks("fail: node 2 extra at 1");
    }

    @Test
    void aShortReplicaFailsAndTheFindingSaysWhereItEnds() throws Exception {
        cluster.replica(3).batches.remove(2);

        assertOnBrokersAndDisks("fail: node 3 short at 2");
        assertEquals(
                "node 3 at localhost:" + cluster.replica(3).node.port() + ", offset 2",
                cluster.events.get(0).get("place"));
        assertEquals(
                segment(3, 1) + ", byte " + batch(1, "b").sizeInBytes(),
                verdict.findings().get(0).place());
    }

    @Test
    void aCorruptMajorityDoesNotOutvoteASoundReplica() throws Exception {
        MemoryRecords corrupt = batch(1, "b");
        corrupt.buffer().put(corrupt.sizeInBytes() - 2, (byte) 'x');
        cluster.replica(1).batches.set(1, corrupt);
        cluster.replica(2).batches.set(1, corrupt);

        assertOnBrokersAndDisks("fail: node 1 corrupt at 1: node 2 corrupt at 1");
    }

    @Test
    void aMissingDirectoryFails() throws Exception {
        saveToDisks(PlantedPartition.CLUSTER_ID);
        Utils.delete(segment(2, 0).getParent().toFile());

        assertEquals("fail: node 2 missing at 0", check());
    }

    @Test
    void ignoresTheDisksOfAnotherCluster() throws Exception {
        saveToDisks("other");
        Files.delete(segment(2, 1));

        assertEquals("pass", check());
    }

    @Test
    void givesNoVerdictIfASegmentCanNeverBeOpened() throws Exception {
        saveToDisks(PlantedPartition.CLUSTER_ID);
        Files.delete(segment(2, 1));
        Files.createSymbolicLink(segment(2, 1), directory.resolve("deleted"));

        assertThrows(NoSuchFileException.class, this::check);
    }

    @ParameterizedTest
    @CsvSource({"OFFSET_NOT_AVAILABLE, pass", "NOT_LEADER_OR_FOLLOWER, incomplete: node 2 unreachable at 0"})
    void aFailedFetchIsNotDamage(Errors error, String expected) throws Exception {
        cluster.replica(2).errors.add(error);

        assertEquals(expected, check());
    }

    @Test
    void aReplicaThatLeavesTheIsrDuringTheCheckIsNotDamaged() throws Exception {
        cluster.replica(3).batches.remove(2);
        cluster.admin.after.put("describeTopics", () -> cluster.isr = List.of(1, 2));

        assertEquals("incomplete: node 3 catching-up at 2", check());
    }

    @Test
    void aTopicThatIsRecreatedOrDeletedDuringTheCheckIsNotDamaged() throws Exception {
        cluster.replica(3).batches.clear();
        cluster.admin.after.put("describeTopics", () -> cluster.topicId = Uuid.randomUuid());
        assertEquals("incomplete", check());

        Exception deleted = new UnknownTopicOrPartitionException();
        cluster.admin.after.put("describeTopics", () -> cluster.admin.failures.put("describeTopics", deleted));
        assertEquals("incomplete", check());
    }

    @Test
    void aPartitionWithoutALeaderIsIncomplete() throws Exception {
        cluster.leader = Node.noNode();
        assertTrue(check().startsWith("incomplete: node 1 unreachable"));

        saveToDisks(PlantedPartition.CLUSTER_ID);
        assertEquals("incomplete", check());
    }

    @Test
    void anEmptyPartitionPasses() throws Exception {
        cluster.highWatermark = 0;

        assertOnBrokersAndDisks("pass");
    }

    @Test
    void rejectsAMisspelledTopic() {
        assertTrue(
                assertThrows(Cli.Exit.class, () -> check("odrers")).getMessage().contains("no topic named odrers"));
    }
}
