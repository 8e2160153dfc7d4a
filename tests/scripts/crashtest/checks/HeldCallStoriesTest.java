package scripts.crashtest.checks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.crashtest.faults.eachcall.CallFault;
import scripts.crashtest.faults.eachcall.PlannedTable;
import scripts.crashtest.faults.eachcall.TestedCell;
import scripts.crashtest.history.Compare;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.Evidence;
import scripts.lib.core.events.Event;

/** Plants a crash at the only call of the record b, and checks what the story claims about the loss. */
class HeldCallStoriesTest {
    private static final Entry GAVE_UP = new Evidence.GaveUp(1, 1, 303);

    private final PlantedHistory history = new PlantedHistory(Compare.IDS, "out").periods(1, "a");

    private static Entry commit(long offset) {
        return new Entry.Commit(1, "g", Map.of("in-0", offset), Instant.EPOCH);
    }

    private void hit(int input) {
        history.add(new Evidence.Focus(input))
                .add(new Evidence.Delivery(1, "in", 0, input, input))
                .add(new Evidence.RecordCall(input, 1, "api: POST", Evidence.CallResult.HIT, Optional.empty()));
    }

    private void crashAfter(int records, Entry... duringHold) {
        history.feed(records)
                .add(new PlannedTable(List.of("api: POST"), List.of(1), List.of("crash", "error"), false))
                .add(new Evidence.UsualCall(1, "api: POST", false, false, Optional.empty(), List.of()));
        hit(1);
        Stream.of(duringHold).forEach(history::add);
        history.add(new Entry.Instance(1, "crashed", Optional.empty(), Instant.EPOCH))
                .add(new Entry.Instance(1, "started", Optional.empty(), Instant.EPOCH))
                .add(new TestedCell(1, CallFault.CRASH, Optional.of(1), Optional.empty()));
    }

    private Event firstStory() {
        return history.drain().judge().objects("stories").get(0);
    }

    @Test
    void aCommitAfterTheTimeoutIsBlamedOnTheTimeout() {
        crashAfter(1, GAVE_UP, commit(2), new Evidence.CallSite(1, Optional.empty()));

        Event story = firstStory();

        assertEquals("ID b was lost by a timeout at call 1 (api: POST).", story.text("headline"));
        assertEquals(
                "The application gave up on call 1 after 300 ms, and committed the record anyway. Commit the offset"
                        + " only after call 1 has succeeded, and treat a timeout as a failure.",
                story.text("conclusion"));
        assertFalse(story.toString().contains("no thread"), story.toString());
    }

    @Test
    void aCommitDuringARetryIsNotAnIgnoredTimeout() {
        crashAfter(
                1,
                GAVE_UP,
                new Evidence.RecordCall(1, 1, "api: POST", Evidence.CallResult.HELD, Optional.empty()),
                commit(2));

        Event story = firstStory();

        assertEquals("ID b was lost by a crash before call 1 (api: POST).", story.text("headline"));
        assertTrue(story.text("conclusion").contains("before call 1 was done"), story.toString());
    }

    @Test
    void aCommitBeforeTheTimeoutIsStillAnEarlyCommit() {
        crashAfter(1, commit(2), GAVE_UP);

        Event story = firstStory();

        assertEquals("ID b was lost by a crash before call 1 (api: POST).", story.text("headline"));
        assertTrue(story.text("conclusion").contains("before call 1 was done"), story.toString());
    }

    @ParameterizedTest
    @CsvSource({"App.java:7, Wait for call 1", ", Either it didn't wait for the call"})
    void onlyAWaitingThreadRulesOutATimeoutThatLeftTheConnectionOpen(String line, String advice) {
        crashAfter(1, commit(2), new Evidence.CallSite(1, Optional.ofNullable(line)));

        String conclusion = firstStory().text("conclusion");

        assertTrue(
                conclusion.startsWith("The application committed the record before call 1 was done. " + advice),
                conclusion);
    }

    @Test
    void aThreadDumpAppearsOnlyInItsOwnCell() {
        crashAfter(2, commit(2), new Evidence.CallSite(1, Optional.empty()));
        hit(2);
        history.add(commit(3)).add(new TestedCell(1, CallFault.ERROR, Optional.of(2), Optional.empty()));

        List<Event> stories = history.drain().judge().objects("stories");

        assertEquals(
                List.of(true, false),
                stories.stream()
                        .map(story -> story.toString().contains("no thread was waiting"))
                        .toList());
    }

    @Test
    void noMarkerIsBlamedIfTheApplicationWritesNone() {
        crashAfter(1);
        history.add(new Evidence.Delivery(1, "in", 0, 1, 1)).add(commit(2));

        assertEquals(
                "On its next attempt, the application left out call 1.",
                firstStory().text("conclusion"));
    }

    /** An early commit loses nothing unless something interrupts the process. */
    @ParameterizedTest
    @CsvSource({"true, 1", "false, 2"})
    void anotherRowSharesTheStoryOnlyIfItsTraceAgrees(boolean isRestarted, int findings) {
        crashAfter(1, commit(2));
        history.drain().feed(1, "down-dependency", Entry.FaultTarget.DEPENDENCY);
        history.add(new Evidence.Delivery(1, "in", 0, 2, 2)).add(commit(3));
        if (isRestarted) {
            history.add(new Entry.Instance(1, "exited", Optional.empty(), Instant.EPOCH));
        }

        assertEquals(findings, history.drain().judge().objects("stories").size());
    }
}
