//RESOURCES grade/=*.{html,css}
//RESOURCES report/=../../analysis/report/web/*.css

package scripts.lib.teaching.grade;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.*;
import java.util.stream.Collectors;
import scripts.lib.analysis.outage.Gap;
import scripts.lib.analysis.report.Html;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.os.OwnFiles;
import scripts.lib.teaching.mystery.MysteryAnswers;

/** The page of a class: its runs side by side, and why their outages differ. It is one file, and has no script. */
public final class GradePage {
    private static final String BEGINNING = "<!DOCTYPE html>\n<!-- kraft-lab grade -->";
    private static final List<String> STYLES =
            List.of("report/colours.css", "report/page.css", "report/top.css", "grade/grade.css");

    private final Grades grades;
    private final GradeTable table;
    private final Messages words;

    public GradePage(Grades grades, Messages words) {
        this.grades = grades;
        this.words = words;
        table = new GradeTable(grades, words);
    }

    /** Refuses a file that is there and is no page of this kind. */
    public static void requireOurs(Path file) throws IOException {
        boolean isLink = Files.isSymbolicLink(file) && Files.isRegularFile(file);
        OwnFiles.requireOurs(isLink ? file.toRealPath() : file, "a page of grade", BEGINNING);
    }

    public void write(Path file) throws IOException {
        // A link that the user has named stays one, as /dev/stdout does.
        if (OwnFiles.isPipeOrDevice(file) || Files.isSymbolicLink(file)) {
            Files.writeString(file, html());
        } else {
            OwnFiles.replace(file, html());
        }
    }

    String html() throws IOException {
        StringBuilder style = new StringBuilder();
        for (String name : STYLES) {
            style.append(resource(name));
        }
        List<Html> parts = new ArrayList<>(List.of(head(), runs()));
        FaultComparison.of(grades.entries).forEach(fault -> parts.add(fault(fault)));
        if (grades.entries.stream().anyMatch(entry -> !entry.run().answers().isEmpty())) {
            parts.add(answers());
        }
        return BEGINNING
                + resource("grade/page.html")
                        .replace("$LANGUAGE", words.language)
                        .replace("$STYLE", style)
                        .replace("$CONTENT", Html.join(parts));
    }

    private static String resource(String name) throws IOException {
        try (InputStream in = GradePage.class.getClassLoader().getResourceAsStream(name)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private Html head() {
        String tone = grades.exitCode() == 0 ? "pass" : "incomplete";
        if (grades.count(Remark.Kind.DISAGREES) > 0) {
            tone = "fail";
        }
        return Html.of("div")
                .with("class", "verdict " + tone)
                .add(Html.of("h1", table.summary()))
                .add(Html.of("p", words.text("grade.limits")));
    }

    // ---- The runs ----

    private Html runs() {
        Html titles = Html.of("tr");
        table.titles().forEach(title -> titles.add(Html.of("th", title)));
        titles.add(Html.of("th", words.text("grade.setup")));
        Html rows = Html.of("table").with("class", "runs").add(titles);
        grades.entries.forEach(entry -> rows.add(row(entry)));
        return rows;
    }

    private Html row(Grades.Entry entry) {
        Html row = Html.of("tr");
        List<String> cells = table.cells(entry);
        cells.subList(0, cells.size() - 1).forEach(cell -> row.add(Html.of("td", cell)));
        Html remarks = Html.of("td", cells.get(cells.size() - 1));
        for (Remark.Kind kind : Remark.Kind.values()) {
            for (String remark : Grades.texts(entry, kind, words)) {
                remarks.add(Html.of("p", remark).with("class", kind.name().toLowerCase(Locale.ROOT)));
            }
        }
        return row.add(remarks).add(Html.of("td", setup(entry)));
    }

    private String setup(Grades.Entry entry) {
        return List.of("scenario", "timeouts", "kafka", "machine", "run").stream()
                .map(entry::setting)
                .filter(value -> !value.isEmpty())
                .collect(Collectors.joining(" \u00b7 "));
    }

    // ---- Why outages differ ----

    private Html fault(FaultComparison fault) {
        double longest = fault.costs().get(0).fault().seconds();
        Html list = Html.of("ol").with("class", "incidents");
        for (FaultComparison.Cost cost : fault.costs()) {
            String seconds = words.text("outages.seconds", cost.fault().seconds());
            Html title = Html.of("p", cost.entry().name() + " ")
                    .add(Html.of("span", seconds).with("class", "of"));
            list.add(Html.of("li").add(title).add(bar(cost.fault(), longest)));
        }
        return Html.of("section")
                .add(Html.of("h2", fault.step()))
                .add(Html.of("p", fault.why(words)))
                .add(list);
    }

    private Html bar(FaultCost fault, double longest) {
        Html bar = Html.of("ul").with("class", "bar").with("style", "--length: " + share(fault.seconds(), longest));
        for (Map.Entry<Gap.Phase, Double> phase : fault.phases().entrySet()) {
            String seconds = words.text("outages.seconds", phase.getValue());
            String name = words.text("phase." + phase.getKey());
            bar.add(Html.of("li")
                    .with("class", phase.getKey())
                    .with("style", "--share: " + share(phase.getValue(), fault.seconds()))
                    .with("title", seconds + " " + name)
                    .add(Html.of("b", seconds))
                    .text(" ")
                    .add(Html.of("span", name)));
        }
        return bar;
    }

    private static String share(double part, double all) {
        return String.format(Locale.ROOT, "%.4f", all == 0 ? 0 : part / all);
    }

    // ---- Answers ----

    /** Returns each question with how many were right, and the answers that were not. */
    private Html answers() {
        Map<String, List<String>> wrong = new LinkedHashMap<>();
        Map<String, Integer> asked = new LinkedHashMap<>();
        for (Grades.Entry entry : grades.entries) {
            for (MysteryAnswers.GradedAnswer answer : entry.run().answers()) {
                String question = answer.questionIn(words);
                asked.merge(question, 1, Integer::sum);
                List<String> others = wrong.computeIfAbsent(question, none -> new ArrayList<>());
                if (!answer.isRight()) {
                    others.add(entry.name() + ": " + answer.line(words));
                }
            }
        }
        Html section = Html.of("section").add(Html.of("h2", words.text("grade.questions")));
        asked.forEach((question, times) -> {
            int right = times - wrong.get(question).size();
            section.add(Html.of("h3", question + " " + words.text("grade.right", right, times)));
            Html list = Html.of("ul");
            wrong.get(question).forEach(line -> list.add(Html.of("li", line)));
            section.add(list);
        });
        return section;
    }
}
