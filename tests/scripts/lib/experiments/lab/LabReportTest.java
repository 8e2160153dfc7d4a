package scripts.lib.experiments.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.TerminalWidth;
import support.PlantedRun;
import support.Repository;

/** Tests the summary that the lab prints at the end of a run. */
class LabReportTest {
    @Test
    void terminalShowsChecksThenStallBarsThenVerdict(@TempDir Path directory) throws Exception {
        PlantedRun run = new PlantedRun().boot("default", "all", 0).writes(10).kill(1, 11);
        run.writes(15).start(1).writes(6).kill(2, 5).writes(15).start(2).write(directory);
        Cli.Common common = new Cli.Common();
        StringWriter stdout = new StringWriter();
        common.out = new PrintWriter(stdout, true);

        new PlantedLabResult(common, LabRun.messages("en"), directory).printCompleted(79, 0, 0);

        String output = stdout.toString();
        List<String> lines = output.strip().lines().toList();
        assertEquals(
                "PASS: nothing was lost. All 1,000,982 acknowledged records are in the log.",
                lines.get(lines.size() - 1));
        assertTrue(lines.contains("  The consumers didn't skip any records or process any twice"), output);

        List<String> bars = lines.stream()
                .filter(line -> line.matches("  \\d kill node .*"))
                .map(line -> line.replaceFirst(".* s +", ""))
                .toList();
        assertEquals(2, bars.size(), output);
        assertTrue(bars.get(0).length() > 45, "the longest bar must fill the line: " + output);
        double lengthRatio = (double) bars.get(1).length() / bars.get(0).length();
        assertEquals(5.5 / 11.5, lengthRatio, 0.03, "both bars must use the same scale: " + output);

        // A path is never wrapped, and temporary directories have long paths on macOS.
        assertTrue(
                lines.stream()
                        .map(line -> line.replace(directory.toString(), "runs/example"))
                        .allMatch(line -> line.startsWith("The run took ") || line.length() < 80),
                output);
        assertEquals("Report: " + directory.resolve("report.html"), lines.get(lines.size() - 2));
    }

    /** The files in tests/golden/endings show the whole ending in a terminal with 80 columns. */
    @ParameterizedTest
    @ValueSource(strings = {"pass", "fail", "incomplete"})
    void endsWithAShortVerdictBelowTheDetails(String outcome, @TempDir Path directory) throws Exception {
        new PlantedRun()
                .boot("default", "all", 0)
                .writes(10)
                .kill(1, 11)
                .writes(15)
                .start(1)
                .write(directory);
        Cli.Common common = new Cli.Common();
        StringWriter stdout = new StringWriter();
        common.out = new PrintWriter(stdout, true);

        PlantedLabResult result = new PlantedLabResult(common, LabRun.messages("en"), directory);
        if (outcome.equals("incomplete")) {
            result.failStep(8, "Stop node 2", "kafka02 didn't exit within 30 s, because the cluster has no quorum.");
        }
        result.printCompleted(79, 0, outcome.equals("fail") ? 20_160 : 0);

        // The bars consist of other characters if the locale doesn't support Unicode.
        String screen = stdout.toString()
                .replace(directory.toString(), "runs/example")
                .stripTrailing()
                .lines()
                .map(line -> line.replaceAll("[^\\x20-\\x7e]|[#=~:.-]{3,}", "").stripTrailing())
                .filter(line -> !line.contains("leader and ISR"))
                .map(line -> LabScreen.fold(line, 79) + "\n")
                .collect(Collectors.joining());
        Path golden = Repository.ROOT.resolve("tests/golden/endings/" + outcome + ".txt");
        if ("write".equals(System.getenv("GOLDEN"))) {
            Files.writeString(Files.createDirectories(golden.getParent()).resolve(outcome + ".txt"), screen);
        }
        assertEquals(Files.readString(golden), screen);
    }

    /** A directory in its place keeps even root from writing the report. */
    @Test
    void aReportThatCannotBeWrittenIsNotNamed(@TempDir Path directory) throws Exception {
        Files.createDirectories(directory.resolve("report.html/obstacle"));
        Cli.Common common = new Cli.Common();
        StringWriter stdout = new StringWriter();
        common.out = new PrintWriter(stdout, true);

        new PlantedLabResult(common, LabRun.messages("en"), directory).printCompleted(TerminalWidth.NO_LIMIT, 0, 0);

        assertEquals(
                List.of(),
                stdout.toString()
                        .lines()
                        .filter(line -> line.startsWith("Report: "))
                        .toList());
        assertTrue(stdout.toString().contains("PASS: "), stdout.toString());
    }

    /** A user who runs "lab | head -3" still needs to see the verdict. */
    @Test
    void printsVerdictToStderrIfStdoutIsClosed(@TempDir Path directory) throws Exception {
        Cli.Common common = new Cli.Common();
        StringWriter stderr = new StringWriter();
        common.err = new PrintWriter(stderr, true);
        OutputStream brokenPipe = new OutputStream() {
            @Override
            public void write(int b) throws IOException {
                throw new IOException("Broken pipe");
            }
        };
        common.out = new PrintWriter(brokenPipe, false, StandardCharsets.UTF_8);

        new PlantedLabResult(common, LabRun.messages("en"), directory).printCompleted(TerminalWidth.NO_LIMIT, 0, 0);

        List<String> lines = stderr.toString().lines().toList();
        assertTrue(lines.contains("Run: " + directory), stderr.toString());
        assertTrue(lines.get(lines.size() - 1).startsWith("PASS: "), stderr.toString());
    }
}
