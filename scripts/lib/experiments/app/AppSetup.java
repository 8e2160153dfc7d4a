package scripts.lib.experiments.app;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import scripts.lib.checks.history.Entry;
import scripts.lib.checks.output.InputRecords;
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
        InputRecords input,
        RecordId idLocation,
        Entry.Header header,
        int instances,
        int listenPort,
        Duration startupTimeout,
        Optional<Duration> maxStall,
        List<ServerAddress> allowedAddresses,
        Secrets secrets) {
    /** Returns the input topic, followed by the output topics. */
    public List<String> topics() {
        return Stream.concat(Stream.of(inputTopic), outputTopics.stream()).toList();
    }

    /** Returns true to end the sessions and transactions of a dead instance instead of awaiting their timeouts. */
    public boolean shortensTimeouts() {
        return header.shortTimeouts();
    }

    Map<String, String> placeholders(String bootstrap, int instance, Path state) {
        return Map.of(
                "bootstrap",
                bootstrap,
                "input",
                inputTopic,
                "output",
                outputTopics.isEmpty() ? "-" : outputTopics.get(0),
                "instance",
                String.valueOf(instance),
                "state",
                state.toString());
    }
}
