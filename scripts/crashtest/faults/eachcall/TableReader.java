package scripts.crashtest.faults.eachcall;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.EnumWords;
import scripts.crashtest.history.History;
import scripts.crashtest.history.Period;
import scripts.crashtest.story.RecordTrace;
import scripts.crashtest.story.TraceEvent;
import scripts.crashtest.story.TraceReader;

/** Puts the entries of one period together into the rows of the table. */
final class TableReader {
    private static final Pattern OCCURRENCE = Pattern.compile(" \\(\\d+\\)$");

    private final History history;

    private final Period period;
    private final PlannedTable plan;

    /** Maps each cell to the entry from which it was read. */
    private final Map<TestedCell, Entry> cells = new LinkedHashMap<>();

    private final Map<TestedCell, TracedCell> traced = new LinkedHashMap<>();

    /** @param finished selects only the cell with this record, which has just ended while the table goes on */
    TableReader(History history, Fates fates, Period period, OptionalInt finished) {
        this.history = history;

        this.period = period;

        List<TestedPoint> crashes = period.all(TestedPoint.class);
        plan = period.all(PlannedTable.class).stream().findFirst().orElseGet(() -> planOfEarlierRelease(crashes));
        for (int row = 0; row < crashes.size(); row++) {
            TestedPoint crash = crashes.get(row);
            Optional<String> gap = crash.reached() ? Optional.empty() : Optional.of(EnumWords.of(Gap.NOT_REACHED));
            cells.put(new TestedCell(plan.numbers().get(row), CallFault.CRASH, Optional.of(crash.input()), gap), crash);
        }
        period.all(TestedCell.class).forEach(cell -> cells.put(cell, cell));

        List<TestedCell> fed = cells.keySet().stream()
                .filter(cell -> cell.input()
                        .filter(history.inputs::has)
                        .filter(input -> input == finished.orElse(input))
                        .isPresent())
                .toList();
        Map<Integer, RecordTrace> traces =
                TraceReader.readAll(history, fed.stream().map(this::readerFor).toList());
        for (TestedCell cell : fed) {
            int input = cell.input().orElseThrow();
            Fate fate = finished.isEmpty() && isCutShort(input) ? fateAtEarlyEnd() : fates.of(input, cell.wasPaused());
            traced.put(cell, new TracedCell(history, cell, traces.get(input), fate, fates.copies(input)));
        }
    }

    private TraceReader readerFor(TestedCell cell) {
        boolean wasForwarded = cell.gap()
                .flatMap(Gap::named)
                .filter(gap -> gap == Gap.NO_ERROR || gap == Gap.NO_RESPONSE)
                .isPresent();
        TraceEvent.Outcome outcome =
                wasForwarded ? TraceEvent.Outcome.DONE : cell.fault().outcome();
        var aim = new TraceReader.Aim(cell.number(), outcome, cells.get(cell));
        return new TraceReader(history, cell.input().orElseThrow(), Optional.of(aim));
    }

    private static PlannedTable planOfEarlierRelease(List<TestedPoint> crashes) {
        return new PlannedTable(
                crashes.stream()
                        .map(crash -> crash.target() + ": " + crash.call())
                        .toList(),
                IntStream.rangeClosed(1, crashes.size()).boxed().toList(),
                List.of(EnumWords.of(CallFault.CRASH)),
                false);
    }

    /** Returns the name that selects a row's call in a scenario. */
    String nameOf(int number) {
        return plan.calls().get(plan.numbers().indexOf(number));
    }

    List<TracedCell> traced() {
        return List.copyOf(traced.values());
    }

    List<CallTable.Row> rows() {
        return IntStream.range(0, plan.calls().size())
                .mapToObj(this::row)
                .sorted(Comparator.comparing(CallTable.Row::number))
                .toList();
    }

    private CallTable.Row row(int index) {
        int number = plan.numbers().get(index);
        String[] name =
                OCCURRENCE.matcher(plan.calls().get(index)).replaceFirst("").split(": ", 2);
        return new CallTable.Row(
                number,
                name[0],
                name[1],
                plan.faults().stream()
                        .flatMap(word -> CallFault.named(word).stream())
                        .map(fault -> cell(number, fault))
                        .toList());
    }

    /** A keyed table has several records in some cells, of which the most telling one is shown. */
    private CallTable.Cell cell(int number, CallFault fault) {
        Optional<TestedCell> tested = cells.keySet().stream()
                .filter(cell -> cell.number() == number && cell.fault() == fault)
                .min(Comparator.comparing((TestedCell cell) ->
                                !traced.containsKey(cell) || !traced.get(cell).fails())
                        .thenComparing(cell -> cell.gap().isPresent()));
        Gap gap = tested.flatMap(TestedCell::gap).flatMap(Gap::named).orElse(Gap.ENDED_EARLY);
        return tested.map(traced::get)
                .map(TracedCell::toCell)
                .orElse(new CallTable.Cell(fault, Optional.empty(), Fate.SKIPPED, 0, Optional.of(gap), List.of()));
    }

    private boolean isCutShort(int input) {
        return period.end().isEmpty()
                && cells.keySet().stream()
                        .flatMap(cell -> cell.input().stream())
                        .allMatch(other -> other <= input);
    }

    private Fate fateAtEarlyEnd() {
        return period.all(Entry.Stall.class).stream().anyMatch(Entry.Stall::kafkaHealthy) ? Fate.STALLED : Fate.SKIPPED;
    }
}
