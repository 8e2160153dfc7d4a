package scripts.lib.experiments.lab;

import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.TreeMap;
import scripts.lib.cluster.network.Link;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.events.Event;
import scripts.lib.faults.timeline.LinkState;

/** Tracks the partitioned and delayed links between nodes, and formats them as a line of the lab's status area. */
final class LabLinks {
    private final Messages messages;

    /** Maps a link to a description of its fault. Healthy links have no entry. */
    private final Map<Link, String> faultsByLink = new TreeMap<>();

    LabLinks(Messages messages) {
        this.messages = messages;
    }

    void onLinkEvent(Map<String, Object> fields) {
        Event event = new Event(fields);
        faultsByLink.compute(
                new Link(event.id("from"), event.id("to")), (link, earlier) -> switch (LinkState.of(event)) {
                    case CUT -> messages.text("screen.cut");
                    case SLOW -> "+" + event.value("delayMs") + " ms";
                    case UP -> null;
                });
    }

    /** Returns the line if any link has a fault. A fault that affects both directions is listed once. */
    Optional<String> line() {
        if (faultsByLink.isEmpty()) {
            return Optional.empty();
        }

        StringJoiner links = new StringJoiner(", ");
        faultsByLink.forEach((link, fault) -> {
            boolean isSymmetric = fault.equals(faultsByLink.get(link.reversed()));
            if (!isSymmetric) {
                links.add(link.from() + ">" + link.to() + " " + fault);
            } else if (link.from() <= link.to()) {
                links.add(link.from() + "-" + link.to() + " " + fault);
            }
        });
        return Optional.of(messages.text("screen.links", links));
    }
}
