//DEPS org.apache.kafka:kafka-clients:4.4.0

package scripts.lib.core.kafka;

import static java.util.stream.Collectors.*;

import java.util.*;
import java.util.HashMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.utils.Utils;

/** Lists the brokers of a cluster, and reads their settings. */
public final class ClusterNodes {
    /** Returns the registered brokers, sorted by ID. The list includes fenced brokers if the server supports it. */
    public static List<Node> brokers(Admin admin, int timeoutMs) throws ExecutionException, InterruptedException {
        try {
            return describe(
                    admin, new DescribeClusterOptions().timeoutMs(timeoutMs).includeFencedBrokers(true));
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RetriableException) {
                throw e;
            }
            // Controllers, and brokers older than Kafka 4.0, can't list fenced brokers.
            return describe(admin, new DescribeClusterOptions().timeoutMs(timeoutMs));
        }
    }

    /** Returns a broker's configuration, which needs no quorum. It is empty if the request fails or is denied. */
    public static Map<String, String> settings(Admin admin, int broker, int timeoutMs) throws InterruptedException {
        return settings(admin, ConfigResource.Type.BROKER, List.of(broker), timeoutMs)
                .get(broker);
    }

    /** Returns the configurations of several brokers or topics. One that can't be read is empty. */
    public static <T> Map<T, Map<String, String>> settings(
            Admin admin, ConfigResource.Type type, List<T> names, int timeoutMs) throws InterruptedException {
        Map<ConfigResource, T> resources = names.stream()
                .distinct()
                .collect(toMap(name -> new ConfigResource(type, name.toString()), name -> name));
        var responses = admin.describeConfigs(resources.keySet(), new DescribeConfigsOptions().timeoutMs(timeoutMs));

        Map<T, Map<String, String>> settings = new HashMap<>();
        for (var response : responses.values().entrySet()) {
            Map<String, String> values;
            try {
                values = response.getValue().get().entries().stream()
                        .filter(entry -> entry.value() != null)
                        .collect(toMap(ConfigEntry::name, ConfigEntry::value));
            } catch (ExecutionException e) {
                values = Map.of();
            }
            settings.put(resources.get(response.getKey()), values);
        }
        return settings;
    }

    /** Returns the topics that these brokers store, including those that the principal can't describe. */
    public static Set<String> topicsOnDisk(Admin admin, List<Integer> brokers)
            throws ExecutionException, InterruptedException {
        return admin.describeLogDirs(brokers).allDescriptions().get().values().stream()
                .flatMap(logDirs -> logDirs.values().stream())
                .flatMap(logDir -> logDir.replicaInfos().keySet().stream())
                .map(partition -> partition.topic())
                .collect(toCollection(TreeSet::new));
    }

    /** Returns true if the principal may not describe one of these topics. A deleted topic doesn't count. */
    public static boolean isAnyHidden(Admin admin, Set<String> topics) throws InterruptedException {
        for (var topic : admin.describeTopics(topics).topicNameValues().values()) {
            try {
                topic.get();
            } catch (ExecutionException e) {
                if (e.getCause() instanceof AuthorizationException) {
                    return true;
                }
            }
        }
        return false;
    }

    public static List<Integer> ids(Collection<Node> nodes) {
        return nodes.stream().map(Node::id).toList();
    }

    private static List<Node> describe(Admin admin, DescribeClusterOptions options)
            throws ExecutionException, InterruptedException {
        Collection<Node> nodes = admin.describeCluster(options).nodes().get();
        return nodes.stream().sorted(Comparator.comparing(Node::id)).toList();
    }

    /**
     * Parses the value of controller.quorum.voters, which is null or empty for a dynamic quorum. Kafka's parser for
     * this setting isn't part of the client library.
     */
    public static List<Node> parseVoters(String setting) {
        if (setting == null || !setting.contains("@")) {
            return List.of();
        }
        return Stream.of(setting.split(",")).map(ClusterNodes::parseVoter).toList();
    }

    /** Parses an entry in the form ID@HOST:PORT. */
    private static Node parseVoter(String entry) {
        String[] idAndAddress = entry.strip().split("@", 2);
        int id = Integer.parseInt(idAndAddress[0]);
        return new Node(id, Utils.getHost(idAndAddress[1]), Utils.getPort(idAndAddress[1]));
    }
}
