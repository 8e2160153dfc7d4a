//DEPS org.apache.kafka:kafka-server:4.4.0

package scripts.lib.experiments.drill;

import java.nio.file.Path;
import java.util.*;
import java.util.OptionalInt;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.server.config.AbstractKafkaConfig;
import scripts.lib.core.cli.Invocation;
import scripts.lib.core.cli.Messages;

/**
 * A file of settings that the user ships to production, sorted by the {@link SettingRules}.
 *
 * @param topology the settings that decide which nodes the lab starts
 * @param setAside the names of Kafka's other settings
 * @param unknown the names that Apache Kafka doesn't have
 * @param otherLines the numbers of the lines whose names can't be shown, because they may be parts of a secret
 */
public record ShippedFile(
        Optional<Path> path,
        SortedMap<String, String> applied,
        Map<String, String> topology,
        List<String> setAside,
        List<String> unknown,
        List<Integer> otherLines) {
    public static final ShippedFile NONE =
            new ShippedFile(Optional.empty(), Collections.emptySortedMap(), Map.of(), List.of(), List.of(), List.of());

    public enum Kind {
        PRODUCER(ProducerConfig::configDef),
        CONSUMER(ConsumerConfig::configDef),
        BROKER(() -> AbstractKafkaConfig.CONFIG_DEF);

        private final Supplier<ConfigDef> definition;

        Kind(Supplier<ConfigDef> definition) {
            this.definition = definition;
        }

        Map<String, ConfigDef.ConfigKey> keys() {
            return definition.get().configKeys();
        }

        String defaultOf(String name) {
            ConfigDef.ConfigKey key = keys().get(name);
            return key.defaultValue instanceof List<?> list
                    ? list.stream()
                            .map(each -> each instanceof Class<?> type ? type.getName() : each.toString())
                            .collect(Collectors.joining(","))
                    : String.valueOf(key.defaultValue);
        }
    }

    /** Returns the words of process.roles. */
    List<String> roles() {
        return Stream.of(topology.getOrDefault("process.roles", "").split("[\\s,]+"))
                .filter(role -> !role.isEmpty())
                .toList();
    }

    /** Returns the size of a static quorum. The addresses of a dynamic one needn't include every voter. */
    OptionalInt voters() {
        String voters = topology.getOrDefault("controller.quorum.voters", "");
        return voters.matches("(?s)\\d+@.*") ? OptionalInt.of(voters.split("@").length - 1) : OptionalInt.empty();
    }

    /** Returns a copy of a client's properties, in which this file's settings take precedence. */
    public Properties over(Properties client) {
        Properties merged = (Properties) client.clone();
        merged.putAll(applied);
        return merged;
    }

    /** Returns the applied settings as NAME=VALUE. */
    public List<String> pairs() {
        return applied.entrySet().stream().map(Object::toString).toList();
    }

    /** Returns the options that give a command the applied settings, with a leading space unless there are none. */
    public String asOptions() {
        return asOptions(pairs());
    }

    public static String asOptions(List<String> pairs) {
        return pairs.stream()
                .map(pair -> " --command-property " + Invocation.quoteForNotebook(pair))
                .collect(Collectors.joining());
    }

    public List<String> describe(Messages words) {
        List<String> sentences = new ArrayList<>();
        path.ifPresent(file -> sentences.add(words.text("shipped.applied", applied.size(), file)));
        Stream<String> lines = otherLines.stream().map(line -> words.text("shipped.line", line));
        if (!setAside.isEmpty()) {
            sentences.add(words.text("shipped.set-aside", String.join(", ", setAside)));
        }

        List<String> names = Stream.concat(unknown.stream(), lines).toList();
        if (!names.isEmpty()) {
            sentences.add(words.text("shipped.unknown", String.join(", ", names)));
        }
        return sentences;
    }
}
