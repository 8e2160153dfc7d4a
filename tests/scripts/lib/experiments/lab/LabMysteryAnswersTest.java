package scripts.lib.experiments.lab;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.io.ByteArrayInputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import scripts.lib.checks.delivery.PlantedVerdicts;
import scripts.lib.core.cli.Cli;
import scripts.lib.experiments.engine.LabJournal;
import scripts.lib.experiments.engine.ScenarioFailure;
import scripts.lib.teaching.mystery.MysteryAnswers;
import scripts.lib.teaching.mystery.MysteryAnswers.GradedAnswer;
import scripts.lib.teaching.mystery.MysteryFault;

/** Tests how the lab asks for the answers to a mystery, and what it stores if the checks don't finish. */
class LabMysteryAnswersTest {
    private static final List<Integer> NODES = List.of(1, 2, 3);
    private static final String PROMPT = "   > ";
    private static final String RIGHT_ANSWERS = "2\n3\n12:00:00\nno\n1\n";
    private static final Map<String, Object> KILL =
            Map.of("type", "fault", "node", 3, "mode", "kill", "at", "2026-12-21T12:00:00Z");

    private final Screen screen = new Screen();
    private final LabVerdict verdict = PlantedLabResult.uncheckedVerdict(100);
    private LabJournal journal;
    private LabMystery mystery;

    /** Records the visible output, and can press Ctrl-C at one of the prompts. */
    private static final class Screen extends StringWriter {
        private int prompts;
        private int interruptedPrompt;

        @Override
        public void flush() {
            if (toString().endsWith(PROMPT) && ++prompts == interruptedPrompt) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Passes on only complete lines, as the lab's output does on a terminal. */
    private final class LineBuffer extends StringWriter {
        @Override
        public void flush() {
            int completeLinesEnd = getBuffer().lastIndexOf("\n") + 1;
            screen.write(getBuffer().substring(0, completeLinesEnd));
            getBuffer().delete(0, completeLinesEnd);
        }
    }

    @BeforeEach
    void injectFault() {
        Cli.Common common = new Cli.Common();
        common.spec = new CommandLine(CommandLine.Model.CommandSpec.create())
                .setOut(new PrintWriter(screen, true))
                .getCommandSpec();
        common.out = new PrintWriter(new LineBuffer(), true);

        journal = new LabJournal(common, LabRun.messages("en"), Writer.nullWriter(), e -> fail(e));
        mystery = new LabMystery(MysteryFault.DEAD_CONTROLLER, journal, common);
        journal.begin("Kill the active controller", "kill-node controller");
        journal.record(KILL);
    }

    private void answer(String input) throws InterruptedException {
        mystery.askQuestions(new ByteArrayInputStream(input.getBytes(UTF_8)), NODES);
    }

    private List<String> storedOutcomes() {
        return verdict.answers.stream()
                .map(answer -> answer.describe(journal.words).replaceFirst(":.*", ""))
                .toList();
    }

    @Test
    void showsPromptBeforeTheAnswerArrives() throws Exception {
        answer("");

        assertTrue(screen.toString().endsWith("became slow\n" + PROMPT), screen.toString());
    }

    @Test
    void reportsKnownResultsBeforeTheChecks() throws Exception {
        answer("2\n1\n12:00:00\nno\n1\n");
        mystery.printResultSoFar();

        assertTrue(
                screen.toString().contains("So far, you have answered 2 of 3 questions correctly."), screen.toString());
    }

    @Test
    void keepsAnswersThatWereGivenBeforeCtrlC() {
        screen.interruptedPrompt = 5;

        assertThrows(InterruptedException.class, () -> answer("2\n1\n12:00:00\nno\n"));
        mystery.keepAnswers(verdict);

        assertEquals(List.of("Correct", "Incorrect", "Correct", "Not graded", "Skipped"), storedOutcomes());
        assertEquals("No", verdict.answers.get(3).answer());
    }

    @Test
    void storesNothingIfNoQuestionWasAnswered() {
        mystery.keepAnswers(verdict);

        assertEquals(List.of(), verdict.answers);
    }

    @Test
    void gradesLossOnlyIfBothTopicsWereChecked() throws Exception {
        answer(RIGHT_ANSWERS);
        verdict.delivery = new LabDelivery(List.of(PlantedVerdicts.lost("critical_data", 0, 100)));

        mystery.gradeAnswers(verdict, "lab");
        assertEquals(List.of("Correct", "Correct", "Correct", "Not graded", "Not graded"), storedOutcomes());

        verdict.load = PlantedVerdicts.load("test_topic", 0, 100);
        mystery.gradeAnswers(verdict, "lab");
        assertEquals(List.of("Correct", "Correct", "Correct", "Correct", "Correct"), storedOutcomes());
    }

    @Test
    void showsSolutionIfTheRecoveryFailsAfterTheQuestions() throws Exception {
        answer("2\n1\n12:00:00\nno\n1\n");
        verdict.scenarioFailure = Optional.of(new ScenarioFailure(1, "Restore", "It timed out."));

        mystery.gradeAnswers(verdict, "lab");

        assertEquals(List.of("Correct", "Incorrect", "Correct", "Not graded", "Not graded"), storedOutcomes());
        assertTrue(screen.toString().contains("You answered '1', but the correct answer is '3'."), screen.toString());
        assertEquals("2 of 3 answers are right.", journal.steps.get(1).meaning);
    }

    @Test
    void gradesNothingIfAStepFailsBeforeTheQuestions() {
        mystery.gradeAnswers(verdict, "lab");

        assertEquals(List.of(), verdict.answers);
        assertEquals(1, journal.steps.size());
    }

    /** The grade command reports any difference between the stored and the regraded answers as a manipulation. */
    @Test
    void regradingConfirmsAnswersOfInterruptedRun() throws Exception {
        answer(RIGHT_ANSWERS);
        mystery.keepAnswers(verdict);

        Optional<List<GradedAnswer>> regraded =
                new MysteryAnswers(journal.words).regrade(verdict.answers, List.of(KILL), 0);

        assertFalse(verdict.answers.get(3).isGraded());
        assertEquals(Optional.of(verdict.answers), regraded);
    }
}
