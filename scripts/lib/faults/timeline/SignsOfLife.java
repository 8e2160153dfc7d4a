package scripts.lib.faults.timeline;

import static java.util.concurrent.TimeUnit.MICROSECONDS;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import scripts.lib.core.parsed.RunEvent;

/** Remembers the seconds in which a watcher saw that a node was running. */
final class SignsOfLife {
    private static final Set<String> RUNNING_STATES = Set.of("answers", "running", "up");

    private final Map<Integer, NavigableSet<Long>> secondsByNode = new HashMap<>();

    /** Events of unrelated types are ignored. */
    void accept(RunEvent event) {
        if (!(event instanceof RunEvent.Sighting sighting)) {
            return;
        }

        Collection<Integer> nodes = switch (sighting) {
            case RunEvent.VoterBack back -> List.of(back.node());
            case RunEvent.Node seen -> RUNNING_STATES.contains(seen.state()) ? seen.ids() : List.of();
            case RunEvent.Isr seen -> seen.members().answering();
            // The last member of an ISR can stay in it while it is dead.
            case RunEvent.Leader seen -> seen.isr().size() > 1 ? seen.isr() : List.of(seen.node());
            case RunEvent.Controller _ -> List.of();
        };
        nodes.forEach(id ->
                secondsByNode.computeIfAbsent(id, _ -> new TreeSet<>()).add(MICROSECONDS.toSeconds(sighting.at())));
    }

    /** A request that was in flight at the start can still get a response, so the first second doesn't count. */
    boolean hasAny(int node, long fromMicros, long toMicros) {
        Long next = secondsByNode.getOrDefault(node, new TreeSet<>()).higher(MICROSECONDS.toSeconds(fromMicros) + 1);
        return next != null && next <= MICROSECONDS.toSeconds(toMicros);
    }
}
