package scripts.lib.experiments.app;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.lib.checks.history.Entry;
import scripts.lib.checks.output.AlterableInput;
import scripts.lib.checks.output.IgnoredFields;
import scripts.lib.checks.reported.RecordId;
import scripts.lib.core.util.Secrets;

/**
 * Describes the application under test.
 *
 * @param outputCommand prints the contents of a sink such as a database
 * @param idLocation where an output record carries the ID of its input record
 * @param listenPort the bootstrap port of the first instance, or 0 for any free port
 * @param header what the checks need to know, which starts each history
 * @param allowedAddresses servers that the application may use although they look like Kafka brokers
 */
public record AppSetup(
        AppCommand command,
        String inputTopic,
        List<String> outputTopics,
        Optional<String> outputCommand,
        AlterableInput input,
        RecordId idLocation,
        IgnoredFields ignoredFields,
        Entry.Header header,
        int instances,
        int listenPort,
        Duration startupTimeout,
        Optional<Duration> maxStall,
        List<ServerAddress> allowedAddresses,
        List<DeclaredDependency> dependencies,
        Secrets secrets) {
    /** Returns the input topic, followed by the output topics. */
    public List<String> topics() {
        return Stream.concat(Stream.of(inputTopic), outputTopics.stream()).toList();
    }

    /** Returns true to end the sessions and transactions of a dead instance instead of awaiting their timeouts. */
    public boolean shortensTimeouts() {
        return header.shortTimeouts();
    }

    /** @param dependencyAddresses the address that each dependency's placeholder stands for */
    Map<String, String> placeholders(
            String bootstrap, int instance, Path state, Map<String, ServerAddress> dependencyAddresses) {
        Map<String, String> values = new HashMap<>(Map.of(
                "bootstrap",
                bootstrap,
                "input",
                inputTopic,
                "output",
                outputTopics.isEmpty() ? "-" : outputTopics.get(0),
                "instance",
                String.valueOf(instance),
                "state",
                state.toString()));
        dependencyAddresses.forEach((name, address) -> values.putAll(Map.of(
                name,
                address.toString(),
                name + ".host",
                address.host(),
                name + ".port",
                String.valueOf(address.port()))));
        return values;
    }

    Map<String, ServerAddress> realAddresses() {
        return dependencies.stream().collect(Collectors.toMap(DeclaredDependency::name, DeclaredDependency::address));
    }
}
