package scripts.lib.faults.wire;

import java.time.Duration;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * What hurts the messages between clients and brokers, as docs/your-client.md describes it.
 *
 * @param text as it was written
 * @param delay of {@link Kind#DELAY}, else null
 * @param error of {@link Kind#REFUSE}, else null
 */
public record WireFault(String text, Kind kind, Target target, Schedule schedule, Duration delay, Errors error) {
    public enum Kind {
        /** The request reaches the broker later. */
        DELAY,
        /** The connection breaks before the broker has the request. */
        DROP,
        /** The connection breaks before the client has the answer. */
        DROP_AFTER,
        /** The client hears no answer, nor anything else on this connection. */
        SWALLOW,
        /** The client is told an error, and nothing that it asked for is done. */
        REFUSE,
        /** Nothing passes in either direction. */
        SILENCE;

        /** Returns whether nothing after the request passes on its connection. */
        boolean isLast() {
            return this == DROP || this == DROP_AFTER || this == SWALLOW;
        }

        /** Returns whether it hurts an answer: a producer with acks=0 gets none. */
        boolean needsAnswer() {
            return this == DROP_AFTER || this == SWALLOW || this == REFUSE;
        }
    }

    /**
     * Which requests are hit.
     *
     * @param apis empty: all
     * @param client null: any
     * @param node null: any
     */
    public record Target(Set<ApiKeys> apis, String client, Integer node) {
        boolean includes(WireRequest request, int toNode) {
            return (apis.isEmpty() || request.api() != null && apis.contains(request.api()))
                    && (client == null || client.equals(request.client()))
                    && (node == null || node == toNode);
        }
    }

    /**
     * When requests are hit.
     *
     * @param after how long after the first that could be
     * @param lasting from the first that is hit; null: without end
     * @param each 10: the 10th, the 20th, ...
     * @param times how many are hit at most
     */
    public record Schedule(Duration after, Duration lasting, int each, int times) {}
}
