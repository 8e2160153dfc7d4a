package scripts.crashtest.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.crashtest.checks.Explanation;
import scripts.crashtest.checks.Warning;
import scripts.crashtest.history.EnumWords;
import scripts.crashtest.history.Evidence;
import scripts.crashtest.story.Story;
import scripts.lib.analysis.report.Html;
import scripts.lib.analysis.report.Severity;
import scripts.lib.checks.verdict.Quantity;
import scripts.lib.core.cli.Invocation;
import scripts.lib.core.events.EventFields;

/** Presents a finding in the terminal, in JUnit, in the HTML report and in JSON. */
final class FindingTexts {
    private static final int MAX_NAMED_FAULTS = 6;

    private FindingTexts() {}

    /** @param wrap escapes a sentence, and may break it into lines */
    static String toText(Explanation finding, UnaryOperator<String> wrap) {
        return joinParagraphs(storyText(finding, Integer.MAX_VALUE, wrap), logText(finding));
    }

    /** Returns the finding without its log lines, and with at most this many lines of its story. */
    static String storyText(Explanation finding, int maxSteps, UnaryOperator<String> wrap) {
        if (finding.story().isEmpty()) {
            return wrap.apply(finding.summary());
        }

        Story story = finding.story().get();
        return joinParagraphs(
                wrap.apply(story.headline()),
                ResultTexts.printable(align(
                        Story.shorten(story.lines(), maxSteps, count -> "... further lines are in the report ..."))),
                joinParagraphs(sentences(finding).stream().map(wrap).toArray(String[]::new)));
    }

    static String logText(Explanation finding) {
        return ResultTexts.printable(logLines(finding));
    }

    static String joinParagraphs(String... paragraphs) {
        return Stream.of(paragraphs).filter(paragraph -> !paragraph.isEmpty()).collect(Collectors.joining("\n\n"));
    }

    /** Returns the warning as a finding whose headline says that it is only a warning. */
    static Explanation labelled(Warning warning) {
        Story story = warning.explanation().story().orElseThrow();
        return Explanation.of(
                new Story(
                        story.input(),
                        "Warning: " + story.headline(),
                        story.occasion(),
                        story.lines(),
                        story.signature()),
                warning.explanation().conclusion());
    }

    private static List<String> align(List<Story.Line> lines) {
        int width = lines.stream()
                .filter(line -> !line.result().isEmpty())
                .mapToInt(line -> line.text().length())
                .max()
                .orElse(1);
        return lines.stream()
                .map(line -> String.format(
                                Locale.ROOT, "%3s  %-" + width + "s  %s", line.number(), line.text(), line.result())
                        .stripTrailing())
                .toList();
    }

    private static List<String> sentences(Explanation finding) {
        List<String> others = new ArrayList<>(
                finding.sameStory().stream().limit(MAX_NAMED_FAULTS).toList());
        int unnamed = finding.sameStory().size() - others.size();
        if (unnamed > 0) {
            others.add(Quantity.of(unnamed, "further fault"));
        }
        if (others.size() > 1) {
            others.add("and " + others.removeLast());
        }

        String sameStory = "The same story fits " + String.join(", ", others) + ".";
        return Stream.of(finding.conclusion(), others.isEmpty() ? "" : sameStory)
                .filter(sentence -> !sentence.isEmpty())
                .toList();
    }

    private static List<String> logLines(Explanation finding) {
        List<String> lines = new ArrayList<>();
        finding.log().filter(log -> !log.lines().isEmpty()).ifPresent(log -> {
            lines.add("The application's log lines with this ID:");
            log.lines().forEach(line -> lines.add("  " + line));
        });
        finding.log()
                .flatMap(log ->
                        log.error().filter(error -> log.lines().stream().noneMatch(line -> line.endsWith(error))))
                .ifPresent(error -> lines.addAll(List.of("Its first error after the fault:", "  " + error)));
        return lines;
    }

    static Html toHtml(Explanation finding) {
        if (finding.story().isEmpty()) {
            return Html.of("p", Invocation.adapt(finding.summary()));
        }

        Story story = finding.story().get();
        Html table = Html.of("table");
        story.lines().forEach(line -> table.add(toHtml(line)));
        Html section = Html.of("section")
                .with("class", "story")
                .add(Html.of("h2", story.headline()))
                .add(table);
        sentences(finding).forEach(sentence -> section.add(Html.of("p", Invocation.adapt(sentence))));
        return logLines(finding).isEmpty()
                ? section
                : section.add(Html.of("pre", ResultTexts.printable(logLines(finding))));
    }

    private static Html toHtml(Story.Line line) {
        Html row = Html.of("tr").add(Html.of("td", line.number()));
        if (line.result().isEmpty()) {
            return row.add(Html.of("td", line.text()).with("colspan", 2).with("class", "note"));
        }
        return row.add(Html.of("td", line.text()))
                .add(Html.of("td", line.result())
                        .with("class", (line.result().equals("done") ? Severity.PASS : Severity.FAIL).toString()));
    }

    /** The finding must have a story. */
    static EventFields toJson(Explanation finding) {
        Story story = finding.story().orElseThrow();
        EventFields json = new EventFields()
                .with("headline", story.headline())
                .with("steps", story.lines().stream().map(FindingTexts::toJson).toList())
                .with("conclusion", finding.conclusion())
                .with("sameStory", finding.sameStory())
                .with("log", finding.log().map(Evidence.LogExcerpt::lines).orElse(List.of()));
        finding.log().flatMap(Evidence.LogExcerpt::error).ifPresent(error -> json.with("error", error));
        return json;
    }

    static EventFields toJson(Warning warning) {
        Story story = warning.explanation().story().orElseThrow();
        return new EventFields()
                .with("kind", EnumWords.of(warning.kind()))
                .with("text", warning.brief())
                .with("records", warning.records())
                .with("headline", story.headline())
                .with("steps", story.lines().stream().map(FindingTexts::toJson).toList())
                .with("conclusion", warning.explanation().conclusion());
    }

    private static EventFields toJson(Story.Line line) {
        EventFields json = new EventFields().with("text", line.text());
        if (!line.number().isEmpty()) {
            json.with("call", Integer.valueOf(line.number()));
        }
        return line.result().isEmpty() ? json : json.with("result", line.result());
    }
}
