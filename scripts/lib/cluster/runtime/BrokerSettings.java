package scripts.lib.cluster.runtime;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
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
        List<ConfigResource> brokers = brokerIds.stream()
                .map(id -> new ConfigResource(ConfigResource.Type.BROKER, String.valueOf(id)))
                .toList();
        Collection<Config> configs = admin.describeConfigs(brokers, new DescribeConfigsOptions().includeSynonyms(true))
                .all()
                .get()
                .values();
        List<ConfigEntry> entries =
                configs.stream().flatMap(config -> config.entries().stream()).toList();

        Map<String, String> settings = new TreeMap<>();
        for (ConfigEntry entry : entries) {
            if (differsFromDefault(entry)
                    && !DEPLOYMENT_SETTING.matcher(entry.name()).matches()) {
                settings.computeIfAbsent(entry.name(), name -> distinctValues(name, entries));
            }
        }
        return settings;
    }

    /** Returns the settings that any of these topics overrides, in the same form as {@link #nonDefault}. */
    public static Map<String, String> topicOverrides(Admin admin, Collection<String> topics)
            throws ExecutionException, InterruptedException {
        List<ConfigResource> resources = topics.stream()
                .map(topic -> new ConfigResource(ConfigResource.Type.TOPIC, topic))
                .toList();
        List<ConfigEntry> entries = admin.describeConfigs(resources).all().get().values().stream()
                .flatMap(config -> config.entries().stream())
                .toList();

        Map<String, String> settings = new TreeMap<>();
        for (ConfigEntry entry : entries) {
            if (entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG) {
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
    private static boolean differsFromDefault(ConfigEntry entry) {
        if (entry.isDefault()) {
            return false;
        }
        return entry.synonyms().stream()
                .filter(synonym -> synonym.source() == ConfigEntry.ConfigSource.DEFAULT_CONFIG)
                .noneMatch(synonym ->
                        synonym.name().equals(entry.name()) && Objects.equals(entry.value(), synonym.value()));
    }
}
