package scripts.lib.checks.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static scripts.lib.checks.log.PlantedPartition.PARTITION;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import scripts.lib.checks.verdict.Result;
import support.TestCluster;

/** Tests which responses prove that a log ends before an acknowledged offset, which makes that record lost. */
class LogEndEvidenceTest {
    @RegisterExtension
    final PlantedPartition cluster = new PlantedPartition();

    private final Admin admin = cluster.admin.client();
    private final LogEnds ends = new LogEnds(admin, new TopicQuery(admin, "orders"), cluster.common.clients());
    private final long lastProgressNanos =
            System.nanoTime() - Duration.ofMinutes(1).toNanos();

    /** Returns the explanation for a read that has stalled at the position, although it had to reach offset 5. */
    private String explainStallAt(long position) throws Exception {
        KeyCollector check = new KeyCollector();
        check.reached(0, position);
        ends.lookOnce(Set.of(PARTITION), lastProgressNanos);
        ends.judge(check, Map.of(PARTITION, 5L));
        return String.join("; ", check.incomplete);
    }

    private void assertUnproved(String reason) throws Exception {
        assertEquals("partition 0 was read only up to offset 0 instead of 5, and " + reason, explainStallAt(0));
    }

    private Map<TopicPartition, Long> logEnds() throws Exception {
        return ends.ofHealthyPartitions(Set.of(PARTITION));
    }

    @Test
    void healthyReplicasProveWhereTheLogEnds() throws Exception {
        assertEquals(Map.of(PARTITION, 0L), logEnds());
        assertEquals("partition 0 was truncated during the check and now ends at offset 0", explainStallAt(0));
        assertEquals(
                "partition 0 was truncated during the check and now ends at offset 0 instead of 2", explainStallAt(2));
    }

    @Test
    void aCheckCanAcceptAnEndOnlyIfNoRecordThatItReadIsGone() {
        KeyCollector check = new KeyCollector() {
            @Override
            public void ended(int partition) {}
        };
        check.reached(0, 2);

        check.endsAt(0, 2);
        assertEquals(Result.PASS, check.result());

        check.endsAt(0, 1);
        assertEquals(Result.INCOMPLETE, check.result());
    }

    @Test
    void theLongestReplicaDeterminesTheEnd() throws Exception {
        cluster.append("a");
        cluster.replica(2).batches.add(PlantedPartition.batch(1, "b"));

        assertEquals(Map.of(PARTITION, 2L), logEnds());
    }

    @Test
    void aReplicaOutsideTheIsrMayStillHaveTheRecord() throws Exception {
        cluster.isr = List.of(1, 2);

        assertEquals(Map.of(), logEnds());
        assertUnproved("only 2 of 3 replicas are in sync");
    }

    @Test
    void aStoppedReplicaInTheIsrMayStillHaveTheRecord() throws Exception {
        cluster.replica(3).close();

        assertEquals(Map.of(), logEnds());
        assertUnproved("only 2 of 3 replicas are in sync");
    }

    @Test
    void aReplicaThatReturnsAnErrorMayStillHaveTheRecord() throws Exception {
        cluster.replica(3).errors.add(Errors.KAFKA_STORAGE_ERROR);

        assertEquals(Map.of(), logEnds());
    }

    @Test
    void theIsrIsNotTrustedWithoutAQuorum() throws Exception {
        cluster.admin.failures.put("describeMetadataQuorum", new TimeoutException());

        assertEquals(Map.of(), logEnds());
        assertUnproved("its leader and in-sync replicas are unknown");
    }

    @Test
    void aHighWatermarkThatMovesDuringTheStallIsNotTheEnd() throws Exception {
        ends.lookOnce(Set.of(PARTITION), lastProgressNanos);
        cluster.append("a");

        assertUnproved("its high watermark is still moving");
    }

    @Test
    void aLookDirectlyAfterProgressDoesNotCount() throws Exception {
        KeyCollector check = new KeyCollector();

        // A time in the future remains recent even if this test runs slowly.
        ends.lookOnce(Set.of(PARTITION), System.nanoTime() + TestCluster.PATIENCE.toNanos());
        ends.judge(check, Map.of(PARTITION, 5L));

        assertTrue(check.incomplete.toString().contains("are unknown"), check.incomplete.toString());
    }
}
