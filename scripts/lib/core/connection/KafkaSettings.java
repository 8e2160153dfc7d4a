//DEPS org.apache.kafka:kafka-clients:4.4.0

package scripts.lib.core.connection;

import static scripts.lib.core.util.ExitCodes.INCOMPLETE;

import java.util.Optional;
import java.util.OptionalInt;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import scripts.lib.core.util.ExitCodes.Exit;

/** Reads the settings of a topic or a broker. A broker may omit any setting, or report it without a value. */
public final class KafkaSettings {
    private KafkaSettings() {}

    public static Optional<String> find(Config config, String name) {
        return Optional.ofNullable(config.get(name)).map(ConfigEntry::value);
    }

    /** The result is also empty if the value isn't a number. */
    public static OptionalInt findInt(Config config, String name) {
        return find(config, name).filter(value -> value.matches("\\d{1,9}")).stream()
                .mapToInt(Integer::parseInt)
                .findFirst();
    }

    /** @throws Exit if the broker doesn't report the setting */
    public static String require(Config config, String name) {
        return find(config, name).orElseThrow(() -> new Exit(INCOMPLETE, "The broker doesn't report " + name + "."));
    }
}
