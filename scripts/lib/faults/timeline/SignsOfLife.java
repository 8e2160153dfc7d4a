package scripts.lib.faults.timeline;

import static java.util.concurrent.TimeUnit.MICROSECONDS;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import scripts.lib.core.events.Event;

/** Remembers the seconds in which a watcher saw that a node was running. */
public final class SignsOfLife {
    private static final Set<String> RUNNING_STATES = Set.of("answers", "running", "up");

    private final Map<Integer, NavigableSet<Long>> secondsByNode = new HashMap<>();

    /** Events of unrelated types are ignored. */
    public void accept(Event event) {
        List<?> nodes = switch (event.type()) {
            case "voter-back" -> List.of(event.id("node"));
            case "node" -> RUNNING_STATES.contains(event.text("state", "")) ? nodesOf(event) : List.of();
            case "isr" -> event.list("answering");
            // The last member of an ISR can stay in it while it is dead.
            case "leader" -> event.list("isr").size() > 1 ? event.list("isr") : List.of(event.id("leader"));
            default -> List.of();
        };
        for (Object node : nodes) {
            if (node instanceof Integer id) {
                secondsByNode.computeIfAbsent(id, unused -> new TreeSet<>()).add(MICROSECONDS.toSeconds(event.time()));
            }
        }
    }

    private static List<?> nodesOf(Event event) {
        return event.value("node") instanceof Integer node ? List.of(node) : event.list("node");
    }

    /** A request that was in flight at the start can still get a response, so the first second doesn't count. */
    boolean hasAny(int node, long fromMicros, long toMicros) {
        Long next = secondsByNode.getOrDefault(node, new TreeSet<>()).higher(MICROSECONDS.toSeconds(fromMicros) + 1);
        return next != null && next <= MICROSECONDS.toSeconds(toMicros);
    }
}
