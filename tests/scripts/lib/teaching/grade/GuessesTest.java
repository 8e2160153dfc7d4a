package scripts.lib.teaching.grade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.Guess;
import scripts.lib.core.cli.Cli;
import support.PlantedRun;
import support.TestCluster;
import toolkit.EventSchema;

/** Tests the grading of guesses. In the default run, the controller is killed at 10 s and writes stall for 5.6 s. */
class GuessesTest {
    @TempDir
    Path directory;

    private String gradeGuess(double atSeconds, String question, String guess) throws Exception {
        PlantedRun run = PlantedRun.controllerKilled();
        run.event(atSeconds, "guess", "guess", "question", question, "guess", guess);
        Path events = run.validate().inOrder().write(directory);
        return TestCluster.run(Guess::run, "" + events).exits(Cli.OK).out();
    }

    @ParameterizedTest
    @CsvSource({
        "controller, 2, Correct",
        "controller, kafka02, Correct",
        "controller, 3, Incorrect",
        "wait, 5s, Correct",
        "wait, 4.5, Correct",
        "wait, 500ms, Incorrect",
        "lost, 0, Correct",
        "lost, 12, Incorrect",
        "phase, el, Incorrect",
        "phase, leaders, Incorrect",
        "phase, ack, Correct"
    })
    void gradesGuessAgainstRunEvents(String question, String guess, String outcome) throws Exception {
        String line = gradeGuess(5, question, guess);

        assertTrue(line.startsWith(outcome + ": "), line);
        assertEquals(outcome.equals("Incorrect"), line.contains("the correct answer is "), line);
    }

    @Test
    void marksLateGuessAsWrong() throws Exception {
        String line = gradeGuess(12, "controller", "2");

        assertTrue(line.startsWith("Incorrect") && line.contains("it was made too late"), line);
    }

    @Test
    void leavesGuessUngradedUntilSolutionIsKnown() throws Exception {
        Path events = new PlantedRun()
                .event(1, "guess", "guess", "question", "wait", "guess", "4s")
                .write(directory);

        String line = TestCluster.run(Guess::run, "" + events).exits(Cli.OK).out();
        assertTrue(line.startsWith("Not known yet: "), line);

        Map<String, Object> event = TestCluster.run(Guess::run, "" + events, "--json")
                .exits(Cli.OK)
                .events()
                .get(0);
        EventSchema.validate(event);
        assertFalse(event.containsKey("right") || event.containsKey("solution"), "" + event);
    }

    /** Watchers report only changes, so no new event names a controller that survives the fault. */
    @ParameterizedTest
    @CsvSource({"3, 32, Correct", "1, 32, Incorrect", "3, 12, Incorrect", "1, 12, Correct"})
    void acceptsSurvivingControllerAsSolution(String guess, double electionSeconds, String outcome) throws Exception {
        PlantedRun run = new PlantedRun().controller(1, 3, 3);
        run.event(5, "guess", "guess", "question", "controller", "guess", guess);
        run.fault(10, 2, "kill").restored(20, 2).fault(30, 3, "kill").controller(electionSeconds, 1, 4);
        Path events = run.validate().inOrder().write(directory);

        String line = TestCluster.run(Guess::run, "" + events).exits(Cli.OK).out();

        assertTrue(line.startsWith(outcome + ": "), line);
    }

    @Test
    void doesNotGradeTheControllerIfTheWatcherStartedAfterTheSecondFault() throws Exception {
        PlantedRun run = new PlantedRun();
        run.event(5, "guess", "guess", "question", "controller", "guess", "3");
        run.fault(10, 2, "kill").restored(20, 2).fault(30, 3, "kill").controller(40, 1, 5);
        Path events = run.validate().inOrder().write(directory);

        String line = TestCluster.run(Guess::run, "" + events).exits(Cli.OK).out();

        assertTrue(line.startsWith("Not known yet: "), line);
    }

    @Test
    void appendsGuessesToEventFile() throws Exception {
        Path events = PlantedRun.controllerKilled().write(directory);

        TestCluster.run(Guess::run, "wait=4s", "lost=0", "--events", "" + events)
                .exits(Cli.OK);

        TestCluster.Run graded =
                TestCluster.run(Guess::run, "" + directory, "--json").exits(Cli.OK);
        assertEquals(2, graded.events().size());
    }

    @ParameterizedTest
    @ValueSource(strings = {"wait=long", "weight=4", "controller=x", "phase=", "lost=-1"})
    void rejectsInvalidGuessWithOneLineError(String argument) {
        TestCluster.Run run = TestCluster.run(Guess::run, argument, "--events", "" + directory.resolve("e.jsonl"))
                .exits(Cli.USAGE);

        assertEquals(1, run.err().lines().count(), run.err());
        assertTrue(List.of("known question", "valid guess").stream().anyMatch(run.err()::contains), run.err());
    }
}
