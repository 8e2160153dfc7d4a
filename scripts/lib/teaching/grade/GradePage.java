//RESOURCES grade/=*.{html,css}
//RESOURCES report/=../../analysis/report/web/*.css

package scripts.lib.teaching.grade;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import scripts.lib.analysis.outage.Gap;
import scripts.lib.analysis.report.Html;
import scripts.lib.analysis.report.Severity;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.teaching.mystery.MysteryAnswers;

/**
 * Generates the HTML report for a class, which lists the runs and explains why their outages differ. The report is a
 * single file without JavaScript.
 */
public final class GradePage {
    private static final List<String> STYLESHEETS =
            List.of("report/colours.css", "report/page.css", "report/top.css", "grade/grade.css");
    private static final List<String> SETUP_FIELDS = List.of("scenario", "timeouts", "kafka", "machine", "run");

    private final Grades grades;
    private final GradeTable table;
    private final StudentResults results;
    private final Messages messages;

    public GradePage(Grades grades, Messages messages) {
        this.grades = grades;
        this.messages = messages;
        table = new GradeTable(grades, messages);
        results = new StudentResults(grades, messages);
    }

    /** Returns the report without its {@link GradeFiles#header}. */
    public String html() throws IOException {
        StringBuilder css = new StringBuilder();
        for (String stylesheet : STYLESHEETS) {
            css.append(readResource(stylesheet));
        }

        List<Html> sections = new ArrayList<>(List.of(header(), studentTable()));
        if (grades.students.stream().anyMatch(student -> !student.reasons().isEmpty())) {
            sections.add(reasonSection());
        }
        sections.add(Html.of("section")
                .add(Html.of("h2", table.summary()))
                .add(Html.of("div").with("class", "wide").add(runTable())));
        FaultComparison.compare(grades.entries).forEach(comparison -> sections.add(faultSection(comparison)));
        if (grades.entries.stream().anyMatch(entry -> !entry.run().answers().isEmpty())) {
            sections.add(answerSection());
        }

        return readResource("grade/page.html")
                .replace("$LANGUAGE", messages.language)
                .replace("$STYLE", css)
                .replace("$CONTENT", Html.join(sections));
    }

    private static String readResource(String name) throws IOException {
        try (InputStream in = GradePage.class.getClassLoader().getResourceAsStream(name)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private Html header() {
        Severity severityClass = switch (grades.exitCode()) {
            case Cli.OK -> Severity.PASS;
            case Cli.ANOMALY -> Severity.FAIL;
            default -> Severity.INCOMPLETE;
        };
        return Html.of("div")
                .with("class", "verdict " + severityClass)
                .add(Html.of("h1", results.summary()))
                .add(Html.of("p", messages.text("grade.limits")));
    }

    private static Html row(String cellTag, List<String> cells) {
        Html row = Html.of("tr");
        cells.forEach(cell -> row.add(Html.of(cellTag, cell)));
        return row;
    }

    private Html studentTable() {
        Html studentTable = Html.of("table").with("class", "runs").add(row("th", results.columnTitles()));
        for (Grades.Student student : results.students()) {
            studentTable.add(row("td", results.cells(student)).with("class", student.needsLook() ? "look" : "fine"));
        }
        return Html.of("div").with("class", "wide").add(studentTable);
    }

    private Html reasonSection() {
        Html section = Html.of("section").with("class", "reasons").add(Html.of("h2", messages.text("grade.reasons")));
        for (Grades.Student student : grades.students) {
            if (!student.reasons().isEmpty()) {
                section.add(Html.of("h3", student.submitter().name()));
                student.reasons().forEach(reason -> section.addAll(describe(reason)));
            }
        }
        return section;
    }

    private List<Html> describe(WrittenReason reason) {
        Html text = reason.isWritten()
                ? Html.of("blockquote", reason.text())
                : Html.of("blockquote", messages.text("grade.no-reason")).with("class", "unwritten");
        return switch (reason.kind()) {
            case PROMPTED -> List.of(Html.of("p", reason.question()), text);
            case ADDED -> List.of(Html.of("p", messages.text("grade.added", reason.question())), text);
            case UNREADABLE -> List.of(Html.of("p", messages.text("grade.unreadable-reasons", reason.question())));
        };
    }

    private Html runTable() {
        Html headerRow = row("th", table.columnTitles()).add(Html.of("th", messages.text("grade.setup")));
        Html runTable = Html.of("table").with("class", "runs").add(headerRow);
        grades.entries.forEach(entry -> runTable.add(runRow(entry)));
        return runTable;
    }

    /** Extends the text table's row: the last cell also lists the remarks, and an extra cell shows the setup. */
    private Html runRow(Grades.Entry entry) {
        List<String> cells = table.cells(entry);
        int lastColumn = cells.size() - 1;

        Html remarksCell = Html.of("td", cells.get(lastColumn));
        for (Remark.Kind kind : Remark.Kind.values()) {
            for (String remark : entry.describeRemarks(kind, messages)) {
                remarksCell.add(Html.of("p", remark).with("class", kind.name().toLowerCase(Locale.ROOT)));
            }
        }
        return row("td", cells.subList(0, lastColumn)).add(remarksCell).add(Html.of("td", describeSetup(entry)));
    }

    private static String describeSetup(Grades.Entry entry) {
        return SETUP_FIELDS.stream()
                .map(entry::setting)
                .filter(value -> !value.isEmpty())
                .collect(Collectors.joining(" \u00b7 "));
    }

    private Html faultSection(FaultComparison comparison) {
        double longestSeconds = comparison.costs().get(0).fault().seconds();
        Html list = Html.of("ol").with("class", "incidents");
        for (FaultComparison.RunCost cost : comparison.costs()) {
            String duration =
                    FaultCost.describe(cost.fault().seconds(), cost.fault().hasEnded(), messages);
            Html title = Html.of("p", cost.entry().submitter().name() + " ")
                    .add(Html.of("span", duration).with("class", "of"));
            list.add(Html.of("li").add(title).add(phaseBar(cost.fault(), longestSeconds)));
        }

        return Html.of("section")
                .add(Html.of("h2", comparison.heading(messages)))
                .add(Html.of("p", comparison.explain(messages)))
                .add(list);
    }

    /** Draws a stall as a bar with one segment per phase. The bar's length is relative to the longest stall. */
    private Html phaseBar(FaultCost fault, double longestSeconds) {
        String length = Html.ratio(fault.seconds(), longestSeconds);
        Html bar = Html.of("ul").with("class", "bar").with("style", "--length: " + length);
        for (Map.Entry<Gap.Phase, Double> phase : fault.secondsByPhase().entrySet()) {
            String duration = messages.text("outages.seconds", phase.getValue());
            String name = messages.text("phase." + phase.getKey());
            bar.add(Html.of("li")
                    .with("class", phase.getKey())
                    .with("style", "--share: " + Html.ratio(phase.getValue(), fault.seconds()))
                    .with("title", duration + " " + name)
                    .add(Html.of("b", duration))
                    .text(" ")
                    .add(Html.of("span", name)));
        }
        return bar;
    }

    /** Lists each question with the number of correct answers, followed by the wrong and the ungraded answers. */
    private Html answerSection() {
        Map<String, List<MysteryAnswers.GradedAnswer>> answersByQuestion = new LinkedHashMap<>();
        Map<String, Html> listsByQuestion = new LinkedHashMap<>();
        for (Grades.Entry entry : grades.entries) {
            for (MysteryAnswers.GradedAnswer answer : entry.run().answers()) {
                String question = answer.translateQuestion(messages);
                answersByQuestion
                        .computeIfAbsent(question, key -> new ArrayList<>())
                        .add(answer);
                Html list = listsByQuestion.computeIfAbsent(question, key -> Html.of("ul"));
                if (!answer.isRight()) {
                    list.add(Html.of("li", entry.submitter().name() + ": " + answer.describe(messages)));
                }
            }
        }

        Html section = Html.of("section").add(Html.of("h2", messages.text("grade.questions")));
        answersByQuestion.forEach((question, answers) -> {
            List<MysteryAnswers.GradedAnswer> graded = answers.stream()
                    .filter(MysteryAnswers.GradedAnswer::isGraded)
                    .toList();
            long correctCount =
                    graded.stream().filter(MysteryAnswers.GradedAnswer::isRight).count();
            String score = graded.isEmpty() ? "" : " " + messages.text("grade.right", correctCount, graded.size());
            section.add(Html.of("h3", question + score)).add(listsByQuestion.get(question));
        });
        return section;
    }
}
