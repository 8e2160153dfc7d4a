package scripts.lib.checks.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static scripts.lib.checks.log.PlantedPartition.PARTITION;

import java.util.Set;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the snapshot that separates the records of a run from older records. */
class EndOffsetsTest {
    @RegisterExtension
    final PlantedPartition cluster = new PlantedPartition();

    @Test
    void newRecordsStartAtTheEndOfTheSameTopic() throws Exception {
        EndOffsets empty = EndOffsets.fetch(cluster.common);
        cluster.append("a", "b");
        EndOffsets filled = EndOffsets.fetch(cluster.common);

        assertEquals(2, filled.firstNewOffset(PARTITION));
        assertFalse(filled.isUnknown(PARTITION));
        assertEquals(cluster.topicId.toString(), filled.requiredTopicId("orders"));
        assertNull(empty.requiredTopicId("orders"));
        assertEquals(Set.of("orders"), filled.topicsGrownSince(empty));
        assertEquals(Set.of(), filled.topicsGrownSince(filled));
    }

    @Test
    void anyRecordOfAnUnavailablePartitionMayBeNew() throws Exception {
        cluster.append("a");
        cluster.admin.failures.put("listOffsets", new TimeoutException());

        EndOffsets offsets = EndOffsets.fetch(cluster.common);

        assertTrue(offsets.isUnknown(PARTITION));
        assertEquals(0, offsets.firstNewOffset(PARTITION));
    }
}
