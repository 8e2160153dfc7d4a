package scripts.lib.experiments.app;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;
import org.apache.kafka.common.TopicPartition;

/**
 * The committed offsets of the application's groups. They come from the coordinators instead of the proxies, which miss
 * the outcome of a commit whose response is lost. This class is thread-safe.
 */
final class AppOffsets {
    private static final int REQUEST_TIMEOUT_MS = 1_000;

    private final Admin admin;
    private final AppTraffic traffic;
    private final Map<String, Map<TopicPartition, Long>> byGroup = new ConcurrentHashMap<>();

    AppOffsets(Admin admin, AppTraffic traffic) {
        this.admin = admin;
        this.traffic = traffic;
    }

    synchronized void refresh() throws InterruptedException {
        var options = new ListConsumerGroupOffsetsOptions().timeoutMs(REQUEST_TIMEOUT_MS);
        for (String group : traffic.partitionsByGroup.keySet()) {
            try {
                var response = admin.listConsumerGroupOffsets(group, options)
                        .partitionsToOffsetAndMetadata()
                        .get();
                Map<TopicPartition, Long> offsets = new HashMap<>();
                response.forEach((partition, offset) -> offsets.put(partition, offset == null ? 0 : offset.offset()));
                byGroup.put(group, offsets);
            } catch (ExecutionException e) {
                // While a coordinator is down, the previous offsets remain valid.
            }
        }
    }

    /** Returns 0 if the group hasn't committed an offset for the partition. */
    long get(String group, TopicPartition partition) {
        return byGroup.getOrDefault(group, Map.of()).getOrDefault(partition, 0L);
    }

    /** Returns the offset that every group that reads the input has reached. */
    long ofInput(TopicPartition partition) {
        return traffic.inputGroups.stream()
                .mapToLong(group -> get(group, partition))
                .min()
                .orElse(0);
    }
}
