package scripts.lib.faults.wire;

import java.util.function.Predicate;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * The properties of a request that determine whether a fault applies to it.
 *
 * @param api null if the message is a response or can't be parsed
 * @param brokerAddress the destination, as {@code host:port}
 * @param expectsResponse false for a Produce request with acks=0
 * @param canCarryError tests whether the response has a field for a given error
 * @param concernsTopic tests whether the request writes to, reads from or commits offsets for a given topic
 */
public record WireRequest(
        ApiKeys api,
        String clientId,
        String brokerAddress,
        boolean expectsResponse,
        Predicate<Errors> canCarryError,
        Predicate<String> concernsTopic) {}
