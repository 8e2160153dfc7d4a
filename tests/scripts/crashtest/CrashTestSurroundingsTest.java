package scripts.crashtest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.core.cli.Cli;
import support.ChildArchive;
import support.CrashTestOutcome;
import support.Ports;
import support.Repository;
import support.SampleApp;
import support.SampleService;
import support.Terminal;
import support.TestCluster;
import support.TestDownloads;

/** Runs crash-test with HTTP input, several topics, a setup command and companions, each on one node. */
@Tag("apps")
class CrashTestSurroundingsTest {
    @TempDir
    Path directory;

    private CrashTestOutcome run(String steps, List<String> options, List<String> command) throws Exception {
        Path file = Files.writeString(directory.resolve("scenario.txt"), "set nodes 1\n" + steps.replace(';', '\n'));
        List<String> all = new ArrayList<>(List.of("--scenario", file.toString(), "--rate", "50"));
        all.addAll(options);
        all.add("--");
        all.addAll(command);
        return CrashTestOutcome.run(directory.resolve("run"), all);
    }

    private static List<String> java(Class<?> program, String... arguments) {
        return Stream.of(ChildArchive.java(), List.of(program.getName()), List.of(arguments))
                .flatMap(List::stream)
                .toList();
    }

    private CrashTestOutcome request(String steps, List<String> options, String trait) throws Exception {
        String port = String.valueOf(Ports.reserve());
        List<String> all =
                new ArrayList<>(List.of("--input-url", "http://127.0.0.1:" + port + "/{id}", "--output", "out"));
        all.addAll(options);
        return run(steps, all, java(SampleService.class, "{state}", port, trait));
    }

    @Test
    void aCrashPointFindsADualWriteBehindAnHttpRequest() throws Exception {
        CrashTestOutcome run = request(
                        "crash app at each call", List.of("--output-command", "cat {state}/rows"), "plain")
                .exits(Cli.ANOMALY);

        long rows = Files.readAllLines(run.out().resolve("state-1/rows")).size();
        assertEquals(rows - 1, run.verdict().object("outputs").orElseThrow().whole("out"));
        assertEquals(1, run.verdict().whole("partial"));
        assertEquals(0, run.verdict().whole("lost"));
        assertTrue(run.text().contains("Kafka: write to out  IN ONE OUTPUT ONLY"), run.text());
    }

    @Tag("soak") // CrashTestContainerTest runs the same service in a container.
    @Test
    void aResponseBeforeTheWriteLosesTheRequestAtItsCrashPoint() throws Exception {
        CrashTestOutcome run =
                request("crash app at each call", List.of(), "responds-first").exits(Cli.ANOMALY);

        assertEquals(1, run.verdict().whole("lost"));
    }

    @Test
    @Tag("nightly")
    void aReferenceRunGetsOnlyTheRequestsThatTookEffect() throws Exception {
        List<String> options = List.of("--compare", "records", "--output-delay", "2s");

        CrashTestOutcome run =
                request("crash app with writes held for 1s", options, "plain").exits(Cli.OK);

        assertTrue(run.verdict().object("requests").orElseThrow().whole("unanswered") > 0, run.text());
    }

    @Test
    @Tag("nightly")
    void aJoinThatCommitsOneTopicEarlyLosesRecords() throws Exception {
        List<String> options = List.of(
                "--input", "in", "--input", "prices", "--output", "out", "--max-stall", "3m", "--output-delay", "2s");

        CrashTestOutcome run = run(
                        "crash app with writes held for 1s", options, java(SampleApp.class, "{state}", "joins"))
                .exits(Cli.ANOMALY);

        long dropped = Files.readAllLines(run.out().resolve("app-1.log")).stream()
                .distinct()
                .count();
        assertEquals(0, run.fault("No fault").whole("lost"));
        assertTrue(run.verdict().whole("lost") <= dropped, run.text());
        assertTrue(Files.readString(run.out().resolve("history.jsonl")).contains("\"group\":\"prices\""));
    }

    @Test
    @Tag("nightly")
    void aPreloadedTopicIsFullBeforeTheApplicationStarts() throws Exception {
        assumeTrue(Terminal.has("kcat"), "kcat isn't installed");
        Path table = Files.writeString(directory.resolve("customers.txt"), "c1\tNO\nc2\tPL\n");
        List<String> options = List.of("--input", "in", "--output", "out", "--preload", "customers=" + table);

        CrashTestOutcome run = run(
                        "crash app", options, List.of("kcat", "-Ceq", "-b", "{bootstrap}", "-t", "customers", "-K="))
                .exits(Cli.INCOMPLETE);

        assertEquals(
                Set.of("c1=NO", "c2=PL"),
                Set.copyOf(Files.readAllLines(run.out().resolve("app-1.log"))));
    }

    /** The application keeps its rows in the test's directory, which stands for a database. */
    @Test
    @Tag("nightly")
    void aSetupCommandThatKeepsTheRowsCannotMakeARunPass() throws Exception {
        List<String> options = List.of(
                "--input",
                "in",
                "--compare",
                "records",
                "--output-delay",
                "1s",
                "--setup",
                "touch " + directory.resolve("rows"),
                "--output-command",
                "sort -u " + directory.resolve("rows"));

        CrashTestOutcome run = run("crash app", options, java(SampleApp.class, directory.toString(), "sink"))
                .exits(Cli.INCOMPLETE);

        assertTrue(run.lastLine().contains("still contains the output of the previous run"), run.text());
        assertTrue(Files.exists(run.out().resolve("reference-1/setup.log")));
    }

    @Test
    @Tag("nightly")
    void wireMockStandsInForAnApiAndItsJournalIsTheOutput() throws Exception {
        assumeTrue(Terminal.has("jq") && Terminal.has("curl"), "jq or curl isn't installed");
        String port = String.valueOf(Ports.reserve());
        Files.createDirectories(directory.resolve("stubs/mappings"));
        Files.writeString(
                directory.resolve("stubs/mappings/orders.json"),
                "{\"request\": {\"urlPattern\": \"/orders/.*\"}, \"response\": {\"status\": 200}}");
        List<String> options = List.of(
                "--input",
                "in",
                "--output-delay",
                "2s",
                "--dependency",
                "api=127.0.0.1:" + port,
                "--companion",
                Repository.ROOT.resolve("jbang") + " " + TestDownloads.WIREMOCK + " --bind-address 127.0.0.1 --port "
                        + port + " --root-dir " + directory.resolve("stubs"),
                "--output-command",
                "curl -s {api}/__admin/requests | jq -r '.requests[].request.url | split(\"/\")[-1]'");
        List<String> command = new ArrayList<>(List.of("SERVER={api}"));
        command.addAll(java(SampleApp.class, "{state}", "calls-server"));

        CrashTestOutcome run = run("down api for 1s", options, command).exits(Cli.ANOMALY);

        run.assertLostExactlyTheDroppedRecords(Files.readAllLines(run.out().resolve("sink-1.txt")));
        assertFalse(TestCluster.isRunning(directory.resolve("stubs").toString()));
    }
}
