package scripts.lib.experiments.lab;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.checks.delivery.LoadLedger;
import scripts.lib.core.util.Await;

/**
 * Waits until the followers have copied the load test's records. The load test uses acks=1, so an immediate fault could
 * lose its last records, and the run would fail regardless of the client that is being tested.
 */
final class LoadReplication {
    private static final int REQUEST_TIMEOUT_MS = 2_000;

    private LoadReplication() {}

    /** Returns false if a high watermark is still below the ledger's end offset when the timeout expires. */
    static boolean await(Admin admin, Path ledger, Duration timeout) throws IOException, InterruptedException {
        Map<TopicPartition, Long> ends = LoadLedger.endOffsets(ledger.toFile());
        return Await.within(timeout, () -> isReplicated(admin, ends));
    }

    private static boolean isReplicated(Admin admin, Map<TopicPartition, Long> ends) throws InterruptedException {
        Map<TopicPartition, OffsetSpec> latest = new HashMap<>();
        ends.keySet().forEach(partition -> latest.put(partition, OffsetSpec.latest()));

        try {
            var highWatermarks = admin.listOffsets(latest, new ListOffsetsOptions().timeoutMs(REQUEST_TIMEOUT_MS))
                    .all()
                    .get();
            return ends.entrySet().stream()
                    .allMatch(end -> highWatermarks.get(end.getKey()).offset() >= end.getValue());
        } catch (ExecutionException e) {
            // A partition may be between two leaders.
            return false;
        }
    }
}
