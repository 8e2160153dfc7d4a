package scripts.lib.teaching.grade;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.lib.checks.verdict.Result;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.cli.TextTable;

/** Formats the grades for a pipe: a table with one row per run, followed by the problems and the wrong answers. */
public final class GradeTable {
    private static final String EMPTY_CELL = "-";

    private final Grades grades;
    private final Messages messages;

    public GradeTable(Grades grades, Messages messages) {
        this.grades = grades;
        this.messages = messages;
    }

    public String format() {
        String details = grades.entries.stream()
                .flatMap(entry -> details(entry).stream())
                .map(line -> Cli.printable(line) + "\n")
                .collect(Collectors.joining());

        return TextTable.of(rows(), columnTitles().size()) + "\n"
                + (details.isEmpty() ? "" : details + "\n")
                + messages.text("grade.limits") + "\n"
                + summary() + "\n";
    }

    /** Returns a line that counts the runs that are consistent, inconsistent, or impossible to check. */
    String summary() {
        int total = grades.entries.size();
        long inconsistent = grades.countRunsWith(Remark.Kind.DISAGREES);
        long unchecked = grades.entries.stream()
                .filter(entry -> !entry.has(Remark.Kind.DISAGREES) && entry.has(Remark.Kind.MISSING))
                .count();
        return messages.text("grade.summary", total, total - inconsistent - unchecked, inconsistent, unchecked);
    }

    List<String> columnTitles() {
        return Stream.of("run", "student", "verdict", "answers", "longest", "agrees")
                .map(column -> messages.text("grade." + column))
                .toList();
    }

    List<String> cells(Grades.Entry entry) {
        GradedRun run = entry.run();
        String student = entry.setting("student");
        double longestStallSeconds = run.longestStallSeconds();
        return List.of(
                entry.name(),
                student.isEmpty() ? EMPTY_CELL : Cli.printable(student),
                Cli.printable(verdictCell(run)),
                answersCell(run),
                longestStallSeconds == 0
                        ? EMPTY_CELL
                        : FaultCost.describe(longestStallSeconds, run.haveStallsEnded(), messages),
                consistencyCell(entry));
    }

    private List<List<String>> rows() {
        List<List<String>> rows = new ArrayList<>();
        rows.add(columnTitles().stream()
                .map(title -> title.toUpperCase(Locale.ROOT))
                .toList());
        grades.entries.forEach(entry -> rows.add(cells(entry)));
        return rows;
    }

    private String verdictCell(GradedRun run) {
        if (!run.hasUnfinishedStep()) {
            return run.verdict().isEmpty() ? EMPTY_CELL : run.verdict();
        }
        String verdict = run.result().orElse(Result.INCOMPLETE).word();
        return messages.text("grade.open-step", verdict, run.unfinishedStep());
    }

    private String answersCell(GradedRun run) {
        if (run.answers().isEmpty()) {
            return EMPTY_CELL;
        }
        return messages.text("grade.right", run.correctAnswerCount(), run.gradedAnswerCount());
    }

    private String consistencyCell(Grades.Entry entry) {
        if (entry.has(Remark.Kind.DISAGREES)) {
            return messages.text("grade.no");
        }
        return messages.text(entry.has(Remark.Kind.MISSING) ? "grade.unknown" : "grade.yes");
    }

    /** Returns a line for each problem, overload warning and wrong answer, prefixed with the run's name. */
    private List<String> details(Grades.Entry entry) {
        List<String> lines = new ArrayList<>(entry.describeRemarks(Remark.Kind.DISAGREES, messages));
        lines.addAll(entry.describeRemarks(Remark.Kind.MISSING, messages));
        entry.find("busy").ifPresent(warning -> lines.add(warning.describe(messages)));
        entry.run().answers().stream()
                .filter(answer -> !answer.isRight())
                .map(answer -> answer.describe(messages))
                .forEach(lines::add);

        return lines.stream().map(line -> entry.name() + ": " + line).toList();
    }
}
