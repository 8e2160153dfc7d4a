package scripts.lib.analysis.report;

import static org.junit.jupiter.api.Assertions.*;

import java.io.IOException;
import java.nio.file.*;
import java.util.*;
import java.util.stream.*;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.core.cli.Cli;
import scripts.lib.experiments.matrix.MatrixFolder;
import scripts.lib.experiments.matrix.MatrixKind;
import support.PlantedRun;
import support.TestCluster;

/** Tests how report treats foreign input: text stays text, and what is missing or damaged is reported. */
class ReportInputTest {
    @TempDir
    Path folder;

    private void write(String name, List<String> lines) throws IOException {
        ReportTest.write(folder.resolve(name), lines);
    }
    // ---- Text of a stream stays text ----

    @Test
    void nothingInAStreamEndsItsElement() throws Exception {
        String evil = "</script><script>alert(1)</script><img src=x onerror=alert(2)>\u2028\u2029 & \" ' $SCRIPT";
        PlantedRun planted = PlantedRun.controllerKilled().ack(0, 5, 5).with("topic", evil);
        planted.event(5, "resilient-producer", "send-error", "seq", 1, "attempt", 1, "outcome", "failed");
        planted.with("error", evil, "message", evil).event(6, evil, evil, "phase", evil);
        planted.write(folder.resolve("run <b>x"));
        ReportTest.report(folder.resolve("run <b>x")).exits(0);
        Path page = folder.resolve("run <b>x/report.html");
        String html = Files.readString(page);
        assertEquals(4, html.split("</script>", -1).length - 1, "scripts end where they should");
        assertFalse(
                html.contains("\u2028")
                        || html.contains("\u2029")
                        || html.contains("<img")
                        || html.contains("<title>kraft-lab: run <b>x"),
                "markup of the stream");
        assertTrue(String.valueOf(ReportTest.data(page).get("errors")).contains(evil), "it is there as it was");
    }

    /** Half a character, as where a long text is cut, and one that turns the text after it. */
    @Test
    void everyCharacterCanBeWritten() throws Exception {
        PlantedRun run = new PlantedRun().event(1, "x", "send-error", "message", "\u202eSSAP", "outcome", "failed");
        run.with("error", "x".repeat(298) + "\ud83d\ude00 and more");
        String errors = ReportTest.page(run, folder).get("errors").toString();
        assertTrue(errors.contains("\ufffdSSAP") && !errors.contains("\u202e"), errors);
    }

    // ---- A folder that somebody sent ----

    /** Puts links to a file and to a folder, a folder and a pipe into a run's folder. */
    private Path oddFolder() throws Exception {
        PlantedRun.controllerKilled().write(folder.resolve("run"));
        write("secret", List.of("geheim:x:0:0", "#[Histogram log format version 1.3]", "geheim"));
        Path run = folder.resolve("run");
        Files.createSymbolicLink(run.resolve("a.jsonl"), folder.resolve("secret"));
        Files.createSymbolicLink(run.resolve("b.hlog"), folder.resolve("secret"));
        Files.createSymbolicLink(run.resolve("c.jsonl"), folder);
        Files.createDirectory(run.resolve("d.jsonl"));
        pipe(run.resolve("e.jsonl"));
        return run;
    }

    private static void pipe(Path path) throws Exception {
        assertEquals(0, new ProcessBuilder("mkfifo", path.toString()).start().waitFor());
    }

    private static void assertLeavesOutWhatIsNotRegular(String said, Object summedUp) {
        for (String name : List.of("a.jsonl", "b.hlog", "c.jsonl", "d.jsonl", "e.jsonl")) {
            String sentence = name + " was skipped because it isn't a regular file";
            assertTrue(said.contains(sentence), said);
            assertTrue(summedUp.toString().contains(sentence), summedUp.toString());
        }
    }

    @Test
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void ofAFolderOnlyRegularFilesAreRead() throws Exception {
        Path run = oddFolder();
        TestCluster.Run made = ReportTest.report(run).exits(0);
        assertLeavesOutWhatIsNotRegular(
                made.err(), ReportTest.data(run.resolve("report.html")).get("summed"));
        assertFalse((made + Files.readString(run.resolve("report.html"))).contains("geheim"));

        Files.delete(run.resolve("report.html"));
        pipe(run.resolve("report.html"));
        TestCluster.Run ontoPipe = ReportTest.report(run).exits(12);
        assertTrue(ontoPipe.err().contains("report.html already exists and isn't a kraft-lab report"), ontoPipe.err());
        Files.delete(run.resolve("events.jsonl"));
        refused(2, "e.jsonl was skipped because it isn't a regular file", run);
    }

    @Test
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aLivePageReadsOnlyRegularFilesOfAFolder() throws Exception {
        ReportRun run = ReportRun.ofFolder(oddFolder());
        try (LivePage page = new LivePage(List.of(run), 0)) {
            Map<?, ?> data = DashboardTest.data(page.address());
            assertEquals(0, data.get("damaged"));
            assertLeavesOutWhatIsNotRegular(run.notes.toString(), data.get("summed"));
        }
        Path events = folder.resolve("run/events.jsonl");
        Files.delete(events);
        Files.createSymbolicLink(events, folder.resolve("secret"));
        run.readNew();
        assertEquals(0, run.damage().lines(), "a file that became a link");
    }

    /** Plants a ledger that is written anew while the page follows the run. */
    @Test
    void aLedgerIsNoStreamOfEvents() throws Exception {
        ReportRun run = ReportRun.ofFolder(folder);
        for (int ranges = 1; ranges < 4; ranges++) {
            String range = "{\"topic\":\"load\",\"partition\":0,\"first\":" + "1".repeat(ranges) + "}";
            write("load-ledger.jsonl", Collections.nCopies(ranges * ranges, range));
            run.readNew();
        }
        assertEquals(List.of(0L, 0L), List.of(run.damage().lines(), run.foreignLines()));
    }

    @Test
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aMatrixFolderWithAPipeIsRefused() throws Exception {
        Path matrix = Files.createDirectories(folder.resolve("matrix"));
        new MatrixFolder(matrix, MatrixKind.PRODUCERS).claim();
        pipe(matrix.resolve("matrix.jsonl"));
        for (String mark : List.of("marked", "not marked")) {
            Cli.Exit refused =
                    assertThrows(Cli.Exit.class, () -> new MatrixFolder(matrix, MatrixKind.PRODUCERS).claim(), mark);
            assertEquals(Cli.REFUSED, refused.code);
            Files.deleteIfExists(matrix.resolve(".kraft-lab"));
        }
    }

    /** What the user named is read, whatever it is. */
    @Test
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void namedFilesMayBeLinksAndPipes() throws Exception {
        PlantedRun planted = PlantedRun.controllerKilled();
        Path events = planted.write(folder.resolve("run"));
        Path link = Files.createSymbolicLink(folder.resolve("link.jsonl"), events);
        Path linkToFolder = Files.createSymbolicLink(folder.resolve("linked"), folder.resolve("run"));
        Path pipe = folder.resolve("pipe");
        pipe(pipe);
        for (Path named : List.of(link, linkToFolder, pipe)) {
            if (named.equals(pipe)) new ProcessBuilder("cp", events.toString(), pipe.toString()).start();
            Path page = folder.resolve(named.getFileName() + ".html");
            TestCluster.Run made = ReportTest.report(named, "--out", page);
            assertEquals(0, made.code(), named + ": " + made);
            assertTrue(made.err().matches("Nothing was lost\\.[^\n]*\n"), made.err());
            assertEquals(planted.events.size(), ReportTest.data(page).get("events"));
        }
    }

    // ---- Missing and damaged input ----

    @Test
    void damagedLinesAreCountedAndSaid() throws Exception {
        PlantedRun damaged = new PlantedRun().event(1, "x", "ack", "seq", 1, "partition", 0, "latencyUs", "slow");
        damaged.event(1, "x", "isr", "inSync", 3).event(1, "x", "ack", "seq", 1);
        List<String> lines = PlantedRun.controllerKilled().lines();
        int good = lines.size();
        lines.addAll(1, damaged.lines());
        lines.addAll(
                1,
                List.of(
                        "{\"ts\":\"2026-11-23T12:00:00",
                        "nonsense",
                        "[1]",
                        "{\"ts\":\"1970-01-01T00:00:00.000000Z\",\"source\":\"lab\",\"type\":\"ack\"}",
                        "{\"ts\":\"2026-13-45T12:00:00.000000Z\",\"type\":\"ack\"}",
                        lines.get(0) + "{}",
                        "[".repeat(5000),
                        "x".repeat(3_000_000)));
        Map<String, Object> unknown = Map.of("b", List.of(1, 2.5, true, "c"));
        lines.addAll(
                new PlantedRun().event(3, "x", "of-another-day", "a", unknown).lines());
        write("run/events.jsonl", lines);
        TestCluster.Run run = ReportTest.report(folder.resolve("run")).exits(0);
        assertTrue(run.err().contains("Skipped 11 damaged lines"), run.err());
        Map<?, ?> data = ReportTest.data(folder.resolve("run/report.html"));
        assertEquals(
                List.of(11, good + 1, Map.of("of-another-day", 1)),
                List.of(data.get("damaged"), data.get("events"), data.get("undrawn")));
        assertEquals(26.0, data.get("end"), "a wrong clock does not stretch the time axis");
    }

    @Test
    void whatIsNoRunIsOneSentence() throws Exception {
        write("empty/events.jsonl", List.of());
        write("other/events.jsonl", List.of("{}", "{\"a\":1}"));
        Files.createDirectories(folder.resolve("none"));
        refused(14, "empty contains no events", folder.resolve("empty"));
        refused(14, "only 2 lines that aren't events", folder.resolve("other"));
        refused(2, "isn't a run directory", folder.resolve("none"));
        refused(2, "no such file or directory", folder.resolve("no/such.jsonl"));
        PlantedRun.controllerKilled().write(folder.resolve("run"));
        refused(1, "Can't write the report", folder.resolve("run"), "--out", folder.resolve("no/such/folder/x.html"));
        refused(1, "Can't write the report", folder.resolve("run"), "--out", folder.resolve("run"));
        Files.writeString(
                folder.resolve("one.jsonl"),
                PlantedRun.controllerKilled().lines().get(0));
        assertEquals(
                0,
                ReportTest.report(folder.resolve("one.jsonl"), "--out", folder.resolve("one.html"))
                        .code());
    }

    private void refused(int code, String says, Object... args) {
        TestCluster.Run run = ReportTest.report(args).exits(code);
        assertTrue(
                run.err().contains(says)
                        && run.err().strip().lines().count() == 1
                        && run.out().isEmpty(),
                run.toString());
    }
}
