package scripts.crashtest.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.crashtest.app.RunState;
import scripts.crashtest.app.WaitReporter;
import scripts.crashtest.calls.Hook;
import scripts.crashtest.run.Design.Bug;
import scripts.lib.core.events.Event;
import support.CrashCells;

/** Checks the stories of lost records, and the progress that a run shows on its way. */
class SimulatedStoriesTest {
    private static final String TABLE = "inject every fault at each call";
    private static final String ROWS =
            "crash app with writes held;crash app while busy;drop db responses;await caught-up";

    private final Design design = new Design();

    SimulatedStoriesTest() {
        design.hasDatabase = true;
    }

    private static List<String> steps(Event story) {
        return story.objects("steps").stream()
                .map(step -> step.has("call")
                        ? step.whole("call") + " " + step.text("text") + ", " + step.text("result")
                        : step.text("text"))
                .toList();
    }

    @Test
    void oneBugIsOneFindingWithTheStoryOfItsFirstCell() throws Exception {
        design.bug = Bug.MARKS_FIRST;

        Event verdict = Simulation.of(design, TABLE + ";" + ROWS).verdict();

        assertEquals(1, verdict.list("causes").size(), verdict.toString());
        Event story = verdict.objects("stories").get(0);
        assertEquals(
                List.of(
                        "Kafka delivered the record.",
                        "1 db: INSERT, done",
                        "2 Kafka: write to out, crashed here",
                        "The application was killed. After the restart:",
                        "Kafka delivered the record again.",
                        "3 Kafka: commit, done"),
                steps(story));
        assertTrue(story.text("conclusion").endsWith("Mark the record as done only after call 2."));
        assertTrue(story.list("sameStory").contains("a stop during a lasting failure of call 2"), story.toString());
        assertTrue(story.list("sameStory").toString().contains("the row"), story.toString());
        assertFalse(verdict.toString().contains("--output-delay"), verdict.toString());
    }

    @Test
    void twoCallsWhoseErrorsAreIgnoredAreTwoFindings() throws Exception {
        design.bug = Bug.IGNORES_ERRORS;

        List<Event> stories = Simulation.of(design, TABLE).verdict().objects("stories");

        assertEquals(2, stories.size(), stories.toString());
        assertTrue(stories.get(0).text("conclusion").contains("call 1 never succeeded. Retry the call"));
        assertTrue(stories.get(1).text("conclusion").contains("call 2 never succeeded. Retry the call"));
    }

    /** The last row gets no advice, because call 1 may have stored the record for another thread. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        COMMITS_FIRST | inject crash at call 2 | before call 2 was done. Wait for call 2 before you commit the offset.
        COMMITS_AT_STOP | inject stop at db: INSERT | even during a shutdown.
        DOES_NOT_WAIT | inject crash at call 2 | committed the record before call 2 was done.
        """)
    void theAdviceFitsTheMechanism(Bug bug, String step, String advice) throws Exception {
        design.bug = bug;

        List<Event> stories = Simulation.of(design, step).verdict().objects("stories");

        assertEquals(1, stories.size(), stories.toString());
        stories.forEach(story -> assertTrue(story.text("conclusion").endsWith(advice), story.toString()));
    }

    @Test
    void aLossOutsideTheTableHasAStoryFromTheTrafficToKafka() throws Exception {
        design.hasDatabase = false;
        design.bug = Bug.DOES_NOT_WAIT;

        Event story = Simulation.of(design, "crash app with writes held")
                .verdict()
                .objects("stories")
                .get(0);

        assertEquals(
                List.of(
                        "Kafka delivered the record.",
                        "Kafka: write to out",
                        "Kafka: commit",
                        "The application was killed. After the restart:",
                        "Nothing more happened to the record."),
                steps(story));
        assertTrue(story.text("conclusion").endsWith("Wait for the writes before you commit the offset."));
    }

    @Test
    void eachRowIsShownBeforeTheNextFaultBegins() throws Exception {
        design.bug = Bug.MARKS_FIRST;

        Simulation run = Simulation.of(design, "crash app at each call;pause app");

        assertLinesMatch(
                List.of(
                        "No fault ...",
                        "  lost 0, duplicated 0",
                        "\\[1/2] .* \\.\\.\\.",
                        "  CRASH at call 1 (db: INSERT), then at most 2 more",
                        "  CRASH at call 2 (Kafka: write to out), then at most 1 more",
                        "    ID \\d+ was lost by a crash before call 2 \\(Kafka: write to out\\)\\.",
                        "  CRASH at call 3 (Kafka: commit), then at most 0 more",
                        "  lost 1, duplicated 0, recovery [\\d.]+ s",
                        "\\[2/2] .* \\.\\.\\.",
                        "  lost 0, duplicated 0, recovery [\\d.]+ s"),
                run.messages);
    }

    @ParameterizedTest
    @CsvSource({"MARKS_FIRST, fail, 1, 2", "NONE, pass, 0, 5"})
    void failFastEndsTheRunAtItsFirstFailure(Bug bug, String result, int lost, int rows) throws Exception {
        design.bug = bug;
        design.failsFast = true;

        Event verdict = Simulation.of(design, TABLE + ";" + ROWS).verdict();

        assertEquals(result, verdict.text("verdict"), verdict.toString());
        assertEquals(lost, verdict.whole("lost"));
        assertEquals(rows, verdict.objects("faults").size());
        assertEquals(lost == 0 ? 3 : 1, CrashCells.of(verdict).size(), "the likeliest cell comes first");
    }

    @Test
    void aLongWaitIsNamedAndAShortOneIsNot() throws Exception {
        RunState state = new SimulatedApp(design, design.toPlan()).state();
        List<String> messages = new ArrayList<>();
        WaitReporter reporter = new WaitReporter(state, messages::add);

        for (int seconds : List.of(3, 20)) {
            try (Hook wait = state.awaited.begin(seconds + " seconds")) {
                for (int second = 0; second < seconds; second++) {
                    reporter.poll();
                    state.clock.sleep(Duration.ofSeconds(1));
                }
            }
        }

        assertEquals(List.of("  Waiting for 20 seconds (4 s) ...", "  Waiting for 20 seconds (19 s) ..."), messages);
    }

    @Test
    void aPassNamesTheDependencyThatNoFaultHasHit() throws Exception {
        assertTrue(Simulation.of(design, "crash app")
                .verdict()
                .list("untested")
                .toString()
                .contains("An outage of db"));
    }
}
