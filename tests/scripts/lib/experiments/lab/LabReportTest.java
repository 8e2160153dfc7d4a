package scripts.lib.experiments.lab;

import static org.junit.jupiter.api.Assertions.*;

import java.io.*;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.TerminalWidth;
import support.PlantedRun;

/** Tests what a lab says at its end. */
class LabReportTest {
    /** Who looks at a terminal sees the verdict, then what was checked, and how long each fault kept writes waiting. */
    @Test
    void inATerminalTheVerdictIsFirst(@TempDir Path folder) throws Exception {
        PlantedRun run = new PlantedRun().begin("default", "all", 0).writes(10).kill(1, 11);
        run.writes(15).start(1).writes(6).kill(2, 5).writes(15).start(2).write(folder);
        Cli.Common common = new Cli.Common();
        StringWriter said = new StringWriter();
        common.out = new PrintWriter(said, true);
        new PlantedEnd(common, LabJournal.messages("en"), folder).checked(79, 0, 0);
        List<String> lines = said.toString().strip().lines().toList();
        assertEquals("PASS: nothing acknowledged is lost or skipped.", lines.get(0));
        assertTrue(lines.contains("  group: 982 processed, 0 skipped, 0 twice"), said.toString());
        List<String> bars = lines.stream()
                .filter(line -> line.matches("  \\d kill node .*"))
                .map(line -> line.replaceFirst(".* s +", ""))
                .toList();
        assertEquals(2, bars.size(), said.toString());
        assertTrue(bars.get(0).length() > 45, "the longest wait has all the room: " + said);
        assertEquals(5.5 / 11.5, 1.0 * bars.get(1).length() / bars.get(0).length(), 0.03, "on one scale: " + said);
        assertTrue(lines.stream().allMatch(line -> line.startsWith("Time: ") || line.length() < 80), said.toString());
        assertEquals("Page: " + folder.resolve("report.html"), lines.get(lines.size() - 1));
    }

    /** As in lab | head -3: the verdict is no less wanted then. */
    @Test
    void whereNobodyReadsStdoutTheEndIsSaidOnStderr(@TempDir Path folder) throws Exception {
        Cli.Common common = new Cli.Common();
        StringWriter said = new StringWriter();
        common.err = new PrintWriter(said, true);
        OutputStream closed = new OutputStream() {
            @Override
            public void write(int b) throws IOException {
                throw new IOException("Broken pipe");
            }
        };
        common.out = new PrintWriter(closed, false, StandardCharsets.UTF_8);
        new PlantedEnd(common, LabJournal.messages("en"), folder).checked(TerminalWidth.NO_LIMIT, 0, 0);
        List<String> lines = said.toString().lines().toList();
        assertTrue(lines.contains("Run: " + folder), said.toString());
        assertTrue(lines.get(lines.size() - 1).startsWith("PASS: "), said.toString());
    }
}
