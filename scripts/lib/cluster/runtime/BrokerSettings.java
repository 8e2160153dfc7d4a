package scripts.lib.cluster.runtime;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.common.config.ConfigResource;

/** Finds the settings in which a broker differs from Kafka's defaults. */
public final class BrokerSettings {
    /** These settings identify, locate or secure a node. They don't tune it. */
    private static final Pattern DEPLOYMENT_SETTING =
            Pattern.compile("(node|broker|client)\\.id|process\\.roles|broker\\.rack|(metadata\\.)?log\\.dirs?"
                    + "|controller\\.quorum\\.(voters|bootstrap\\.servers)|.*listener.*|(ssl|sasl)\\..*");

    private BrokerSettings() {}

    /** Returns the values by name, in alphabetical order. */
    public static Map<String, String> nonDefault(Admin admin, int brokerId)
            throws ExecutionException, InterruptedException {
        ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, String.valueOf(brokerId));
        Config config = admin.describeConfigs(List.of(broker), new DescribeConfigsOptions().includeSynonyms(true))
                .values()
                .get(broker)
                .get();

        Map<String, String> settings = new TreeMap<>();
        for (ConfigEntry entry : config.entries()) {
            if (differsFromDefault(entry)
                    && !DEPLOYMENT_SETTING.matcher(entry.name()).matches()) {
                settings.put(entry.name(), entry.value());
            }
        }
        return settings;
    }

    /** A broker withholds the values of secrets. A configuration file may also merely repeat a default. */
    private static boolean differsFromDefault(ConfigEntry entry) {
        if (entry.isDefault() || entry.value() == null) {
            return false;
        }
        return entry.synonyms().stream()
                .filter(synonym -> synonym.source() == ConfigEntry.ConfigSource.DEFAULT_CONFIG)
                .noneMatch(synonym ->
                        synonym.name().equals(entry.name()) && entry.value().equals(synonym.value()));
    }
}
