package scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.lib.core.cli.Cli;
import support.CrashTestOutcome;
import support.Examples;
import support.Postgres;
import support.Repository;
import support.Terminal;
import support.TestCluster;
import toolkit.DocumentsTest;

/** Runs the guide's command for each framework. The applications are correct, so every run must pass. */
@Tag("records")
@Tag("nightly")
class FrameworksTest {
    /** The commands call python3, and only Debian's Python has the modules. */
    private static final Map<String, String> SYSTEM_PYTHON = Map.of("PATH", "/usr/bin:" + System.getenv("PATH"));

    @TempDir
    Path directory;

    @BeforeAll
    static void freeTheMachine() throws Exception {
        TestCluster.down();
    }

    private static List<String> documented(String program) throws Exception {
        return new ArrayList<>(DocumentsTest.crashTestArguments("docs/guides/test-your-application.md", program));
    }

    private CrashTestOutcome assertPasses(List<String> arguments, Map<String, String> variables) throws Exception {
        CrashTestOutcome run = CrashTestOutcome.run(directory.resolve("run"), arguments, variables)
                .exits(Cli.OK);
        assertEquals("pass", run.fault("Crash before a commit").text("result"));
        return run;
    }

    @ParameterizedTest
    @ValueSource(strings = {"SpringBootInvoicer.java", "StreamsCounter.java", "Worker.java", "FlinkSink.java"})
    void jvmFramework(String script) throws Exception {
        assertPasses(documented(script), Map.of());
    }

    @Test
    void kafkaJs() throws Exception {
        assumeTrue(
                Files.exists(Repository.ROOT.resolve("examples/frameworks/node_modules")),
                "npm couldn't install KafkaJS");

        assertPasses(documented("kafkajs-invoicer.js"), Map.of());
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
        assertPasses(arguments, Map.of());
    }

    @Test
    void pythonWithPostgres() throws Exception {
        Examples.assumePythonModule("confluent_kafka");
        Examples.assumePythonModule("psycopg2");

        try (Postgres database = new Postgres()) {
            Map<String, String> variables = new HashMap<>(database.environment());
            variables.putAll(SYSTEM_PYTHON);
            CrashTestOutcome run = assertPasses(documented("postgres_sink.py"), variables);

            assertEquals(run.verdict().whole("input"), Long.parseLong(database.query("SELECT count(*) FROM orders")));
        }
    }
}
