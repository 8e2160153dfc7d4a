package scripts.common.commandline;

import static org.junit.jupiter.api.Assertions.*;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.*;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.*;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.*;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.*;
import java.util.List;
import java.util.regex.*;
import java.util.stream.*;
import java.util.stream.Stream;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import scripts.KillNode;
import scripts.MergeLatency;
import scripts.Nodes;
import scripts.Outages;
import scripts.Report;
import scripts.lib.checks.delivery.LedgerReader;
import scripts.lib.checks.delivery.ProducerLedger;
import scripts.lib.cluster.runtime.ClusterRoles;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.events.Event;
import scripts.lib.experiments.lab.LabRun;
import scripts.lib.experiments.matrix.MatrixFolder;
import scripts.lib.experiments.matrix.MatrixKind;
import scripts.lib.experiments.scenario.LabScenario;
import support.PlantedBrokers;
import support.Repository;
import support.TestCluster;

/** Opens the data that releases have stored. Each release has a directory in tests/released. */
@Isolated("It replaces System.in.")
class ReleasedTest {
    @TempDir
    Path temp;

    /** Returns the files or folders of a name, of each release that has one. */
    private static List<Path> all(String name) throws IOException {
        try (Stream<Path> releases = Files.list(Repository.ROOT.resolve("tests/released"))) {
            return releases.map(release -> release.resolve(name))
                    .filter(Files::exists)
                    .sorted()
                    .toList();
        }
    }

    static List<Path> scenarios() throws IOException {
        return all("scenario.txt");
    }

    static List<Path> runs() throws IOException {
        return all("run");
    }

    static List<Path> steps() throws IOException {
        return all("steps");
    }

    static List<Path> matrices() throws IOException {
        return all("matrix");
    }

    static List<Path> clusters() throws IOException {
        return all("cluster");
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("scenarios")
    void scenariosAreRead(Path file) throws Exception {
        List<String> lines = Files.readAllLines(file);
        assertFalse(LabScenario.parse("released", lines, LabRun.messages("en"), ClusterRoles.CLASSIC)
                .actions
                .isEmpty());
    }

    @Test
    void killNodeTakesNodesFromStdin() throws Exception {
        InputStream before = System.in;
        System.setIn(new ByteArrayInputStream("\ufeff2 kafka01\n".getBytes(StandardCharsets.UTF_8)));
        try (var brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0)) {
            String[] args = {
                "-", "3", "--dry-run", "--force", "--json", "--runtime", "external", "-b", brokers.address()
            };

            var forecast = TestCluster.run(KillNode::run, args).exits(0).event("forecast");

            assertEquals(List.of(2, 1, 3), new Event(forecast).ids("nodes"));
        } finally {
            System.setIn(before);
        }
    }

    // ---- A run, and a cluster ----

    private static Path copy(Path from, Path to, String home) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path copy = to.resolve(from.relativize(file).toString());
                Files.createDirectories(copy.getParent());
                Files.writeString(copy, Files.readString(file).replace("{home}", home));
            }
        }
        return to;
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("runs")
    void runsAreReadAndTheirPageIsReplaced(Path released) throws Exception {
        Path run = copy(released, temp.resolve("run"), "");
        Path page = run.resolve("report.html");
        long before = Files.size(page);
        TestCluster.run(Report::run, run.toString()).exits(0);
        assertTrue(Files.size(page) > 10 * before, "the page is as it was");
        String events = run.resolve("events.jsonl").toString();
        TestCluster.Run outages = TestCluster.run(Outages::run, events).exits(0);
        assertTrue(outages.out().contains("pause node 1"), outages.out());
        TestCluster.run(MergeLatency::run, run.resolve("perf.hlog").toString()).exits(0);
        List<ProducerLedger> ledgers =
                LedgerReader.read(run.resolve("ledger.jsonl").toFile());
        assertEquals(1, ledgers.size());
        assertFalse(ledgers.get(0).open, "its last line is not known");
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("steps")
    void theEventFilesOfTheStepsAreReadWhole(Path released) throws Exception {
        List<String> files;
        try (Stream<Path> steps = Files.list(released)) {
            files = steps.map(step -> step.resolve("events.jsonl").toString()).toList();
        }

        TestCluster.Run outages =
                TestCluster.run(Outages::run, files.toArray(String[]::new)).exits(0);

        assertTrue(outages.out().contains("kill node "), outages.out());
        assertEquals("", outages.err());
    }

    @Test
    void aDrillKeepsItsNineFaultsAndItsVerdict() throws Exception {
        Path run = copy(Repository.ROOT.resolve("tests/released/b6def437/drill"), temp.resolve("run"), "");
        String events = run.resolve("events.jsonl").toString();

        TestCluster.Run outages =
                TestCluster.run(Outages::run, events, "--slo", "stall=8s").exits(0);
        TestCluster.run(Report::run, run.toString()).exits(0);

        assertTrue(outages.out().contains("9  pause node 1"), outages.out());
        assertEquals("", outages.err());
        TestCluster.run(Outages::run, events, "--slo", "stall=3s").exits(Cli.MISSED);
        assertTrue(Files.readString(run.resolve("report.html")).contains("Every fault met the SLOs stall=8s"));
    }

    @Test
    void aWitnessLedgerIsReadWhole() throws Exception {
        Path file = Repository.ROOT.resolve("tests/released/f32adf4f/steps/witness/ledger.jsonl");

        List<ProducerLedger> ledgers = LedgerReader.read(file.toFile());

        assertEquals(1, ledgers.size());
        assertFalse(ledgers.getFirst().open);
    }

    @Test
    void aCrashTestWithoutAHistoryKeepsItsVerdict() throws Exception {
        Path run = copy(Repository.ROOT.resolve("tests/released/a52463e/crash-test"), temp.resolve("run"), "");
        Event verdict = new Event(JSON.std.mapFrom(run.resolve("verdict.json").toFile()));

        TestCluster.run(Report::run, run.toString()).exits(0);

        String page = Files.readString(run.resolve("report.html"));
        assertTrue(page.contains(verdict.text("text")) && page.contains("Rejected write"), page);
    }

    @Test
    void aVerdictWithCrashPointsKeepsItsTable() throws Exception {
        Path run = copy(Repository.ROOT.resolve("tests/released/b3b9fad/crash-test-points"), temp.resolve("run"), "");
        Files.delete(run.resolve("history.jsonl"));

        TestCluster.run(Report::run, run.toString()).exits(0);

        String page = Files.readString(run.resolve("report.html"));
        assertTrue(page.contains("Crash points") && page.contains("write to invoices"), page);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("matrices")
    void matricesAreRead(Path released) throws Exception {
        Path matrix = copy(released, temp.resolve("matrix"), "");
        for (MatrixKind kind : MatrixKind.values()) {
            MatrixFolder folder = new MatrixFolder(matrix, kind);
            assertEquals(0, folder.readRuns(), "damaged lines of " + kind);
            assertEquals(Files.exists(folder.lines), !folder.runs().isEmpty());
        }
    }

    /** A umask of 002 lets the group write everywhere, which was not corrected. */
    @ParameterizedTest(name = "{0}")
    @MethodSource("clusters")
    void clustersAreKnownAndClosedToTheGroup(Path released) throws Exception {
        Path data = copy(released, temp.resolve("cluster"), temp.toString());
        Path node = data.resolve("kafka01");
        List<Path> decisive = List.of(data, node, node.resolve("node.json"));
        openToGroup(decisive);
        TestCluster.Run nodes = TestCluster.run(Nodes::run, "--runtime", "embedded", "--data-dir", data.toString());
        assertTrue(nodes.out().contains("kafka01"), nodes.toString());
        assertClosed(decisive);
        openToGroup(decisive);
        TestCluster.Run down = TestCluster.cluster(data, "down");
        assertEquals("Nothing was running.\n", down.out(), down.toString());
        assertClosed(List.of(data, node));
        TestCluster.cluster(data, "delete").exits(0);
        assertFalse(Files.exists(node));
    }

    private static void openToGroup(List<Path> paths) throws IOException {
        for (Path path : paths) Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxrwxr-x"));
    }

    private static void assertClosed(List<Path> paths) throws IOException {
        for (Path path : paths) {
            assertFalse(Files.getPosixFilePermissions(path).contains(PosixFilePermission.GROUP_WRITE), path.toString());
        }
    }
}
