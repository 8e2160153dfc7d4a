package scripts.lib.experiments.app;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.lib.checks.output.InputRecords;
import scripts.lib.checks.reported.RecordId;
import scripts.lib.core.util.Secrets;

/**
 * Describes the application under test.
 *
 * @param outputCommand prints the contents of a sink such as a database
 * @param idLocation where an output record carries the ID of its input record
 * @param listenPort the bootstrap port of the first instance, or 0 for any free port
 * @param shortensTimeouts whether to end the sessions and transactions of a dead instance instead of awaiting that
 * @param allowedAddresses servers that the application may use although they look like Kafka brokers
 */
public record AppSetup(
        AppCommand command,
        String inputTopic,
        List<String> outputTopics,
        Optional<String> outputCommand,
        InputRecords input,
        RecordId idLocation,
        int instances,
        int listenPort,
        Duration startupTimeout,
        boolean shortensTimeouts,
        List<ServerAddress> allowedAddresses,
        Secrets secrets) {
    /** Returns the input topic, followed by the output topics. */
    public List<String> topics() {
        return Stream.concat(Stream.of(inputTopic), outputTopics.stream()).toList();
    }

    /** Names the application's destinations in a sentence. */
    public String describeOutput() {
        Stream<String> sink = outputCommand.map(command -> "the sink").stream();
        return Stream.concat(sink, outputTopics.stream()).collect(Collectors.joining(" or "));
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
