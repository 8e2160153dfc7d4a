package scripts.lib.steps.watchisr;

import java.time.Duration;
import java.util.Set;

/**
 * Which topics a watch covers, and how it polls them.
 *
 * @param topics the topics to watch, or an empty set for all
 * @param waitsForCluster whether to keep polling if no broker is listening yet
 * @param injectsFaults whether the caller may pause or disconnect the nodes, so that it can trust their silence
 */
public record WatchSettings(
        Set<String> topics,
        boolean includesInternal,
        Duration interval,
        boolean waitsForCluster,
        boolean injectsFaults) {
    public WatchSettings(Set<String> topics, boolean includesInternal, Duration interval, boolean waitsForCluster) {
        this(topics, includesInternal, interval, waitsForCluster, false);
    }
}
