package scripts.lib.checks.log;

import java.util.*;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.connection.ClusterConnection;
import scripts.lib.core.connection.KafkaSettings;

/** Asks the cluster about a topic: its partitions, their offsets, whether it is compacted. */
public final class TopicQuery {
    private final Admin admin;
    private final String topic;
    /** What tells it from others that have or had its name; null: unknown. */
    private String id;

    public TopicQuery(Admin admin, String topic) {
        this(admin, topic, null);
    }

    /** @param id that the topic had before; null: unknown */
    TopicQuery(Admin admin, String topic, String id) {
        this.admin = admin;
        this.topic = topic;
        this.id = id;
    }

    /** Returns its id, after {@link #require}. */
    public String id() {
        return id;
    }

    /** Throws an Exit that names those of the topics that do not exist. */
    public static void requireAll(ClusterConnection connection, Collection<String> topics) throws Exception {
        try (Admin admin = connection.admin()) {
            List<String> unknown = unknown(admin, topics);
            if (!unknown.isEmpty()) {
                throw new Cli.Exit(
                        Cli.INCOMPLETE,
                        "The cluster at " + connection.addresses() + " has no topic named "
                                + Cli.printable(String.join(" or ", unknown))
                                + ", so nothing could be checked. Specify existing topics with --topic.");
            }
        }
    }

    /** Returns which of the topics do not exist, or cannot: their names are not valid. */
    public static List<String> unknown(Admin admin, Collection<String> topics) throws Exception {
        Set<String> unknown = new TreeSet<>();
        for (var topic : admin.describeTopics(topics).topicNameValues().entrySet()) {
            try {
                topic.getValue().get();
            } catch (ExecutionException e) {
                boolean isUnknown = e.getCause() instanceof UnknownTopicOrPartitionException
                        || e.getCause() instanceof InvalidTopicException;
                if (!isUnknown) throw e;
                unknown.add(topic.getKey());
            }
        }
        return List.copyOf(unknown);
    }

    /** Returns the partitions. Throws an Exit if there is no such topic, or not that one any more. */
    public Set<TopicPartition> require(ClusterConnection connection) throws Exception {
        try {
            return describe(new DescribeTopicsOptions()).keySet();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof InvalidTopicException
                    || e.getCause() instanceof UnknownTopicOrPartitionException) {
                throw nothingToCheck("does not exist at " + connection.addresses());
            }
            throw e;
        }
    }

    Map<TopicPartition, TopicPartitionInfo> describe(DescribeTopicsOptions options) throws Exception {
        TopicDescription description = admin.describeTopics(List.of(topic), options)
                .allTopicNames()
                .get()
                .get(topic);
        String now = description.topicId().toString();
        if (id != null && !id.equals(now)) {
            throw nothingToCheck("has been recreated or belongs to a different cluster");
        }
        id = now;
        Map<TopicPartition, TopicPartitionInfo> partitions = new LinkedHashMap<>();
        description.partitions().forEach(p -> partitions.put(new TopicPartition(topic, p.partition()), p));
        return partitions;
    }

    private Cli.Exit nothingToCheck(String why) {
        return new Cli.Exit(
                Cli.INCOMPLETE, "Topic " + Cli.printable(topic) + " " + why + ", so nothing could be checked.");
    }

    /** Asks for offsets, without waiting for the answer. */
    ListOffsetsResult ask(Iterable<TopicPartition> partitions, OffsetSpec spec, ListOffsetsOptions options) {
        Map<TopicPartition, OffsetSpec> wanted = new HashMap<>();
        partitions.forEach(p -> wanted.put(p, spec));
        return admin.listOffsets(wanted, options);
    }

    /** Returns the offsets of the partitions that answered within --timeout; one without a leader does not. */
    static Map<TopicPartition, Long> answers(ListOffsetsResult result, Iterable<TopicPartition> partitions)
            throws Exception {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        for (TopicPartition p : partitions) {
            try {
                offsets.put(p, result.partitionResult(p).get().offset());
            } catch (ExecutionException e) {
                if (!(e.getCause() instanceof RetriableException)) throw e;
            }
        }
        return offsets;
    }

    /** Returns whether the topic is compacted; empty if the client may not ask, or the broker omits the setting. */
    public Optional<Boolean> isCompacted() throws InterruptedException {
        ConfigResource config = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        try {
            Config settings = admin.describeConfigs(List.of(config)).all().get().get(config);
            return KafkaSettings.find(settings, "cleanup.policy").map(policy -> policy.contains("compact"));
        } catch (ExecutionException notPermitted) {
            return Optional.empty();
        }
    }
}
