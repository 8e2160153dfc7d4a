//DEPS org.apache.kafka:kafka-clients:4.4.0

package scripts.lib.core.kafka;

import java.util.*;
import java.util.concurrent.*;
import java.util.function.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * The topics' values of min.insync.replicas. A topic that was deleted in the meantime isn't listed anywhere.
 *
 * @param inherited the topics that have no value of their own
 * @param unreported the topics for which the broker omits the setting
 * @param failures the topics whose settings couldn't be read
 * @param policies the further settings in the same response that matter after a fault
 */
public record MinIsrs(
        Map<String, Integer> byTopic,
        Set<String> inherited,
        Set<String> unreported,
        Map<String, ExecutionException> failures,
        Map<String, Policy> policies) {
    public record Policy(boolean allowsUncleanElection, boolean isCompacted) {
        static Policy of(Function<String, ConfigEntry> settings) {
            return new Policy(
                    contains(settings.apply("unclean.leader.election.enable"), "true"),
                    contains(settings.apply("cleanup.policy"), "compact"));
        }

        private static boolean contains(ConfigEntry setting, String word) {
            return setting != null && String.valueOf(setting.value()).contains(word);
        }
    }

    private static final String NAME = "min.insync.replicas";

    /** Reads the settings of all the topics with one request. */
    public static MinIsrs query(Admin admin, Collection<String> topics, int timeoutMs) throws InterruptedException {
        var resources = topics.stream().map(topic -> new ConfigResource(ConfigResource.Type.TOPIC, topic));
        var responses = admin.describeConfigs(resources.toList(), new DescribeConfigsOptions().timeoutMs(timeoutMs));

        MinIsrs found =
                new MinIsrs(new HashMap<>(), new HashSet<>(), new HashSet<>(), new TreeMap<>(), new HashMap<>());
        for (var response : responses.values().entrySet()) {
            String topic = response.getKey().name();
            try {
                var settings = response.getValue().get();
                found.addTopic(topic, settings.get(NAME));
                found.policies.put(topic, Policy.of(settings::get));
            } catch (ExecutionException e) {
                if (!(e.getCause() instanceof UnknownTopicOrPartitionException)) {
                    found.failures.put(topic, e);
                }
            }
        }
        return found;
    }

    private void addTopic(String topic, ConfigEntry setting) {
        OptionalInt value = valueIn(setting);
        if (value.isEmpty()) {
            unreported.add(topic);
            return;
        }

        byTopic.put(topic, value.getAsInt());
        if (setting.source() != ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG) {
            inherited.add(topic);
        }
    }

    /** Raises the topics that have no value of their own to a broker's default. */
    public MinIsrs withDefault(int highest) {
        Map<String, Integer> raised = new HashMap<>(byTopic);
        inherited.forEach(topic -> raised.put(topic, Math.max(highest, byTopic.get(topic))));
        return new MinIsrs(raised, inherited, unreported, failures, policies);
    }

    /** Merges a later result for the topics that still exist. If a request has failed, the known value stays. */
    public MinIsrs updatedWith(MinIsrs later, Set<String> topics) {
        MinIsrs merged =
                new MinIsrs(new HashMap<>(), new HashSet<>(), new HashSet<>(), new TreeMap<>(), new HashMap<>());
        for (String topic : topics) {
            boolean isAbsent =
                    !byTopic.containsKey(topic) && !failures.containsKey(topic) && !unreported.contains(topic);
            MinIsrs source = isAbsent || later.byTopic.containsKey(topic) ? later : this;
            merged.byTopic.compute(topic, (name, none) -> source.byTopic.get(name));
            merged.failures.compute(topic, (name, none) -> source.failures.get(name));
            merged.policies.compute(topic, (name, none) -> source.policies.get(name));
            if (source.inherited.contains(topic)) {
                merged.inherited.add(topic);
            } else if (source.unreported.contains(topic)) {
                merged.unreported.add(topic);
            }
        }
        return merged;
    }

    public Set<String> topicsWith(Predicate<Policy> condition) {
        Set<String> topics = new TreeSet<>(policies.keySet());
        topics.removeIf(topic -> !condition.test(policies.get(topic)));
        return topics;
    }

    public boolean hasFailure(Class<? extends Exception> type) {
        return failures.values().stream().anyMatch(failure -> type.isInstance(failure.getCause()));
    }

    /** Returns true if the result for this partition depends on the brokers' {@link MinIsrCap}. */
    public boolean exceedsReplicasOf(PartitionReplicas partition) {
        return configuredFor(partition) > partition.replicas().size();
    }

    /** Queries the brokers' version only if one of the partitions depends on it. */
    public MinIsrCap queryCap(Admin admin, List<PartitionReplicas> partitions, int timeoutMs)
            throws InterruptedException {
        for (PartitionReplicas partition : partitions) {
            if (exceedsReplicasOf(partition) && partition.leader() >= 0) {
                return MinIsrCap.query(admin, partition.leader(), timeoutMs);
            }
        }
        return MinIsrCap.UNKNOWN;
    }

    /** Returns the partition with its effective min ISR. */
    public PartitionReplicas applyTo(PartitionReplicas partition, MinIsrCap cap) {
        return partition.withMinIsr(configuredFor(partition), cap);
    }

    private int configuredFor(PartitionReplicas partition) {
        return byTopic.getOrDefault(partition.topic(), PartitionReplicas.UNKNOWN_MIN_ISR);
    }

    private static OptionalInt valueIn(ConfigEntry entry) {
        boolean isNumber =
                entry != null && entry.value() != null && entry.value().matches("\\d{1,9}");
        return isNumber ? OptionalInt.of(Integer.parseInt(entry.value())) : OptionalInt.empty();
    }
}
