package scripts.lib.cluster.health;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;

/**
 * The facts about topics that the metadata lacks. A value is missing if its request failed or wasn't authorized.
 *
 * @param records the high watermark minus the first offset, which also counts transaction markers and compacted records
 * @param bytes the size of the leader's replica
 */
public record TopicDetails(Map<TopicPartition, Long> records, Map<TopicPartition, Long> bytes) {
    public static final TopicDetails UNKNOWN = new TopicDetails(Map.of(), Map.of());

    /**
     * Each request covers all topics, so only the number of brokers determines the number of requests.
     *
     * @param leaders the partitions to measure, each with the ID of its leader
     */
    public static TopicDetails fetch(Admin admin, Map<TopicPartition, Integer> leaders) throws InterruptedException {
        return new TopicDetails(countRecords(admin, leaders.keySet()), fetchSizes(admin, leaders));
    }

    private static Map<TopicPartition, Long> countRecords(Admin admin, Set<TopicPartition> partitions)
            throws InterruptedException {
        Map<TopicPartition, Long> starts = fetchOffsets(admin, partitions, OffsetSpec.earliest());
        Map<TopicPartition, Long> records = fetchOffsets(admin, starts.keySet(), OffsetSpec.latest());
        records.replaceAll((partition, end) -> end - starts.get(partition));
        return records;
    }

    private static Map<TopicPartition, Long> fetchOffsets(Admin admin, Set<TopicPartition> partitions, OffsetSpec spec)
            throws InterruptedException {
        var responses = admin.listOffsets(partitions.stream().collect(Collectors.toMap(key -> key, key -> spec)));

        Map<TopicPartition, Long> offsets = new HashMap<>();
        for (TopicPartition partition : partitions) {
            await(responses.partitionResult(partition)).ifPresent(found -> offsets.put(partition, found.offset()));
        }
        return offsets;
    }

    private static Map<TopicPartition, Long> fetchSizes(Admin admin, Map<TopicPartition, Integer> leaders)
            throws InterruptedException {
        var responses = admin.describeLogDirs(Set.copyOf(leaders.values())).descriptions();

        Map<TopicPartition, Long> bytes = new HashMap<>();
        for (var response : responses.entrySet()) {
            Map<String, LogDirDescription> logDirs = await(response.getValue()).orElse(Map.of());
            for (LogDirDescription logDir : logDirs.values()) {
                logDir.replicaInfos().forEach((partition, replica) -> {
                    if (response.getKey().equals(leaders.get(partition)) && !replica.isFuture()) {
                        bytes.put(partition, replica.size());
                    }
                });
            }
        }
        return bytes;
    }

    private static <T> Optional<T> await(KafkaFuture<T> response) throws InterruptedException {
        try {
            return Optional.of(response.get());
        } catch (ExecutionException failed) {
            return Optional.empty();
        }
    }
}
