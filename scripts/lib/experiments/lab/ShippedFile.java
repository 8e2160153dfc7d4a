//DEPS org.apache.kafka:kafka-server:4.4.0

package scripts.lib.experiments.lab;

import java.io.IOException;
import java.nio.file.Path;
import java.util.*;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Type;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.server.config.AbstractKafkaConfig;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.ClientFile;
import scripts.lib.core.cli.ClientHints;
import scripts.lib.core.cli.ConnectionOptions;
import scripts.lib.core.cli.Invocation;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.cli.TextFile;
import scripts.lib.core.util.TextDecoder;

/**
 * A file of settings that the user ships to production. The lab takes only numbers, switches and a few named choices
 * from it, so that no address, credential, path or class can get through, whatever its name.
 *
 * @param setAside the names of the other settings
 */
record ShippedFile(Optional<Path> path, SortedMap<String, String> applied, List<String> setAside) {
    static final ShippedFile NONE = new ShippedFile(Optional.empty(), Collections.emptySortedMap(), List.of());

    private static final Set<Type> PLAIN_TYPES = EnumSet.of(Type.BOOLEAN, Type.SHORT, Type.INT, Type.LONG, Type.DOUBLE);

    private static final Set<String> CHOICES = Set.of(
            "acks",
            "compression.type",
            "group.coordinator.rebalance.protocols",
            "group.protocol",
            "group.remote.assignor",
            "isolation.level",
            "log.message.timestamp.type",
            "metadata.recovery.strategy");

    private static final String ASSIGNORS = "partition.assignment.strategy";
    private static final String KAFKAS_ASSIGNORS = "(org\\.apache\\.kafka\\.clients\\.consumer\\.\\w+[\\s,]*)+";

    /** The value often is a placeholder for a host's name, and only its presence matters. */
    private static final String INSTANCE_ID = "group.instance.id";

    /** These settings depend on the production cluster's nodes, security, plug-ins, memory or disks. */
    private static final Pattern OF_DEPLOYMENT =
            Pattern.compile("(node|broker)\\.id|.*\\.(replication\\.factor|min\\.isr)"
                    + "|(ssl|sasl|delegation|remote|log\\.cleaner)\\..*|log\\.preallocate|.*\\.auto\\.join\\.enable");

    /** In a damaged file, a line of a password or a key can take the place of a name. */
    private static final Pattern PRINTABLE_NAME = Pattern.compile("[a-z][a-z\\d_-]*(\\.[a-z\\d_-]+)+");

    enum Kind {
        PRODUCER(ProducerConfig::configDef),
        CONSUMER(ConsumerConfig::configDef),
        BROKER(() -> AbstractKafkaConfig.CONFIG_DEF);

        private final Supplier<ConfigDef> definition;

        Kind(Supplier<ConfigDef> definition) {
            this.definition = definition;
        }

        /** Returns the settings that tune this kind of program, without those that repeat Kafka's defaults. */
        Map<String, String> tuningIn(Properties properties) {
            Map<String, ConfigDef.ConfigKey> keys = definition.get().configKeys();
            Map<String, String> tuning = portable(properties);
            tuning.entrySet().removeIf(setting -> {
                ConfigDef.ConfigKey key = keys.get(setting.getKey());
                return Objects.equals(key.defaultValue, ConfigDef.parseType(key.name, setting.getValue(), key.type));
            });
            return tuning;
        }

        /** Throws a {@link ConfigException} if Kafka would reject one of the values. */
        private SortedMap<String, String> portable(Properties properties) {
            SortedMap<String, String> settings = new TreeMap<>();
            for (ConfigDef.ConfigKey key : definition.get().configKeys().values()) {
                String value = properties.getProperty(key.name, "").strip();
                if (key.name.equals(INSTANCE_ID) && !value.isEmpty()) {
                    settings.put(key.name, "lab");
                } else if (properties.containsKey(key.name) && isPortable(key, value)) {
                    Object parsed = ConfigDef.parseType(key.name, value, key.type);
                    Optional.ofNullable(key.validator).ifPresent(rule -> rule.ensureValid(key.name, parsed));
                    settings.put(key.name, value);
                }
            }
            return settings;
        }
    }

    private static boolean isPortable(ConfigDef.ConfigKey key, String value) {
        if (key.name.equals(ASSIGNORS)) {
            return value.matches(KAFKAS_ASSIGNORS);
        }

        return (PLAIN_TYPES.contains(key.type) || CHOICES.contains(key.name))
                && !OF_DEPLOYMENT.matcher(key.name).matches();
    }

    /** Placeholders stay unresolved, because a config provider would read production's secrets. */
    static ShippedFile read(Kind kind, Path path) {
        try {
            byte[] bytes = TextDecoder.readSmallFile(path);
            Properties file = TextDecoder.parseProperties(bytes);
            ClientFile.findOtherFormat(bytes, file).ifPresent(problem -> {
                throw new Cli.Exit(Cli.USAGE, "Cannot use " + path + ": " + problem + ".");
            });

            SortedMap<String, String> applied = kind.portable(file);
            List<String> setAside = file.stringPropertyNames().stream()
                    .filter(name -> !applied.containsKey(name))
                    .sorted()
                    .toList();
            boolean isForeign = !file.isEmpty()
                    && Collections.disjoint(file.keySet(), kind.definition.get().names());
            if (kind != Kind.BROKER) {
                requireKafkasNames(file);
            }
            Cli.require(
                    !isForeign,
                    "Cannot use " + path + ": it has no setting of a Kafka "
                            + kind.name().toLowerCase(Locale.ROOT) + ". Use Kafka's own names, without a prefix.");
            return new ShippedFile(Optional.of(path), applied, setAside);
        } catch (IOException e) {
            throw new Cli.Exit(Cli.USAGE, "Cannot read " + path + ": " + TextFile.describeError(e) + ".");
        } catch (ConfigException | IllegalArgumentException e) {
            throw new Cli.Exit(Cli.USAGE, "Cannot use " + path + ": " + e.getMessage() + ".");
        }
    }

    /** With a misspelled timeout, or with librdkafka's name for it, the run would test Kafka's default instead. */
    private static void requireKafkasNames(Properties file) {
        file.keySet().removeIf(name -> name.toString().matches(ConnectionOptions.CONNECTION_PROPERTIES));
        ClientHints.checkSpelling(file, _ -> {});
    }

    /** Returns a copy of a client's properties, in which this file's settings take precedence. */
    Properties over(Properties client) {
        Properties merged = (Properties) client.clone();
        merged.putAll(applied);
        return merged;
    }

    /** Returns the applied settings as NAME=VALUE. */
    List<String> pairs() {
        return applied.entrySet().stream().map(Object::toString).toList();
    }

    /** Returns the options that give a command the applied settings, with a leading space unless there are none. */
    String asOptions() {
        return asOptions(pairs());
    }

    static String asOptions(List<String> pairs) {
        return pairs.stream()
                .map(pair -> " --command-property " + Invocation.quoteForNotebook(pair))
                .collect(Collectors.joining());
    }

    List<String> describe(Messages words) {
        List<String> sentences = new ArrayList<>();
        path.ifPresent(file -> sentences.add(words.text("shipped.applied", applied.size(), file)));
        if (!setAside.isEmpty()) {
            List<String> names = setAside.stream()
                    .map(name -> PRINTABLE_NAME.matcher(name).matches() ? name : words.text("shipped.other-lines"))
                    .distinct()
                    .toList();
            sentences.add(words.text("shipped.set-aside", String.join(", ", names)));
        }
        return sentences;
    }
}
