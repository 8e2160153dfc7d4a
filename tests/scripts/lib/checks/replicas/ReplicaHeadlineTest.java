package scripts.lib.checks.replicas;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Set;
import org.apache.kafka.common.Node;
import org.junit.jupiter.api.Test;

/** Tests what check-replicas shows on a terminal. */
class ReplicaHeadlineTest {
    private static final int WIDTH = 79;

    @Test
    void verdictComesAfterTheDifferences() {
        List<Node> nodes = List.of(new Node(1, "localhost", 1), new Node(2, "localhost", 2));
        ReplicaQuery.Partition partition =
                new ReplicaQuery.Partition(new ReplicaComparison.Task("t-0", 10, 1, Set.of(1, 2)), null, nodes, false);
        ReplicaVerdict verdict = new ReplicaVerdict();

        verdict.add(partition, List.of(), 0);
        assertEquals(
                "PASS: all 2 replicas matched up to the high watermark (1 partition).",
                verdict.shortForm().text(WIDTH));

        verdict.add(partition, List.of(new ReplicaFinding("t-1", 2, ReplicaFinding.Kind.HOLE, 7, "0.log")), 0);
        List<String> lines = verdict.shortForm().text(WIDTH).lines().toList();
        assertEquals("The replica of t-1 on node 2 has a gap that starts at offset 7 (0.log).", lines.get(0));
        assertEquals(
                "FAIL: 3 of 4 replicas matched up to the high watermark (2 partitions).", lines.get(lines.size() - 1));
    }

    @Test
    void listsDamagedReplicasFirst() {
        List<Node> nodes = List.of(new Node(1, "localhost", 1), new Node(2, "localhost", 2));
        ReplicaQuery.Partition partition =
                new ReplicaQuery.Partition(new ReplicaComparison.Task("t-0", 10, 1, Set.of(1, 2)), null, nodes, false);
        ReplicaVerdict verdict = new ReplicaVerdict();
        for (int i = 0; i < 6; i++) {
            verdict.add(partition, List.of(new ReplicaFinding("t-" + i, 2, ReplicaFinding.Kind.UNREACHABLE, 0, "")), 0);
        }
        verdict.add(partition, List.of(new ReplicaFinding("t-9", 2, ReplicaFinding.Kind.HOLE, 7, "0.log")), 0);

        assertEquals(
                "The replica of t-9 on node 2 has a gap that starts at offset 7 (0.log).",
                verdict.shortForm().text(WIDTH).lines().toList().get(0));
    }
}
