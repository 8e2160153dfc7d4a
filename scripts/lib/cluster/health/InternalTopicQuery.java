package scripts.lib.cluster.health;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.common.config.ConfigResource;
import scripts.lib.cluster.health.BlockedTopic.InternalTopic;
import scripts.lib.core.connection.KafkaSettings;

/** Checks whether the cluster has enough brokers for the internal topics that it hasn't created yet. */
final class InternalTopicQuery {
    private final List<InternalTopic> missing;
    private final List<BlockedTopic> blocked = new ArrayList<>();
    private final List<InternalTopic> withOneReplica = new ArrayList<>();
    private final List<Unchecked> unchecked = new ArrayList<>();

    InternalTopicQuery(Set<String> existingTopics) {
        missing = Stream.of(InternalTopic.values())
                .filter(topic -> !existingTopics.contains(topic.topicName))
                .toList();
    }

    /** Reads the settings of one broker. Call this before the other methods. */
    void run(Admin admin, int brokerId, int brokerCount, int timeoutMs) throws InterruptedException {
        if (missing.isEmpty()) {
            return;
        }

        var broker = new ConfigResource(ConfigResource.Type.BROKER, String.valueOf(brokerId));
        var options = new DescribeConfigsOptions().timeoutMs(timeoutMs);
        try {
            check(admin.describeConfigs(List.of(broker), options).all().get().get(broker), brokerCount);
        } catch (ExecutionException e) {
            addUnchecked(missing, Unchecked.reasonFor(e, Unchecked.NEEDS_DESCRIBE_CONFIGS));
        }
    }

    List<BlockedTopic> blocked() {
        return blocked;
    }

    /** Returns the topics that will get one replica, although there are several brokers. */
    List<InternalTopic> withOneReplica() {
        return withOneReplica;
    }

    List<Unchecked> unchecked() {
        return unchecked;
    }

    private void check(Config settings, int brokerCount) {
        for (InternalTopic topic : missing) {
            OptionalInt replicationFactor = KafkaSettings.findInt(settings, topic.replicationSetting);
            if (replicationFactor.isEmpty()) {
                addUnchecked(List.of(topic), "the broker doesn't report " + topic.replicationSetting);
            } else if (replicationFactor.getAsInt() > brokerCount) {
                blocked.add(new BlockedTopic(topic, replicationFactor.getAsInt(), brokerCount));
            } else if (replicationFactor.getAsInt() == 1 && brokerCount > 1) {
                withOneReplica.add(topic);
            }
        }
    }

    /** A restart doesn't affect a topic that doesn't exist. */
    private void addUnchecked(List<InternalTopic> topics, String reason) {
        String features = topics.stream().map(topic -> topic.feature).collect(Collectors.joining(" and "));
        unchecked.add(new Unchecked("the settings for " + features, reason, false));
    }
}
