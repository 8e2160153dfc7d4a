package scripts.crashtest.faults.eachcall;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import scripts.crashtest.history.EnumWords;
import scripts.crashtest.report.ResultJson;
import scripts.crashtest.report.Section;
import scripts.lib.analysis.report.Html;
import scripts.lib.analysis.report.Severity;
import scripts.lib.core.events.Event;
import scripts.lib.core.events.EventFields;
import scripts.lib.core.util.Guarantee;

/** Shows what became of the record in each cell. */
record CallTable(List<Row> rows, Guarantee guarantee) implements Section {
    private static final String FIELD = "calls";

    /** Stored runs that tested only crashes may have this list instead, with one cell in each row. */
    private static final String CRASH_FIELD = "crashPoints";

    private static final int TERMINAL_WIDTH = 100;
    private static final int COLUMN_GAP = 2;
    private static final int KEPT_START = 14;
    private static final int MIN_KEPT_END = 12;
    private static final int MIN_NAME_WIDTH = 19;
    private static final String ELLIPSIS = "...";

    /** @param id is present if a record was fed */
    record Cell(CallFault fault, Optional<String> id, Fate fate, long copies, Optional<Gap> gap, List<Mark> marks) {}

    record Row(int number, String target, String call, List<Cell> cells) {
        String name() {
            return target + ": " + call;
        }

        Optional<Cell> cell(CallFault fault) {
            return cells.stream().filter(cell -> cell.fault == fault).findFirst();
        }

        boolean hasRoomFor(Row other) {
            return number == other.number
                    && name().equals(other.name())
                    && other.cells.stream().allMatch(cell -> cell(cell.fault).isEmpty());
        }

        Row plus(Row other) {
            return new Row(
                    number,
                    target,
                    call,
                    Stream.concat(cells.stream(), other.cells.stream()).toList());
        }
    }

    static List<Section> read(Event verdict) {
        List<Row> rows = new ArrayList<>();
        for (Event row : verdict.objects(verdict.has(FIELD) ? FIELD : CRASH_FIELD)) {
            List<Event> cells = verdict.has(FIELD) ? row.objects("cells") : List.of(row);
            rows.add(new Row(
                    (int) row.whole("number", rows.size() + 1),
                    row.text("target"),
                    row.text("call"),
                    cells.stream().map(CallTable::readCell).toList()));
        }
        return rows.isEmpty() ? List.of() : List.of(new CallTable(rows, ResultJson.guaranteeOf(verdict)));
    }

    private static Cell readCell(Event cell) {
        return new Cell(
                CallFault.named(cell.text("fault", "")).orElse(CallFault.CRASH),
                Optional.ofNullable(cell.text("id", null)),
                EnumWords.find(Fate.values(), cell.text("result")).orElse(Fate.UNKNOWN),
                cell.whole("copies", 0),
                Gap.named(cell.text("gap", "")),
                Stream.of(Mark.values())
                        .filter(mark -> cell.list("marks").contains(EnumWords.of(mark)))
                        .toList());
    }

    @Override
    public void addTo(EventFields json) {
        if (!rows.isEmpty()) {
            json.with(FIELD, rows.stream().map(CallTable::toJson).toList());
        }
    }

    private static EventFields toJson(Row row) {
        return new EventFields()
                .with("number", row.number)
                .with("target", row.target)
                .with("call", row.call)
                .with("cells", row.cells.stream().map(CallTable::toJson).toList());
    }

    private static EventFields toJson(Cell cell) {
        EventFields json =
                new EventFields().with("fault", EnumWords.of(cell.fault)).with("result", EnumWords.of(cell.fate));
        cell.id.ifPresent(id -> json.with("id", id).with("copies", cell.copies));
        cell.gap.ifPresent(gap -> json.with("gap", EnumWords.of(gap)));
        if (!cell.marks.isEmpty()) {
            json.with("marks", cell.marks.stream().map(EnumWords::of).toList());
        }
        return json;
    }

    /** Returns the rows at which a crash was tried. */
    private List<Row> crashes() {
        return rows.stream()
                .filter(row -> row.cell(CallFault.CRASH).flatMap(Cell::id).isPresent())
                .toList();
    }

    private List<CallFault> columns() {
        return cells().map(Cell::fault).distinct().sorted().toList();
    }

    private Stream<Cell> cells() {
        return rows.stream().flatMap(row -> row.cells.stream());
    }

    private boolean hasOnlyCrashes() {
        return columns().equals(List.of(CallFault.CRASH));
    }

    /** Returns the reasons that the table refers to by number. */
    private List<Gap> shownGaps() {
        return cells().filter(cell -> !hasOnlyCrashes() && !cell.fate.hasResult())
                .flatMap(cell -> cell.gap.stream())
                .distinct()
                .sorted()
                .toList();
    }

    @Override
    public List<List<String>> table() {
        if (hasOnlyCrashes()) {
            return Stream.concat(
                            Stream.of(List.of("CRASH BEFORE", "RESULT")),
                            crashes().stream().map(row -> List.of(row.name(), describeCrash(row))))
                    .toList();
        }

        List<List<String>> table = fullTable();
        int room = TERMINAL_WIDTH
                - IntStream.rangeClosed(1, columns().size())
                        .map(column -> COLUMN_GAP
                                + table.stream()
                                        .mapToInt(row -> row.get(column).length())
                                        .max()
                                        .orElse(0))
                        .sum();
        table.forEach(row -> row.set(0, shorten(row.get(0), Math.max(MIN_NAME_WIDTH, room))));
        return table;
    }

    /** Leaves out the middle, because the table or the path at the end tells the calls apart. */
    private static String shorten(String name, int room) {
        String text = name.length() <= room ? name : name.replace(" " + ELLIPSIS, "");
        if (text.length() <= room) {
            return text;
        }

        int end = Math.max(MIN_KEPT_END, room - KEPT_START - ELLIPSIS.length());
        String start = text.substring(0, room - end - ELLIPSIS.length()).replaceFirst("(: \\S+ ).*", "$1");
        return start + ELLIPSIS + text.substring(text.length() - end).replaceFirst("^\\w*[. ]", "");
    }

    private List<List<String>> fullTable() {
        List<List<String>> table = new ArrayList<>();
        table.add(new ArrayList<>(List.of("CALL")));
        columns().forEach(fault -> table.get(0).add(fault.heading()));
        for (Row row : rows) {
            List<String> texts = new ArrayList<>(List.of(row.number + " " + row.name()));
            columns()
                    .forEach(fault ->
                            texts.add(row.cell(fault).map(this::describe).orElse("")));
            table.add(texts);
        }
        return table;
    }

    private String describe(Cell cell) {
        if (!cell.fate.hasResult()) {
            return "(" + (shownGaps().indexOf(cell.gap.orElse(Gap.NOT_REACHED)) + 1) + ")";
        }
        return emphasize(cell, cell.fate.inCell(cell.copies));
    }

    private String describeCrash(Row row) {
        Cell crash = row.cell(CallFault.CRASH).orElseThrow();
        return emphasize(crash, crash.fate.inWords(crash.copies));
    }

    /** A failing cell has a story, so it needs a mark only if its own fault isn't to blame. */
    private Stream<Mark> shownMarks(Cell cell) {
        return cell.marks.stream().filter(mark -> !cell.fate.fails(guarantee) || mark == Mark.REPEATED_LATER);
    }

    /** Capitals mark the results that fail the run. */
    private String emphasize(Cell cell, String text) {
        String marks = shownMarks(cell).map(mark -> mark.symbol).collect(Collectors.joining());
        return (cell.fate.fails(guarantee) ? text.toUpperCase(Locale.ROOT) : text) + marks;
    }

    @Override
    public List<String> legend() {
        List<String> lines = new ArrayList<>();
        cells().map(Cell::fate)
                .filter(fate -> !hasOnlyCrashes())
                .distinct()
                .sorted()
                .forEach(fate -> fate.explanation().ifPresent(lines::add));
        cells().flatMap(this::shownMarks)
                .distinct()
                .sorted()
                .forEach(mark -> lines.add(mark.symbol + ": " + mark.meaning));

        cells().filter(cell -> cell.fate.hasResult() && cell.fault.compareTo(CallFault.STOP) >= 0)
                .map(Cell::fault)
                .distinct()
                .sorted()
                .forEach(fault -> lines.add(fault.heading() + " is " + fault.subject + " the call."));

        List<Gap> gaps = shownGaps();
        gaps.forEach(gap -> lines.add("(" + (gaps.indexOf(gap) + 1) + ") " + gap.reason));
        return lines;
    }

    @Override
    public List<Html> html() {
        List<Html> parts =
                new ArrayList<>(List.of(Html.of("h2", hasOnlyCrashes() ? "Crash points" : "Faults at each call")));
        if (!crashes().isEmpty()) {
            String caption = "The arrows are the application's calls for one record. It was killed at each dot, with a"
                    + " new record each time.";
            parts.add(
                    new SequenceChart(crashes().stream().map(this::toChartPoint).toList()).draw());
            parts.add(Html.of("p", caption).with("class", "note"));
        }
        if (!hasOnlyCrashes()) {
            parts.add(Html.of("div").with("class", "calls").add(htmlTable()));
        }
        legend().forEach(line -> parts.add(Html.of("div", line).with("class", "note")));
        return parts;
    }

    private SequenceChart.Point toChartPoint(Row row) {
        boolean isFailing = row.cell(CallFault.CRASH).orElseThrow().fate.fails(guarantee);
        return new SequenceChart.Point(row.target, row.call, describeCrash(row), isFailing);
    }

    private Html htmlTable() {
        Html headings = Html.of("tr");
        fullTable().get(0).forEach(heading -> headings.add(Html.of("th", heading)));

        Html table = Html.of("table").add(headings);
        for (Row row : rows) {
            Html line = Html.of("tr").add(Html.of("td", row.number + " " + row.name()));
            columns()
                    .forEach(fault -> line.add(row.cell(fault).map(this::toHtml).orElse(Html.of("td", ""))));
            table.add(line);
        }
        return table;
    }

    private Html toHtml(Cell cell) {
        String style = cell.fate.hasResult() ? Severity.PASS.toString() : "note";
        return Html.of("td", describe(cell))
                .with("class", cell.fate.fails(guarantee) ? Severity.FAIL.toString() : style);
    }
}
