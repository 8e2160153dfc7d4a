package scripts.lib.cluster.embedded;

import scripts.lib.cluster.network.Link;
import scripts.lib.cluster.network.LinkRules;
import scripts.lib.core.events.LinkEvent;

/** Describes links as events. {@link LinkRules} can't do that itself, because the forwarder may use only the JDK. */
public final class LinkEvents {
    private LinkEvents() {}

    /** Returns the state of one link. Disconnected and isolated nodes are reported by {@code fault} events instead. */
    public static LinkEvent of(LinkRules rules, Link link) {
        if (!rules.faultedLinks().contains(link)) {
            return new LinkEvent(link.from(), link.to(), "up", null);
        }
        if (rules.hasCut(link)) {
            return new LinkEvent(link.from(), link.to(), "cut", null);
        }
        return new LinkEvent(link.from(), link.to(), "slow", rules.delayMs(link));
    }
}
