package scripts.lib.experiments.app;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The environment variables that point an application to the proxy, whatever its own configuration says. */
final class AppEnvironment {
    /** Frameworks prefer a specific setting to a general one, so every level must be overridden. */
    private static final List<String> BOOTSTRAP_VARIABLES = List.of(
            "KAFKA_BOOTSTRAP",
            "KAFKA_BOOTSTRAP_SERVERS",
            "SPRING_KAFKA_BOOTSTRAP_SERVERS",
            "SPRING_KAFKA_CONSUMER_BOOTSTRAP_SERVERS",
            "SPRING_KAFKA_CONSUMER_PROPERTIES_BOOTSTRAP_SERVERS",
            "SPRING_KAFKA_STREAMS_BOOTSTRAP_SERVERS",
            "SPRING_KAFKA_STREAMS_PROPERTIES_BOOTSTRAP_SERVERS",
            "SPRING_CLOUD_STREAM_KAFKA_STREAMS_BINDER_BROKERS",
            "QUARKUS_KAFKA_STREAMS_BOOTSTRAP_SERVERS");

    /** These also affect producers, which may write to a second cluster on purpose. */
    private static final List<String> PRODUCER_VARIABLES = List.of(
            "SPRING_KAFKA_PROPERTIES_BOOTSTRAP_SERVERS",
            "SPRING_KAFKA_PRODUCER_BOOTSTRAP_SERVERS",
            "SPRING_KAFKA_PRODUCER_PROPERTIES_BOOTSTRAP_SERVERS",
            "SPRING_KAFKA_ADMIN_PROPERTIES_BOOTSTRAP_SERVERS",
            "SPRING_CLOUD_STREAM_KAFKA_BINDER_BROKERS",
            "MP_MESSAGING_CONNECTOR_SMALLRYE_KAFKA_BOOTSTRAP_SERVERS");

    /**
     * Without these, the instances and the reference runs would share one directory for their state stores. Quarkus
     * passes a setting on to Kafka Streams only if its name is spelled with the dash.
     */
    private static final List<String> STATE_VARIABLES =
            List.of("SPRING_KAFKA_STREAMS_STATE_DIR", "KAFKA_STREAMS_STATE_DIR", "kafka-streams.state.dir");

    private static final List<String> REGISTRY_VARIABLES = Stream.of(
                    "",
                    "KAFKA_",
                    "SPRING_KAFKA_PROPERTIES_",
                    "SPRING_KAFKA_CONSUMER_PROPERTIES_",
                    "SPRING_KAFKA_PRODUCER_PROPERTIES_",
                    "SPRING_KAFKA_STREAMS_PROPERTIES_",
                    "SPRING_CLOUD_STREAM_KAFKA_BINDER_CONFIGURATION_",
                    "SPRING_CLOUD_STREAM_KAFKA_STREAMS_BINDER_CONFIGURATION_",
                    "MP_MESSAGING_CONNECTOR_SMALLRYE_KAFKA_",
                    "QUARKUS_KAFKA_STREAMS_")
            .map(prefix -> prefix + "SCHEMA_REGISTRY_URL")
            .toList();

    private final Set<String> channelVariables;

    /** @param command the application's command, whose JAR files may contain its configuration */
    AppEnvironment(AppCommand command) {
        channelVariables = QuarkusChannels.bootstrapVariables(Path.of(""), command.words(), System.getenv());
    }

    /** @param writesToSecondCluster true to leave the producers' own addresses alone */
    Map<String, String> variables(
            String bootstrap, Optional<String> registryUrl, Path state, boolean writesToSecondCluster) {
        Map<String, String> variables = new HashMap<>();
        BOOTSTRAP_VARIABLES.forEach(name -> variables.put(name, bootstrap));
        if (!writesToSecondCluster) {
            PRODUCER_VARIABLES.forEach(name -> variables.put(name, bootstrap));
        }
        channelVariables.stream()
                .filter(name -> !writesToSecondCluster || name.contains("_INCOMING_"))
                .forEach(name -> variables.put(name, bootstrap));

        STATE_VARIABLES.forEach(name -> variables.put(name, state.toString()));
        registryUrl.ifPresent(url -> REGISTRY_VARIABLES.forEach(name -> variables.put(name, url)));

        // A Python program would otherwise lose its buffered output when it is killed.
        variables.put("PYTHONUNBUFFERED", System.getenv().getOrDefault("PYTHONUNBUFFERED", "1"));
        return variables;
    }
}
