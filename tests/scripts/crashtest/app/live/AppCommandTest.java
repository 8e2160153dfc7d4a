package scripts.crashtest.app.live;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.os.ProcessTree;
import support.TestCluster;

class AppCommandTest {
    private static final String STATE = "/a b/it's \"$HOME\" `id` \\ {input}";
    private static final Map<String, String> VALUES = Map.of("state", STATE, "bootstrap", "127.0.0.1:1", "input", "in");

    private static String outputOf(String... words) throws Exception {
        AppCommand command = new AppCommand(List.of(words));
        Map<String, String> variables =
                new AppEnvironment(command).variables("127.0.0.1:1", Optional.empty(), Path.of(STATE), false);
        Process process = command.toProcess(VALUES, variables).start();
        return new String(process.getInputStream().readAllBytes(), UTF_8);
    }

    @Test
    void theApplicationGetsAFileOfClientPropertiesOnlyFromItsOwnCommand() throws Exception {
        TestCluster.Child run = TestCluster.child(Map.of("KAFKA_COMMAND_CONFIG", "inherited"), PrintingRun.class);

        assertEquals(Cli.OK, run.awaitExit(), run.text());
        assertEquals(List.of("unset", "assigned"), run.text().lines().toList());
    }

    /** Starts applications that print the variable. Only a new JVM can have another environment. */
    static final class PrintingRun {
        private PrintingRun() {}

        public static void main(String... args) throws Exception {
            String script = "echo ${KAFKA_COMMAND_CONFIG-unset}";
            System.out.print(outputOf("sh", "-c", script));
            System.out.print(outputOf("KAFKA_COMMAND_CONFIG=assigned", "sh", "-c", script));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "printf %s {state}",
                "printf %s '{state}'",
                "printf %s \"$(printf %s {state})\"",
                "printf %s \"$( (:); :){state}\"",
                "printf %s \"{state}\"",
                ": \"'\" \\\"; printf %s {state}"
            })
    void aShellGetsEachPlaceholderLiterally(String line) throws Exception {
        assertEquals(STATE, outputOf("sh", "-c", line));
        assertEquals(STATE, outputOf(line));
    }

    @Test
    void argumentsAndVariablesAreNotQuoted() throws Exception {
        assertEquals(STATE + " {other}", outputOf("printf", "%s", "{state} {other}"));
        assertEquals(
                "in\n127.0.0.1:1\n",
                outputOf("TOPIC={input}", "sh", "-c", "echo $TOPIC; echo $SPRING_KAFKA_BOOTSTRAP_SERVERS"));
    }

    @Test
    void aKillReachesAnOrphanThatIgnoresSigterm(@TempDir Path directory) throws Exception {
        assumeTrue(Files.exists(Path.of("/proc/self/environ")), "there is no /proc");
        Path ready = directory.resolve("ready");
        ProcessTree tree = new ProcessTree(new ProcessBuilder(
                "sh", "-c", "(trap '' TERM; touch \"$0\"; exec sleep 999999971) &", ready.toString()));
        TestCluster.await("the orphan", () -> Files.exists(ready) && TestCluster.isRunning("999999971"));

        assertTrue(tree.exitCode().isEmpty());
        assertFalse(tree.stop(Duration.ofMillis(50)));
        assertFalse(TestCluster.isRunning("999999971"));
    }

    @Test
    void theNextRunKillsOnlyWhatItsOwnClusterLeftBehind(@TempDir Path directory) throws Exception {
        assumeTrue(Files.exists(Path.of("/proc/self/environ")), "there is no /proc");
        ProcessTree left =
                ProcessTree.ownedBy(directory.resolve("cluster-1"), new ProcessBuilder("sleep", "999999972"));
        ProcessTree other =
                ProcessTree.ownedBy(directory.resolve("cluster-10"), new ProcessBuilder("sleep", "999999973"));
        try {
            ProcessTree.killLeftOver(directory.resolve("cluster-1"));

            assertTrue(left.awaitRoot(Duration.ofMinutes(1)).isPresent());
            assertTrue(other.exitCode().isEmpty());
        } finally {
            left.kill();
            other.kill();
        }
    }

    @Test
    void aQuotedDockerCommandIsSplitAsAShellWouldSplitIt() throws Exception {
        AppCommand command = new AppCommand(List.of("docker run -e 'A=b; c' -e B=$KAFKA_BOOTSTRAP shop"));

        assertEquals(
                List.of("docker", "run", "-e", "A=b; c", "-e", "B={bootstrap}", "shop"),
                command.withDockerWords().words());
        assertThrows(Cli.Exit.class, new AppCommand(List.of("docker run shop | tee log"))::withDockerWords);
    }
}
