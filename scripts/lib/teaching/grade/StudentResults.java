package scripts.lib.teaching.grade;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.cli.TerminalWidth;
import scripts.lib.core.cli.TextTable;

/** Summarizes each student's submission in one line, for the terminal, the HTML report and the gradebook. */
public final class StudentResults {
    private static final String EMPTY_CELL = "-";
    private static final String PART_SEPARATOR = "; ";

    /** These remarks show that a run's numbers were changed. */
    private static final Set<String> FIGURE_REMARKS = Set.of("counts", "lost", "read", "sum", "ledger-count", "ack");

    /** These results name another student, or quote submitted text that may do so. */
    private static final Set<String> TEACHER_RESULTS = Set.of(
            "copy",
            "same-files",
            "copy-of",
            "copy-of.name",
            "copy-of.figures",
            "copy-of.name.figures",
            "events-of",
            "disagrees",
            "no-run",
            "unreadable",
            "assigned.scenario");

    private enum Reader {
        TEACHER,
        STUDENT
    }

    private final Grades grades;
    private final Messages messages;
    private final Reader reader;

    public StudentResults(Grades grades, Messages messages) {
        this(grades, messages, Reader.TEACHER);
    }

    private StudentResults(Grades grades, Messages messages, Reader reader) {
        this.grades = grades;
        this.messages = messages;
        this.reader = reader;
    }

    /** Returns results that each student may read, because they name no other student. */
    static StudentResults asFeedback(Grades grades, Messages messages) {
        return new StudentResults(grades, messages, Reader.STUDENT);
    }

    private String text(String key, Object... args) {
        boolean isWithheld = reader == Reader.STUDENT && TEACHER_RESULTS.contains(key);
        return isWithheld ? messages.text("feedback." + key) : messages.text("result." + key, args);
    }

    /** Returns the summary and the table, wrapped to the width of the terminal. */
    public String format(int width) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(columnTitles().stream()
                .map(title -> title.toUpperCase(Locale.ROOT))
                .toList());
        students().forEach(student -> rows.add(cells(student)));

        return (summary() + "\n\n" + TextTable.of(rows, columnTitles().size()))
                .lines()
                .map(line -> TerminalWidth.wrap(line, width) + "\n")
                .collect(Collectors.joining());
    }

    /** Returns the students who are fine, followed by the students who need a look. */
    List<Grades.Student> students() {
        return grades.students.stream()
                .sorted(Comparator.comparing(Grades.Student::needsLook))
                .toList();
    }

    String summary() {
        int total = grades.students.size();
        long needLook =
                grades.students.stream().filter(Grades.Student::needsLook).count();
        if (total == 1) {
            return messages.text(needLook == 0 ? "students.one-fine" : "students.one-look");
        }
        return messages.text(
                "students.summary", total, count("students.fine", total - needLook), count("students.look", needLook));
    }

    private String count(String key, long count) {
        return messages.text(count == 1 ? key + ".one" : key, count);
    }

    List<String> columnTitles() {
        return Stream.of("student", "id", "lab", "result")
                .map(column -> messages.text("grade." + column))
                .toList();
    }

    List<String> cells(Grades.Student student) {
        String labs = student.entries().stream()
                .map(this::lab)
                .filter(lab -> !lab.isEmpty())
                .distinct()
                .collect(Collectors.joining(", "));
        return Stream.of(student.submitter().name(), student.submitter().id(), labs, result(student))
                .map(cell -> cell.isEmpty() ? EMPTY_CELL : Cli.printable(cell))
                .toList();
    }

    private String lab(Grades.Entry entry) {
        return entry.find("by-hand").isPresent() ? messages.text("result.by-hand") : entry.setting("scenario");
    }

    String result(Grades.Student student) {
        List<Grades.Entry> entries = student.entries();
        String result = entries.stream().map(this::outcome).distinct().collect(Collectors.joining(PART_SEPARATOR));
        if (entries.size() > 1) {
            result = messages.text("result.several", entries.size(), result);
        }

        String work = describeWork(student);
        if (!work.isEmpty()) {
            result += PART_SEPARATOR + work;
        }
        if (entries.stream().anyMatch(entry -> entry.find("busy").isPresent())) {
            result += PART_SEPARATOR + messages.text("result.busy");
        }
        return student.submitter().isLate() ? messages.text("result.late", result) : result;
    }

    /** Returns the most serious finding about a run. */
    private String outcome(Grades.Entry entry) {
        return describeCopy(entry)
                .or(() -> describeDisagreement(entry))
                .or(() -> describeMissing(entry))
                .orElseGet(() -> describeEnd(entry));
    }

    private Optional<String> describeCopy(Grades.Entry entry) {
        Optional<Remark> copy = entry.find("copy-of");
        if (copy.isPresent()) {
            return Optional.of(text(copyKey(entry), copy.get().args()));
        }

        return entry.find("copy").or(() -> entry.find("same-files")).map(remark -> {
            String same = text(remark.key(), remark.args());
            return describeMissing(entry)
                    .map(missing -> missing + PART_SEPARATOR + same)
                    .orElse(same);
        });
    }

    private static String copyKey(Grades.Entry entry) {
        if (hasOnlyEvents(entry)) {
            return "events-of";
        }

        boolean hasOtherFigures = entry.remarks().stream().anyMatch(remark -> FIGURE_REMARKS.contains(remark.key()));
        String name = entry.find("renamed").isPresent() ? ".name" : "";
        return "copy-of" + name + (hasOtherFigures ? ".figures" : "");
    }

    private static boolean hasOnlyEvents(Grades.Entry entry) {
        return entry.run().content().fileNames().equals(List.of(RunFiles.EVENTS));
    }

    private Optional<String> describeDisagreement(Grades.Entry entry) {
        return entry.describeRemarks(Remark.Kind.DISAGREES, messages).stream()
                .findFirst()
                .map(remark -> text("disagrees", remark.replaceFirst("\\.$", "")));
    }

    private Optional<String> describeMissing(Grades.Entry entry) {
        return entry.remarks().stream()
                .filter(remark -> remark.kind() == Remark.Kind.MISSING)
                .map(remark -> hasOnlyEvents(entry) && !remark.key().startsWith(Assignment.KEY_PREFIX)
                        ? messages.text("result.only-events")
                        : text(remark.key(), remark.args()))
                .distinct()
                .reduce((all, next) -> all + ", " + next);
    }

    /** A mystery can lose records by design, so its verdict says nothing about the student's work. */
    private String describeEnd(Grades.Entry entry) {
        GradedRun run = entry.run();
        if (run.hasUnfinishedStep()) {
            return messages.text("result.unfinished", run.unfinishedStep());
        }
        if (run.hasPassed() || entry.setting("scenario").equals("mystery")) {
            return messages.text("result.fine");
        }
        return run.verdict().isEmpty()
                ? messages.text("result.unchecked")
                : messages.text("result.verdict", run.verdict());
    }

    /** Guesses are only counted, because a wrong guess is part of the lesson. */
    private String describeWork(Grades.Student student) {
        List<String> parts = new ArrayList<>();
        for (Grades.Entry entry : student.entries()) {
            GradedRun run = entry.run();
            if (run.answers().isEmpty() || entry.has(Remark.Kind.DISAGREES)) {
                continue;
            }

            long total = run.gradedAnswerCount();
            boolean areGuesses = entry.find("by-hand").isPresent();
            parts.add(
                    areGuesses
                            ? count("result.guesses", total)
                            : messages.text("result.answers", run.correctAnswerCount(), total));
        }

        List<WrittenReason> prompted = student.reasons().stream()
                .filter(reason -> reason.kind() == WrittenReason.Kind.PROMPTED)
                .toList();
        if (!prompted.isEmpty()) {
            long written = prompted.stream().filter(WrittenReason::isWritten).count();
            parts.add(messages.text("result.reasons", written, prompted.size()));
        }
        return parts.stream().distinct().collect(Collectors.joining(", "));
    }
}
