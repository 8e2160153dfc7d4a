package scripts.crashtest.app;

import java.util.List;
import java.util.Optional;

/**
 * What an application did when it was started without any options.
 *
 * @param input the topic in which records had an effect, or else the first one that the application reads
 * @param furtherInputs the other topics that it reads, and that it doesn't fill itself
 * @param outputs the topics that it wrote after it had got records
 * @param hasIds true if its writes contained the IDs of those records
 * @param otherTopics the further topics that it needs, and doesn't create itself
 * @param servers the addresses that it connected to, except for the proxies
 * @param ports the ports on which it listens
 * @param problem why the observation ended early
 */
public record Observation(
        Optional<String> input,
        List<String> furtherInputs,
        List<String> outputs,
        boolean hasIds,
        List<String> otherTopics,
        List<String> servers,
        List<Integer> ports,
        Optional<String> problem) {}
