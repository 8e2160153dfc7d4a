package scripts.lib.steps.createtopic;

import static java.util.stream.Collectors.joining;
import static scripts.lib.core.util.ExitCodes.FAILED;
import static scripts.lib.core.util.ExitCodes.MISSED;
import static scripts.lib.core.util.ExitCodes.NO_CONTROLLER;
import static scripts.lib.core.util.ExitCodes.USAGE;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.CreateTopicsResult;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidPartitionsException;
import org.apache.kafka.common.errors.InvalidReplicaAssignmentException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.connection.ConnectedAdmin;
import scripts.lib.core.connection.Contact;
import scripts.lib.core.connection.NodeClient;
import scripts.lib.core.kafka.ClusterNodes;
import scripts.lib.core.util.ExitCodes.Exit;
import scripts.lib.core.util.Phrases;

/** Creates topics with one request, and waits for each in turn. The timeout applies to each topic. */
public final class Creator {
    /** A request may hang on a paused broker. When it is repeated, the client chooses another broker. */
    private static final int FIRST_ATTEMPT_MS = 4_000;

    private static final int MIN_ATTEMPT_MS = 200;
    private static final int RETRY_INTERVAL_MS = 50;
    private static final int PROBE_TIMEOUT_MS = 1_000;
    private static final int BROKER_LIST_TIMEOUT_MS = 2_000;
    private static final int MAX_LISTED = 8;

    private final Admin admin;
    private final Clients clients;
    private final Contact contact;
    private final long timeoutMs;
    private final Settings settings;
    private final Listener listener;

    /** The topics that exist, but aren't known to be in sync yet. */
    private final Map<String, ReadyTopic.Origin> pending = new LinkedHashMap<>();

    private final List<RuntimeException> failures = new ArrayList<>();

    /** If Kafka refuses a whole request, it gives the same reason for each topic. */
    private final Map<String, List<String>> refusedTopicsByReason = new LinkedHashMap<>();

    private final Map<Node, Boolean> probedFollowers = new HashMap<>();
    private final long startNanos = System.nanoTime();
    private long deadlineMs;
    private long longestAttemptMs;
    private boolean validatesOnly;

    public Creator(ConnectedAdmin client, Clients clients, Settings settings, Listener listener) {
        this.admin = client.admin();
        this.contact = client.contact();
        this.clients = clients;
        this.timeoutMs = settings.timeout.toMillis();
        this.settings = settings;
        this.listener = listener;
        longestAttemptMs = contact.extend(FIRST_ATTEMPT_MS);
    }

    /** If the cluster rejects some of the topics, this fails only after it has completed the others. */
    public List<ReadyTopic> create() throws InterruptedException {
        requestAll();

        List<ReadyTopic> ready = List.of();
        try {
            ready = awaitAll();
        } catch (Exit | KafkaException e) {
            failures.add(0, e);
        }
        throwFirstFailure();
        return ready;
    }

    /** Fails as {@link #create} would if the cluster rejects a topic, but changes nothing. */
    public void validate() throws InterruptedException {
        validatesOnly = true;
        requestAll();
        throwFirstFailure();
    }

    private void requestAll() throws InterruptedException {
        // The controller may need a long time for many topics.
        long requestMs = settings.topics.size() == 1 ? Math.min(timeoutMs, longestAttemptMs) : timeoutMs;
        CreateTopicsResult responses = requestCreation(settings.topics, (int) requestMs);

        for (String topic : settings.topics) {
            deadlineMs = elapsedMs() + timeoutMs;
            try {
                ReadyTopic.Origin origin = awaitCreation(topic, responses);
                if (origin != ReadyTopic.Origin.CREATED) {
                    checkExisting(topic, origin);
                }
                pending.put(topic, origin);
            } catch (PolicyViolationException e) {
                refusedTopicsByReason
                        .computeIfAbsent(e.getMessage(), reason -> new ArrayList<>())
                        .add(topic);
            } catch (Exit | KafkaException e) {
                if (!(e instanceof Exit exit) || exit.code == NO_CONTROLLER) {
                    // The remaining topics would fail for the same reason.
                    failures.add(0, e);
                    break;
                }
                failures.add(e);
            }
        }
        refusedTopicsByReason.forEach((reason, topics) -> failures.add(refused(topics, reason)));
    }

    private void throwFirstFailure() {
        if (!failures.isEmpty()) {
            failures.stream().skip(1).forEach(listener::onFurtherRejection);
            throw failures.get(0);
        }
    }

    private List<ReadyTopic> awaitAll() throws InterruptedException {
        List<ReadyTopic> ready = new ArrayList<>();
        for (String name : List.copyOf(pending.keySet())) {
            List<TopicPartitionInfo> found = awaitInSyncIfVisible(name);
            var partitions = found.stream().map(ReadyTopic.Partition::of).toList();
            var topic = new ReadyTopic(name, pending.remove(name), partitions, elapsedMs(), silentFollowers(found));
            ready.add(topic);
            listener.onReady(topic);
            deadlineMs = elapsedMs() + timeoutMs;
        }
        return ready;
    }

    private CreateTopicsResult requestCreation(List<String> names, int requestMs) {
        var topics = names.stream().map(settings.layout::toNewTopic).toList();
        return admin.createTopics(
                topics, new CreateTopicsOptions().timeoutMs(requestMs).validateOnly(validatesOnly));
    }

    private ReadyTopic.Origin awaitCreation(String topic, CreateTopicsResult firstResponse)
            throws InterruptedException {
        CreateTopicsResult response = firstResponse;
        for (int attempt = 1; ; attempt++) {
            try {
                get(response.values().get(topic));
                if (validatesOnly) {
                    listener.onValid(planOf(topic, response));
                }
                return ReadyTopic.Origin.CREATED;
            } catch (TopicExistsException e) {
                return attempt == 1 || validatesOnly ? ReadyTopic.Origin.EXISTED : ReadyTopic.Origin.UNKNOWN;
            } catch (InvalidReplicationFactorException e) {
                throw cannotPlaceReplicas(topic, e);
            } catch (AuthorizationException e) {
                String advice = ". Grant it CREATE on the topic or on the cluster.";
                throw new Exit(FAILED, "The principal isn't authorized to create topic " + topic + advice);
            } catch (AuthenticationException e) {
                // This is an InvalidConfigurationException too, but it isn't about the topic.
                throw e;
            } catch (InvalidConfigurationException | InvalidPartitionsException | InvalidReplicaAssignmentException e) {
                throw new Exit(USAGE, "Cannot create topic " + topic + ": " + e.getMessage());
            } catch (RetriableException e) {
                requireController(topic, attempt, e);
                if (attempt > 1) {
                    extendAttemptsAfter(e);
                }
                response = requestCreation(List.of(topic), attemptMs());
            }
        }
    }

    /** Kafka reveals the defaults that it has applied only to a principal with DESCRIBE_CONFIGS. */
    private TopicPlan planOf(String topic, CreateTopicsResult response) throws InterruptedException {
        try {
            return new TopicPlan(
                    topic, false, get(response.numPartitions(topic)), get(response.replicationFactor(topic)));
        } catch (AuthorizationException | UnsupportedVersionException e) {
            List<List<Integer>> assignment = settings.layout.assignment();
            NewTopic requested = settings.layout.toNewTopic(topic);
            return assignment.isEmpty()
                    ? new TopicPlan(topic, false, requested.numPartitions(), requested.replicationFactor())
                    : new TopicPlan(
                            topic, false, assignment.size(), assignment.get(0).size());
        }
    }

    /** Returns no partitions if the principal was allowed to create the topic, but may not describe it. */
    private List<TopicPartitionInfo> awaitInSyncIfVisible(String topic) throws InterruptedException {
        try {
            return awaitInSync(topic);
        } catch (AuthorizationException e) {
            if (pending.get(topic) != ReadyTopic.Origin.CREATED) {
                throw e;
            }
            return List.of();
        }
    }

    /** Brokers can lag, so a full ISR counts only if each leader responds and the metadata then stays the same. */
    private List<TopicPartitionInfo> awaitInSync(String topic) throws InterruptedException {
        List<TopicPartitionInfo> partitions = List.of();
        List<Integer> down = List.of();
        String problem = "Its layout keeps changing.";
        // The first request is short, so that a leader that has just died is reported soon.
        int leaderTimeoutMs = Math.min(contact.extend(PROBE_TIMEOUT_MS), attemptMs());
        do {
            try {
                partitions = describe(topic);
                if (partitions.stream().map(ReadyTopic.Partition::of).allMatch(ReadyTopic.Partition::hasFullIsr)) {
                    askLeaders(topic, partitions, leaderTimeoutMs);
                    if (describe(topic).equals(partitions)) {
                        return partitions;
                    }
                }
            } catch (RetriableException e) {
                if (partitions.isEmpty() && e instanceof org.apache.kafka.common.errors.TimeoutException) {
                    throw e;
                }
                String silentLeader = "The metadata shows a full ISR, but not every leader is responding.";
                problem = partitions.isEmpty() ? e.getMessage() : silentLeader;
                extendAttemptsAfter(e);
            }

            if (down.isEmpty()) {
                down = findDownBrokers(partitions);
                if (!down.isEmpty()) {
                    listener.onBrokersDown(new LinkedHashMap<>(pending), down);
                }
            }
            Thread.sleep(RETRY_INTERVAL_MS);
            leaderTimeoutMs = attemptMs();
        } while (!isLate());
        throw notInSync(topic, partitions, problem);
    }

    /** Returns the partitions in order, as one broker knows them. */
    private List<TopicPartitionInfo> describe(String topic) throws InterruptedException {
        var topics = retry(ms -> admin.describeTopics(List.of(topic), new DescribeTopicsOptions().timeoutMs(ms))
                .allTopicNames());
        return topics.get(topic).partitions();
    }

    /** Only a partition's leader can report its end offset. */
    private void askLeaders(String topic, List<TopicPartitionInfo> partitions, int requestMs)
            throws InterruptedException {
        Map<TopicPartition, OffsetSpec> ends = new HashMap<>();
        partitions.forEach(info -> ends.put(new TopicPartition(topic, info.partition()), OffsetSpec.latest()));
        var options = new ListOffsetsOptions().timeoutMs(requestMs);
        get(admin.listOffsets(ends, options).all());
    }

    /** A fenced broker is outside the ISR and has no address. One that has just died still has both. */
    private List<Integer> findDownBrokers(List<TopicPartitionInfo> partitions) {
        Set<Node> suspects = new TreeSet<>(Comparator.comparing(Node::id));
        for (TopicPartitionInfo partition : partitions) {
            partition.replicas().stream()
                    .filter(replica -> !replica.isEmpty() || !partition.isr().contains(replica))
                    .forEach(suspects::add);
        }
        suspects.removeIf(broker -> !broker.isEmpty() && responds(broker));
        return ClusterNodes.ids(suspects);
    }

    /** A follower that has just died is in a new ISR too. It doesn't fail the command, as it may be firewalled. */
    private List<Integer> silentFollowers(List<TopicPartitionInfo> partitions) {
        Set<Node> followers = new TreeSet<>(Comparator.comparing(Node::id));
        partitions.forEach(partition -> followers.addAll(partition.isr()));
        partitions.forEach(partition -> followers.remove(partition.leader()));
        followers.removeIf(node -> node.isEmpty() || probedFollowers.computeIfAbsent(node, any -> responds(node)));
        return ClusterNodes.ids(followers);
    }

    private void checkExisting(String topic, ReadyTopic.Origin origin) throws InterruptedException {
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        var partitions = describe(topic).stream().map(ReadyTopic.Partition::of).toList();
        var configs = retry(ms -> admin.describeConfigs(List.of(resource), new DescribeConfigsOptions().timeoutMs(ms))
                .all());

        // After a lost response, the topic can be this command's own only if it has the defaults too.
        TopicLayout expected = origin == ReadyTopic.Origin.UNKNOWN && !settings.acceptsExisting
                ? settings.layout.withDefaults()
                : settings.layout;
        List<String> differences = expected.differences(partitions, configs.get(resource));
        String exists = "Topic " + topic + " already exists";
        if (!differences.isEmpty()) {
            throw new Exit(FAILED, exists + " with a different layout: " + String.join("; ", differences) + ".");
        }
        if (origin == ReadyTopic.Origin.EXISTED && !settings.acceptsExisting) {
            throw new Exit(FAILED, exists + ". Pass --if-not-exists to accept an existing topic.");
        }
        if (validatesOnly) {
            listener.onValid(new TopicPlan(
                    topic, true, partitions.size(), partitions.get(0).replicas().size()));
        }
    }

    /** Gives up at the timeout, or if most nodes are silent after a second attempt. */
    private void requireController(String topic, int attempt, RetriableException e) throws InterruptedException {
        List<Node> nodes;
        try {
            nodes = brokersOrThrow(e);
        } catch (RetriableException unanswered) {
            // Brokers that are only busy may still respond within the timeout.
            if (!isLate()) {
                return;
            }
            throw unanswered;
        }

        List<Node> responding = nodes.stream().filter(this::responds).toList();
        if (responding.isEmpty() && isLate()) {
            throw e;
        }

        boolean lacksMajority = attempt > 1 && !responding.isEmpty() && responding.size() * 2 <= nodes.size();
        if (lacksMajority || isLate()) {
            String message = "No active controller responded" + (isLate() ? " within " + timeoutMs + " ms" : "")
                    + " to the request to create topic " + topic + ". The command can reach " + responding.size()
                    + " of " + nodes.size() + (nodes.size() == 1 ? " node (" : " nodes (")
                    + Phrases.nodeList(ClusterNodes.ids(responding))
                    + "). The topic hasn't been created"
                    + (validatesOnly ? "." : ", but the request may still take effect later.");
            throw new Exit(NO_CONTROLLER, message);
        }
    }

    private static Exit refused(List<String> topics, String reason) {
        String names = (topics.size() == 1 ? "topic " : "topics ") + Phrases.firstOf(topics, MAX_LISTED);
        boolean isTooLarge = String.valueOf(reason).matches("(?i).*(excessively large|too many partitions).*");
        String advice = isTooLarge ? " Create fewer topics or partitions at a time." : "";
        return new Exit(FAILED, "Cannot create " + names + ": " + reason + advice);
    }

    /** There may be enough brokers, for example if their log directories are cordoned. */
    private Exit cannotPlaceReplicas(String topic, InvalidReplicationFactorException e) throws InterruptedException {
        List<Node> brokers = brokersOrThrow(e);
        short factor = settings.layout.toNewTopic(topic).replicationFactor();
        if (factor <= brokers.size()) {
            return refused(List.of(topic), e.getMessage());
        }

        String count = brokers.size() == 1 ? "1 broker is" : brokers.size() + " brokers are";
        String reason = brokers.stream()
                .map(node -> node.id() + (node.isFenced() ? " fenced" : ""))
                .collect(joining(", ", count + " registered (", ")."));
        String problem = "Cannot create topic " + topic + " with replication factor " + factor;
        return new Exit(
                FAILED,
                problem + ": " + reason + " Use --replication-factor " + brokers.size()
                        + ", or add brokers. Kafka's reason: " + e.getMessage());
    }

    private Exit notInSync(String topic, List<TopicPartitionInfo> partitions, String otherProblem) {
        List<String> behind = partitions.stream()
                .map(ReadyTopic.Partition::of)
                .filter(partition -> !partition.hasFullIsr())
                .map(ReadyTopic.Partition::describe)
                .toList();
        String reason =
                behind.isEmpty() ? otherProblem : "It is waiting for " + Phrases.firstOf(behind, MAX_LISTED) + ".";
        return new Exit(MISSED, "Topic " + topic + " still isn't in sync after " + timeoutMs + " ms. " + reason);
    }

    /** If not even the brokers can be listed, the original error is the best explanation. */
    private List<Node> brokersOrThrow(ApiException original) throws InterruptedException {
        try {
            return ClusterNodes.brokers(admin, contact.extend(BROKER_LIST_TIMEOUT_MS));
        } catch (ExecutionException e) {
            throw original;
        }
    }

    private boolean responds(Node node) {
        return NodeClient.check(clients, node, contact.extend(PROBE_TIMEOUT_MS)).hasResponded();
    }

    /** Repeats a request until the deadline, because a broker may not know the topic yet, or may not respond. */
    private <T> T retry(IntFunction<KafkaFuture<T>> requestWithTimeoutMs) throws InterruptedException {
        while (true) {
            try {
                return get(requestWithTimeoutMs.apply(attemptMs()));
            } catch (RetriableException e) {
                if (isLate()) {
                    throw e;
                }
                extendAttemptsAfter(e);
                Thread.sleep(RETRY_INTERVAL_MS);
            }
        }
    }

    private static <T> T get(KafkaFuture<T> response) throws InterruptedException {
        try {
            return response.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof ApiException error ? error : new CompletionException(e.getCause());
        }
    }

    private long elapsedMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    }

    private boolean isLate() {
        return elapsedMs() >= deadlineMs;
    }

    private int attemptMs() {
        return (int) Math.max(MIN_ATTEMPT_MS, Math.min(deadlineMs - elapsedMs(), longestAttemptMs));
    }

    /** A busy cluster may need more time than an attempt has had so far. */
    private void extendAttemptsAfter(RetriableException e) {
        if (e instanceof org.apache.kafka.common.errors.TimeoutException) {
            longestAttemptMs = Math.min(longestAttemptMs * 3 / 2, timeoutMs);
        }
    }

    public record Settings(List<String> topics, TopicLayout layout, boolean acceptsExisting, Duration timeout) {}

    public interface Listener {
        void onReady(ReadyTopic topic);

        /** A validation reports each acceptable topic here. */
        default void onValid(TopicPlan topic) {}

        /** The topics exist, but their replicas on these brokers aren't available. */
        default void onBrokersDown(Map<String, ReadyTopic.Origin> topics, List<Integer> brokers) {}

        /** Only the first failure is thrown. */
        default void onFurtherRejection(RuntimeException rejection) {}
    }

    /** The result of a dry run. A count of -1 is a default that the broker doesn't reveal. */
    public record TopicPlan(String topic, boolean exists, int partitions, int replicationFactor) {}
}
