package scripts.lib.steps.createtopic;

import static java.util.stream.Collectors.toCollection;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import scripts.lib.core.util.Phrases;

/**
 * The requested layout. For a part that is left out, a new topic gets the default, and an existing topic may have
 * any value. A count of -1 selects the broker's default.
 *
 * @param assignment the broker IDs of each partition, or an empty list to let the controller choose them
 */
public record TopicLayout(
        Optional<Integer> partitions,
        Optional<Short> replicationFactor,
        List<List<Integer>> assignment,
        Map<String, String> configs) {
    private static final int DEFAULT_PARTITIONS = 8;
    private static final short DEFAULT_REPLICATION_FACTOR = 3;

    TopicLayout withDefaults() {
        var count = Optional.of(partitions.orElse(DEFAULT_PARTITIONS));
        var factor = Optional.of(replicationFactor.orElse(DEFAULT_REPLICATION_FACTOR));
        return assignment.isEmpty() ? new TopicLayout(count, factor, assignment, configs) : this;
    }

    NewTopic toNewTopic(String name) {
        if (assignment.isEmpty()) {
            return new NewTopic(name, withDefaults().partitions, withDefaults().replicationFactor).configs(configs);
        }

        Map<Integer, List<Integer>> byPartition = new TreeMap<>();
        assignment.forEach(brokers -> byPartition.put(byPartition.size(), brokers));
        return new NewTopic(name, byPartition).configs(configs);
    }

    List<String> differences(List<ReadyTopic.Partition> actual, Config actualConfig) {
        var replicas = actual.stream().map(ReadyTopic.Partition::replicas).toList();
        Set<Integer> factors = replicas.stream().map(List::size).collect(toCollection(TreeSet::new));
        int count = partitions.orElse(-1);
        int factor = replicationFactor.orElse((short) -1);

        List<String> differences = new ArrayList<>();
        if (count != -1 && count != actual.size()) {
            differences.add("the partition count is " + actual.size() + " instead of " + count);
        }
        if (factor != -1 && !factors.equals(Set.of(factor))) {
            differences.add("the replication factor is " + Phrases.commas(factors) + " instead of " + factor);
        }
        if (!assignment.isEmpty() && !assignment.equals(replicas)) {
            differences.add("the replica assignment is " + replicas + " instead of " + assignment);
        }
        configs.forEach((name, value) -> {
            ConfigEntry entry = actualConfig.get(name);
            String existing = entry == null ? null : entry.value();
            if (existing == null || !parse(existing).equals(parse(value))) {
                differences.add(name + " is " + Objects.toString(existing, "undefined") + " instead of " + value);
            }
        });
        return differences;
    }

    /** A broker reports the value that it parsed, such as 0.1 for 0.10. Before Kafka 2.6, it omits the type. */
    private static Object parse(String value) {
        for (var type : List.of(ConfigDef.Type.LONG, ConfigDef.Type.DOUBLE, ConfigDef.Type.BOOLEAN)) {
            try {
                Object parsed = ConfigDef.parseType("", value, type);
                return parsed instanceof Number ? new BigDecimal(parsed.toString()).stripTrailingZeros() : parsed;
            } catch (ConfigException | NumberFormatException e) {
                // The value has another type.
            }
        }
        // The order doesn't matter in any of a topic's lists, such as cleanup.policy.
        return Set.copyOf((List<?>) ConfigDef.parseType("", value, ConfigDef.Type.LIST));
    }
}
