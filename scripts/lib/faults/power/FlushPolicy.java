//DEPS org.apache.kafka:kafka-clients:4.4.0

package scripts.lib.faults.power;

import java.io.IOException;
import java.util.*;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.common.config.ConfigResource;
import scripts.lib.cluster.embedded.LocalNode;
import scripts.lib.core.connection.KafkaSettings;

/**
 * What Kafka promises to flush of a topic. By default that is nothing: it acknowledges before it flushes, and leaves
 * the time to the operating system.
 *
 * @param messages of which the last one is flushed at the latest (flush.messages)
 * @param ms after which a record is flushed at the latest, once the flusher runs (flush.ms)
 */
record FlushPolicy(long messages, long ms) {
    static final FlushPolicy NONE = new FlushPolicy(Long.MAX_VALUE, Long.MAX_VALUE);

    /** The broker's flusher first looks after this long. */
    private static final long FIRST_LOOK_MS = 30_000;

    /** Returns the policies of all topics, internal ones included. */
    static Map<String, FlushPolicy> ofTopics(Admin admin) throws InterruptedException, ExecutionException {
        ListTopicsOptions all = new ListTopicsOptions().listInternal(true);
        List<ConfigResource> topics = admin.listTopics(all).names().get().stream()
                .map(topic -> new ConfigResource(ConfigResource.Type.TOPIC, topic))
                .toList();
        Map<String, FlushPolicy> policies = new TreeMap<>();
        admin.describeConfigs(topics).all().get().forEach((topic, config) -> {
            long messages = Long.parseLong(KafkaSettings.require(config, "flush.messages"));
            long ms = Long.parseLong(KafkaSettings.require(config, "flush.ms"));
            policies.put(topic.name(), new FlushPolicy(messages, ms));
        });
        return policies;
    }

    /** Returns when a node's records are flushed at the latest: flush.ms alone does nothing, since nobody looks. */
    FlushPolicy on(LocalNode node) throws IOException {
        String every = LocalNode.properties(node.settings).getProperty("log.flush.scheduler.interval.ms");
        boolean isFlushed = every != null && ms < Long.MAX_VALUE;
        return new FlushPolicy(messages, isFlushed ? ms + Long.parseLong(every) + FIRST_LOOK_MS : Long.MAX_VALUE);
    }
}
