//DEPS org.apache.kafka:kafka-clients:4.4.0

package scripts.lib.core.observer;

import java.time.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.function.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.connection.ConnectedAdmin;
import scripts.lib.core.connection.Endpoint;
import scripts.lib.core.connection.NodeClient;
import scripts.lib.core.connection.QuorumRequests;
import scripts.lib.core.kafka.Acks;
import scripts.lib.core.kafka.AffectedPartition;
import scripts.lib.core.kafka.ClusterNodes;
import scripts.lib.core.kafka.MinIsrCap;
import scripts.lib.core.kafka.MinIsrs;
import scripts.lib.core.kafka.PartitionReplicas;
import scripts.lib.core.kafka.PartitionState;
import scripts.lib.core.kafka.PortState;
import scripts.lib.core.util.Phrases;

/** Asks the cluster why a producer gets no acknowledgements. The Kafka client would only report a timeout. */
public final class StallDiagnosis {
    /** A notice about the stall is waiting, so the search gets less time than other steps. */
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(6);

    private static final int LOOKUP_MS = 3_000;
    private static final int PROBE_TIMEOUT_MS = 1_000;
    private static final int QUORUM_TIMEOUT_MS = 1_500;
    private static final int MAX_NAMES = 8;

    private final Clients clients;
    private final List<String> topics;
    private final List<Node> brokers = new ArrayList<>();
    private final List<PartitionReplicas> partitions = new ArrayList<>();
    private int probeTimeoutMs = PROBE_TIMEOUT_MS;
    private boolean isMinIsrDenied;
    private boolean isTopicMissing;
    private boolean isQuorumSilent;

    private StallDiagnosis(Clients clients, List<String> topics) {
        this.clients = clients;
        this.topics = topics;
    }

    /** This can take several seconds, so a thread that sends must not call it. The clients are the producer's. */
    public static String explain(Clients clients, List<String> topics, Optional<String> clientFinding) {
        StallDiagnosis diagnosis = new StallDiagnosis(clients, topics);
        try {
            diagnosis.readMetadata();
            return diagnosis.describeCause(diagnosis.checkBrokers(), clientFinding);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "The search for the cause was interrupted.";
        }
    }

    private void readMetadata() throws InterruptedException {
        try (ConnectedAdmin client = ConnectedAdmin.open(clients.withTimeout(CONNECT_TIMEOUT))) {
            int timeoutMs = client.contact().extend(LOOKUP_MS);
            probeTimeoutMs = client.contact().extend(PROBE_TIMEOUT_MS);
            Admin admin = client.admin();
            brokers.addAll(ClusterNodes.brokers(admin, timeoutMs));
            for (TopicDescription topic :
                    admin.describeTopics(topics).allTopicNames().get().values()) {
                topic.partitions().forEach(partition -> partitions.add(PartitionReplicas.of(topic.name(), partition)));
            }

            MinIsrs minIsrs = MinIsrs.query(admin, topics, timeoutMs);
            isMinIsrDenied = minIsrs.hasFailure(AuthorizationException.class);
            MinIsrCap cap = minIsrs.queryCap(admin, partitions, timeoutMs);
            partitions.replaceAll(partition -> minIsrs.applyTo(partition, cap));
            isQuorumSilent = isQuorumSilent(client);
        } catch (ExecutionException | RuntimeException e) {
            // The bootstrap addresses can still be probed.
            isTopicMissing = e.getCause() instanceof UnknownTopicOrPartitionException;
        }
    }

    /**
     * A request that is denied or unsupported says nothing about the quorum. A leader without a majority still
     * responds for some seconds. That only delays one hint, so the voters' fetch times aren't judged here.
     */
    private static boolean isQuorumSilent(ConnectedAdmin client) throws InterruptedException {
        try {
            return QuorumRequests.describe(client.admin(), client.contact().extend(QUORUM_TIMEOUT_MS))
                            .leaderId()
                    < 0;
        } catch (ExecutionException e) {
            return e.getCause() instanceof RetriableException;
        }
    }

    /** A broker without a replica of the topics can't be the cause, so it is left out if the replicas are known. */
    private Map<Node, PortState> checkBrokers() {
        List<Node> nodes = new ArrayList<>(brokers);
        if (partitions.isEmpty()) {
            nodes.addAll(0, Endpoint.parse(clients.addresses()));
        } else {
            nodes.removeIf(node -> partitions.stream()
                    .noneMatch(partition -> partition.replicas().contains(node.id())));
        }

        return NodeClient.checkAll(clients, nodes, probeTimeoutMs);
    }

    private static List<String> addressesWith(Map<Node, PortState> ports, Predicate<PortState> condition) {
        return ports.keySet().stream()
                .filter(node -> condition.test(ports.get(node)))
                .map(Endpoint::address)
                .distinct()
                .toList();
    }

    /** A silent broker may only be out of this client's reach, so the states come from the metadata alone. */
    private String describeCause(Map<Node, PortState> ports, Optional<String> clientFinding) {
        List<AffectedPartition> affected = AffectedPartition.worstFirst(partitions, Set.of(), true);
        List<String> sentences = new ArrayList<>();
        describeState(affected, PartitionState.NO_LEADER).ifPresent(sentences::add);
        if (Acks.nameOf(clients.properties().getProperty("acks", "all")).equals("all")) {
            describeState(affected, PartitionState.UNDER_MIN_ISR).ifPresent(sentences::add);
            if (affected.stream().anyMatch(StallDiagnosis::mayBeUnderMinIsr)) {
                sentences.add("Replicas are missing, and the min ISR is unknown."
                        + (isMinIsrDenied ? " Reading it needs DESCRIBE_CONFIGS." : ""));
            }
        }

        List<String> silent = addressesWith(ports, PortState::hasFailed);
        if (!silent.isEmpty()) {
            sentences.add("There is no response from " + Phrases.firstOf(silent, MAX_NAMES) + ".");
        }
        List<String> rejecting = addressesWith(ports, PortState.REJECTS::equals);
        if (!rejecting.isEmpty()) {
            sentences.add("The credentials or the TLS handshake are rejected at "
                    + Phrases.firstOf(rejecting, MAX_NAMES) + ".");
        }
        clientFinding.ifPresent(sentences::add);
        if (isTopicMissing) {
            sentences.add((topics.size() == 1 ? "Topic " + topics.get(0) : "One of the topics") + " no longer exists.");
        }
        if (isQuorumSilent) {
            sentences.add("No active controller responded, so an election is running or the quorum may be lost.");
        }
        if (sentences.isEmpty()) {
            String outcome = partitions.isEmpty() ? "The partitions couldn't be described." : "No cause was found.";
            sentences.add(outcome + " Run './jbang health' to check the cluster.");
        }
        return String.join(" ", sentences);
    }

    private static boolean mayBeUnderMinIsr(AffectedPartition partition) {
        return !partition.state().blocksWrites() && partition.replicas().minIsr() == PartitionReplicas.UNKNOWN_MIN_ISR;
    }

    private static Optional<String> describeState(List<AffectedPartition> affected, PartitionState state) {
        List<AffectedPartition> found = affected.stream()
                .filter(partition -> partition.state() == state)
                .toList();
        if (found.isEmpty()) {
            return Optional.empty();
        }

        Set<Integer> missing = new TreeSet<>();
        found.forEach(partition -> missing.addAll(partition.missing()));
        String names =
                Phrases.firstOf(found.stream().map(AffectedPartition::name).toList(), MAX_NAMES);
        String condition = state == PartitionState.NO_LEADER ? "offline" : "under min ISR, which blocks acks=all";
        String nodes = (missing.size() == 1 ? "node " : "nodes ") + Phrases.firstOf(missing, MAX_NAMES);
        return Optional.of(names + (found.size() == 1 ? " is " : " are ") + condition + "."
                + (missing.isEmpty() ? "" : " The ISR lacks " + nodes + "."));
    }
}
