package scripts.crashtest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import scripts.lib.core.cli.Cli;
import support.CrashTestOutcome;
import support.Examples;
import support.TestCluster;
import toolkit.DocumentsTest;

/**
 * Runs each command of docs/findings/published-bugs.md with the affected and with the fixed library. These runs repeat
 * faults and verdicts that CrashTestVerdictsTest covers, so they are soak tests.
 */
@Tag("releases")
@Tag("soak")
class PublishedBugsTest {
    @TempDir
    Path directory;

    static List<Examples.PublishedBug> bugs() {
        return Examples.PUBLISHED_BUGS;
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void failsWithTheAffectedVersion(Examples.PublishedBug bug) throws Exception {
        CrashTestOutcome run = run(bug, bug.affected()).exits(Cli.ANOMALY);

        assertEquals("pass", run.fault("No fault").text("result"));
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void passesWithTheFixedVersion(Examples.PublishedBug bug) throws Exception {
        run(bug, bug.fixed()).exits(Cli.OK);
    }

    @ParameterizedTest
    @CsvSource({"4.1.0, The second record was processed.", "4.2.1, The second record never reached the listener."})
    void springsAsynchronousListenerStallsSinceTheFix(String version, String expected) throws Exception {
        TestCluster.healthy();
        String script = "examples/published-bugs/SpringAsyncStall.java";

        String output = Examples.run(
                "sh",
                "-c",
                "KAFKA_BOOTSTRAP=" + Cli.Common.LAB_NODES + " ./jbang -Dversion=" + version + " " + script
                        + " || true");

        assertTrue(output.strip().endsWith("The first record was processed.\n" + expected), output);
    }

    @Test
    void theStallOfSpringsAsynchronousListenerFailsTheRun() throws Exception {
        List<String> arguments = DocumentsTest.crashTestArguments("docs/findings/new-bugs.md", "SpringAsync.java");

        CrashTestOutcome run =
                CrashTestOutcome.run(directory.resolve("run"), arguments).exits(Cli.ANOMALY);

        assertTrue(run.lastLine().contains("is stuck at offset"), run.text());
    }

    private CrashTestOutcome run(Examples.PublishedBug bug, String version) throws Exception {
        List<String> arguments =
                new ArrayList<>(DocumentsTest.crashTestArguments("docs/findings/published-bugs.md", bug.script()));
        arguments.set(arguments.indexOf("-Dversion=" + bug.affected()), "-Dversion=" + version);
        return CrashTestOutcome.run(directory.resolve("run"), arguments);
    }
}
