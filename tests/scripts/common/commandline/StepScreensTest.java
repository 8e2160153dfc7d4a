package scripts.common.commandline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.Guess;
import scripts.KillNode;
import scripts.Lab;
import scripts.Nodes;
import scripts.Outages;
import scripts.ResilientConsumer;
import scripts.lib.core.os.OwnFiles;
import support.PlantedRun;
import support.Terminal;
import support.TestCluster;

/** Tests what guess, outages and lab show on a terminal with 80 columns. None of these tests starts a cluster. */
class StepScreensTest {
    @TempDir
    Path directory;

    @Tag("slow")
    @Test
    void guessConfirmsEachGuess() throws Exception {
        String events = "--events=" + directory.resolve("events.jsonl");
        String[] args = {"wait=10s", "controller=kafka03", "rate=20000", "phase=el", "lost=0", events};

        assertEquals("""
            Noted: writes will stall for 10 s.
            Noted: node 3 will be the active controller.
            Noted: the load test will reach 20,000 records/s.
            Noted: the election phase will be the longest.
            Noted: 0 acknowledged records will be lost.
            EXIT 0\
            """, screen("", Guess.class, args));
        assertEquals("EXIT 0", screen(" 2>&1 | cat", Guess.class, args));
    }

    @Tag("slow")
    @Test
    void guessConfirmsAGuessInANotebook() throws Exception {
        String events = "--events=" + directory.resolve("events.jsonl");

        TestCluster.Child guess = TestCluster.child(Map.of("JPY_PARENT_PID", "1"), Guess.class, "lost=0", events);

        assertEquals(0, guess.awaitExit());
        assertTrue(guess.text().contains("Noted: 0 acknowledged records will be lost."), guess.text());
    }

    @Tag("slow")
    @Test
    void longErrorsAreWrappedBetweenWords() throws Exception {
        String[] args = {"--runtime", "embedded", "--data-dir", directory.toString()};

        assertEquals("""
            No local cluster was found. Start one with './jbang cluster up', or use
              --runtime docker or --kill-command.
            EXIT 10\
            """, screen("", KillNode.class, TestCluster.with(args, "1")));
        assertEquals(screen("", KillNode.class, TestCluster.with(args, "1")), screen("", Nodes.class, args));
    }

    @Test
    void errorsAreAlsoWrappedIfABackgroundThreadPrintsThem() throws Exception {
        String text = screen("", ResilientConsumer.class, "--mode", "exactly-once");

        assertTrue(text.matches("The exactly-once and copy modes require .*\\n  \\S.*\\nEXIT 2"), text);
    }

    @Tag("slow")
    @Test
    void outagesStartsWithBars() throws Exception {
        String events = PlantedRun.controllerKilled().write(directory).toString();

        String text = screen("", Outages.class, events);
        List<String> lines = text.lines().toList();
        assertEquals("How long writes waited after each fault:", lines.get(0), text);
        assertTrue(lines.get(1).matches("1 kill node 1 +5\\.\\d\\d s \\S{40,}"), text);
        assertTrue(text.contains("\nFault 1: kill node 1\n  Writes: "), text);
        assertTrue(text.endsWith("\nUse --long to see the full tables.\nEXIT 0"), text);
        assertFalse(text.contains("FAULT"), text);

        assertTrue(screen("", Outages.class, events, "--long").contains("\nFAULT "));
    }

    @Tag("slow")
    @Test
    void labNumbersItsStepsAndEndsWithItsSummary() throws Exception {
        String text = screen("", Lab.class, argumentsOfFailingLab());

        assertTrue(text.startsWith("1 of 19. "), text);
        assertTrue(text.matches("(?s).*\nReport:\\s+\\S+report\\.html\nINCOMPLETE: [^\n]*\nEXIT 12"), text);
    }

    @Test
    void labStillWritesItsErrorToAFile() throws Exception {
        Path errors = directory.resolve("errors.txt");

        screen(" 2> " + errors, Lab.class, argumentsOfFailingLab());
        assertFalse(Files.readString(errors).isBlank());
    }

    /** The lab fails in its first step, because it can't read the description of the cluster. */
    private String[] argumentsOfFailingLab() throws Exception {
        Path dataDir = directory.resolve("d");
        OwnFiles.makeFolders(dataDir);
        OwnFiles.replace(dataDir.resolve("cluster.json"), "");
        return new String[] {"--out", directory.resolve("r").toString(), "--data-dir", dataDir.toString()};
    }

    /** Returns everything that the script printed. Fails if the terminal had to wrap a line. */
    private static String screen(String redirection, Class<?> script, String... args) throws Exception {
        try (Terminal terminal = Terminal.of(80, "NO_COLOR=", redirection, script, args)) {
            terminal.await("the exit code", text -> text.contains("EXIT "));
            return terminal.history().strip();
        }
    }
}
