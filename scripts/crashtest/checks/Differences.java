package scripts.crashtest.checks;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** How an application's output differs from the expected output, in total and in each period. */
public final class Differences {
    private static final int MAX_EXAMPLES = 20;

    public enum Kind {
        LOST,
        DUPLICATED,
        /** A record that a run without faults doesn't produce, or a key with another final value. */
        WRONG
    }

    private record Cell(int period, Kind kind) {}

    private final Map<Cell, Long> counts = new HashMap<>();
    private final Map<Cell, BitSet> inputs = new HashMap<>();
    private final Map<Kind, Long> totals = new EnumMap<>(Kind.class);
    private final Map<Kind, List<String>> examples = new EnumMap<>(Kind.class);

    /** The number of records or keys that the output should contain. */
    public final long expected;

    public Differences(long expected) {
        this.expected = expected;
    }

    /** Adds one finding. A final value can go wrong in several periods. */
    void add(Kind kind, List<Integer> periods, String example) {
        periods.forEach(period -> counts.merge(new Cell(period, kind), 1L, Long::sum));
        totals.merge(kind, 1L, Long::sum);

        List<String> known = examples.computeIfAbsent(kind, unused -> new ArrayList<>());
        if (known.size() < MAX_EXAMPLES && !known.contains(example)) {
            known.add(example);
        }
    }

    void addInput(Kind kind, int period, int inputIndex, String id) {
        add(kind, List.of(period), id);
        inputs.computeIfAbsent(new Cell(period, kind), unused -> new BitSet()).set(inputIndex);
    }

    public long count(int period, Kind kind) {
        return counts.getOrDefault(new Cell(period, kind), 0L);
    }

    public long total(Kind kind) {
        return totals.getOrDefault(kind, 0L);
    }

    /** Returns the periods in which this kind of difference arose. */
    Set<Integer> periods(Kind kind) {
        return counts.keySet().stream()
                .filter(cell -> cell.kind == kind)
                .map(Cell::period)
                .collect(Collectors.toSet());
    }

    public boolean isEmpty() {
        return totals.isEmpty();
    }

    /** Returns the indexes of the affected input records. They are known only if the IDs were compared. */
    public int[] inputs(int period, Kind kind) {
        return inputs.getOrDefault(new Cell(period, kind), new BitSet()).stream()
                .toArray();
    }

    /** Returns the first few findings. Their text comes from records, and isn't escaped. */
    public List<String> examples(Kind kind) {
        return examples.getOrDefault(kind, List.of());
    }
}
