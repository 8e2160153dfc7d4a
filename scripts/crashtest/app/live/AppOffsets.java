package scripts.crashtest.app.live;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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
    private final List<String> inputTopics;
    private final Map<String, Map<TopicPartition, Long>> byGroup = new ConcurrentHashMap<>();

    AppOffsets(Admin admin, AppTraffic traffic, List<String> inputTopics) {
        this.inputTopics = inputTopics;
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
                response.forEach((partition, offset) -> {
                    if (offset != null) {
                        offsets.put(partition, offset.offset());
                    }
                });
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

    /**
     * Returns the offset that all of an input topic's groups have reached. The result is empty for a further input
     * topic that no group commits.
     */
    Optional<Long> ofInput(TopicPartition partition) {
        return traffic.groupsByInputTopic.getOrDefault(partition.topic(), Set.of()).stream()
                .map(group -> get(group, partition))
                .min(Comparator.naturalOrder())
                .or(() -> inputTopics.indexOf(partition.topic()) == 0 ? Optional.of(0L) : Optional.empty());
    }

    boolean hasCommit(String group, TopicPartition partition) {
        return byGroup.getOrDefault(group, Map.of()).containsKey(partition);
    }

    /** Returns true if each of an input topic's groups has committed an offset for the partition. */
    boolean hasInputCommit(TopicPartition partition) {
        Set<String> groups = traffic.groupsByInputTopic.getOrDefault(partition.topic(), Set.of());
        return !groups.isEmpty() && groups.stream().allMatch(group -> hasCommit(group, partition));
    }
}
