package scripts.lib.experiments.lab;

import java.util.*;
import scripts.lib.core.cli.Messages;

/** The links between nodes that are cut or slow now, as a line of the lab's screen. */
final class LabLinks {
    private final Messages words;
    /** By direction, as in 1-3, its state; those that are up are left out. */
    private final Map<String, String> broken = new TreeMap<>();

    LabLinks(Messages words) {
        this.words = words;
    }

    /** Takes an event of the type link. */
    void changed(Map<String, Object> event) {
        String direction = event.get("from") + "-" + event.get("to");
        switch (String.valueOf(event.get("state"))) {
            case "cut" -> broken.put(direction, words.text("screen.cut"));
            case "slow" -> broken.put(direction, "+" + event.get("delayMs") + " ms");
            default -> broken.remove(direction);
        }
    }

    /** Returns what is said of them; nothing if all are up. */
    Optional<String> line() {
        if (broken.isEmpty()) {
            return Optional.empty();
        }
        StringJoiner links = new StringJoiner(", ");
        broken.forEach((direction, state) -> {
            String[] nodes = direction.split("-");
            boolean isBoth = state.equals(broken.get(nodes[1] + "-" + nodes[0]));
            boolean isSaid = isBoth && Integer.parseInt(nodes[0]) > Integer.parseInt(nodes[1]);
            if (!isSaid) {
                links.add(nodes[0] + (isBoth ? "-" : ">") + nodes[1] + " " + state);
            }
        });
        return Optional.of(words.text("screen.links", links));
    }
}
