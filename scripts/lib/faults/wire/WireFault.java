package scripts.lib.faults.wire;

import java.time.Duration;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * A fault that the {@code witness} proxy injects into the traffic between clients and brokers. The syntax is described
 * in docs/guides/scenarios.md.
 *
 * @param text the fault as the user wrote it
 * @param delay null unless the kind is {@link Kind#DELAY}
 * @param error null unless the kind is {@link Kind#REFUSE}
 */
public record WireFault(String text, Kind kind, Target target, Schedule schedule, Duration delay, Errors error) {
    public enum Kind {
        /** Delays the request on its way to the broker. */
        DELAY("delay"),
        /** Closes the connection before the broker receives the request. */
        DROP("drop"),
        /** Closes the connection after the broker has handled the request, but before the client gets the response. */
        DROP_AFTER("drop"),
        /** Discards the response and all later traffic, but leaves the connection open. */
        SWALLOW("swallow"),
        /** Returns an error to the client. The broker doesn't perform the requested operation. */
        REFUSE("refuse"),
        /** Holds back all traffic in both directions. */
        SILENCE("silence");

        final String keyword;

        Kind(String keyword) {
            this.keyword = keyword;
        }

        /** Returns true if the proxy forwards nothing on the connection after the affected request. */
        boolean endsConnection() {
            return this == DROP || this == DROP_AFTER || this == SWALLOW;
        }

        /** Returns true if the fault acts on the response. Such a fault can't hit a Produce request with acks=0. */
        boolean needsResponse() {
            return this == DROP_AFTER || this == SWALLOW || this == REFUSE;
        }
    }

    /**
     * Selects the requests that the fault applies to.
     *
     * @param apis empty to match all APIs
     * @param clientId null to match all clients
     * @param nodeId null to match all brokers
     * @param topic null to match all requests
     */
    public record Target(Set<ApiKeys> apis, String clientId, Integer nodeId, String topic) {
        boolean includes(WireRequest request, int destinationNodeId) {
            boolean apiMatches = apis.isEmpty() || (request.api() != null && apis.contains(request.api()));
            boolean clientMatches = clientId == null || clientId.equals(request.clientId());
            boolean nodeMatches = nodeId == null || nodeId == destinationNodeId;
            return apiMatches
                    && clientMatches
                    && nodeMatches
                    && (topic == null || request.concernsTopic().test(topic));
        }
    }

    /**
     * Determines which of the matching requests the fault hits.
     *
     * @param initialDelay the time from the first matching request until the fault takes effect
     * @param duration the time from the first hit until the fault stops, or null for no limit
     * @param everyNth for example, 10 selects the 10th request, the 20th request, and so on
     * @param maxHits the fault stops after this many hits
     */
    public record Schedule(Duration initialDelay, Duration duration, int everyNth, int maxHits) {
        /** Returns true if the fault stops by itself. */
        public boolean isLimited() {
            return duration != null || maxHits != Integer.MAX_VALUE;
        }
    }
}
