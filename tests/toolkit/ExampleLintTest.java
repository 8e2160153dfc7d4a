package toolkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import support.Examples;
import support.Repository;
import support.ScriptLibraries;
import support.Terminal;

/** Lints and type-checks the example applications and test suites. LintTest covers their JavaScript. */
@Tag("slow")
@Tag("processes")
class ExampleLintTest {
    private static final List<String> PYTHON_FILES = List.of(
            "examples/frameworks/postgres_sink.py",
            "examples/frameworks/python_invoicer.py",
            "examples/relays/aiokafka_relay.py",
            "examples/relays/bugs/kafka_python_hang.py",
            "examples/relays/confluent_relay.py",
            "examples/relays/kafka_python_relay.py",
            "examples/relays/search/kafka_python_transactions.py",
            "examples/test-suites/test_broker_failure.py");

    static List<Arguments> scripts() throws Exception {
        List<Path> scripts = new ArrayList<>(Examples.scripts(
                "minimal", "your-application", "published-bugs", "frameworks", "relays", "test-suites"));
        scripts.add(Repository.ROOT.resolve("bench/Frameworks.java"));
        Map<Path, String> libraries = ScriptLibraries.resolve(scripts);
        return scripts.stream()
                .map(script -> Arguments.of(script, libraries.get(script)))
                .toList();
    }

    /** The excluded lints concern the libraries' jars and resources that are only closed. */
    @ParameterizedTest(name = "{0}")
    @MethodSource("scripts")
    void java(Path script, String libraries, @TempDir Path classes) throws Exception {
        ByteArrayOutputStream findings = new ByteArrayOutputStream();

        ToolProvider.getSystemJavaCompiler()
                .run(
                        null,
                        findings,
                        findings,
                        "-Xlint:all,-path,-classfile,-try",
                        "-proc:none",
                        "-cp",
                        libraries,
                        "-sourcepath",
                        script.getParent() + File.pathSeparator + Repository.ROOT,
                        "-d",
                        classes.toString(),
                        script.toString());

        assertEquals("", findings.toString(StandardCharsets.UTF_8));
    }

    /** ApacheTools has libraries of its own, and only starts their tools. */
    @Test
    void theBenchmarksCompile(@TempDir Path classes) throws Exception {
        List<String> arguments = new ArrayList<>(
                List.of("-proc:none", "-cp", System.getProperty("java.class.path"), "-d", classes.toString()));
        try (Stream<Path> files = Files.list(Repository.ROOT.resolve("bench"))) {
            files.map(Path::toString)
                    .filter(file -> file.endsWith(".java") && !file.endsWith("ApacheTools.java"))
                    .forEach(arguments::add);
        }
        ByteArrayOutputStream findings = new ByteArrayOutputStream();

        ToolProvider.getSystemJavaCompiler().run(null, findings, findings, arguments.toArray(String[]::new));

        assertEquals("", findings.toString(StandardCharsets.UTF_8));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "pyflakes",
                "mypy --ignore-missing-imports --disallow-untyped-defs --cache-dir=/dev/null --no-error-summary"
                        + " --no-site-packages"
            })
    void python(String linter) throws Exception {
        Examples.assumePythonModule(linter.split(" ")[0]);
        Stream<String> command = Stream.of(("/usr/bin/python3 -m " + linter).split(" "));

        assertEquals(
                "", Examples.run(Stream.concat(command, PYTHON_FILES.stream()).toArray(String[]::new)));
    }

    @Test
    void go() throws Exception {
        assumeTrue(
                Terminal.has("go") && Files.exists(Examples.SARAMA),
                "Debian's Go and Sarama packages aren't installed");

        for (String file : List.of("examples/frameworks/sarama-invoicer.go", "examples/relays/sarama/relay.go")) {
            assertEquals("", Examples.run("gofmt", "-d", file));
            assertEquals("", Examples.go("vet", file));
        }
    }
}
