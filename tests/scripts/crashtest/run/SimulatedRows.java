package scripts.crashtest.run;

import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/** The rows of a simulated table that replaces them by key. */
final class SimulatedRows {
    private static final Duration REBUILD_TIME = Duration.ofSeconds(15);

    /** How often a restart has removed a row for good. */
    int destroyedRows;

    private final Design design;
    private final Map<Integer, Integer> rows = new TreeMap<>();
    private final Map<Integer, Integer> previousRows = new TreeMap<>();
    private final Set<Integer> written = new HashSet<>();
    private int rebuilds;

    SimulatedRows(Design design) {
        this.design = design;
    }

    int keyOf(int input) {
        return design.input.keys().orElseThrow().numberOf(input);
    }

    void write(int input, BinaryOperator<Integer> upsert) {
        int key = keyOf(input);
        int template = design.input.turnOf(input) % design.input.templates();
        boolean isLastTemplate = template == design.input.templates() - 1;
        boolean isSkipped = switch (design.tableShape) {
            case IGNORES -> isLastTemplate;
            case CREATES_ONLY_ONCE -> template > 0 && !rows.containsKey(key);
            case KEY_WITHOUT_ROW -> key == design.input.keys().orElseThrow().count - 1;
            default -> false;
        };
        if (isSkipped) {
            return;
        }

        written.add(input);
        Integer old = rows.get(key);
        int row = rows.merge(key, input, upsert);
        if (design.tableShape == TableShape.TWO_ROWS && old != null && old != row) {
            previousRows.put(key, old);
        }
    }

    /** A deletion stays as a hidden row, so that it can win against an older record as an update would. */
    private boolean isVisible(int row) {
        int templates = design.input.templates();
        return design.tableShape != TableShape.DELETES || design.input.turnOf(row) % templates != templates - 1;
    }

    void onRestart(SimulatedClock clock) {
        if (design.tableShape == TableShape.EMPTIED) {
            destroyedRows += rows.size();
            rows.clear();
        } else if (design.tableShape == TableShape.REBUILT) {
            rebuilds++;
            clock.schedule(REBUILD_TIME, () -> rebuilds--);
        }
    }

    Set<Integer> keys() {
        return rows.keySet();
    }

    /** Returns true if the record was written, and its key's row doesn't hold it. */
    boolean hasLost(int input) {
        return written.contains(input) && rows.getOrDefault(keyOf(input), -1) != input;
    }

    /** Returns the records that the output command prints. */
    Stream<Integer> printed() {
        Stream<Integer> older = design.printsOnlyNewestRow ? Stream.empty() : previousRows.values().stream();
        return Stream.concat(older, rows.values().stream()).filter(row -> rebuilds == 0 && isVisible(row));
    }
}
