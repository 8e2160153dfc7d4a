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
import support.PlantedRun;
import support.TestCluster;
import toolkit.EventSchema;

/** Tests that guesses are judged by the run that they were made in: its controller dies at 10 s, for 5.6 s. */
class GuessesTest {
    @TempDir
    Path folder;

    private String judged(double at, String question, String guess) throws Exception {
        PlantedRun run = PlantedRun.controllerKilled();
        run.event(at, "guess", "guess", "question", question, "guess", guess);
        Path events = run.validate().inOrder().write(folder);
        return TestCluster.run(Guess::run, "" + events).exits(0).out();
    }

    @ParameterizedTest
    @CsvSource({
        "controller, 2, Right",
        "controller, kafka02, Right",
        "controller, 3, Wrong",
        "wait, 5s, Right",
        "wait, 4.5, Right",
        "wait, 500ms, Wrong",
        "lost, 0, Right",
        "lost, 12, Wrong",
        "phase, el, Wrong",
        "phase, leaders, Wrong",
        "phase, ack, Right"
    })
    void byWhatHappened(String question, String guess, String outcome) throws Exception {
        String line = judged(5, question, guess);
        assertTrue(line.startsWith(outcome + ": "), line);
        assertEquals(outcome.equals("Wrong"), line.contains("It is: "), line);
    }

    @Test
    void whoGuessesAfterwardsIsNotRight() throws Exception {
        String line = judged(12, "controller", "2");
        assertTrue(line.startsWith("Wrong") && line.contains("noted when that could be seen"), line);
    }

    @Test
    void whatTheRunHasNotShownIsNotKnownYet() throws Exception {
        Path events = new PlantedRun()
                .event(1, "guess", "guess", "question", "wait", "guess", "4s")
                .write(folder);
        String line = TestCluster.run(Guess::run, "" + events).exits(0).out();
        assertTrue(line.startsWith("Not known yet: "), line);
        Map<String, Object> event = TestCluster.run(Guess::run, "" + events, "--json")
                .exits(0)
                .events()
                .get(0);
        EventSchema.validate(event);
        assertFalse(event.containsKey("right") || event.containsKey("solution"), "" + event);
    }

    /** Watchers say who the controller is when that changes. */
    @ParameterizedTest
    @CsvSource({"3, 32, Right", "1, 32, Wrong", "3, 12, Wrong", "1, 12, Right"})
    void aControllerThatLivesOnIsTheAnswer(String guess, double elected, String outcome) throws Exception {
        PlantedRun run = new PlantedRun().controller(1, 3, 3);
        run.event(5, "guess", "guess", "question", "controller", "guess", guess);
        run.fault(10, 2, "kill").restored(20, 2).fault(30, 3, "kill").controller(elected, 1, 4);
        Path events = run.validate().inOrder().write(folder);
        String line = TestCluster.run(Guess::run, "" + events).exits(0).out();
        assertTrue(line.startsWith(outcome + ": "), line);
    }

    @Test
    void aGuessIsNotedInTheRun() throws Exception {
        Path events = PlantedRun.controllerKilled().write(folder);
        TestCluster.run(Guess::run, "wait=4s", "lost=0", "--events", "" + events)
                .exits(0);
        assertEquals(
                2,
                TestCluster.run(Guess::run, "" + folder, "--json")
                        .exits(0)
                        .events()
                        .size());
    }

    @ParameterizedTest
    @ValueSource(strings = {"wait=long", "weight=4", "controller=x", "phase=", "lost=-1"})
    void whatIsNoGuessIsOneSentence(String typed) {
        TestCluster.Run run = TestCluster.run(Guess::run, typed, "--events", "" + folder.resolve("e.jsonl"))
                .exits(2);
        assertEquals(1, run.err().lines().count(), run.err());
        assertTrue(List.of("question", "answer").stream().anyMatch(run.err()::contains), run.err());
    }
}
