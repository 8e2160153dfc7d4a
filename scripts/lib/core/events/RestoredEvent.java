package scripts.lib.core.events;

import java.time.Instant;

/**
 * The {@code restored} event: the fault of a node was reverted. The node may still be starting.
 *
 * @param runtime how the node runs, such as embedded or in Docker
 * @param at when the fault was reverted, which can be before the event was written
 */
public record RestoredEvent(int node, String name, String runtime, Instant at) {}
