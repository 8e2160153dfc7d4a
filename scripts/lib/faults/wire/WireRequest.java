package scripts.lib.faults.wire;

import java.util.function.Predicate;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * What faults select a request by.
 *
 * @param api null: one that cannot be read, or an answer
 * @param client the client's id
 * @param broker the address of the broker that it is for
 * @param isRefusable whether its answer has a place for an error
 */
public record WireRequest(
        ApiKeys api, String client, String broker, boolean isAnswered, Predicate<Errors> isRefusable) {}
