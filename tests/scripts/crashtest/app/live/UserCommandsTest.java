package scripts.crashtest.app.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.core.cli.Cli;
import support.TestCluster;

/** Runs the commands of --setup, --companion and --output-command without a cluster. */
@Timeout(20)
class UserCommandsTest {
    @TempDir
    Path directory;

    private OfflineSession session;

    @AfterEach
    void close() throws Exception {
        session.close();
    }

    private static void assertIncomplete(String pattern, Executable action) {
        Cli.Exit exit = assertThrows(Cli.Exit.class, action);

        assertEquals(Cli.INCOMPLETE, exit.code);
        assertTrue(exit.getMessage().matches(pattern), exit.getMessage());
    }

    @ParameterizedTest
    @CsvSource({"--setup, The setup command failed with exit code 3", "--companion, .* it exited with code 3"})
    void aFailingProgramEndsTheRunAndLeavesNothingBehind(String option, String message) throws Exception {
        session = new OfflineSession(directory, option, "sleep 999999962 & echo no such table; exit 3");
        assumeTrue(Files.exists(Path.of("/proc/self/environ")), "there is no /proc");

        assertIncomplete(message + ".*no such table", () -> {
            session.services.start(session.instance.state, session.guard);
            session.services.watchCompanions();
        });
        session.services.close();

        assertFalse(TestCluster.isRunning("999999962"));
    }

    @Test
    void everyLogIsMaskedWhileTheRunContinues() throws Exception {
        String print = "export TOKEN=Zebra-42-lamp; echo got $TOKEN";
        String keepRunning = print + "; sleep 600";
        session = new OfflineSession(
                directory,
                List.of("sh", "-c", keepRunning),
                "--setup",
                print,
                "--companion",
                keepRunning,
                "--output-command",
                print + "; echo got $TOKEN >&2");

        session.services.start(session.instance.state, session.guard);
        session.instance.start();
        session.newSink().read(List.of(session.instance));

        for (String name : List.of("app-1.log", "setup.log", "companion-1.log", "sink-1.txt", "sink-errors.log")) {
            Path log = directory.resolve(name);
            TestCluster.await(name, () -> Files.size(log) > 0);
            assertEquals("got ***\n", Files.readString(log), name);
        }
    }

    @Test
    void aFailingOutputCommandEndsTheRun() throws Exception {
        session = new OfflineSession(directory, "--output-command", "false");
        SinkCommand sink = session.newSink();

        assertIncomplete("The output command failed with exit code 1.*", () -> sink.read(List.of(session.instance)));
    }

    @Test
    void aReferenceRunStartsOnlyOnceTheSinkHasBeenEmptied() throws Exception {
        Path rows = Files.writeString(directory.resolve("rows"), "total=3\n");
        session = new OfflineSession(directory, "--output-command", "cat " + rows);
        List<AppInstance> instances = List.of(session.instance);
        SinkCommand original = session.newSink();
        original.read(instances);
        SinkCommand reference = session.newSink();
        reference.expectResetSince(original);

        assertIncomplete("The sink still contains the output .*", () -> reference.requireUnused(instances));

        Files.writeString(rows, "");
        reference.requireUnused(instances);
    }
}
