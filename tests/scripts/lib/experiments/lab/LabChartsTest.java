package scripts.lib.experiments.lab;

import static org.junit.jupiter.api.Assertions.*;

import com.fasterxml.jackson.jr.ob.JSON;
import java.awt.image.BufferedImage;
import java.io.ByteArrayInputStream;
import java.nio.file.*;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.*;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.*;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.*;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.*;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.imageio.ImageIO;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.opentest4j.TestAbortedException;
import scripts.lib.analysis.outage.Gap;
import scripts.lib.analysis.outage.OutageAnalysis;
import scripts.lib.analysis.report.ReportRun;
import scripts.lib.core.cli.Messages;
import scripts.lib.teaching.notebook.Chart;
import scripts.lib.teaching.notebook.MarkdownNotebook;
import scripts.lib.teaching.notebook.NotebookPart;
import scripts.lib.teaching.notebook.PhaseChart;
import support.Browser;
import support.PlantedRun;
import support.Repository;

/**
 * Checks the notebook's charts: Mermaid's syntax, the figures of the run, few points, and no name that breaks the
 * syntax; Mermaid draws them where it is available.
 */
public class LabChartsTest {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss.SSS").withZone(ZoneOffset.UTC);

    private static final Messages EN = LabRun.messages("en");

    @TempDir
    Path folder;

    private String charts(List<String> lines, Messages words) throws Exception {
        Files.write(folder.resolve("events.jsonl"), lines);
        ReportRun run = ReportRun.ofEnded(folder);
        run.readNew();
        List<NotebookPart> parts = new ArrayList<>();
        for (LabCharts.Explained each : new LabCharts(words).of(run)) {
            parts.addAll(List.of(new NotebookPart.Drawing(each.chart()), new NotebookPart.Prose(each.meaning())));
            assertPicture(each.chart());
        }
        return MarkdownNotebook.render(parts);
    }

    /** Fails unless something is drawn in the picture, and stays within its borders. */
    private static void assertPicture(Chart chart) throws Exception {
        BufferedImage picture = ImageIO.read(new ByteArrayInputStream(chart.png()));
        int right = picture.getWidth() - 10;
        for (int y = 0; y < picture.getHeight(); y++) assertEquals(-1, picture.getRGB(right, y), "white at " + y);
        long coloured = IntStream.range(0, right * picture.getHeight())
                .map(i -> picture.getRGB(i % right, i / right))
                .filter(rgb -> Math.abs((rgb >> 8 & 255) - (rgb & 255)) > 30)
                .count();
        assertTrue(coloured > 1_000, coloured + " pixels of a curve or bars");
    }

    public static List<List<String>> blocks(String markdown) {
        return Pattern.compile("(?ms)^```mermaid\n(.*?)^```\n")
                .matcher(markdown)
                .results()
                .map(m -> m.group(1).lines().toList())
                .toList();
    }

    private static double[] numbers(String list) {
        return Stream.of(list.replaceAll("[\\[\\]]", "").split(", "))
                .mapToDouble(Double::parseDouble)
                .toArray();
    }

    /**
     * Fails unless the chart has the form that lab writes. Returns the points of an xychart, or the tasks of a gantt.
     */
    public static int check(List<String> block) {
        assertTrue(block.get(0).matches("%%\\{init: \\{'(themeVariables|gantt)': [^%]*}}%%"), block.get(0));
        List<String> chart = block.subList(1, block.size());
        String text = String.join("\n", chart);
        assertFalse(
                text.contains("%%") || text.contains("NaN") || text.contains("Infinity") || text.contains("```"), text);
        return chart.get(0).equals("gantt") ? checkGantt(chart) : checkXychart(chart);
    }

    private static int checkGantt(List<String> chart) {
        String text = String.join("\n", chart);
        assertTrue(
                chart.get(1).matches(" +title [\\p{L}\\p{N} .,()]+")
                        && chart.get(2).equals("    dateFormat YYYY-MM-DD HH:mm:ss.SSS")
                        && chart.get(3).equals("    axisFormat %H:%M:%S"),
                text);
        String ended = null;
        int tasks = 0;
        for (String line : chart.subList(4, chart.size())) {
            if (line.matches("    section [\\p{L}\\p{N} .,_()-]+")) {
                ended = null;
                continue;
            }
            Matcher m = Pattern.compile(
                            " +[\\p{L}\\p{N} .,]+ :(?:(?:crit|active|done), )?([\\d-]+ [\\d:.]{12}), ([\\d-]+"
                                    + " [\\d:.]{12})")
                    .matcher(line);
            assertTrue(m.matches(), line);
            assertTrue(m.group(1).compareTo(m.group(2)) < 0, "it ends after it began: " + line);
            if (ended != null) assertEquals(ended, m.group(1), "it begins where the phase before it ended: " + text);
            ended = m.group(2);
            tasks++;
        }
        return tasks;
    }

    private static int checkXychart(List<String> chart) {
        String text = String.join("\n", chart), string = "\"[\\p{L}\\p{N} .,/_()+-]+\"";
        assertEquals("xychart-beta", chart.get(0));
        assertTrue(chart.size() == 5 || chart.size() == 6 && chart.get(4).startsWith("    bar "), text);
        assertTrue(
                chart.get(1).matches(" +title " + string) && chart.get(2).matches(" +x-axis " + string + " 0 --> \\d+"),
                text);
        Matcher y = Pattern.compile(" +y-axis " + string + " 0 --> (\\d+)").matcher(chart.get(3)),
                data =
                        Pattern.compile(" +line (\\[\\d+(?:\\.\\d+)?(?:, \\d+(?:\\.\\d+)?)*\\])")
                                .matcher(chart.get(chart.size() - 1));
        assertTrue(y.matches() && data.matches(), text);
        double[] values = numbers(data.group(1));
        assertTrue(
                values.length <= 60 && Arrays.stream(values).allMatch(v -> v <= Double.parseDouble(y.group(1))), text);
        if (chart.size() == 6) assertEquals(values.length, chart.get(4).split(", ").length, text);
        return values.length;
    }

    @Test
    void theChartsOfARun() throws Exception {
        for (Messages words : List.of(EN, LabRun.messages("ru"))) {
            String markdown = charts(PlantedRun.controllerKilled().lines(), words);
            List<List<String>> charts = blocks(markdown);
            assertEquals(2, charts.size(), markdown);
            assertEquals(24, check(charts.get(0)), markdown);
            double[] rate = numbers(charts.get(0).get(6).replaceAll(" +line ", ""));
            assertEquals(20, rate[3]);
            for (int second = 10; second < 15; second++)
                assertEquals(0, rate[second], "nothing is acknowledged in second " + second);
            double[] marks = numbers(charts.get(0).get(5).replaceAll(" +bar ", ""));
            assertEquals(1, Arrays.stream(marks).filter(mark -> mark > 0).count(), "the fault is marked: " + markdown);
            Gap worst = OutageAnalysis.of(folder.resolve("events.jsonl").toFile())
                    .outages()
                    .get(0)
                    .worst();
            assertEquals(worst.phases().ms().size(), check(charts.get(1)), markdown);
            String gantt = String.join("\n", charts.get(1));
            assertTrue(
                    gantt.contains(":" + TIME.format(worst.from()) + ", ")
                            && gantt.contains(", " + TIME.format(worst.to())),
                    worst + "\n" + gantt);
        }
    }

    @Test
    void aPhaseWithoutADurationDoesNotOverlapTheNextOne() {
        Instant start = Instant.EPOCH;
        var election = new PhaseChart.Bar(PhaseChart.Kind.ELECTION, "election", start, start);
        var wait = new PhaseChart.Bar(PhaseChart.Kind.WAIT, "wait", start, start.plusSeconds(1));
        var chart = new PhaseChart("Stalls", List.of(new PhaseChart.Row("kill", List.of(election, wait))));

        assertEquals(2, check(chart.mermaid().lines().toList()));
    }

    @Test
    void aBurstDoesNotHideAllElse() throws Exception {
        PlantedRun run = new PlantedRun();
        for (int i = 0; i < 400; i++) {
            double at = i < 200 || i >= 300 ? i * 0.05 : 15.1;
            run.ack(i % 2, at - 0.004, at);
        }
        String markdown = charts(run.lines(), EN);
        List<String> chart = blocks(markdown).get(0);
        check(chart);
        assertTrue(
                chart.get(4).endsWith(" 0 --> 40")
                        && markdown.contains(
                                "Rates above 40 per second are clipped. The actual peak was 120 per second, because"
                                        + " the records that queue up"),
                markdown);
    }

    @Test
    void aLongRunHasFewPointsAndManyFaultsAreTheLongest() throws Exception {
        PlantedRun run = new PlantedRun();
        for (int fault = 0; fault < 70; fault++) {
            double at = 100 + fault * 100;
            for (int i = 0; i < 90; i++) run.ack(0, at - 90 + i - 0.004, at - 90 + i);
            run.fault(at - 0.5, fault % 3 + 1, "kill").with("confirmed", true).ack(0, at - 0.5, at + 1 + fault * 0.05);
        }
        String markdown = charts(run.lines(), EN);
        List<List<String>> charts = blocks(markdown);
        assertTrue(check(charts.get(0)) > 50, markdown);
        assertEquals(
                12,
                charts.get(1).stream().filter(l -> l.startsWith("    section ")).count());
        assertTrue(
                markdown.contains(
                        "Although 70 faults caused a stall, the chart shows only the 12 with the longest stalls."),
                markdown);
    }

    @Test
    void nothingHappenedIsNoChart() throws Exception {
        assertEquals(
                "",
                charts(new PlantedRun().phase(0, "Boot three nodes", "start").lines(), EN));
    }

    @Tag("browser")
    @Test
    void whatComesFromNamesEndsNothing() throws Exception {
        String evil = "x\"]; %%{init}%% :#\n```\n<b>`&quot;\u202e{}[]|end";
        List<String> lines = PlantedRun.controllerKilled().lines().stream()
                .map(l -> l.replace("critical_data", evil.replace("\"", "\\\"").replace("\n", "\\n"))
                        .replace("\"mode\":\"kill\"", "\"mode\":\"kill:" + "done, after x; %%\""))
                .toList();
        assertTrue(
                lines.stream().anyMatch(l -> l.contains("%%") && l.contains("\"ack\""))
                        && lines.stream().anyMatch(l -> l.contains("done, after x")),
                "planted");
        for (String l : lines) JSON.std.mapFrom(l);
        List<List<String>> charts = blocks(charts(lines, EN));
        assertEquals(2, charts.size());
        for (List<String> chart : charts) check(chart);
        drawn(charts);
    }

    @Tag("browser")
    @Tag("nightly")
    @Test
    void mermaidDrawsThem() throws Exception {
        List<List<String>> all = new ArrayList<>();
        for (String language : List.of("en", "ru"))
            all.addAll(blocks(charts(PlantedRun.controllerKilled().lines(), LabRun.messages(language))));
        for (String name : List.of("example-notebook.md", "example-notebook-ru.md"))
            all.addAll(
                    blocks(Files.readString(Repository.ROOT.resolve("examples").resolve(name))));
        all.forEach(LabChartsTest::check);
        assertTrue(all.size() >= 4);
        if (!drawn(all))
            throw new TestAbortedException(
                    "KRAFT_LAB_MERMAID does not name a mermaid.min.js (npm install mermaid: dist/mermaid.min.js): the"
                            + " charts' form was checked, and Mermaid was not asked.");
    }

    /**
     * Returns whether Mermaid is available to draw them. Its webjar cannot be used, because its dependencies do not
     * resolve.
     */
    private boolean drawn(List<List<String>> charts) throws Exception {
        String mermaid = System.getenv("KRAFT_LAB_MERMAID");
        if (mermaid == null || !Files.isReadable(Path.of(mermaid))) return false;
        Browser.required();
        Path page = Files.writeString(
                folder.resolve("charts.html"),
                "<!DOCTYPE html><meta charset=utf-8><body><script src=\""
                        + Path.of(mermaid).toUri() + "\"></script><script>mermaid.initialize({ startOnLoad: false });"
                        + "document.documentElement.dataset.ready = 1</script>");
        try (Browser browser = new Browser()) {
            browser.viewport(1440, 900, false);
            browser.open(page.toUri().toString());
            for (List<String> chart : charts) {
                Object svg = browser.js(
                        "return mermaid.parse(arguments[0]).then(() => mermaid.render('c' +"
                            + " Math.random().toString(36).slice(2), arguments[0])).then(r => r.svg, e => 'refused: '"
                            + " + e)",
                        String.join("\n", chart));
                assertTrue(
                        svg instanceof String s && s.startsWith("<svg") && !s.contains("Syntax error"),
                        svg + "\n" + String.join("\n", chart));
                // The picture has the gantt's tasks, the bars or the points of the line.
                assertTrue(
                        ((String) svg).contains(chart.get(1).equals("gantt") ? "class=\"task " : "class=\"plot\""),
                        (String) svg);
            }
        }
        return true;
    }
}
