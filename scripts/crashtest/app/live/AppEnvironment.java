package scripts.crashtest.app.live;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The environment variables that point an application to the proxy, whatever its own configuration says. The fixed ones
 * work even if that configuration is out of sight, as in an image. The others override the settings that it declares.
 */
record AppEnvironment(AppConfiguration configuration) {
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
    private static final List<String> STATE_VARIABLES = List.of(
            "SPRING_KAFKA_STREAMS_STATE_DIR", "SPRING_KAFKA_STREAMS_PROPERTIES_STATE_DIR", "kafka-streams.state.dir");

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

    /**
     * The following patterns match the name of a setting, in small letters and without its separators. Spring's named
     * binders are meant for several clusters, so the connection guard reports them instead.
     */
    private static final Pattern BOOTSTRAP_SETTING = Pattern.compile(
            "(?!springcloudstreambinders)(spring|mpmessaging|quarkus|kafka).*(bootstrapservers|binderbrokers)");

    private static final Pattern CONSUMER_SETTING = Pattern.compile(".*(incoming|consumer|streams).*");
    private static final Pattern REGISTRY_SETTING = Pattern.compile(".*schemaregistryurl");
    private static final Pattern STATE_SETTING = Pattern.compile(".*(kafka|stream).*statedir");

    /** @param command the application's command, whose files may contain its configuration */
    AppEnvironment(AppCommand command) {
        this(new AppConfiguration(Path.of(""), command.words(), System.getenv()));
    }

    /** @param writesToSecondCluster true to leave the producers' own addresses alone */
    Map<String, String> variables(
            String bootstrap, Optional<String> registryUrl, Path state, boolean writesToSecondCluster) {
        Map<String, String> variables = new HashMap<>();
        Stream.concat(BOOTSTRAP_VARIABLES.stream(), declared(BOOTSTRAP_SETTING).filter(matches(CONSUMER_SETTING)))
                .forEach(name -> variables.put(name, bootstrap));
        if (!writesToSecondCluster) {
            Stream.concat(PRODUCER_VARIABLES.stream(), declared(BOOTSTRAP_SETTING))
                    .forEach(name -> variables.put(name, bootstrap));
        }

        Stream.concat(STATE_VARIABLES.stream(), declared(STATE_SETTING))
                .forEach(name -> variables.put(name, state.toString()));

        // Micronaut would read KAFKA_STREAMS_STATE_DIR as the settings of a second stream, which is named "state".
        variables.put(configuration.usesMicronaut() ? "KAFKA_STATE_DIR" : "KAFKA_STREAMS_STATE_DIR", state.toString());

        registryUrl.ifPresent(url -> Stream.concat(REGISTRY_VARIABLES.stream(), declared(REGISTRY_SETTING))
                .forEach(name -> variables.put(name, url)));

        // A Python program would otherwise lose its buffered output when it is killed.
        variables.put("PYTHONUNBUFFERED", System.getenv().getOrDefault("PYTHONUNBUFFERED", "1"));
        // This makes it print its threads at SIGABRT.
        variables.put("PYTHONFAULTHANDLER", "1");
        return variables;
    }

    private Stream<String> declared(Pattern setting) {
        return configuration.variables().filter(matches(setting));
    }

    /** A leading profile, as in _DEV_, isn't a part of the name. */
    private static Predicate<String> matches(Pattern setting) {
        return variable -> setting.matcher(variable.replaceFirst("^_[A-Z\\d]+_", "")
                        .replaceAll("[^A-Za-z\\d]", "")
                        .toLowerCase(Locale.ROOT))
                .matches();
    }
}
