//DEPS org.apache.kafka:kafka-clients:4.4.0

package scripts.lib.cluster.leaders;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.MetadataResponse.PartitionMetadata;
import org.apache.kafka.common.requests.MetadataResponse.TopicMetadata;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.connection.Failures;
import scripts.lib.core.connection.NodeClient;
import scripts.lib.core.kafka.QuorumStatus;

/**
 * Each partition's leader, replicas and ISR at one moment, according to the broker with the newest metadata.
 *
 * @param topicErrors the topics that the broker didn't describe
 * @param silentBrokers the brokers that are listed as a leader or in an ISR, although they don't respond
 */
public record LeaderListing(
        int broker,
        MetadataSource.Freshness freshness,
        QuorumStatus quorum,
        List<PartitionMetadata> partitions,
        Map<String, Errors> topicErrors,
        List<Integer> silentBrokers) {
    /** The metadata of a large cluster exceeds the usual limit for one response. */
    private static final int MAX_RESPONSE_BYTES = 1 << 28;

    /** @param topics empty for all topics, which include Kafka's internal ones only on request */
    public static LeaderListing read(Clients clients, Set<String> topics, boolean includesInternal)
            throws InterruptedException {
        MetadataSource source = MetadataSource.find(clients);

        // The broker must not create a topic whose name is misspelled.
        var request = new MetadataRequest.Builder(topics.isEmpty() ? null : List.copyOf(topics), false);
        int timeoutMs = (int) Math.min(Integer.MAX_VALUE, clients.timeout().toMillis());
        try (NodeClient client = new NodeClient(clients, source.broker(), MAX_RESPONSE_BYTES)) {
            return of(
                    source, (MetadataResponse) client.send(request, timeoutMs), !topics.isEmpty() || includesInternal);
        } catch (NodeClient.Failure e) {
            throw Failures.unreachable(
                    clients.clusterName(), "broker " + source.broker().id() + " didn't send its metadata");
        }
    }

    private static LeaderListing of(MetadataSource source, MetadataResponse response, boolean includesInternal) {
        Collection<TopicMetadata> topics = response.topicMetadata();
        Map<String, Errors> topicErrors = new TreeMap<>();
        topics.stream()
                .filter(topic -> topic.error() != Errors.NONE)
                .forEach(topic -> topicErrors.put(topic.topic(), topic.error()));

        List<PartitionMetadata> partitions = topics.stream()
                .filter(topic -> includesInternal || !topic.isInternal())
                .flatMap(topic -> topic.partitionMetadata().stream())
                .sorted(Comparator.comparing(PartitionMetadata::topic).thenComparing(PartitionMetadata::partition))
                .toList();
        List<Integer> silent = partitions.stream()
                .filter(partition -> partition.leaderId.isPresent())
                .flatMap(partition -> partition.inSyncReplicaIds.stream())
                .distinct()
                .filter(id -> source.state().portOf(id).hasFailed())
                .sorted()
                .toList();
        return new LeaderListing(
                source.broker().id(), source.freshness(), source.state().status(), partitions, topicErrors, silent);
    }
}
