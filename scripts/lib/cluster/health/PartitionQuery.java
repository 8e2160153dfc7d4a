package scripts.lib.cluster.health;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import scripts.lib.core.kafka.MinIsrCap;
import scripts.lib.core.kafka.MinIsrs;
import scripts.lib.core.kafka.PartitionReplicas;
import scripts.lib.core.kafka.Reassignments;

/** Fetches every partition that the principal is allowed to describe, with its reassignment and its min ISR. */
final class PartitionQuery implements ReplicationQuery.Metadata {
    /** The settings are expensive for a broker, so a mere note isn't worth reading more of them. */
    private static final int MAX_TOPICS_FOR_NOTES = 500;

    private final Admin admin;
    private final Map<String, MinIsrs.Policy> policies = new TreeMap<>();
    private final Set<String> topics = new TreeSet<>();
    private final List<PartitionReplicas> partitions = new ArrayList<>();
    private final List<Unchecked> unchecked = new ArrayList<>();
    private boolean isListed;

    /** While this is present, each refresh also reads the reassignments. A failed request clears it. */
    private OptionalInt reassignmentsTimeoutMs = OptionalInt.empty();

    PartitionQuery(Admin admin) {
        this.admin = admin;
    }

    /** Fetches the partitions of all topics, including internal topics. Call this before the other methods. */
    void run() throws InterruptedException {
        try {
            topics.addAll(admin.listTopics(new ListTopicsOptions().listInternal(true))
                    .names()
                    .get());
            isListed = true;
        } catch (ExecutionException e) {
            unchecked.add(Unchecked.of("the topics", Unchecked.reasonFor(e, "the principal needs DESCRIBE on them")));
            return;
        }

        Map<String, Integer> failuresByReason = new TreeMap<>();
        for (var response : new TreeMap<>(admin.describeTopics(topics).topicNameValues()).entrySet()) {
            try {
                partitions.addAll(partitionsOf(response.getValue().get()));
            } catch (ExecutionException e) {
                countFailure(failuresByReason, e, "the principal needs DESCRIBE on them");
            }
        }
        addUnchecked("the partitions", failuresByReason);
    }

    /** If a request fails, the topic keeps its partitions. Call this before adding the min ISRs. */
    @Override
    public void refresh(Set<String> stale) throws InterruptedException {
        Map<String, List<PartitionReplicas>> byTopic = partitions.stream()
                .collect(Collectors.groupingBy(PartitionReplicas::topic, TreeMap::new, Collectors.toList()));
        for (var response : admin.describeTopics(stale).topicNameValues().entrySet()) {
            try {
                byTopic.put(response.getKey(), partitionsOf(response.getValue().get()));
            } catch (ExecutionException e) {
                if (e.getCause() instanceof UnknownTopicOrPartitionException) {
                    byTopic.remove(response.getKey());
                }
            }
        }

        partitions.clear();
        byTopic.values().forEach(partitions::addAll);
        if (reassignmentsTimeoutMs.isPresent()) {
            addReassignments(reassignmentsTimeoutMs.getAsInt());
        }
    }

    private static List<PartitionReplicas> partitionsOf(TopicDescription topic) {
        return topic.partitions().stream()
                .map(partition -> PartitionReplicas.of(topic.name(), partition))
                .toList();
    }

    Set<String> topics() {
        return topics;
    }

    /** Returns false if the request for the list of topics failed. */
    boolean isListed() {
        return isListed;
    }

    @Override
    public List<PartitionReplicas> partitions() {
        return partitions;
    }

    List<Unchecked> unchecked() {
        return unchecked;
    }

    /** Kafka's rules would give a wrong state for a partition of another kind of server. */
    void reportForeign(boolean isApacheKafka, List<Integer> listedBrokers) {
        long foreign = partitions.stream()
                .filter(partition -> !partition.followsKafkasRules(isApacheKafka, listedBrokers))
                .count();
        if (foreign > 0) {
            unchecked.add(Unchecked.of(
                    "the replicas of " + HealthText.count(foreign, "partition"),
                    "their state is unknown, because the metadata doesn't follow Apache Kafka's rules"));
        }
    }

    /** Returns the topics with several replicas that allow unclean elections. Call this after adding the min ISRs. */
    Set<String> findUncleanTopics(int timeoutMs) throws InterruptedException {
        Set<String> replicated = new TreeSet<>();
        partitions.stream()
                .filter(partition -> partition.replicas().size() > 1)
                .forEach(partition -> replicated.add(partition.topic()));
        List<String> unread = replicated.stream()
                .filter(topic -> !policies.containsKey(topic))
                .limit(MAX_TOPICS_FOR_NOTES)
                .toList();
        policies.putAll(MinIsrs.query(admin, unread, timeoutMs).policies());

        replicated.removeIf(
                topic -> !policies.containsKey(topic) || !policies.get(topic).allowsUncleanElection());
        return replicated;
    }

    /** Marks the replicas that a reassignment is adding or removing. This needs an active controller. */
    void addReassignments(int timeoutMs) throws InterruptedException {
        reassignmentsTimeoutMs = OptionalInt.of(timeoutMs);
        if (partitions.stream().allMatch(PartitionReplicas::hasFullIsr)) {
            return;
        }

        try {
            partitions.replaceAll(Reassignments.query(admin, timeoutMs)::applyTo);
        } catch (ExecutionException e) {
            reassignmentsTimeoutMs = OptionalInt.empty();

            // A new replica then looks like one that is behind, which can only make the forecast of a restart stricter.
            unchecked.add(new Unchecked("the reassignments", Unchecked.reasonFor(e, Unchecked.NEEDS_DESCRIBE), false));
        }
    }

    /**
     * Adds the min ISR to each topic that has a matching partition.
     *
     * @param highestDefault the highest default of a broker that may become a leader, or 0 if only today's count
     * @return whether any of the topics has no value of its own
     */
    boolean addMinIsrs(Predicate<PartitionReplicas> needsMinIsr, MinIsrCap cap, int highestDefault, int timeoutMs)
            throws InterruptedException {
        List<String> selected = partitions.stream()
                .filter(needsMinIsr)
                .map(PartitionReplicas::topic)
                .distinct()
                .toList();
        MinIsrs minIsrs = fetchMinIsrs(selected, timeoutMs).withDefault(highestDefault);

        boolean dependsOnCap = partitions.stream().anyMatch(minIsrs::exceedsReplicasOf);
        if (dependsOnCap && cap == MinIsrCap.UNKNOWN) {
            String subject = "whether a min ISR above the number of replicas blocks writes";
            unchecked.add(new Unchecked(subject, "the brokers' version is unknown", false));
        }

        partitions.replaceAll(partition -> minIsrs.applyTo(partition, cap));
        return !minIsrs.inherited().isEmpty();
    }

    private MinIsrs fetchMinIsrs(List<String> selected, int timeoutMs) throws InterruptedException {
        MinIsrs minIsrs = MinIsrs.query(admin, selected, timeoutMs);
        policies.putAll(minIsrs.policies());

        Map<String, Integer> failuresByReason = new TreeMap<>();
        if (!minIsrs.unreported().isEmpty()) {
            failuresByReason.put(
                    "the broker doesn't report it", minIsrs.unreported().size());
        }
        for (ExecutionException failure : minIsrs.failures().values()) {
            countFailure(failuresByReason, failure, "the principal needs DESCRIBE_CONFIGS on them");
        }
        addUnchecked("the min ISR", failuresByReason);

        return minIsrs;
    }

    /** A topic that was deleted in the meantime isn't a failure. */
    private static void countFailure(Map<String, Integer> failuresByReason, ExecutionException e, String ifDenied) {
        if (!(e.getCause() instanceof UnknownTopicOrPartitionException)) {
            failuresByReason.merge(Unchecked.reasonFor(e, ifDenied), 1, Integer::sum);
        }
    }

    private void addUnchecked(String subject, Map<String, Integer> topicCountsByReason) {
        topicCountsByReason.forEach((reason, count) ->
                unchecked.add(Unchecked.of(subject + " of " + HealthText.count(count, "topic"), reason)));
    }
}
