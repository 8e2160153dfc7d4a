package scripts.lib.core.events;

import java.time.Instant;

/**
 * The {@code fault} event: a fault was injected into a node.
 *
 * @param runtime how the node runs, such as embedded or in Docker
 * @param at when the fault took effect, which can be before the event was written
 * @param burstMs the length of each pause, if the node is slowed down by repeated pauses
 * @param everyMs the interval between the starts of those pauses
 * @param confirmed whether the fault is known to have affected a running node
 * @param wasController whether the node was the active controller, or null if that is unknown
 * @param clusterId the ID of the cluster, or null if that is unknown
 */
public record FaultEvent(
        int node,
        String name,
        String mode,
        String runtime,
        Instant at,
        Long burstMs,
        Long everyMs,
        Boolean confirmed,
        Boolean wasController,
        String clusterId) {
    public FaultEvent(int node, String name, String mode, String runtime, Instant at) {
        this(node, name, mode, runtime, at, null, null);
    }

    public FaultEvent(int node, String name, String mode, String runtime, Instant at, Long burstMs, Long everyMs) {
        this(node, name, mode, runtime, at, burstMs, everyMs, null, null, null);
    }
}
