package support;

import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import scripts.lib.core.kafka.MinIsrCap;
import scripts.lib.steps.watchisr.Recovery;
import scripts.lib.steps.watchisr.Snapshot;
import scripts.lib.steps.watchisr.WatchedTopics;

/** Builds the snapshot of a cluster whose node 3 is dead. vault-0 is offline, and half-1 is under min ISR. */
public final class PlantedIncident {
    private PlantedIncident() {}

    /**
     * The snapshot lies in the future, so that it doesn't expire on a dashboard while a slow browser starts.
     *
     * @param others how many further topics lack one of their three replicas
     */
    public static Snapshot withOthers(int others, String namePattern, Recovery... recoveries) {
        Map<String, List<TopicPartitionInfo>> topics = new TreeMap<>();
        topics.put("vault", List.of(partition(0, 3)));
        topics.put("half", List.of(partition(0, 1, 2), partition(1, 2, 3)));
        topics.put("alone", List.of(partition(0, 1)));
        for (int i = 0; i < others; i++) {
            topics.put(String.format(Locale.ROOT, namePattern, i), List.of(partition(0, 1, 2, 3)));
        }

        var partitions = WatchedTopics.of(topics).partitions().stream()
                .map(partition -> partition.withMinIsr(2, MinIsrCap.CAPPED))
                .toList();
        var ports = new TreeMap<>(Map.of(1, Snapshot.Port.ANSWERS, 2, Snapshot.Port.ANSWERS, 3, Snapshot.Port.REFUSES));
        return new Snapshot(
                PlantedEvents.UTC.format(Instant.now().plusSeconds(3_600)),
                Snapshot.Quorum.ledBy(2, 5),
                List.of(1, 2),
                ports,
                Set.of(),
                Set.of(1, 2),
                Set.of(),
                Set.of(),
                new WatchedTopics(topics, partitions, Set.of(), List.of(), Instant.EPOCH),
                List.of(recoveries));
    }

    private static TopicPartitionInfo partition(int number, int... brokers) {
        List<Node> replicas = IntStream.of(brokers)
                .mapToObj(id -> new Node(id, "localhost", id))
                .toList();
        List<Node> isr = replicas.stream().filter(node -> node.id() != 3).toList();
        return new TopicPartitionInfo(number, isr.isEmpty() ? null : isr.get(0), replicas, isr);
    }
}
