package scripts.lib.analysis.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongToDoubleFunction;
import java.util.stream.IntStream;
import scripts.lib.analysis.report.StateChanges.Change;
import scripts.lib.cluster.network.Link;
import scripts.lib.core.parsed.LinkState;
import scripts.lib.core.parsed.RunEvent;

/** Records when each network link between two nodes was cut, slow or up. */
final class LinkTimelines {
    private static final int MAX_LINKS = 100;

    /** A change to both directions of a link arrives as two events, which are at most this far apart. */
    private static final long SIMULTANEOUS_US = 100_000;

    private record State(LinkState status, long delayMs) {}

    private final Map<Link, StateChanges<State>> changesByLink = new TreeMap<>();

    void add(RunEvent.Link event) {
        Link link = new Link(event.from(), event.to());
        if (changesByLink.size() == MAX_LINKS && !changesByLink.containsKey(link)) {
            return;
        }

        StateChanges<State> changes =
                changesByLink.computeIfAbsent(link, key -> new StateChanges<>(state -> state.status.ordinal()));
        changes.add(event.at(), new State(event.state(), event.delayMs()));
    }

    /** Returns one row for each pair of nodes, or one row for each direction if the directions differ. */
    List<Map<String, Object>> toReportJson(LongToDoubleFunction toRunSeconds) {
        List<Map<String, Object>> rows = new ArrayList<>();
        changesByLink.forEach((link, states) -> {
            List<Change<State>> changes = states.inOrder();
            StateChanges<State> reverse = changesByLink.get(link.reversed());
            boolean isSymmetric = reverse != null && areAlike(changes, reverse.inOrder());
            if (isSymmetric && link.from() > link.to()) {
                return;
            }

            rows.add(Map.of(
                    "name", link.from() + (isSymmetric ? " \u2013 " : " \u2192 ") + link.to(),
                    "x", StateChanges.times(changes, toRunSeconds),
                    "state", StateChanges.values(changes, state -> state.status.ordinal()),
                    "delayMs", StateChanges.values(changes, State::delayMs)));
        });
        return rows;
    }

    private static boolean areAlike(List<Change<State>> one, List<Change<State>> other) {
        return one.size() == other.size()
                && IntStream.range(0, one.size()).allMatch(i -> isSameChange(one.get(i), other.get(i)));
    }

    private static boolean isSameChange(Change<State> one, Change<State> other) {
        return one.state().equals(other.state()) && Math.abs(one.time() - other.time()) <= SIMULTANEOUS_US;
    }
}
