package scripts.lib.analysis.report;

import java.util.*;
import java.util.function.LongToDoubleFunction;
import scripts.lib.core.events.Event;

/** When each link between two nodes was cut or slow. */
final class LinkTimelines {
    private static final int MANY = 100;
    /** What is done to both directions of a link at once comes as two events. */
    private static final double TOGETHER_SECONDS = 0.1;

    /** The page knows them by their places in this list. */
    private enum LinkStatus {
        CUT,
        SLOW,
        UP
    }

    private record State(LinkStatus passage, long delayMs) {}

    /** One direction. */
    private record Link(int from, int to) {
        Link back() {
            return new Link(to, from);
        }
    }

    /** What the page gets of a link. */
    private record Row(double[] x, long[] state, long[] delayMs) {
        boolean isLike(Row other) {
            if (other == null || !Arrays.equals(state, other.state) || !Arrays.equals(delayMs, other.delayMs)) {
                return false;
            }
            for (int i = 0; i < x.length; i++) {
                if (Math.abs(x[i] - other.x[i]) > TOGETHER_SECONDS) {
                    return false;
                }
            }
            return true;
        }
    }

    private final Map<Link, StateChanges<State>> links =
            new TreeMap<>(Comparator.comparingInt(Link::from).thenComparingInt(Link::to));

    void changed(Event event) {
        Link link = new Link(event.id("from"), event.id("to"));
        LinkStatus passage = LinkStatus.valueOf(event.text("state").toUpperCase(Locale.ROOT));
        if (links.size() == MANY && !links.containsKey(link)) {
            return;
        }
        links.computeIfAbsent(link, l -> new StateChanges<>(state -> state.passage.ordinal()))
                .add(event.time(), new State(passage, event.whole("delayMs", 0)));
    }

    /** Returns a row for each link, or for each of its directions if they differ. */
    List<Map<String, Object>> forPage(LongToDoubleFunction seconds) {
        Map<Link, Row> rows = new LinkedHashMap<>();
        links.forEach((link, changes) -> {
            List<StateChanges.Change<State>> all = changes.inOrder();
            rows.put(
                    link,
                    new Row(
                            StateChanges.times(all, seconds),
                            StateChanges.values(all, state -> state.passage.ordinal()),
                            StateChanges.values(all, State::delayMs)));
        });
        List<Map<String, Object>> page = new ArrayList<>();
        rows.forEach((link, row) -> {
            boolean isBoth = row.isLike(rows.get(link.back()));
            if (isBoth && link.from > link.to) {
                return;
            }
            String name = link.from + (isBoth ? " \u2013 " : " \u2192 ") + link.to;
            page.add(Map.of("name", name, "x", row.x, "state", row.state, "delayMs", row.delayMs));
        });
        return page;
    }
}
