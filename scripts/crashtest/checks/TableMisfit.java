package scripts.crashtest.checks;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.History;
import scripts.crashtest.history.InputKeys;
import scripts.lib.checks.verdict.Quantity;

/** Describes in terms of keys and rows how a sink differs from a keyed table, where no fault can be blamed for it. */
final class TableMisfit {
    private static final int MAX_EXAMPLES = 2;

    private enum Difference {
        SEVERAL_ROWS("had several rows"),
        NO_ROW("had no row"),
        OLD_ROW("kept an older record");

        final String text;

        Difference(String text) {
            this.text = text;
        }
    }

    /** @param rows the records that the sink had for the newest one's key */
    private record KeyState(int newest, List<Integer> rows) {
        Difference difference() {
            if (rows.size() > 1) {
                return Difference.SEVERAL_ROWS;
            }
            return rows.isEmpty() ? Difference.NO_ROW : Difference.OLD_ROW;
        }
    }

    private final History history;
    private final List<Integer> templates;
    private final Map<Difference, List<KeyState>> states = new EnumMap<>(Difference.class);

    /** @param differing may have several states of one key, of which the last one counts */
    private TableMisfit(History history, List<Integer> templates, Stream<KeyState> differing) {
        this.history = history;
        this.templates = templates;

        Map<Integer, KeyState> byKey = new TreeMap<>();
        differing.forEach(state -> byKey.put(history.keys().numberOf(state.newest), state));
        byKey.values()
                .forEach(state -> states.computeIfAbsent(state.difference(), unused -> new ArrayList<>())
                        .add(state));
    }

    /** Reports a table that was only nearly keyed before the first fault. */
    static List<Finding> check(History history) {
        Optional<Entry.NearlyKeyed> table = history.first(Entry.NearlyKeyed.class);
        if (table.isEmpty()) {
            return List.of();
        }

        TableMisfit misfit = new TableMisfit(history, table.get().templates(), readDifferences(history, table.get()));
        Finding doubt = new Finding.Doubt("Even without a fault, the sink didn't hold exactly the newest record of each"
                + " key: " + misfit.describe());
        return misfit.lacksRecords() ? List.of(doubt, LateOutput.hint(history)) : List.of(doubt);
    }

    /**
     * @param rows are wrong only if the application is meant to store the suspects
     * @param suspects are preferred as examples
     */
    static Finding ofUnproven(History history, Collection<KeyedRows.WrongRow> rows, Set<Integer> suspects) {
        List<Integer> templates =
                history.first(Entry.KeyedTable.class).orElseThrow().templates();
        Stream<KeyState> differing = rows.stream()
                .sorted(Comparator.comparing(row -> suspects.contains(row.newest())))
                .map(row ->
                        new KeyState(row.newest(), row.actual().stream().boxed().toList()));
        return new Finding.Doubt("Some records are missing, but no fault can be blamed, because some of their"
                + " kinds or keys were never stored without one: "
                + new TableMisfit(history, templates, differing).describe());
    }

    private static Stream<KeyState> readDifferences(History history, Entry.NearlyKeyed moment) {
        Map<Integer, Integer> copies = new TreeMap<>();
        AtomicBoolean isOver = new AtomicBoolean();
        history.replay((entry, period) -> {
            if (entry.equals(moment) || (entry instanceof Entry.SameKey later && later.input() >= moment.inputs())) {
                isOver.set(true);
            } else if (!isOver.get() && entry instanceof Entry.SinkChange line && history.inputs.has(line.input())) {
                copies.merge(line.input(), line.change(), Integer::sum);
            }
        });
        copies.values().removeIf(count -> count <= 0);

        InputKeys keys = history.keys();
        Map<Integer, List<Integer>> rowsByKey = copies.keySet().stream().collect(Collectors.groupingBy(keys::numberOf));
        IntStream missing = IntStream.of(KeyedRows.ruleFor(history).missingFrom(copies::containsKey, moment.inputs()));
        Stream<KeyState> withSurplus = rowsByKey.values().stream()
                .filter(rows -> rows.size() > 1)
                .map(rows -> new KeyState(Collections.max(rows), rows));
        return Stream.concat(
                missing.mapToObj(
                        newest -> new KeyState(newest, rowsByKey.getOrDefault(keys.numberOf(newest), List.of()))),
                withSurplus);
    }

    private boolean lacksRecords() {
        return states.containsKey(Difference.NO_ROW) || states.containsKey(Difference.OLD_ROW);
    }

    private String describe() {
        List<String> counts = new ArrayList<>();
        states.forEach((difference, keys) -> counts.add(Quantity.of(keys.size(), "key") + " " + difference.text));
        String examples = states.values().stream()
                .flatMap(keys -> keys.stream().limit(Math.max(1, MAX_EXAMPLES / states.size())))
                .map(this::describe)
                .collect(Collectors.joining("; "));
        return String.join(", and ", counts) + ". For example, " + examples + "." + advise();
    }

    private String describe(KeyState state) {
        String key = history.keys().nameOf(state.newest);
        List<String> ids = state.rows.stream().map(history.inputs::id).toList();
        String newest = "ID " + history.inputs.id(state.newest) + describeTemplate(state.newest);
        return switch (state.difference()) {
            case SEVERAL_ROWS ->
                key + " had " + ids.size() + " rows, with the IDs " + ids.get(0) + (ids.size() > 2 ? " to " : " and ")
                        + ids.getLast();
            case NO_ROW -> key + " had no row after " + newest;
            case OLD_ROW -> key + " still had ID " + ids.get(0) + " after " + newest;
        };
    }

    private String describeTemplate(int index) {
        return templates.stream()
                .filter(count -> count > 1)
                .findFirst()
                .map(count -> ", from record " + (history.keys().turnOf(index) % count + 1) + " of the input file")
                .orElse("");
    }

    private String advise() {
        StringBuilder advice = new StringBuilder();
        if (states.containsKey(Difference.SEVERAL_ROWS)) {
            advice.append(" If a key may have several rows, make the output command print only its newest one.");
        }

        List<String> ways = new ArrayList<>();
        if (templates.stream().anyMatch(count -> count > 1)) {
            ways.add("leave them out of the input file");
        }
        if (!history.hasHttpInput()) {
            ways.add("use --compare final-values, and " + HiddenDuplicates.EMPTY_TABLE);
        }
        if (lacksRecords()) {
            advice.append(" If such records delete a row or are ignored on purpose, ")
                    .append(
                            ways.isEmpty()
                                    ? "choose an --input-value that is always stored"
                                    : String.join(", or ", ways))
                    .append('.');
        }
        return advice + " Otherwise, this is a bug that needs no fault.";
    }
}
