package scripts.lib.steps.resilientproducer;

import static java.util.stream.Collectors.toMap;
import static scripts.lib.core.util.ExitCodes.FAILED;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.connection.ConnectedAdmin;
import scripts.lib.core.util.ExitCodes.Exit;

/** Tells a check where to start reading. The ID reveals whether the topic has been recreated since. */
record TopicStart(String id, List<Long> offsets, String clusterId) {
    /** An offline partition must not keep the producer from starting for all of --timeout. */
    private static final int OFFSETS_TIMEOUT_MS = 5_000;

    static TopicStart fetch(Clients clients, String topic) throws Exception {
        List<TopicPartition> partitions = new ArrayList<>();

        try (ConnectedAdmin client = ConnectedAdmin.open(clients)) {
            var found = client.admin()
                    .describeTopics(List.of(topic))
                    .allTopicNames()
                    .get();
            String id = found.get(topic).topicId().toString();
            found.get(topic).partitions().forEach(p -> partitions.add(new TopicPartition(topic, p.partition())));

            var latest = partitions.stream().collect(toMap(p -> p, p -> OffsetSpec.latest()));
            int timeoutMs = Math.min(client.contact().extend(OFFSETS_TIMEOUT_MS), clients.timeoutMs());
            var ends = client.admin().listOffsets(latest, new ListOffsetsOptions().timeoutMs(timeoutMs));
            List<Long> offsets = new ArrayList<>();
            for (TopicPartition partition : partitions) {
                offsets.add(endOffset(ends, partition));
            }
            return new TopicStart(id, offsets, client.contact().view().clusterId());
        } catch (ExecutionException e) {
            if (e.getCause() instanceof AuthorizationException) {
                throw new Exit(FAILED, "Cannot write to topic " + topic + ": " + missingPermission(topic));
            } else if (e.getCause() instanceof UnknownTopicOrPartitionException) {
                // A broker might create it at the first send, but by default with one partition and one replica.
                String advice = "Create it with './jbang create-topic " + topic + "'.";
                throw new Exit(FAILED, "Topic " + topic + " does not exist. " + advice);
            }
            throw e;
        }
    }

    /** If a partition has no leader, starting at 0 only makes the check read more than it needs. */
    private static long endOffset(ListOffsetsResult ends, TopicPartition partition)
            throws ExecutionException, InterruptedException {
        try {
            return ends.partitionResult(partition).get().offset();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RetriableException) {
                return 0;
            }
            throw e;
        }
    }

    /** A broker's own message doesn't name the permission, and doesn't always name the topic. */
    static String missingPermission(String topic) {
        return "the principal needs WRITE on topic " + topic + ".";
    }
}
