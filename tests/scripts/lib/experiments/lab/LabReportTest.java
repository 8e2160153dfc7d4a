package scripts.lib.experiments.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.TerminalWidth;
import support.PlantedRun;

/** Tests the summary that the lab prints at the end of a run. */
class LabReportTest {
    @Test
    void terminalShowsVerdictThenChecksThenStallBars(@TempDir Path directory) throws Exception {
        PlantedRun run = new PlantedRun().boot("default", "all", 0).writes(10).kill(1, 11);
        run.writes(15).start(1).writes(6).kill(2, 5).writes(15).start(2).write(directory);
        Cli.Common common = new Cli.Common();
        StringWriter stdout = new StringWriter();
        common.out = new PrintWriter(stdout, true);

        new PlantedLabResult(common, LabRun.messages("en"), directory).printCompleted(79, 0, 0);

        String output = stdout.toString();
        List<String> lines = output.strip().lines().toList();
        assertEquals("PASS: no acknowledged record was lost or skipped.", lines.get(0));
        assertTrue(lines.contains("  group: 982 processed, 0 skipped, 0 repeated"), output);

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
        assertEquals("Report: " + directory.resolve("report.html"), lines.get(lines.size() - 1));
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
