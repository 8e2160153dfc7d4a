package scripts.crashtest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.crashtest.faults.badrecords.FedBadRecord;
import scripts.crashtest.faults.badrecords.UnblockedGroup;
import scripts.crashtest.history.History;
import scripts.crashtest.history.HistoryFile;
import scripts.crashtest.run.Families;
import scripts.lib.core.cli.Cli;
import support.CrashTestOutcome;
import support.Examples;
import support.Postgres;
import support.Repository;
import support.Terminal;
import support.TestCluster;
import toolkit.DocumentsTest;

/**
 * Runs the documented command for each framework, at a low rate. The correct applications must pass. The soak tests
 * repeat these runs with longer scenarios and further variants.
 */
@Tag("apps")
@Tag("weekly")
class FrameworksTest {
    /** The commands call python3, and only Debian's Python has the modules. */
    private static final Map<String, String> SYSTEM_PYTHON = Map.of("PATH", "/usr/bin:" + System.getenv("PATH"));

    @TempDir
    Path directory;

    private static List<String> documented(String program) throws Exception {
        return new ArrayList<>(DocumentsTest.crashTestArguments("docs/findings/frameworks.md", program));
    }

    /** A low rate needs much less CPU time. These tests don't look for races, which it could hide. */
    private CrashTestOutcome run(List<String> arguments, Map<String, String> variables) throws Exception {
        arguments.addAll(0, List.of("--rate", "20"));
        return CrashTestOutcome.run(directory.resolve("run"), arguments, variables);
    }

    private CrashTestOutcome assertPasses(List<String> arguments, Map<String, String> variables) throws Exception {
        CrashTestOutcome run = run(arguments, variables).exits(Cli.OK);
        assertEquals("pass", run.fault("Crash before a commit").text("result"));
        return run;
    }

    /** One crash on one node shows that crash-test can feed, restart and read the program. */
    private List<String> withOneCrash(List<String> arguments) throws Exception {
        Path steps = Files.writeString(directory.resolve("steps.txt"), "set nodes 1\ncrash app before commit\n");
        arguments.addAll(0, List.of("--scenario", steps.toString()));
        return arguments;
    }

    @ParameterizedTest
    @ValueSource(strings = {"SpringBootInvoicer.java", "StreamsCounter.java", "Worker.java", "FlinkSink.java"})
    void jvmFrameworkSurvivesACrash(String script) throws Exception {
        assertPasses(withOneCrash(documented(script)), Map.of());
    }

    @ParameterizedTest
    @Tag("soak")
    @ValueSource(strings = {"SpringBootInvoicer.java", "StreamsCounter.java", "Worker.java", "FlinkSink.java"})
    void jvmFramework(String script) throws Exception {
        assertPasses(documented(script), Map.of());
    }

    @Test
    void kafkaJs() throws Exception {
        assumeTrue(
                Files.exists(Repository.ROOT.resolve("examples/frameworks/node_modules")),
                "npm couldn't install KafkaJS");

        assertPasses(withOneCrash(documented("kafkajs-invoicer.js")), Map.of());
    }

    @Test
    void aLossIsFoundWithConfluentsProtobufSerializers() throws Exception {
        runProtobufExample(true);
    }

    @Test
    @Tag("soak") // This repeats the previous test without the bug.
    void theCorrectProtobufExamplePasses() throws Exception {
        runProtobufExample(false);
    }

    private void runProtobufExample(boolean hasBug) throws Exception {
        assumeTrue(
                Files.exists(Repository.ROOT.resolve("examples/frameworks/schemas/node_modules")),
                "npm couldn't install Confluent's serializers");
        Path steps = Files.writeString(
                directory.resolve("steps.txt"), "set nodes 1\nrefuse produce with INVALID_RECORD once\ncrash app\n");
        List<String> arguments =
                new ArrayList<>(List.of("--scenario", steps.toString(), "@examples/frameworks/schemas/protobuf.args"));
        arguments.addAll(
                List.of("--", "node", "examples/frameworks/schemas/protobuf-invoicer.js", hasBug ? "--bug" : ""));

        CrashTestOutcome run = run(arguments, Map.of()).exits(hasBug ? Cli.ANOMALY : Cli.OK);

        List<String> dropped = Files.readAllLines(run.out().resolve("app-1.log")).stream()
                .filter(line -> line.startsWith("Dropped "))
                .map(line -> line.substring("Dropped ".length()))
                .toList();
        assertEquals(dropped, run.verdict().list("firstLost"));
    }

    @Test
    void sarama() throws Exception {
        assumeTrue(
                Terminal.has("go") && Files.exists(Examples.SARAMA),
                "Debian's Go and Sarama packages aren't installed");
        String program = directory.resolve("invoicer").toString();
        Examples.go("build", "-o", program, "examples/frameworks/sarama-invoicer.go");

        List<String> arguments = documented("sarama-invoicer");
        arguments.set(arguments.size() - 1, program);
        assertPasses(withOneCrash(arguments), Map.of());
    }

    @Test
    void twoInstancesInPythonPassTheDefaultScenario() throws Exception {
        Examples.assumePythonModule("confluent_kafka");

        Path junit = directory.resolve("junit.xml");
        List<String> arguments = documented("python_invoicer.py");
        arguments.addAll(0, List.of("--instances", "2", "--junit", junit.toString()));

        CrashTestOutcome run = assertPasses(arguments, SYSTEM_PYTHON);

        assertEquals(
                Collections.nCopies(13, "pass"),
                run.verdict().objects("faults").stream()
                        .map(row -> row.text("result"))
                        .toList());
        assertTrue(run.fault("Crash before a commit").whole("duplicated") > 0, run.text());
        assertFalse(TestCluster.isRunning("python_invoicer"));
        assertTrue(run.report().contains("Instance 2: started"));
        assertTrue(Files.readString(junit).contains("tests=\"14\" failures=\"0\" errors=\"0\""));
    }

    @Test
    void aPostgresSinkPassesEveryFault() throws Exception {
        Examples.assumePythonModule("confluent_kafka");
        Examples.assumePythonModule("psycopg2");

        try (Postgres database = new Postgres()) {
            Map<String, String> variables = new HashMap<>(database.environment());
            variables.putAll(SYSTEM_PYTHON);
            List<String> arguments = documented("postgres_sink.py");
            arguments.addAll(arguments.indexOf("--") + 1, List.of("PGHOST={db.host}", "PGPORT={db.port}"));
            arguments.addAll(0, List.of("--scenario", "all", "--dependency", "db=" + database.address()));

            CrashTestOutcome run = assertPasses(arguments, variables);

            assertEquals("pass", run.fault("Tombstone").text("result"));
            assertTrue(run.text().contains("db: INSERT INTO orders"), run.text());

            Set<String> missing = validInputIds(HistoryFile.read(run.out(), Families.CODEC));
            assertFalse(missing.isEmpty());
            database.query("SELECT id FROM orders").lines().forEach(missing::remove);
            assertEquals(Set.of(), missing);
        }
    }

    /** Leaves out the bad records, and the ones that crash-test skipped together with them. */
    private static Set<String> validInputIds(History history) {
        Set<Integer> excused = new HashSet<>();
        history.all(FedBadRecord.class).forEach(bad -> excused.add(bad.input()));
        history.all(UnblockedGroup.class).forEach(unblocked -> excused.addAll(unblocked.skipped()));
        return IntStream.range(0, history.inputs.count())
                .filter(index -> history.inputs.isAcknowledged(index) && !excused.contains(index))
                .mapToObj(history.inputs::id)
                .collect(Collectors.toCollection(HashSet::new));
    }

    private CrashTestOutcome runOutboxExample(Postgres database, String scenario, String... switches) throws Exception {
        List<String> arguments = new ArrayList<>(
                DocumentsTest.crashTestArguments("docs/guides/test-your-application.md", "SpringBootOutbox.java"));
        arguments.replaceAll(word -> word.replace("localhost:5432", database.address()));
        arguments.set(arguments.indexOf("calls"), scenario);
        arguments.remove("--dual-write");
        arguments.addAll(List.of(switches));
        return run(arguments, database.environment());
    }

    @Test
    void theTableOfCallsShowsTheGapOfADualWrite() throws Exception {
        try (Postgres database = new Postgres()) {
            CrashTestOutcome run =
                    runOutboxExample(database, "calls", "--dual-write").exits(Cli.ANOMALY);

            assertTrue(run.text().contains("lost by a crash before call 3 (Kafka: write to invoices)."), run.text());
            assertTrue(run.text().contains("crashed here, in SpringBootOutbox.java:"), run.text());
            assertEquals(1, run.verdict().list("causes").size(), run.text());
            assertTrue(
                    run.report().contains("class=\"sequence\"") && run.report().contains(">LOST<"));
            assertEquals(3, run.verdict().whole("lost"));
            String lost = run.verdict().list("firstLost").get(0).toString();
            assertEquals(lost, database.query("SELECT id FROM orders WHERE id = '" + lost + "'"));
        }
    }

    @Test
    @Tag("soak")
    void aTransactionalOutboxPassesEveryFault() throws Exception {
        try (Postgres database = new Postgres()) {
            CrashTestOutcome run = runOutboxExample(database, "all").exits(Cli.OK);

            assertTrue(
                    run.verdict().objects("faults").stream()
                            .allMatch(row -> row.text("result").equals("pass")),
                    run.text());
            assertTrue(run.text().contains("db: INSERT INTO outbox"), run.text());
            assertEquals("0", database.query("SELECT count(*) FROM outbox"));
        }
    }
}
