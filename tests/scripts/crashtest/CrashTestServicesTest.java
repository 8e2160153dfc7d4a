package scripts.crashtest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.crashtest.run.OutDirectory;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Output;
import support.ChildArchive;
import support.CrashCells;
import support.CrashTestOutcome;
import support.Repository;
import support.SampleApp;

/** Runs the faults on dependencies and on the input, each with a short scenario on one node. */
@Tag("apps")
class CrashTestServicesTest {
    @TempDir
    Path directory;

    private CrashTestOutcome run(String steps, List<String> options, String... traits) throws Exception {
        Path file = Files.writeString(directory.resolve("scenario.txt"), "set nodes 1\n" + steps.replace(';', '\n'));
        List<String> all = new ArrayList<>(List.of("--scenario", file.toString()));
        all.addAll(List.of("--input", "in", "--rate", "50"));
        all.addAll(options);
        all.addAll(List.of("--", "SERVER={api}"));
        all.addAll(ChildArchive.java());
        all.addAll(List.of(SampleApp.class.getName(), "{state}"));
        all.addAll(List.of(traits));
        return CrashTestOutcome.run(directory.resolve("run"), all);
    }

    private static List<String> topicAnd(String... options) {
        return Stream.concat(Stream.of("--output", "out"), Stream.of(options)).toList();
    }

    private static int lineOfSampleApp(String text) throws IOException {
        List<String> lines = Files.readAllLines(Repository.ROOT.resolve("tests/support/SampleApp.java"));
        return lines.stream().map(String::strip).toList().indexOf(text) + 1;
    }

    @Test
    void ignoredErrorsLoseRecordsAndACrashBeforeTheCommitRepeatsOne() throws Exception {
        Path rows = Files.createFile(directory.resolve("rows"));
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/orders/", request -> {
            Files.writeString(
                    rows, request.getRequestURI().getPath().replace("/orders/", "") + "\n", StandardOpenOption.APPEND);
            request.sendResponseHeaders(204, -1);
            request.close();
        });
        server.start();

        try {
            List<String> options = List.of(
                    "--dependency",
                    "api=127.0.0.1:" + server.getAddress().getPort(),
                    "--output-command",
                    "cat " + rows,
                    "--junit",
                    directory.resolve("results.xml").toString());
            CrashTestOutcome run = run(
                            "crash app at each call;inject error at call 1;down api for 1s", options, "calls-server")
                    .exits(Cli.ANOMALY);

            run.assertLostExactlyTheDroppedRecords(Files.readAllLines(rows));
            assertEquals(
                    run.verdict().whole("input")
                            - run.fault("Outage of api for 1 s").whole("lost")
                            - 1,
                    Set.copyOf(Files.readAllLines(rows)).size());
            assertEquals(
                    List.of("api: GET /orders/* once", "Kafka: commit duplicated"),
                    CrashCells.of(run.verdict()).stream()
                            .map(point -> point.text("target") + ": " + point.text("call") + " " + point.text("result"))
                            .toList());
            assertTrue(run.text().contains("lost by a temporary error at call 1 (api: GET /orders/*)."), run.text());

            // The thread dump belongs to the crash, which lost nothing.
            String site = "SampleApp.java:" + lineOfSampleApp(".openStream()");
            assertTrue(Files.readString(run.out().resolve("history.jsonl")).contains("\"line\":\"" + site + "\""));
            assertFalse(run.text().contains("here, in " + site), run.text());

            assertEquals(1, run.verdict().objects("stories").size(), run.text());
            assertTrue(run.verdict()
                    .objects("stories")
                    .get(0)
                    .list("log")
                    .get(0)
                    .toString()
                    .startsWith("Dropped "));
            assertEquals(Output.VERSION, run.verdict().text("kraftLabVersion"));
            assertExplainsTheFailure(Files.readString(directory.resolve("results.xml")), run);

            new OutDirectory(run.out(), true, Set.of()).prepare();
            assertFalse(Files.exists(run.out().resolve("verdict.json")));
        } finally {
            server.stop(0);
        }
    }

    private static void assertExplainsTheFailure(String xml, CrashTestOutcome run) throws IOException {
        String failure = xml.substring(xml.indexOf("name=\"Error at call 1\""), xml.indexOf("</failure>"));

        assertTrue(failure.matches("(?s)name=\"Error at call 1\" time=\"\\d+\\.\\d+\".*"), failure);
        assertTrue(failure.contains("got an injected temporary error here"), failure);
        assertTrue(
                failure.contains("Lost IDs: " + run.verdict().list("firstLost").get(0) + "\n"), failure);
        assertTrue(failure.contains("Report: " + run.out().resolve("report.html")), failure);
    }

    @Tag("nightly")
    @Test
    void anApplicationThatStopsAtABadRecordIsMovedPastIt() throws Exception {
        CrashTestOutcome run = run("feed tombstone;feed same event twice", topicAnd("--keys", "3"), "needs-value")
                .exits(Cli.INCOMPLETE);

        assertEquals("stopped the application", run.fault("Tombstone").text("note"));
        assertEquals("passed on", run.fault("Same event twice").text("note"));
        assertEquals(0, run.verdict().whole("reordered"));
        assertTrue(run.lastLine().matches(".* stopped at 1 bad record\\. .* add --allow-rescue\\."), run.text());
    }

    @Test
    @Tag("nightly")
    void newPartitionsLoseRecordsIfTheApplicationStartsAtTheirEnd() throws Exception {
        CrashTestOutcome run = run("feed backlog;add partitions", topicAnd("--output-delay", "2s"), "plain")
                .exits(Cli.ANOMALY);

        assertEquals("pass", run.fault("Backlog during a downtime").text("result"));
        assertTrue(Files.readAllLines(run.out().resolve("missing.txt")).stream()
                .allMatch(line -> line.matches(".*\tin-[45]\t.*")));
        assertTrue(run.text().contains("auto.offset.reset=latest"), run.text());
    }

    @Test
    @Tag("nightly")
    void aTransactionalApplicationPassesEveryFaultAtItsCallsToKafka() throws Exception {
        List<String> options = topicAnd("--guarantee", "exactly-once", "--instances", "2", "--keys", "3");

        CrashTestOutcome run =
                run("inject every fault at each call", options, "transactional").exits(Cli.OK);

        // The paused instance exits once the group rejects its commit.
        assertTrue(run.text().matches("(?s).*Kafka: write to out( +ok){6}\\+R +\\(\\d\\)\n.*"), run.text());
        assertTrue(run.text().matches("(?s).*Kafka: commit( +ok){3} .*"), run.text());
    }
}
