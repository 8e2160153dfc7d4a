package scripts.lib.analysis.report;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongToDoubleFunction;
import scripts.lib.analysis.events.RunEvent;
import scripts.lib.cluster.network.Link;
import scripts.lib.faults.timeline.LinkState;

/** Records when each network link between two nodes was cut, slow or up. */
final class LinkTimelines {
    private static final int MAX_LINKS = 100;

    /** A change to both directions of a link arrives as two events, which are at most this far apart. */
    private static final double SIMULTANEOUS_SECONDS = 0.1;

    private record State(LinkState status, long delayMs) {}

    /** A link's state changes as parallel arrays, which is the form that the browser draws. */
    private record Row(double[] seconds, long[] statuses, long[] delaysMs) {
        boolean matches(Row other) {
            if (other == null || !Arrays.equals(statuses, other.statuses) || !Arrays.equals(delaysMs, other.delaysMs)) {
                return false;
            }

            for (int i = 0; i < seconds.length; i++) {
                if (Math.abs(seconds[i] - other.seconds[i]) > SIMULTANEOUS_SECONDS) {
                    return false;
                }
            }
            return true;
        }
    }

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
        Map<Link, Row> rows = new LinkedHashMap<>();
        changesByLink.forEach((link, changes) -> rows.put(link, toRow(changes.inOrder(), toRunSeconds)));

        List<Map<String, Object>> json = new ArrayList<>();
        rows.forEach((link, row) -> {
            boolean isSymmetric = row.matches(rows.get(link.reversed()));
            if (isSymmetric && link.from() > link.to()) {
                return;
            }
            String name = link.from() + (isSymmetric ? " \u2013 " : " \u2192 ") + link.to();
            json.add(Map.of("name", name, "x", row.seconds, "state", row.statuses, "delayMs", row.delaysMs));
        });
        return json;
    }

    private static Row toRow(List<StateChanges.Change<State>> changes, LongToDoubleFunction toRunSeconds) {
        return new Row(
                StateChanges.times(changes, toRunSeconds),
                StateChanges.values(changes, state -> state.status.ordinal()),
                StateChanges.values(changes, State::delayMs));
    }
}
