package scripts.crashtest.checks;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.History;
import scripts.crashtest.story.Conclusion;
import scripts.crashtest.story.Mechanism;

/** Explains the missing records of a sink that must keep every record, but ends with one row for each key. */
final class ReplacedRows {
    private final History history;

    /** The record in each key's row. This is empty for any other kind of sink. */
    private final Map<Integer, Integer> rows = new HashMap<>();

    ReplacedRows(History history) {
        this.history = history;
        if (history.header.keys().isEmpty() || history.isKeyed()) {
            return;
        }

        List<Integer> remaining = SinkOutput.lines(history).remaining().stream()
                .map(Entry.SinkChange::input)
                .filter(history.inputs::has)
                .toList();
        remaining.forEach(index -> rows.put(history.keys().numberOf(index), index));
        if (rows.size() < remaining.size()) {
            rows.clear();
        }
    }

    boolean isAnyReplaced() {
        return IntStream.range(0, history.inputs.count()).anyMatch(this::isReplaced);
    }

    private boolean isReplaced(int index) {
        return !rows.isEmpty() && rows.getOrDefault(history.keys().numberOf(index), index) > index;
    }

    Optional<Conclusion> explain(int index) {
        if (!isReplaced(index)) {
            return Optional.empty();
        }

        String later = history.inputs.id(rows.get(history.keys().numberOf(index)));
        return Optional.of(new Conclusion(
                "The sink has only one row for each key, and the row of "
                        + history.keys().nameOf(index)
                        + " holds the later ID " + later + ". Give each record its own row."
                        + " If one row for each key is intended, add --keyed-table.",
                Mechanism.REMOVED_FROM_SINK));
    }
}
