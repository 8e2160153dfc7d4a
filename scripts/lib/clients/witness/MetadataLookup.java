package scripts.lib.clients.witness;

import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;
import scripts.lib.core.cli.Cli;

/** Asks the cluster what does not pass here, in the background: no client waits for an answer. */
class MetadataLookup {
    private static final int LAST_ANSWERS_SECONDS = 5;

    private final Cli.Common common;
    private final Map<String, CompletableFuture<String>> answers = new ConcurrentHashMap<>();
    private CompletableFuture<Admin> admin;
    private volatile boolean isEnded;

    MetadataLookup(Cli.Common common) {
        this.common = common;
    }

    /** Returns the id that a topic had when it was asked for first; null: there is no answer. */
    String topicId(String topic) {
        return answer(
                "id of " + topic,
                cluster -> cluster.describeTopics(List.of(topic))
                        .allTopicNames()
                        .toCompletionStage()
                        .thenApply(found -> found.get(topic).topicId().toString()));
    }

    /** Returns whether brokers make topics that clients ask for; false also if that is not known. */
    boolean makesTopics() {
        return "true"
                .equals(answer(
                        "auto.create.topics.enable",
                        cluster -> cluster.describeCluster()
                                .nodes()
                                .toCompletionStage()
                                .thenCompose(nodes -> brokerSetting(cluster, nodes, "auto.create.topics.enable"))));
    }

    private static CompletionStage<String> brokerSetting(Admin cluster, Collection<Node> nodes, String name) {
        ConfigResource any = new ConfigResource(
                ConfigResource.Type.BROKER, nodes.iterator().next().idString());
        return cluster.describeConfigs(List.of(any))
                .all()
                .toCompletionStage()
                .thenApply(settings -> settings.get(any).get(name).value());
    }

    private String answer(String question, Function<Admin, CompletionStage<String>> asking) {
        CompletableFuture<String> answer = isEnded
                ? answers.get(question)
                : answers.computeIfAbsent(
                        question, q -> connected().thenCompose(asking).exceptionally(notPermitted -> null));
        return answer == null ? null : answer.getNow(null);
    }

    private synchronized CompletableFuture<Admin> connected() {
        if (admin == null) {
            admin = CompletableFuture.supplyAsync(() -> common.admin());
        }
        return admin;
    }

    /** Waits for the last answers, and asks nothing more. */
    synchronized void end() {
        isEnded = true;
        if (admin == null) {
            return;
        }
        try {
            CompletableFuture.allOf(answers.values().toArray(CompletableFuture[]::new))
                    .get(LAST_ANSWERS_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            // They stay unknown.
        }
        admin.thenAccept(cluster -> cluster.close(Duration.ZERO));
    }
}
