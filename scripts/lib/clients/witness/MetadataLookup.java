package scripts.lib.clients.witness;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;
import scripts.lib.core.cli.Cli;

/**
 * Queries the cluster for metadata that doesn't appear in the proxied traffic. Lookups run in the background so that
 * they never delay a client. The first call starts a lookup, and later calls return its result once it has completed.
 */
class MetadataLookup {
    private static final int CLOSE_TIMEOUT_SECONDS = 5;
    private static final String AUTO_CREATE_TOPICS = "auto.create.topics.enable";

    private final Cli.Common common;
    private final Map<String, CompletableFuture<String>> results = new ConcurrentHashMap<>();
    private CompletableFuture<Admin> futureAdmin;
    private volatile boolean isClosed;

    MetadataLookup(Cli.Common common) {
        this.common = common;
    }

    /** Returns the ID that the topic had at the first lookup, or null if the lookup is pending or has failed. */
    String topicId(String topic) {
        return lookUp("id of " + topic, admin -> fetchTopicId(admin, topic));
    }

    /** Returns true if the brokers are known to create topics automatically. */
    boolean autoCreatesTopics() {
        return "true".equals(lookUp(AUTO_CREATE_TOPICS, admin -> fetchBrokerConfig(admin, AUTO_CREATE_TOPICS)));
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
                : results.computeIfAbsent(
                        key, unused -> connect().thenCompose(query).exceptionally(failure -> null));
        return result == null ? null : result.getNow(null);
    }

    private synchronized CompletableFuture<Admin> connect() {
        if (futureAdmin == null) {
            futureAdmin = CompletableFuture.supplyAsync(() -> common.admin());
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
