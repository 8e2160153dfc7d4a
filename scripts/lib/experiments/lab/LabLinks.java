package scripts.lib.experiments.lab;

import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.TreeMap;
import scripts.lib.core.cli.Messages;

/** Tracks the partitioned and delayed links between nodes, and formats them as a line of the lab's status area. */
final class LabLinks {
    private final Messages messages;

    /** Maps a direction, such as "1-3", to a description of its fault. Healthy links have no entry. */
    private final Map<String, String> faultsByDirection = new TreeMap<>();

    LabLinks(Messages messages) {
        this.messages = messages;
    }

    void onLinkEvent(Map<String, Object> event) {
        String direction = event.get("from") + "-" + event.get("to");
        switch (String.valueOf(event.get("state"))) {
            case "cut" -> faultsByDirection.put(direction, messages.text("screen.cut"));
            case "slow" -> faultsByDirection.put(direction, "+" + event.get("delayMs") + " ms");
            default -> faultsByDirection.remove(direction);
        }
    }

    /** Returns the line if any link has a fault. A fault that affects both directions is listed once. */
    Optional<String> line() {
        if (faultsByDirection.isEmpty()) {
            return Optional.empty();
        }

        StringJoiner links = new StringJoiner(", ");
        faultsByDirection.forEach((direction, fault) -> {
            String[] nodes = direction.split("-");
            String from = nodes[0];
            String to = nodes[1];

            boolean isSymmetric = fault.equals(faultsByDirection.get(to + "-" + from));
            if (!isSymmetric) {
                links.add(from + ">" + to + " " + fault);
            } else if (Integer.parseInt(from) <= Integer.parseInt(to)) {
                links.add(from + "-" + to + " " + fault);
            }
        });
        return Optional.of(messages.text("screen.links", links));
    }
}
