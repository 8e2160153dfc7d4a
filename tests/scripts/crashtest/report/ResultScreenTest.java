package scripts.crashtest.report;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import scripts.crashtest.checks.Explanation;
import scripts.crashtest.history.Compare;
import scripts.crashtest.history.Evidence;
import scripts.crashtest.story.Story;
import scripts.lib.checks.verdict.Result;
import scripts.lib.core.cli.TerminalWidth;
import scripts.lib.core.util.Guarantee;

class ResultScreenTest {
    private static final int COLUMNS = 80;

    private static Explanation finding(String name) {
        List<Story.Line> steps = IntStream.rangeClosed(1, 20)
                .mapToObj(number -> Story.Line.remark(name + " step " + number + "."))
                .toList();
        Story story = new Story(0, name + " headline.", "", steps, new Story.Signature(Set.of(), Optional.empty()));
        var log = new Evidence.LogExcerpt(0, List.of(name + " log line"), Optional.empty());
        return new Explanation(
                "", Optional.of(story), name + " advice. " + "word ".repeat(40), Set.of(), List.of(), Optional.of(log));
    }

    private static String screen(int width) {
        var row = new CrashResult.Row(
                "Crash", Optional.empty(), Optional.of("why"), Optional.empty(), Optional.empty(), Map.of(), "");
        CrashResult result = new CrashResult(
                Result.FAIL,
                "FAIL: A record was lost.",
                new CrashResult.Rules(Compare.IDS, Guarantee.AT_LEAST_ONCE, false),
                0,
                Map.of(),
                List.of(row),
                Map.of(),
                List.of(),
                new CrashResult.Remarks(
                        List.of(finding("Main"), finding("Other")),
                        List.of(),
                        List.of("A note."),
                        List.of(),
                        Optional.empty()),
                Map.of(),
                Optional.of("crash-test " + "--option value ".repeat(15)));
        return new ResultScreen(result, width).text(Path.of("report.html"), result.sentence());
    }

    @Test
    void theMainFindingAndTheVerdictFitAboveThePrompt() {
        String text = screen(COLUMNS - 1);

        List<String> rows = text.lines()
                .flatMap(line -> Stream.of(line.split("(?<=\\G.{" + COLUMNS + "})")))
                .toList();
        String visible = String.join("\n", rows.subList(rows.size() - 23, rows.size()));
        assertTrue(
                visible.matches(
                        "(?s).*Main headline.*Main step 1\\..*Main step 20.*Main advice.*Report: .*Repeat: .*FAIL: .*"),
                visible);
        assertTrue(text.matches("(?s)FAULT .*A note.*Other headline.*Main log line.*Main headline.*"), text);
    }

    @Test
    void aPipeGetsTheWholeStory() {
        String text = screen(TerminalWidth.NO_LIMIT);

        assertFalse(text.contains("further lines"), text);
        assertTrue(text.matches("(?s).*Main advice.*Main log line.*Report: .*"), text);
    }
}
