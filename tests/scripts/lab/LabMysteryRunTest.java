package scripts.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.Grade;
import scripts.Lab;
import scripts.lib.core.cli.Cli;
import support.AvoidsDefaultPorts;
import support.TestCluster;
import support.TestOrder;

/** Solves each kind of mystery on a real cluster, using only the commands that are available to a student. */
@Tag("lab")
@Tag("nightly")
@AvoidsDefaultPorts
@Order(TestOrder.BEFORE_SHARED_CLUSTER)
public class LabMysteryRunTest {
    private final Path dataDir = TestCluster.HOME.resolve("mystery");
    private final StringWriter labOutput = new StringWriter();

    @TempDir
    public Path outDir;

    /** The solver runs on another thread, so its failure is stored here for the test to report. */
    private volatile Throwable solverFailure;

    @Test
    void deadControllerCanBeFoundWithStudentCommands() throws Exception {
        assertSolvable("24", "The active controller died", Cli.OK);
    }

    @Tag("soak") // Repeats the previous test for the other kinds of mystery.
    @ParameterizedTest
    @CsvSource({
        "8, A node other than the active controller died, 0",
        "13, A node stopped responding, 0",
        "11, Two nodes died, 0",
        "20, A node was isolated, 0",
        "17, A node was isolated, 13", // This seed uses acks=1, so records are lost.
        "32, The network between two nodes failed in one direction, 0",
        "23, The network between two nodes became slow, 0"
    })
    void mysteryCanBeSolvedWithStudentCommands(String seed, String solution, int expectedExitCode) throws Exception {
        assertSolvable(seed, solution, expectedExitCode);
    }

    public void assertSolvable(String seed, String solution, int expectedExitCode) throws Exception {
        Lab lab = new Lab();
        lab.answers = new SolverInput();
        String[] args = {"--mystery", "--seed=" + seed, "--timeouts=fast", "--out=" + outDir, "--data-dir=" + dataDir};

        int exitCode = lab.common.run(lab, new PrintWriter(labOutput, true), new PrintWriter(labOutput, true), args);

        String output = labOutput.toString();
        assertNull(solverFailure, () -> output + "\n" + solverFailure);
        assertEquals(
                5,
                output.lines().filter(line -> line.startsWith("   Correct: ")).count(),
                output);
        assertTrue(output.contains("Correct: What happened? You answered '" + solution), output);
        assertTrue(output.contains("So far, you have answered 3 of 3 questions correctly."), output);
        assertTrue(solution.contains("slow") || output.contains(" pending for up to "), output);
        assertEquals(expectedExitCode, exitCode, output);

        // The instructions of every mystery mention a fault, so they don't reveal anything.
        String outputBeforeQuestions = output.substring(0, output.indexOf("What happened?"))
                .replace("A hidden fault is about to be injected", "")
                .replace("The fault stays active", "");
        String revealingWords = "kill|killed|sigkill|fault|cut|block(ed)? (traffic|connections)";
        assertFalse(outputBeforeQuestions.matches("(?is).*\\b(" + revealingWords + ")\\b.*"), outputBeforeQuestions);

        assertTrue(hasFaultEvent(), "the fault must be revealed after the answers");
        assertTrue(Files.readString(outDir.resolve("notebook.md")).contains("lab --mystery --seed " + seed));
        TestCluster.run(Grade::run, "" + outDir, "--out", "" + outDir.resolve("grades.html"))
                .exits(Cli.OK);
    }

    private boolean hasFaultEvent() throws IOException {
        return Pattern.compile("\"type\":\"(fault|link)\"")
                .matcher(Files.readString(outDir.resolve("events.jsonl")))
                .find();
    }

    /** Runs the solver when the lab reads the first answer, because the symptoms are visible by then. */
    private final class SolverInput extends InputStream {
        private InputStream answers;

        @Override
        public int read() throws IOException {
            if (answers == null) {
                answers = new ByteArrayInputStream(solve().getBytes(StandardCharsets.UTF_8));
            }
            return answers.read();
        }

        /** Returns empty input if the solver fails, so that the lab finishes and the test reports the failure. */
        private String solve() {
            try {
                String status =
                        TestCluster.cluster(dataDir, "status").exits(Cli.OK).out();
                assertEquals(
                        3, Pattern.compile("unknown").matcher(status).results().count(), status);
                assertFalse(hasFaultEvent(), "the fault must be hidden until the questions are answered");

                return new MysterySolver(dataDir, labOutput.toString()).answers();
            } catch (Exception | AssertionError e) {
                solverFailure = e;
                return "";
            }
        }
    }
}
