package scripts.lib.cluster.embedded;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import scripts.lib.cluster.network.Link;
import scripts.lib.cluster.network.LinkRules;
import scripts.lib.core.cli.TextTable;
import scripts.lib.core.events.LinkEvent;
import scripts.lib.core.util.Reporter;

/** Describes links as events. {@link LinkRules} can't do that itself, because the forwarder may use only the JDK. */
public final class LinkEvents {
    private LinkEvents() {}

    /**
     * Returns an event for each link that an action changed. The events share one time, so that the analysis sees one
     * fault even if a busy machine writes them far apart.
     */
    public static List<LinkEvent> ofChange(LinkRules before, LinkRules after, Instant at) {
        SortedSet<Link> links = new TreeSet<>(before.faultedLinks());
        links.addAll(after.faultedLinks());

        List<LinkEvent> events = new ArrayList<>();
        for (Link link : links) {
            LinkEvent state = of(after, link);
            if (!state.equals(of(before, link))) {
                events.add(new LinkEvent(state.from(), state.to(), state.state(), state.delayMs(), at));
            }
        }
        return events;
    }

    /** Emits and prints the links of a cluster that are cut or slow. */
    public static void report(LinkRules rules, Reporter reporter) {
        rules.faultedLinks().forEach(link -> reporter.emit(of(rules, link)));
        if (!reporter.isJson()) {
            reporter.out().print(TextTable.of(rules.tableRows(), 2));
        }
    }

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
