package scripts.lib.teaching.grade;

import java.util.*;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.cli.TerminalWidth;
import scripts.lib.core.cli.TextTable;

/** Prints a class: a row for each run, and below what does not agree, and which answers are wrong. */
public final class GradeTable {
    private static final String NONE = "-";

    private final Grades grades;
    private final Messages words;

    public GradeTable(Grades grades, Messages words) {
        this.grades = grades;
        this.words = words;
    }

    /** @param width how many columns there are */
    public String text(int width) {
        String details = grades.entries.stream()
                .map(this::details)
                .filter(lines -> !lines.isEmpty())
                .flatMap(List::stream)
                .map(line -> TerminalWidth.fold(Cli.printable(line), width) + "\n")
                .collect(Collectors.joining());
        return TextTable.of(rows(), titles().size(), width) + "\n" + details + (details.isEmpty() ? "" : "\n")
                + TerminalWidth.fold(words.text("grade.limits"), width) + "\n"
                + TerminalWidth.fold(summary(), width) + "\n";
    }

    /** Returns how many agree, and how many do not. */
    String summary() {
        long disagree = grades.count(Remark.Kind.DISAGREES);
        long missing = grades.entries.stream()
                .filter(entry -> !entry.has(Remark.Kind.DISAGREES) && entry.has(Remark.Kind.MISSING))
                .count();
        int all = grades.entries.size();
        return words.text("grade.summary", all, all - disagree - missing, disagree, missing);
    }

    List<String> titles() {
        return Stream.of("run", "student", "verdict", "answers", "longest", "agrees")
                .map(title -> words.text("grade." + title))
                .toList();
    }

    private List<List<String>> rows() {
        List<List<String>> rows = new ArrayList<>();
        rows.add(titles().stream().map(title -> title.toUpperCase(Locale.ROOT)).toList());
        grades.entries.forEach(entry -> rows.add(cells(entry)));
        return rows;
    }

    List<String> cells(Grades.Entry entry) {
        GradedRun run = entry.run();
        double longest = run.longestSeconds();
        return List.of(
                entry.name(),
                orNone(entry.student()),
                verdict(run),
                run.answers().isEmpty()
                        ? NONE
                        : words.text(
                                "grade.right", run.rightAnswers(), run.answers().size()),
                longest == 0 ? NONE : words.text("outages.seconds", longest),
                agrees(entry));
    }

    private static String orNone(String text) {
        return text.isEmpty() ? NONE : text;
    }

    private String verdict(GradedRun run) {
        if (run.verdict().isEmpty() && run.openStep() == 0) {
            return NONE;
        }
        String verdict = run.verdict().isEmpty() ? "incomplete" : run.verdict();
        return run.openStep() == 0 ? verdict : words.text("grade.open-step", verdict, run.openStep());
    }

    private String agrees(Grades.Entry entry) {
        if (entry.has(Remark.Kind.DISAGREES)) {
            return words.text("grade.no");
        }
        return words.text(entry.has(Remark.Kind.MISSING) ? "grade.unknown" : "grade.yes");
    }

    /** Returns what is to be said of a run, under its name. */
    private List<String> details(Grades.Entry entry) {
        List<String> lines = new ArrayList<>();
        for (Remark.Kind kind : Remark.Kind.values()) {
            if (kind != Remark.Kind.NOTE) {
                lines.addAll(Grades.texts(entry, kind, words));
            }
        }
        entry.run().answers().stream()
                .filter(answer -> !answer.isRight())
                .map(answer -> answer.line(words))
                .forEach(lines::add);
        return lines.stream().map(line -> entry.name() + ": " + line).toList();
    }
}
