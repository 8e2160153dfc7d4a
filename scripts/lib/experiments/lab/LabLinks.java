package scripts.lib.experiments.lab;

import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.TreeMap;
import scripts.lib.cluster.network.Link;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.parsed.RunEvent;

/** Tracks the partitioned and delayed links between nodes, and formats them as a line of the lab's status area. */
final class LabLinks {
    private final Messages messages;

    /** Maps a link to a description of its fault. Healthy links have no entry. */
    private final Map<Link, String> faultsByLink = new TreeMap<>();

    LabLinks(Messages messages) {
        this.messages = messages;
    }

    void onLinkEvent(RunEvent.Link event) {
        faultsByLink.compute(new Link(event.from(), event.to()), (link, earlier) -> switch (event.state()) {
            case CUT -> messages.text("screen.cut");
            case SLOW -> "+" + event.delayMs() + " ms";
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
