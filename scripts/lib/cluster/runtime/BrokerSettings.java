package scripts.lib.cluster.runtime;

import static org.apache.kafka.clients.admin.ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.common.config.ConfigResource;

/** Finds the settings in which the brokers and the topics differ from Kafka's defaults. */
public final class BrokerSettings {
    /** These settings identify, locate or secure a node. They don't tune it. */
    private static final Pattern DEPLOYMENT_SETTING =
            Pattern.compile("(node|broker|client)\\.id|process\\.roles|broker\\.rack|(metadata\\.)?log\\.dirs?"
                    + "|controller\\.quorum\\.(voters|bootstrap\\.servers)|.*listener.*|(ssl|sasl)\\..*");

    /** A broker withholds the values of secrets, and of settings whose type it doesn't know. */
    private static final String HIDDEN_VALUE = "(hidden)";

    private BrokerSettings() {}

    /** Returns the values by name, in alphabetical order. If the brokers disagree, all their values are listed. */
    public static Map<String, String> nonDefault(Admin admin, Collection<Integer> brokerIds)
            throws ExecutionException, InterruptedException {
        return select(admin, ConfigResource.Type.BROKER, brokerIds, BrokerSettings::isTuned);
    }

    /** Returns the settings that any of these topics overrides, in the same form as {@link #nonDefault}. */
    public static Map<String, String> topicOverrides(Admin admin, Collection<String> topics)
            throws ExecutionException, InterruptedException {
        return select(admin, ConfigResource.Type.TOPIC, topics, entry -> entry.source() == DYNAMIC_TOPIC_CONFIG);
    }

    private static Map<String, String> select(
            Admin admin, ConfigResource.Type type, Collection<?> names, Predicate<ConfigEntry> isSelected)
            throws ExecutionException, InterruptedException {
        List<ConfigResource> resources = names.stream()
                .map(name -> new ConfigResource(type, name.toString()))
                .toList();
        var options = new DescribeConfigsOptions().includeSynonyms(true);
        List<ConfigEntry> entries = admin.describeConfigs(resources, options).all().get().values().stream()
                .flatMap(config -> config.entries().stream())
                .toList();

        Map<String, String> settings = new TreeMap<>();
        for (ConfigEntry entry : entries) {
            if (isSelected.test(entry)) {
                settings.computeIfAbsent(entry.name(), name -> distinctValues(name, entries));
            }
        }
        return settings;
    }

    private static String distinctValues(String name, List<ConfigEntry> entries) {
        return entries.stream()
                .filter(entry -> entry.name().equals(name))
                .map(entry -> Objects.requireNonNullElse(entry.value(), HIDDEN_VALUE))
                .distinct()
                .sorted()
                .collect(Collectors.joining(" | "));
    }

    /** A configuration file may merely repeat a default. */
    private static boolean isTuned(ConfigEntry entry) {
        if (entry.isDefault() || DEPLOYMENT_SETTING.matcher(entry.name()).matches()) {
            return false;
        }
        return entry.synonyms().stream()
                .filter(synonym -> synonym.source() == ConfigEntry.ConfigSource.DEFAULT_CONFIG)
                .noneMatch(synonym ->
                        synonym.name().equals(entry.name()) && Objects.equals(entry.value(), synonym.value()));
    }
}
