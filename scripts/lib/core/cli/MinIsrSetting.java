//DEPS org.apache.kafka:kafka-clients:4.4.0

package scripts.lib.core.cli;

import java.util.*;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Reads min.insync.replicas. Unless a topic has its own value, each leader applies its own default. That
 * default can differ between brokers, and it even overrides a cluster-wide dynamic value.
 */
public final class MinIsrSetting {
    private static final String NAME = "min.insync.replicas";

    /** Returns the value in the settings of a topic or a broker. A broker may omit it. */
    public static OptionalInt of(Config settings) {
        ConfigEntry entry = settings.get(NAME);
        boolean isNumber =
                entry != null && entry.value() != null && entry.value().matches("\\d{1,9}");
        return isNumber ? OptionalInt.of(Integer.parseInt(entry.value())) : OptionalInt.empty();
    }

    /** Returns true if the topic has its own value, which is the same on every broker. */
    public static boolean isSetOnTopic(Config topicSettings) {
        ConfigEntry entry = topicSettings.get(NAME);
        return entry != null && entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG;
    }

    /** Returns the highest default of these brokers, or 0 if none of them reports one. */
    public static int highestDefault(Admin admin, Collection<Integer> brokerIds)
            throws ExecutionException, InterruptedException {
        List<ConfigResource> brokers = brokerIds.stream()
                .map(id -> new ConfigResource(ConfigResource.Type.BROKER, String.valueOf(id)))
                .toList();
        return admin.describeConfigs(brokers).all().get().values().stream()
                .flatMapToInt(settings -> of(settings).stream())
                .max()
                .orElse(0);
    }
}
