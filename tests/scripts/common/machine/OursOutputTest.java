package scripts.common.machine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.*;

import java.io.Writer;
import java.nio.file.*;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.*;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.FailoverMatrix;
import scripts.Lab;
import scripts.PerfTest;
import scripts.Report;
import scripts.lib.analysis.report.ReportRun;
import scripts.lib.cluster.embedded.OursTest;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.util.ExitCodes.Exit;
import scripts.lib.experiments.engine.LabFolder;
import scripts.lib.experiments.lab.LabRun;
import scripts.lib.steps.perftest.RangeLedger;
import scripts.lib.steps.perftest.ResultFiles;
import scripts.lib.steps.resilientproducer.TestSenders;
import support.TestCluster;

/** Proves that scripts write into no folder, and replace no file, link or pipe, that is not theirs. No cluster. */
class OursOutputTest {
    @TempDir
    Path temp;

    @Test
    void labWritesIntoNoFolderWithFilesOfOthers() throws Exception {
        for (String name : List.of(
                "events.jsonl", "perf.hlog", "verdict.json", "notebook.md", "report.html", "ledger.jsonl", "nodes.log"))
            for (boolean link : new boolean[] {false, true}) {
                Path out = Files.createDirectories(temp.resolve("out-" + name + link)),
                        theirs = OursTest.file(temp.resolve("theirs"), "theirs");
                if (link) Files.createSymbolicLink(out.resolve(name), theirs);
                else OursTest.file(out.resolve(name), "theirs");
                Map<String, String> before = OursTest.snapshot(out);
                for (boolean marked : new boolean[] {false, true}) {
                    if (marked && !link) continue; // then the folder is a lab's own
                    if (marked) {
                        OursTest.file(
                                out.resolve(".kraft-lab"), "This folder is of kraft-lab: a run, made by 'lab'; x.\n");
                        before = OursTest.snapshot(out);
                    }
                    TestCluster.Run run = TestCluster.run(Lab::run, "--out", out.toString());
                    assertEquals(12, run.code(), name + run);
                    assertEquals(before, OursTest.snapshot(out), name);
                    assertEquals("theirs", Files.readString(theirs));
                }
            }
    }

    /** No producer has started: the same command may run again, and finds its own folder. */
    @Test
    void aLabThatCameToNothingMayBeTriedAgain() throws Exception {
        Path out = temp.resolve("run");
        for (int i = 0; i < 2; i++) {
            try (LabFolder folder = new LabFolder(out, LabRun.FILES);
                    Writer events = folder.claim(LabRun.messages("en"))) {
                events.write(EVENT);
            }
            assertEquals(EVENT, Files.readString(out.resolve("events.jsonl")));
        }
    }

    @Test
    void aLabWithoutAClusterMakesNothing() {
        Path out = temp.resolve("run");
        String line = "--runtime external -b localhost:1 --kill-command false --start-command false --timeout 1s --out";
        TestCluster.Run run = TestCluster.run(Lab::run, TestCluster.with(line.split(" "), out.toString()));
        assertEquals(10, run.code(), run.toString());
        assertFalse(Files.exists(out));
    }

    private static final String EVENT =
            "{\"ts\":\"2026-01-01T00:00:00.000000Z\",\"source\":\"lab\",\"type\":\"node\",\"node\":1,"
                    + "\"state\":\"up\"}\n";

    @Test
    void reportReplacesOnlyAPageOfItsOwn() throws Exception {
        Path run = temp.resolve("run"),
                page = run.resolve("report.html"),
                theirs = OursTest.file(temp.resolve("theirs"), "theirs");
        OursTest.file(run.resolve("events.jsonl"), EVENT);
        assertEquals(0, TestCluster.run(Report::run, run.toString()).code());
        String made = Files.readString(page);
        assertEquals(0, TestCluster.run(Report::run, run.toString()).code(), "its own, again");
        for (String[] args : new String[][] {{run.toString()}, {run.toString(), "--out", page.toString()}}) {
            Files.writeString(page, "<!DOCTYPE html><title>theirs</title>");
            TestCluster.Run kept = TestCluster.run(Report::run, args);
            assertEquals(
                    List.of(12, "<!DOCTYPE html><title>theirs</title>"),
                    List.of(kept.code(), Files.readString(page)),
                    kept.toString());
            Files.delete(page);
            boolean isNamed = args.length > 1;
            for (Path to : List.of(theirs, temp.resolve("nothing"))) {
                Files.createSymbolicLink(page, to);
                TestCluster.Run link = TestCluster.run(Report::run, args);
                boolean isFollowed = isNamed && !to.equals(theirs);
                assertEquals(isFollowed ? 0 : 12, link.code(), link.toString());
                if (isFollowed) {
                    assertEquals(made, Files.readString(to));
                    assertEquals(0, TestCluster.run(Report::run, args).code(), "a link to a page of report");
                    Files.delete(to);
                }
                assertEquals(
                        List.of("theirs", false),
                        List.of(Files.readString(theirs), Files.exists(temp.resolve("nothing"))));
                assertThrows(
                        Cli.Exit.class,
                        () -> new LabFolder(run, LabRun.FILES).writePage(ReportRun.ofEnded(run)),
                        "the lab follows it");
                assertEquals(
                        List.of("theirs", false),
                        List.of(Files.readString(theirs), Files.exists(temp.resolve("nothing"))));
                Files.delete(page);
            }
        }
        assertTrue(made.startsWith("<!DOCTYPE html>"));
        assertEquals(
                0,
                TestCluster.run(Report::run, run.toString(), "--out", "/dev/null")
                        .code(),
                "a device");
    }

    @Test
    void filesThatAreNamedAreReplacedOnlyIfOfTheirKind() throws Exception {
        Path theirs = OursTest.file(temp.resolve("thesis"), "theirs"),
                link = Files.createSymbolicLink(temp.resolve("link"), theirs);
        for (Path file : List.of(theirs, link))
            for (String option : List.of("--hdr-log", "--ledger")) {
                TestCluster.Run perf = load(option, file).exits(2);
                assertTrue(perf.err().startsWith(file + " wasn't written by " + option), perf.err());
            }
        ResultFiles.requireReplaceable(
                OursTest.file(temp.resolve("perf.hlog"), "#[kraft-lab perf: values in microseconds]\n"),
                "#[kraft-lab perf",
                "--hdr-log");
        String ours = "#[kraft-lab perf: values in microseconds]\n", format = "#[Histogram log format version 1.3]\n";
        Path ofFirstRelease = OursTest.file(temp.resolve("first.hlog"), format + ours);
        ResultFiles.requireReplaceable(ofFirstRelease, "#[kraft-lab perf", "--hdr-log");
        Path ofAnother = OursTest.file(temp.resolve("ycsb.hlog"), format + "#[StartTime: 1 (seconds since epoch)]\n");
        assertEquals(2, load("--hdr-log", ofAnother).code(), "a log of another program");
        ResultFiles.requireReplaceable(Path.of("/dev/null"), "#[", "--hdr-log");
        assertEquals(2, load("--ledger", temp).code(), "a folder");
        assertEquals("theirs", Files.readString(theirs));
    }

    /** The producer's ledger is first written under another name, where it replaces nothing and follows no link. */
    @Test
    void aProducersLedgerReplacesNothingButALedger() throws Exception {
        Path ledger = temp.resolve("r"), begun = temp.resolve("r.new-x");
        for (OursTest.Plant plant : List.<OursTest.Plant>of(
                p -> OursTest.file(p, "theirs"),
                p -> Files.createSymbolicLink(p, OursTest.file(temp.resolve("linked"), "")))) {
            plant.in(begun);
            Map<String, String> before = OursTest.snapshot(temp);
            assertEquals(Cli.USAGE, assertThrows(Exit.class, () -> openLedger(ledger)).code);
            assertEquals(before, OursTest.snapshot(temp));
            Files.delete(begun);
        }
        for (String theirs : List.of("theirs", "{\"level\":\"info\"}\n")) {
            OursTest.file(ledger, theirs);
            assertEquals(Cli.USAGE, assertThrows(Exit.class, () -> openLedger(ledger)).code);
            assertEquals(theirs, Files.readString(ledger));
        }
        assertFalse(Files.exists(begun), "nothing was begun");
        String unended = "{\"ledger\":2}\n";
        Files.writeString(ledger, unended);
        assertEquals(unended, Files.readString(openLedger(ledger).orElseThrow()));
        assertTrue(Files.exists(ledger) && !Files.exists(begun));
    }

    private static Optional<Path> openLedger(Path file) throws Exception {
        return TestSenders.writeLedger(file, List.of(), List.of());
    }

    private static TestCluster.Run load(String option, Path file) {
        String line = "-b localhost:1 --topic t --num-records 1 --throughput -1 --record-size 1";
        return TestCluster.run(PerfTest::run, TestCluster.with(line.split(" "), option, file.toString()));
    }

    private static void pipe(Path at) throws Exception {
        assertEquals(0, new ProcessBuilder("mkfifo", at.toString()).start().waitFor());
    }

    /**
     * Nothing replaces a pipe or a device: root could rename a device that everybody uses. It receives the ledger once,
     * when it is whole.
     */
    @Test
    void aPipeIsGivenTheLedgerAndStaysAPipe() throws Exception {
        Path pipe = temp.resolve("pipe");
        pipe(pipe);
        Process reader = new ProcessBuilder("cat", pipe.toString()).start();
        try {
            RangeLedger ledger = new RangeLedger(pipe, 1, "t", "id", new Properties());
            RangeLedger.Part part = ledger.part();
            ledger.checkpoint();
            part.acknowledged(0, 7);
            ledger.checkpoint();
            ledger.finish(new RangeLedger.End(0, 0, 1000));
            List<String> lines = new String(reader.getInputStream().readAllBytes(), UTF_8)
                    .lines()
                    .toList();
            assertEquals(3, lines.size(), lines.toString());
            assertTrue(
                    lines.get(0).startsWith("{\"ranges\":1,") && lines.get(2).startsWith("{\"end\":true,"),
                    lines.toString());
        } finally {
            reader.destroy();
        }
        assertFalse(Files.isRegularFile(pipe));
        assertEquals(Set.of("pipe"), OursTest.snapshot(temp).keySet());
    }

    @Test
    void aMatrixLeavesFilesOfOthersAsTheyAre() throws Exception {
        for (String name : List.of("matrix.md", "matrix.jsonl", "matrix-abc12345.ledger.jsonl")) {
            Path out = temp.resolve("m-" + name);
            OursTest.file(out.resolve(name), "theirs");
            FailoverMatrix matrix = new FailoverMatrix();
            matrix.common.configure(matrix, TestCluster.quiet(), event -> {}, List.of("--out", out.toString()));
            assertEquals(12, assertThrows(Cli.Exit.class, matrix::readFolder, name).code);
            assertEquals(Map.of(name, "theirs"), OursTest.snapshot(out));
        }
    }
}
