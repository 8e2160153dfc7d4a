package scripts.lib.analysis.outage;

import java.util.*;
import scripts.lib.cluster.network.Link;
import scripts.lib.core.events.Event;

/** What was seen of the links between nodes, in any order and any number of copies. Times are microseconds. */
final class LinkChanges {
    /** What is done to several links at once comes as an event each, one right after the other. */
    private static final long TOGETHER = 100_000;

    private record State(String name, long delayMs) {
        static final State UP = new State("up", 0);
    }

    private record Change(long at, Link link, State state) {}

    private final Set<Change> seen = new HashSet<>();
    private long latest;
    private int moments;

    void add(Event event) {
        State state = new State(event.text("state"), event.whole("delayMs", 0));
        seen.add(new Change(event.at(), new Link(event.id("from"), event.id("to")), state));
        if (Math.abs(event.at() - latest) > TOGETHER) {
            moments++;
        }
        latest = event.at();
    }

    int countMoments() {
        return moments;
    }

    /** Returns the nodes that the links connect. */
    private Set<Integer> ends() {
        Set<Integer> ends = new TreeSet<>();
        seen.forEach(change -> ends.addAll(List.of(change.link.from(), change.link.to())));
        return ends;
    }

    /** Returns the faults, in the order of time. @param others the nodes that are known besides */
    List<LinkFault> faults(Set<Integer> others) {
        List<LinkFault> faults = new ArrayList<>();
        if (seen.isEmpty()) {
            return faults;
        }
        Set<Integer> nodes = ends();
        nodes.addAll(others);
        List<Change> changes = changes();
        Set<Link> cuts = new HashSet<>();
        for (List<Change> moment : moments(changes)) {
            Change first = moment.get(0);
            SortedSet<Link> links =
                    new TreeSet<>(moment.stream().map(Change::link).toList());
            Set<Integer> before = isolated(cuts, nodes);
            cuts.removeAll(links);
            if (first.state.name.equals("cut")) {
                cuts.addAll(links);
            }
            SortedSet<Integer> isolated = isolated(cuts, nodes);
            isolated.removeAll(before);
            if (first.state.equals(State.UP)) {
                continue;
            }
            long until = until(first, links, changes);
            faults.add(new LinkFault(links, isolated, first.state.delayMs, first.at, until));
        }
        return faults;
    }

    /** Returns what has changed, in the order of time: some events only say how a link still is. */
    private List<Change> changes() {
        Map<Link, State> states = new HashMap<>();
        return seen.stream()
                .sorted(Comparator.comparingLong(Change::at).thenComparing(Change::link))
                .filter(change -> {
                    State before = states.put(change.link, change.state);
                    return !change.state.equals(before == null ? State.UP : before);
                })
                .toList();
    }

    /** Returns together what was done at once. */
    private static List<List<Change>> moments(List<Change> changes) {
        List<List<Change>> moments = new ArrayList<>();
        Change first = null;
        for (Change change : changes) {
            boolean isWithFirst = first != null && change.at - first.at <= TOGETHER && change.state.equals(first.state);
            if (!isWithFirst) {
                first = change;
                moments.add(new ArrayList<>());
            }
            moments.get(moments.size() - 1).add(change);
        }
        return moments;
    }

    /** Returns the nodes that reach no other, and that none reaches. Of two nodes, the link's name says more. */
    private static SortedSet<Integer> isolated(Set<Link> cuts, Set<Integer> nodes) {
        SortedSet<Integer> isolated = new TreeSet<>();
        if (nodes.size() < 3) {
            return isolated;
        }
        for (int node : nodes) {
            boolean isCutOff = nodes.stream()
                    .filter(other -> other != node)
                    .allMatch(other -> cuts.contains(new Link(node, other)) && cuts.contains(new Link(other, node)));
            if (isCutOff) {
                isolated.add(node);
            }
        }
        return isolated;
    }

    /** Returns when the last of the links changed again. */
    private static long until(Change first, Set<Link> links, List<Change> changes) {
        Map<Link, Long> next = new HashMap<>();
        changes.stream()
                .filter(change -> change.at > first.at && !change.state.equals(first.state))
                .filter(change -> links.contains(change.link))
                .forEach(change -> next.putIfAbsent(change.link, change.at));
        return next.size() < links.size() ? SendTimes.NEVER : Collections.max(next.values());
    }
}
