package scripts.lib.clients.witness;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import scripts.lib.core.connection.ClusterConnection;
import scripts.lib.core.util.Daemons;

/**
 * Queries the cluster for information that doesn't appear in the proxied traffic.
 *
 * <p>Topic IDs and settings are looked up in the background, so that they never delay a client. The first call starts a
 * lookup, and later calls return its result once it has completed. If the lookup fails, the next call repeats it.
 */
class MetadataLookup {
    /** Kafka's marker for a partition in which a group has no committed offset. */
    static final long NO_OFFSET = -1;

    private static final int CLOSE_TIMEOUT_SECONDS = 5;
    private static final String AUTO_CREATE_TOPICS = "auto.create.topics.enable";

    /** A client waits for an offset lookup, so the lookup gets only a part of --timeout: 10 seconds by default. */
    private static final int OFFSET_TIMEOUT_DIVISOR = 3;

    private final Supplier<Admin> adminFactory;
    private final Duration offsetTimeout;
    private final Map<String, CompletableFuture<String>> results = new ConcurrentHashMap<>();
    private CompletableFuture<Admin> futureAdmin;
    private volatile boolean isClosed;

    MetadataLookup(ClusterConnection cluster) {
        this(() -> cluster.lastingAdmin(), cluster.timeout().dividedBy(OFFSET_TIMEOUT_DIVISOR));
    }

    MetadataLookup(Supplier<Admin> adminFactory, Duration offsetTimeout) {
        this.adminFactory = adminFactory;
        this.offsetTimeout = offsetTimeout;
    }

    /** Returns the ID that the topic had at the first successful lookup, or null if no lookup has succeeded yet. */
    String topicId(String topic) {
        return lookUp("id of " + topic, admin -> fetchTopicId(admin, topic));
    }

    /** Returns true if the brokers are known to create topics automatically. */
    boolean autoCreatesTopics() {
        return "true".equals(lookUp(AUTO_CREATE_TOPICS, admin -> fetchBrokerConfig(admin, AUTO_CREATE_TOPICS)));
    }

    /**
     * Fetches a group's current offsets, and waits for the response. A partition without a committed offset maps to
     * {@link #NO_OFFSET}. A partition is absent if the coordinator returned an error for it, which happens if access to
     * the topic is denied or if an open transaction is about to change the offset.
     *
     * @throws IOException if the request fails or times out, with a short reason as its message
     */
    Map<TopicPartition, Long> committedOffsets(String group, Set<TopicPartition> partitions) throws IOException {
        if (isClosed) {
            throw new IOException("the proxy was closing");
        }

        try {
            Map<TopicPartition, Long> offsets = new HashMap<>();
            connect()
                    .thenCompose(admin -> fetchOffsets(admin, group, partitions))
                    .get(offsetTimeout.toMillis(), TimeUnit.MILLISECONDS)
                    .forEach((partition, offset) ->
                            offsets.put(partition, offset == null ? NO_OFFSET : offset.offset()));
            return offsets;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        } catch (TimeoutException e) {
            throw new IOException("no response within " + offsetTimeout.toMillis() + " ms", e);
        } catch (ExecutionException e) {
            // The exception's message stays out of the ledger, because it may quote the client configuration.
            Throwable cause = e.getCause();
            String reason = cause instanceof KafkaException ? cause.getClass().getSimpleName() : "no connection";
            throw new IOException(reason, e);
        }
    }

    private CompletionStage<Map<TopicPartition, OffsetAndMetadata>> fetchOffsets(
            Admin admin, String group, Set<TopicPartition> partitions) {
        var spec = new ListConsumerGroupOffsetsSpec().topicPartitions(partitions);
        int timeoutMs = (int) Math.min(offsetTimeout.toMillis(), Integer.MAX_VALUE);
        var options = new ListConsumerGroupOffsetsOptions().requireStable(true).timeoutMs(timeoutMs);

        return admin.listConsumerGroupOffsets(Map.of(group, spec), options)
                .partitionsToOffsetAndMetadata(group)
                .toCompletionStage();
    }

    private static CompletionStage<String> fetchTopicId(Admin admin, String topic) {
        return admin.describeTopics(List.of(topic))
                .allTopicNames()
                .toCompletionStage()
                .thenApply(descriptions -> descriptions.get(topic).topicId().toString());
    }

    /** Reads the setting from an arbitrary broker. */
    private static CompletionStage<String> fetchBrokerConfig(Admin admin, String name) {
        return admin.describeCluster().nodes().toCompletionStage().thenCompose(nodes -> {
            Node node = nodes.iterator().next();
            ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, node.idString());
            return admin.describeConfigs(List.of(broker))
                    .all()
                    .toCompletionStage()
                    .thenApply(configs -> configs.get(broker).get(name).value());
        });
    }

    /** Returns null while the lookup is pending, and also if it has failed, for example for lack of permission. */
    private String lookUp(String key, Function<Admin, CompletionStage<String>> query) {
        CompletableFuture<String> result = isClosed
                ? results.get(key)
                : results.compute(key, (unused, earlier) -> startUnlessUsable(earlier, query));
        return result == null ? null : result.getNow(null);
    }

    private CompletableFuture<String> startUnlessUsable(
            CompletableFuture<String> earlier, Function<Admin, CompletionStage<String>> query) {
        boolean isUsable = earlier != null && (!earlier.isDone() || earlier.join() != null);
        return isUsable ? earlier : connect().thenCompose(query).exceptionally(failure -> null);
    }

    private synchronized CompletableFuture<Admin> connect() {
        if (futureAdmin == null || futureAdmin.isCompletedExceptionally()) {
            futureAdmin = CompletableFuture.supplyAsync(adminFactory, Daemons.NEW_THREAD);
        }
        return futureAdmin;
    }

    /** Waits briefly for pending lookups and prevents new ones. Completed results remain available. */
    synchronized void close() {
        isClosed = true;
        if (futureAdmin == null) {
            return;
        }

        try {
            CompletableFuture.allOf(results.values().toArray(CompletableFuture[]::new))
                    .get(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            // The ledger is valid without the missing values.
        }

        futureAdmin.thenAccept(admin -> admin.close(Duration.ZERO));
    }
}
