package scripts.lib.steps.watchisr;

import static java.util.stream.Collectors.partitioningBy;
import static java.util.stream.Collectors.toMap;
import static java.util.stream.Collectors.toSet;
import static scripts.lib.core.util.ExitCodes.FAILED;

import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import scripts.lib.core.kafka.ClusterNodes;
import scripts.lib.core.kafka.MinIsrCap;
import scripts.lib.core.kafka.MinIsrs;
import scripts.lib.core.kafka.PartitionReplicas;
import scripts.lib.core.kafka.Reassignments;
import scripts.lib.core.util.Await;
import scripts.lib.core.util.ExitCodes.Exit;

/** Reads the partitions, and adds their min ISRs and reassignments. The more a request costs, the rarer it is. */
final class TopicReader {
    private static final int MIN_REFRESH_MS = 5_000;
    private static final int SETTINGS_REFRESH_MS_PER_TOPIC = 30;

    /** A response may take this many times as long as the previous one. */
    private static final int SLOWDOWN_TOLERATED = 3;

    private final WatchSettings settings;
    private final boolean isApacheKafka;
    final AtomicBoolean isUrgent = new AtomicBoolean();

    /** The settings cost a broker more than the partitions do, and a single look rarely needs all of them. */
    volatile boolean skipsHealthyTopics;

    private WatchedTopics latest;
    private List<Node> latestBrokers;
    private long latestNanos;
    volatile int describeMs;

    volatile MinIsrs minIsrs;
    private MinIsrCap cap = MinIsrCap.UNKNOWN;
    private Set<String> topicsWithSettings = Set.of();
    private long settingsNanos;
    private int settingsMs;

    /** The replicas that each partition had when it was last known which of them were being added. */
    private Map<TopicPartition, List<Integer>> explainedReplicas = Map.of();

    private Reassignments reassignments = new Reassignments(Map.of());
    private Throwable reassignmentError;
    private long reassignmentsNanos;
    private int reassignmentsMs;

    TopicReader(WatchSettings settings, boolean isApacheKafka) {
        this.isApacheKafka = isApacheKafka;
        this.settings = settings;
    }

    /**
     * Returns the previous result if it is recent enough, and no broker has come or gone.
     *
     * @param controllerTimeoutMs the timeout for a request to the controller, or 0 if there seems to be none
     */
    WatchedTopics read(Admin admin, List<Node> brokers, int timeoutMs, int controllerTimeoutMs) throws Exception {
        boolean isRecent = brokers.equals(latestBrokers)
                && Await.millisSince(latestNanos) < latest.pause().toMillis();
        if (!isUrgent.getAndSet(false) && isRecent) {
            return latest;
        }

        Instant askedAt = Instant.now();
        long startNanos = System.nanoTime();
        var described = describeTopics(admin, Math.max(timeoutMs, SLOWDOWN_TOLERATED * describeMs));
        describeMs = Await.millisSince(startNanos);

        List<PartitionReplicas> partitions =
                new ArrayList<>(WatchedTopics.of(described).partitions());
        Set<WatchedTopics.Gap> gaps = EnumSet.noneOf(WatchedTopics.Gap.class);
        addReassignments(admin, partitions, controllerTimeoutMs).ifPresent(gaps::add);

        // If the brokers cap the min ISR, a partition with a full ISR meets it.
        if (skipsHealthyTopics && latest == null && !brokers.isEmpty()) {
            cap = MinIsrCap.query(admin, brokers.get(0).id(), timeoutMs);
        }
        boolean skips = skipsHealthyTopics && cap == MinIsrCap.CAPPED;
        if (skips) {
            gaps.add(WatchedTopics.Gap.MIN_ISR_SKIPPED);
        }
        var needed = partitions.stream().filter(partition -> !skips || !partition.hasFullIsr());
        addMinIsrs(admin, needed.map(PartitionReplicas::topic).collect(toSet()), partitions, timeoutMs)
                .ifPresent(gaps::add);

        List<Integer> listed = ClusterNodes.ids(brokers);
        if (!partitions.stream().allMatch(partition -> partition.followsKafkasRules(isApacheKafka, listed))) {
            gaps.add(WatchedTopics.Gap.FOREIGN_METADATA);
        }

        var byCounting = partitions.stream().collect(partitioningBy(partition -> isCounted(partition.topic())));
        described.keySet().removeIf(topic -> !isCounted(topic));
        latest = new WatchedTopics(described, byCounting.get(true), gaps, byCounting.get(false), askedAt);
        latestBrokers = brokers;
        latestNanos = System.nanoTime();
        return latest;
    }

    private boolean isCounted(String topic) {
        return settings.includesInternal() || settings.topics().contains(topic) || !Topic.isInternal(topic);
    }

    /** A topic that the user has named, but that doesn't exist, gets an empty list. */
    private Map<String, List<TopicPartitionInfo>> describeTopics(Admin admin, int timeoutMs) throws Exception {
        Set<String> names = settings.topics();
        if (names.isEmpty()) {
            var options = new ListTopicsOptions().listInternal(true).timeoutMs(timeoutMs);
            names = admin.listTopics(options).names().get();
        }

        Map<String, List<TopicPartitionInfo>> topics = new TreeMap<>();
        settings.topics().forEach(name -> topics.put(name, List.of()));
        var responses = admin.describeTopics(names, new DescribeTopicsOptions().timeoutMs(timeoutMs));
        for (var topic : responses.topicNameValues().entrySet()) {
            try {
                topics.put(topic.getKey(), topic.getValue().get().partitions());
            } catch (ExecutionException e) {
                Errors error = Errors.forException(e.getCause());
                if (error == Errors.TOPIC_AUTHORIZATION_FAILED) {
                    String problem = "The principal isn't authorized to see topic " + topic.getKey();
                    throw new Exit(FAILED, problem + ". Grant it DESCRIBE on the topic.");
                } else if (error != Errors.UNKNOWN_TOPIC_OR_PARTITION && error != Errors.INVALID_TOPIC_EXCEPTION) {
                    throw e;
                }
            }
        }
        return topics;
    }

    private Optional<WatchedTopics.Gap> addMinIsrs(
            Admin admin, Set<String> names, List<PartitionReplicas> partitions, int timeoutMs)
            throws InterruptedException {

        int refreshMs = Math.max(MIN_REFRESH_MS, SETTINGS_REFRESH_MS_PER_TOPIC * names.size());
        if (minIsrs == null
                || Await.millisSince(settingsNanos)
                        > (minIsrs.hasFailure(RetriableException.class) ? MIN_REFRESH_MS : refreshMs)) {
            long startNanos = System.nanoTime();
            MinIsrs fresh = MinIsrs.query(admin, names, Math.max(timeoutMs, SLOWDOWN_TOLERATED * settingsMs));
            minIsrs = minIsrs == null ? fresh : minIsrs.updatedWith(fresh, names);
            settingsMs = Await.millisSince(startNanos);
            settingsNanos = System.nanoTime();
            updateCap(admin, partitions, timeoutMs);
        } else if (!topicsWithSettings.containsAll(names)) {
            List<String> added = names.stream()
                    .filter(name -> !topicsWithSettings.contains(name))
                    .toList();
            minIsrs = minIsrs.updatedWith(MinIsrs.query(admin, added, timeoutMs), names);
            updateCap(admin, partitions, timeoutMs);
        }
        topicsWithSettings = names;

        partitions.replaceAll(partition -> minIsrs.applyTo(partition, cap));
        return minIsrs.hasFailure(AuthorizationException.class)
                ? Optional.of(WatchedTopics.Gap.MIN_ISR_DENIED)
                : Optional.empty();
    }

    private void updateCap(Admin admin, List<PartitionReplicas> partitions, int timeoutMs) throws InterruptedException {
        if (cap != MinIsrCap.CAPPED) {
            cap = minIsrs.queryCap(admin, partitions, timeoutMs);
        }
    }

    /** A reassignment starts by extending the list of replicas, so an ordinary failure needs no request. */
    private Optional<WatchedTopics.Gap> addReassignments(Admin admin, List<PartitionReplicas> partitions, int timeoutMs)
            throws InterruptedException {
        boolean isDue = Await.millisSince(reassignmentsNanos) > MIN_REFRESH_MS;
        boolean isNeeded = partitions.stream().allMatch(partition -> isExplained(partition))
                ? isDue && !reassignments.byPartition().isEmpty()
                : isDue || reassignmentError == null;
        boolean isFresh = isNeeded && timeoutMs > 0 && queryReassignments(admin, timeoutMs);

        explainedReplicas = partitions.stream()
                .filter(partition -> isFresh || isExplained(partition))
                .collect(toMap(PartitionReplicas::partition, PartitionReplicas::replicas));
        partitions.replaceAll(partition -> partition.hasFullIsr() ? partition : reassignments.applyTo(partition));

        if (explainedReplicas.size() == partitions.size()) {
            return Optional.empty();
        }
        boolean isDenied = reassignmentError instanceof AuthorizationException;
        return Optional.of(isDenied ? WatchedTopics.Gap.REASSIGNMENTS_DENIED : WatchedTopics.Gap.REASSIGNMENTS_UNKNOWN);
    }

    private boolean isExplained(PartitionReplicas partition) {
        return partition.hasFullIsr() || partition.replicas().equals(explainedReplicas.get(partition.partition()));
    }

    private boolean queryReassignments(Admin admin, int timeoutMs) throws InterruptedException {
        long startNanos = System.nanoTime();
        try {
            int extraMs = Math.min(reassignmentsMs, SLOWDOWN_TOLERATED * timeoutMs);
            reassignments = Reassignments.query(admin, timeoutMs + extraMs);
            reassignmentError = null;
        } catch (ExecutionException e) {
            reassignmentError = e.getCause();
        }
        reassignmentsMs = Await.millisSince(startNanos);
        reassignmentsNanos = System.nanoTime();
        return reassignmentError == null;
    }
}
