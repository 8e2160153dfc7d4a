package scripts.lib.faults.model;

import java.time.Duration;
import java.util.Set;
import scripts.lib.cluster.network.Link;

/**
 * The arguments of a fault, after the scenario has resolved its names. A component is null or empty if the fault's
 * {@link Fault.Target} doesn't have it.
 *
 * @param target a node or a role as {@code kill-node} accepts it, or the name of a group member
 * @param duration how long the fault lasts, or the delay on a link
 * @param text the specification of a wire fault, or {@link #TORN}
 */
public record FaultRequest(String target, Set<Link> links, Duration duration, String text) {
    /** Makes a power cut leave a part of the first lost batch on the disk. */
    public static final String TORN = "torn";
}
