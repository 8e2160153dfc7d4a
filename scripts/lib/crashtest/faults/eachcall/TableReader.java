package scripts.lib.crashtest.faults.eachcall;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import scripts.lib.crashtest.history.Entry;
import scripts.lib.crashtest.history.History;
import scripts.lib.crashtest.history.Period;

/** Puts the entries of one period together into the rows of the table. */
final class TableReader {
    private static final Pattern OCCURRENCE = Pattern.compile(" \\(\\d+\\)$");

    private final History history;
    private final Fates fates;
    private final Period period;
    private final PlannedTable plan;
    private final List<TestedCell> cells = new ArrayList<>();

    TableReader(History history, Fates fates, Period period) {
        this.history = history;
        this.fates = fates;
        this.period = period;

        List<TestedPoint> crashes = period.all(TestedPoint.class);
        plan = period.all(PlannedTable.class).stream().findFirst().orElseGet(() -> planOfEarlierRelease(crashes));
        for (int row = 0; row < crashes.size(); row++) {
            TestedPoint crash = crashes.get(row);
            Optional<String> gap = crash.reached() ? Optional.empty() : Optional.of(Gap.NOT_REACHED.word());
            cells.add(new TestedCell(plan.numbers().get(row), CallFault.CRASH, Optional.of(crash.input()), gap));
        }
        cells.addAll(period.all(TestedCell.class));
    }

    private static PlannedTable planOfEarlierRelease(List<TestedPoint> crashes) {
        return new PlannedTable(
                crashes.stream()
                        .map(crash -> crash.target() + ": " + crash.call())
                        .toList(),
                IntStream.rangeClosed(1, crashes.size()).boxed().toList(),
                List.of(CallFault.CRASH.word()),
                false);
    }

    /** Returns the name that selects a row's call in a scenario. */
    String nameOf(CallTable.Row row) {
        return plan.calls().get(plan.numbers().indexOf(row.number()));
    }

    /** The cell must have had a record. */
    int inputOf(CallTable.Row row, CallFault fault) {
        return find(row.number(), fault).flatMap(TestedCell::input).orElseThrow();
    }

    private Optional<TestedCell> find(int number, CallFault fault) {
        return cells.stream()
                .filter(cell -> cell.number() == number && cell.fault() == fault)
                .findFirst();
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

    private CallTable.Cell cell(int number, CallFault fault) {
        Optional<TestedCell> tested = find(number, fault);
        Optional<Gap> gap = tested.isEmpty()
                ? Optional.of(Gap.ENDED_EARLY)
                : tested.get().gap().flatMap(Gap::named);
        Optional<Integer> input = tested.flatMap(TestedCell::input);
        if (input.isEmpty()) {
            return new CallTable.Cell(fault, Optional.empty(), Fate.SKIPPED, 0, gap);
        }

        Fate fate = fateOf(input.get(), fault, gap);
        return new CallTable.Cell(
                fault,
                input.map(history.inputs::id),
                fate,
                fates.copies(input.get()),
                fate == Fate.SKIPPED ? gap.or(() -> Optional.of(Gap.ENDED_EARLY)) : gap);
    }

    private Fate fateOf(int input, CallFault fault, Optional<Gap> gap) {
        if (gap.equals(Optional.of(Gap.NOT_REACHED))) {
            return Fate.NOT_REACHED;
        }

        boolean isLast = cells.stream().flatMap(cell -> cell.input().stream()).allMatch(other -> other <= input);
        if (isLast && period.end().isEmpty()) {
            return period.all(Entry.Stall.class).stream().anyMatch(Entry.Stall::kafkaHealthy)
                    ? Fate.STALLED
                    : Fate.SKIPPED;
        }

        Fate fate = fates.of(input, fault);
        return gap.isEmpty() || fate.fails(history.header.guarantee()) ? fate : Fate.SKIPPED;
    }
}
