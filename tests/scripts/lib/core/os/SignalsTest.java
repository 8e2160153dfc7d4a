package scripts.lib.core.os;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.core.cli.OperatingSystem;
import support.ChildArchive;
import support.TestCluster;

/** Tests the signals to and from a node on a system without the programs kill and setsid. */
class SignalsTest {
    private static final int KILLED_EXIT_CODE = 137;

    /** A shell that doesn't ignore both signals exits before it prints anything. */
    private static final String SIGNALS_ITSELF = "kill -HUP $$; kill -INT $$; echo survived";

    @TempDir
    Path directory;

    /** Kills the process with the given ID. */
    public static void main(String... args) throws Exception {
        OperatingSystem.signal(ProcessHandle.of(Long.parseLong(args[0])).orElseThrow(), "KILL");
    }

    @Test
    void aSignalNeedsOnlyAShell() throws Exception {
        Path shell = Files.createSymbolicLink(directory.resolve("sh"), Path.of("/bin/sh"));
        Process target = new ProcessBuilder("cat").start();
        try {
            List<String> command = new ArrayList<>(ChildArchive.java());
            command.addAll(List.of(SignalsTest.class.getName(), String.valueOf(target.pid())));
            ProcessBuilder sender = new ProcessBuilder(command);
            sender.environment().put("PATH", directory.toString());

            assertEquals(0, sender.start().waitFor());
            assertEquals(KILLED_EXIT_CODE, target.waitFor());
        } finally {
            target.destroy();
            Files.delete(shell);
        }
    }

    @Test
    void aNewNodeSurvivesTheSignalsOfItsTerminal() throws Exception {
        Path output = directory.resolve("output");
        String script = SIGNALS_ITSELF + "; exec sleep 300";

        ProcessHandle node = LocalProcess.launch(List.of("sh", "-c", script), output);
        try {
            TestCluster.await(
                    "the output", () -> !node.isAlive() || output.toFile().length() > 0);
            assertEquals("survived\n", Files.readString(output));
        } finally {
            node.destroyForcibly();
        }
    }

    @Test
    void aRestartedNodeSurvivesTheSignalsOfItsTerminal() throws Exception {
        var node = new ProcessBuilder(OperatingSystem.ignoringTerminalSignals(List.of("sh", "-c", SIGNALS_ITSELF)));

        assertEquals(0, node.start().waitFor());
    }
}
