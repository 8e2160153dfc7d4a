package scripts.crashtest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import support.AvoidsDefaultPorts;
import support.Examples;
import support.Repository;
import support.TestCluster;
import support.TestOrder;

/** Runs the JUnit and pytest examples in examples/test-suites. */
@Tag("shell")
@Tag("nightly")
@AvoidsDefaultPorts
@Order(TestOrder.BEFORE_SHARED_CLUSTER)
class TestSuiteExamplesTest {
    private static final String PYTEST_FILE = "examples/test-suites/test_broker_failure.py";

    @TempDir
    Path directory;

    @BeforeAll
    static void requirePytest() {
        Examples.assumePythonModule("pytest");
        Examples.assumePythonModule("confluent_kafka");
    }

    private String pytest(String file) throws IOException, InterruptedException {
        return Examples.run(
                "/usr/bin/python3",
                "-B",
                "-m",
                "pytest",
                "-p",
                "no:cacheprovider",
                "--basetemp",
                directory + "/pytest",
                file);
    }

    @Test
    void bothSuitesPassAtTheSameTime() throws Exception {
        TestCluster.concurrently(
                () -> {
                    String junit = Examples.run(
                            "./jbang", "-Djava.io.tmpdir=" + directory, "examples/test-suites/BrokerFailureTest.java");
                    assertTrue(junit.contains(" 1 tests successful"), junit);
                },
                () -> {
                    String python = pytest(PYTEST_FILE);
                    assertTrue(python.contains("1 passed"), python);
                });

        assertEquals(List.of(), TestCluster.processesOf(directory.toRealPath()));
    }

    @Test
    void aFailingTestLeavesNoNodeRunning() throws Exception {
        Path copy = Files.createDirectories(directory.resolve("examples/test-suites"))
                .resolve("test_failing.py");
        Files.createSymbolicLink(directory.resolve("jbang"), Repository.ROOT.resolve("jbang"));
        Files.writeString(
                copy,
                Files.readString(Repository.ROOT.resolve(PYTEST_FILE))
                        .replace("\"up\", ", "\"up\", \"--nodes\", \"1\", ")
                        .replaceFirst("cluster.run\\(\"create-topic\".*", "assert not cluster.bootstrap()"));

        IOException failure = assertThrows(IOException.class, () -> pytest(copy.toString()));

        assertTrue(failure.getMessage().contains("1 failed in"), failure.getMessage());
        assertEquals(List.of(), TestCluster.processesOf(directory.toRealPath()));
    }
}
