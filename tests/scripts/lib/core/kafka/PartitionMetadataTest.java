package scripts.lib.core.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.junit.jupiter.api.Test;
import scripts.lib.core.kafka.ImpactModel.LinkFaults;

/** Tests how the metadata of a partition with the replicas 2, 0 and 1 is interpreted. */
class PartitionMetadataTest {
    private static List<Node> nodes(Integer... ids) {
        return Stream.of(ids).map(id -> new Node(id, "localhost", 1)).toList();
    }

    private static PartitionReplicas partition(Node leader, List<Node> isr, List<Node> elr) {
        return PartitionReplicas.of("t", new TopicPartitionInfo(0, leader, nodes(2, 0, 1), isr, elr, List.of()));
    }

    private static PartitionReplicas ledByFirst(List<Node> isr) {
        return partition(isr.get(0), isr, nodes());
    }

    @Test
    void sortsTheIsrButKeepsTheOrderOfTheAssignment() {
        PartitionReplicas partition = ledByFirst(nodes(1, 2, 0));

        assertEquals(List.of(0, 1, 2), partition.isr());
        assertEquals(List.of(2, 0, 1), partition.replicas());
    }

    @Test
    void theElrCountsOnlyIfTheIsrIsEmpty() {
        assertEquals(List.of(1, 2), partition(null, nodes(), nodes(2, 1)).eligibleLeaders());
        assertEquals(List.of(0), partition(null, nodes(0), nodes(2, 1)).eligibleLeaders());
    }

    @Test
    void aFullIsrIncludesTheReplicasThatAreBeingAdded() {
        assertTrue(ledByFirst(nodes(0, 1, 2)).hasFullIsr());
        assertFalse(
                ledByFirst(nodes(0, 1)).withReassignment(List.of(2), List.of()).hasFullIsr());
    }

    /** Before Kafka 4.0, the last replica stays in the ISR after it has been fenced. */
    @Test
    void aPartitionIsOnlineIfItHasANamedLeaderOrSeveralInSyncReplicas() {
        assertOnline(true, ledByFirst(nodes(0)));
        assertOnline(true, partition(null, nodes(0, 1), nodes()));
        assertOnline(false, partition(null, nodes(0), nodes()));
        assertOnline(false, partition(Node.noNode(), nodes(0), nodes()));
    }

    private static void assertOnline(boolean expected, PartitionReplicas partition) {
        var cluster = new ImpactModel(Set.of(9), Set.of(9), 9, Set.of(), Set.of(), LinkFaults.NONE);

        assertEquals(expected, partition.isOnline());
        assertEquals(expected, partition.stateIn(cluster) != PartitionState.NO_LEADER);
    }
}
