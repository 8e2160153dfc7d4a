package scripts.lib.teaching.grade;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;

/** Formats the grades as CSV, with a row for each student and the columns that the course system imports. */
public final class Gradebook {
    /** Without a byte order mark, Excel doesn't read the file as UTF-8. */
    private static final String BYTE_ORDER_MARK = "\ufeff";

    static final String LINE_END = "\r\n";

    /**
     * Matches the position before a formula. In many locales, Excel splits lines at semicolons even between quotes, so
     * a cell can also start after a semicolon.
     */
    private static final Pattern FORMULA_START =
            Pattern.compile("(?<=^|;)(?=[\\s\\p{Z}\"]*+[-=+@\uff0d\uff1d\uff0b\uff20])");

    /** A spreadsheet would convert such a name to a number or a date. */
    private static final Pattern NUMBER_OR_DATE = Pattern.compile("\\d[\\d\\s.,:/%eE+-]*");

    private enum Value {
        NAME,
        ID,
        PARTICIPANT,
        FEEDBACK,
        SUBMISSION,
        EMPTY
    }

    private record Column(String title, Value value) {}

    /** Moodle rejects a grading worksheet that lacks the identifier, the grade or the time of the last change. */
    private static final List<Column> MOODLE_COLUMNS = List.of(
            new Column("Identifier", Value.PARTICIPANT),
            new Column("Full name", Value.NAME),
            new Column("Grade", Value.EMPTY),
            new Column("Last modified (grade)", Value.EMPTY),
            new Column("Feedback comments", Value.FEEDBACK));

    private static final List<Column> ILIAS_COLUMNS = List.of(
            new Column("usr_id", Value.ID),
            new Column("name", Value.NAME),
            new Column("mark", Value.EMPTY),
            new Column("comment", Value.FEEDBACK));

    private static final List<Column> PLAIN_COLUMNS = List.of(
            new Column("Student", Value.NAME),
            new Column("ID", Value.ID),
            new Column("Mark", Value.EMPTY),
            new Column("Feedback", Value.FEEDBACK));

    /** Canvas rejects a file with these columns, so it can't take the empty marks for deleted scores. */
    private static final List<Column> CANVAS_COLUMNS = Stream.concat(
                    PLAIN_COLUMNS.stream(), Stream.of(new Column("Submission", Value.SUBMISSION)))
            .toList();

    private final Grades grades;
    private final Messages messages;
    private final StudentResults results;

    public Gradebook(Grades grades, Messages messages) {
        this.grades = grades;
        this.messages = messages;
        results = StudentResults.asFeedback(grades, messages);
    }

    public String csv() {
        List<Column> columns = columns();
        StringBuilder csv = new StringBuilder(BYTE_ORDER_MARK);
        csv.append(columns.stream().map(Column::title).collect(Collectors.joining(",", "", LINE_END)));
        for (Grades.Student student : grades.students) {
            csv.append(columns.stream()
                    .map(column -> cell(student, column.value()))
                    .collect(Collectors.joining(",", "", LINE_END)));
        }
        return csv.toString();
    }

    public boolean isForCanvas() {
        return courseSystem().equals(Optional.of(CourseSystem.CANVAS));
    }

    /** Returns what the teacher must know before importing the marks. */
    public Optional<String> importAdvice() {
        return courseSystem().flatMap(system -> switch (system) {
            case CANVAS -> Optional.of(messages.text("grade.import-canvas"));
            case MOODLE -> Optional.of(messages.text("grade.import-moodle"));
            case ILIAS -> Optional.empty();
        });
    }

    /** The IDs of different course systems must not be imported into one of them, so a mix gets neutral columns. */
    private Optional<CourseSystem> courseSystem() {
        List<CourseSystem> systems = grades.students.stream()
                .flatMap(student -> student.submitter().system().stream())
                .distinct()
                .toList();
        return systems.size() == 1 ? Optional.of(systems.get(0)) : Optional.empty();
    }

    private List<Column> columns() {
        if (courseSystem().isEmpty()) {
            return PLAIN_COLUMNS;
        }

        return switch (courseSystem().get()) {
            case MOODLE -> MOODLE_COLUMNS;
            case CANVAS -> CANVAS_COLUMNS;
            case ILIAS -> ILIAS_COLUMNS;
        };
    }

    /** An ID consists of digits, so it needs no protection. */
    private String cell(Grades.Student student, Value value) {
        String id = student.submitter().id();
        return switch (value) {
            case NAME -> asText(student.submitter().name());
            case ID -> id;
            case PARTICIPANT -> id.isEmpty() ? "" : "Participant " + id;
            case FEEDBACK -> asText(results.result(student));
            case SUBMISSION -> student.checksum();
            case EMPTY -> "";
        };
    }

    /** Quotes untrusted text. An apostrophe keeps a spreadsheet from evaluating or converting it. */
    static String asText(String text) {
        String inert = FORMULA_START.matcher(Cli.printable(text)).replaceAll("'");
        String prefix = NUMBER_OR_DATE.matcher(inert).matches() ? "'" : "";
        return '"' + prefix + inert.replace("\"", "\"\"") + '"';
    }
}
