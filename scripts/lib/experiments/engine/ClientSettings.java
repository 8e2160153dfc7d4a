package scripts.lib.experiments.engine;

import java.util.Map;
import java.util.Optional;

/**
 * The settings in which a run's built-in clients differ from Kafka's defaults. They contain no secrets. The settings
 * of a user's program are unknown.
 */
public record ClientSettings(Optional<Map<String, String>> producer, Optional<Map<String, String>> consumers) {
    static final ClientSettings UNKNOWN = new ClientSettings(Optional.empty(), Optional.empty());
}
