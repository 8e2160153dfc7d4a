//DEPS org.apache.kafka:kafka-clients:4.4.0

package scripts.lib.cluster.leaders;

import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.MetadataResponse.PartitionMetadata;
import org.apache.kafka.common.requests.MetadataResponse.TopicMetadata;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.connection.Contact;
import scripts.lib.core.connection.Failures;
import scripts.lib.core.connection.NodeClient;
import scripts.lib.core.kafka.ClusterState;
import scripts.lib.core.kafka.QuorumStatus;
import scripts.lib.core.observer.ClusterObserver;
import scripts.lib.core.util.Daemons;

/**
 * Each partition's leader, replicas and ISR at one moment, according to the broker with the newest metadata.
 *
 * @param topicErrors the topics that the broker didn't describe
 * @param silentBrokers the brokers that are listed as a leader or in an ISR, although they don't respond
 */
public record LeaderListing(
        int broker,
        Freshness freshness,
        List<PartitionMetadata> partitions,
        Map<String, Errors> topicErrors,
        List<Integer> silentBrokers) {
    /** This is enough to confirm that the quorum is lost if most voters are down. */
    private static final int QUORUM_WAIT_MS = 5_000;

    public enum Freshness {
        CURRENT,
        /** The quorum is lost, so the metadata can't change. */
        FROZEN,
        /** The metadata didn't advance, but there is no proof that the quorum is lost. */
        MAYBE_FROZEN
    }

    /** @param topics empty for all topics, which include Kafka's internal ones only on request */
    public static LeaderListing read(Clients clients, Set<String> topics, boolean includesInternal)
            throws InterruptedException {
        try (ClusterObserver observer = ClusterObserver.open(clients, ClusterObserver.Scope.BROKERS)) {
            Contact contact = observer.contact;
            List<Node> brokers = contact.view().nodes().isEmpty()
                    ? List.of(contact.node())
                    : contact.view().nodes();
            List<CompletableFuture<Optional<BrokerMetadata>>> reads = brokers.stream()
                    .map(broker -> CompletableFuture.supplyAsync(
                            () -> tryRead(clients, contact, broker, topics), Daemons.NEW_THREAD))
                    .toList();

            Duration wait =
                    Collections.min(List.of(clients.timeout(), Duration.ofMillis(contact.extend(QUORUM_WAIT_MS))));
            ClusterState state = observer.await(
                    now -> hasCurrent(reads)
                            || (now.isConclusive() && reads.stream().allMatch(CompletableFuture::isDone)),
                    wait);
            if (!hasCurrent(reads)) {
                reads.forEach(CompletableFuture::join);
            }

            BrokerMetadata newest = finished(reads)
                    .max(Comparator.comparing(BrokerMetadata::isCurrent).thenComparing(BrokerMetadata::offset))
                    .orElseThrow(() -> Failures.unreachable(clients.clusterName(), "no broker has sent its metadata"));
            return of(newest, state, !topics.isEmpty() || includesInternal);
        }
    }

    private static Optional<BrokerMetadata> tryRead(Clients clients, Contact contact, Node broker, Set<String> topics) {
        try {
            return Optional.of(BrokerMetadata.read(clients, contact, broker, topics));
        } catch (NodeClient.Failure | BrokerMetadata.WrongBroker | InterruptedException e) {
            return Optional.empty();
        }
    }

    private static boolean hasCurrent(List<CompletableFuture<Optional<BrokerMetadata>>> reads) {
        return finished(reads).anyMatch(BrokerMetadata::isCurrent);
    }

    private static Stream<BrokerMetadata> finished(List<CompletableFuture<Optional<BrokerMetadata>>> reads) {
        return reads.stream().filter(CompletableFuture::isDone).flatMap(read -> read.join().stream());
    }

    private static LeaderListing of(BrokerMetadata metadata, ClusterState state, boolean includesInternal) {
        Collection<TopicMetadata> topics = metadata.response().topicMetadata();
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
                .filter(id -> state.portOf(id).hasFailed())
                .sorted()
                .toList();
        return new LeaderListing(metadata.broker().id(), freshness(metadata, state), partitions, topicErrors, silent);
    }

    private static Freshness freshness(BrokerMetadata metadata, ClusterState state) {
        if (metadata.isCurrent()) {
            return Freshness.CURRENT;
        }
        return state.status() == QuorumStatus.LOST ? Freshness.FROZEN : Freshness.MAYBE_FROZEN;
    }
}
