package scripts.lib.faults.timeline;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import scripts.lib.cluster.network.Link;
import scripts.lib.core.parsed.LinkState;
import scripts.lib.core.parsed.RunEvent;

/**
 * Derives link faults from the {@code link} events of a run. The events may arrive in any order and may contain
 * duplicates.
 */
final class LinkChanges {
    /** An action on several links emits one event per link. Events within this window belong to the same action. */
    private static final long ACTION_WINDOW_MICROS = 100_000;

    /** With only two nodes, a cut would isolate both, so it is clearer to report the link. */
    private static final int MIN_NODES_FOR_ISOLATION = 3;

    private record State(LinkState status, long delayMs) {
        static final State UP = new State(LinkState.UP, 0);
    }

    private record Change(long atMicros, Link link, State state) {}

    /** Includes events that only repeat the current state of a link. */
    private final Set<Change> reported = new HashSet<>();

    void add(RunEvent.Link event) {
        reported.add(
                new Change(event.at(), new Link(event.from(), event.to()), new State(event.state(), event.delayMs())));
    }

    /**
     * Returns the faults in chronological order.
     *
     * @param otherNodes the node IDs from other event types
     */
    List<LinkFault> faults(Set<Integer> otherNodes) {
        List<LinkFault> faults = new ArrayList<>();
        Set<Integer> nodes = new HashSet<>(otherNodes);
        reported.forEach(change -> Collections.addAll(nodes, change.link.from(), change.link.to()));
        List<Change> changes = actualChanges();
        Map<Link, NavigableSet<Long>> timesByLink = new HashMap<>();
        changes.forEach(change ->
                timesByLink.computeIfAbsent(change.link, _ -> new TreeSet<>()).add(change.atMicros));

        Set<Link> cutLinks = new HashSet<>();

        for (List<Change> action : groupByAction(changes)) {
            Change first = action.get(0);
            SortedSet<Link> links =
                    new TreeSet<>(action.stream().map(Change::link).toList());

            Set<Integer> alreadyIsolated = isolatedNodes(cutLinks, nodes);
            cutLinks.removeAll(links);
            if (first.state.status == LinkState.CUT) {
                cutLinks.addAll(links);
            }
            SortedSet<Integer> newlyIsolated = isolatedNodes(cutLinks, nodes);
            newlyIsolated.removeAll(alreadyIsolated);

            if (!first.state.equals(State.UP)) {
                long endMicros = findEndMicros(action, timesByLink);
                faults.add(new LinkFault(links, newlyIsolated, first.state.delayMs, first.atMicros, endMicros));
            }
        }
        return faults;
    }

    /** Returns the changes in chronological order, without the events that only repeat the state of a link. */
    private List<Change> actualChanges() {
        List<Change> sorted = new ArrayList<>(reported);
        sorted.sort(Comparator.comparingLong(Change::atMicros).thenComparing(Change::link));

        Map<Link, State> states = new HashMap<>();
        List<Change> changes = new ArrayList<>();
        for (Change change : sorted) {
            if (!change.state.equals(states.getOrDefault(change.link, State.UP))) {
                changes.add(change);
            }
            states.put(change.link, change.state);
        }
        return changes;
    }

    private static List<List<Change>> groupByAction(List<Change> changes) {
        List<List<Change>> actions = new ArrayList<>();
        Change first = null;
        for (Change change : changes) {
            if (first == null || !isSameAction(first, change)) {
                first = change;
                actions.add(new ArrayList<>());
            }
            actions.getLast().add(change);
        }
        return actions;
    }

    private static boolean isSameAction(Change first, Change later) {
        return later.atMicros - first.atMicros <= ACTION_WINDOW_MICROS && later.state.equals(first.state);
    }

    /** Returns the nodes whose links to all other nodes are cut in both directions. */
    private static SortedSet<Integer> isolatedNodes(Set<Link> cutLinks, Set<Integer> nodes) {
        if (nodes.size() < MIN_NODES_FOR_ISOLATION) {
            return new TreeSet<>();
        }
        return nodes.stream()
                .filter(node -> cutLinks.containsAll(Link.between(node, nodes)))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns the time when every link of the action had changed again, or {@link LinkFault#NOT_HEALED}. */
    private static long findEndMicros(List<Change> action, Map<Link, NavigableSet<Long>> timesByLink) {
        return action.stream()
                .map(change -> timesByLink.get(change.link).higher(change.atMicros))
                .mapToLong(next -> next == null ? LinkFault.NOT_HEALED : next)
                .max()
                .orElseThrow();
    }
}
