package scripts.crashtest.checks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.crashtest.faults.eachcall.TestedPoint;
import scripts.crashtest.history.Compare;
import scripts.crashtest.history.Entry;
import scripts.lib.core.events.Event;
import support.CrashCells;

/** Covers applications with several outputs, and the test of the checks themselves. */
class OutputRolesTest {
    private static PlantedHistory ids(String... destinations) {
        return new PlantedHistory(Compare.IDS, destinations);
    }

    private static void assertSays(Event verdict, String field, String text) {
        assertTrue(String.valueOf(verdict.value(field)).contains(text), verdict.toString());
    }

    private static Event withAlerts(PlantedHistory history, String topic, String alert) {
        return history.feed(3)
                .write("out", "a b c")
                .write(topic, alert)
                .drain()
                .periods(1, "d")
                .judge();
    }

    @ParameterizedTest
    @CsvSource({
        "alerts, c, 'A lost record in out or alerts wouldn''t be noticed'",
        "payment-errors, c, 'A lost record in out or payment-errors wouldn''t be noticed'",
        "alerts, no-id, alerts has no IDs",
        "alerts, c=, 'A lost record in out or alerts wouldn''t be noticed'",
        "out, c=alert, 'A lost record in out wouldn''t be noticed'"
    })
    void aRunDoesNotPassIfALossCouldHideBehindAnotherRecord(String topic, String alert, String reason) {
        Event verdict = withAlerts(ids("out", "alerts", "payment-errors"), topic, alert);

        assertEquals("incomplete", verdict.text("verdict"));
        assertSays(verdict, "text", reason);
        assertSays(verdict, "text", "--compare records");
    }

    @Test
    void aUserWhoChoseIdsIsToldWhatWasNotTested() {
        Event verdict = withAlerts(new PlantedHistory(Compare.IDS, true, "out", "alerts"), "alerts", "c");

        assertSays(verdict, "text", "with no duplicates");
        assertSays(verdict, "untested", "A lost record in out or alerts");
    }

    @Test
    void aTopicThatIsFirstSharedAfterAFaultIsListedAsUntested() {
        Event verdict = ids("out", "alerts")
                .periods(1, "a")
                .feed(1)
                .write("out", "b")
                .write("alerts", "b")
                .drain()
                .judge();

        assertSays(verdict, "untested", "A lost record in alerts");
    }

    @Test
    void aRouterAndAnExactDuplicateHideNothing() {
        Event verdict = ids("out", "other")
                .feed(3)
                .write("out", "a b b")
                .write("other", "c")
                .drain()
                .periods(1, "d")
                .judge();

        assertSays(verdict, "text", "PASS");
    }

    @ParameterizedTest
    @CsvSource({
        "later, b c, c, PASS: All 3 input records reached out despite",
        "later, b, c, FAIL: 1 of 3 input records never reached out.",
        "orders-dlq, b, b c, INCOMPLETE: The application also reads orders-dlq",
        "orders-dlq, b, c, PASS: All 3 input records reached out or orders-dlq"
    })
    void aTopicThatTheApplicationReadsIsAStep(String topic, String output, String retried, String lastLine) {
        Event verdict = ids("out", topic)
                .add(new Entry.Reads(topic))
                .periods(1, "a")
                .feed(2)
                .write(topic, retried)
                .write("out", output)
                .drain()
                .judge();

        assertSays(verdict, "text", lastLine);
        assertEquals(0, verdict.whole("duplicated"));
        assertFalse(verdict.toString().contains("add --output"), verdict.toString());
    }

    @Test
    void aDeadLetterTopicIsAStepIfItsRecordsMoveOnWithoutARedelivery() {
        PlantedHistory retrying = ids("out", "dlq")
                .add(new Entry.Reads("dlq"))
                .feed(2)
                .write("dlq", "b")
                .write("out", "a b")
                .drain();
        PlantedHistory watching = ids("out", "dlq")
                .add(new Entry.Reads("dlq"))
                .feed(2)
                .write("dlq", "b")
                .write("out", "a")
                .drain();

        assertSays(retrying.feed(1).write("dlq", "c").drain().judge(), "text", "FAIL: 1 of 3");
        assertSays(watching.feed(1).write("dlq", "c").drain().judge(), "text", "PASS");
    }

    @ParameterizedTest
    @ValueSource(strings = {"declined", "dlq"})
    void aRecordThatIsRoutedTwiceDoesNotPassExactlyOnce(String topic) {
        Event verdict = ids("out", "declined", "dlq")
                .exactlyOnce()
                .feed(2)
                .write("out", "a")
                .write("declined", "b")
                .drain()
                .feed(1)
                .write("out", "c")
                .write(topic, "c")
                .drain()
                .judge();

        assertSays(verdict, "text", "INCOMPLETE: ID c is both in out and in another output");
    }

    @Test
    void aRecordThatAnEvictionRepeatedMayHaveANewTimestamp() {
        PlantedHistory history = ids("out")
                .feed(3)
                .add(new Entry.Eviction(1, 300))
                .write("out", "a=1 b=1 b=2 c")
                .drain();

        assertSays(history.periods(1, "d").judge(), "text", "PASS");
    }

    @Test
    void aStageOfAPipelineDoesNotHideALaterLoss() {
        Event verdict = ids("stage", "out")
                .add(new Entry.Reads("stage"))
                .feed(1)
                .write("stage", "a")
                .write("out", "a")
                .drain()
                .feed(1)
                .write("stage", "b")
                .drain()
                .judge();

        assertEquals(List.of("b"), verdict.list("firstLost"));
    }

    @Test
    void anApplicationMayReadItsOwnResults() {
        Event alone = ids("out", "dlq")
                .add(new Entry.Reads("out"))
                .periods(1, "a", "b")
                .judge();
        Event mirrored = ids("sink", "out")
                .add(new Entry.Reads("out"))
                .feed(1)
                .write("out", "a")
                .sink("a")
                .add(new Entry.Mirrored())
                .drain()
                .feed(1)
                .sink("a", "b")
                .drain()
                .judge();

        assertSays(alone, "untested", "further work on the records in out");
        assertSays(mirrored, "text", "FAIL: 1 of 2 input records didn't reach both the sink and out.");
    }

    @ParameterizedTest
    @ValueSource(strings = {"cache-invalidations", "failed-logins", "errors"})
    void aTopicThatGetsEveryRecordIsNotForDeadLetters(String topic) {
        Event verdict = ids("sink", topic)
                .feed(1)
                .write(topic, "a")
                .sink("a")
                .add(new Entry.Mirrored())
                .drain()
                .feed(1)
                .write(topic, "b")
                .drain()
                .judge();

        assertSays(verdict, "causes", "ID b is in " + topic + ", but not in the sink.");
    }

    @Test
    void aDuplicateInOneTopicDoesNotMakeUpForALossInAnotherAtACrashPoint() {
        Function<String, PlantedHistory> run = topic -> new PlantedHistory(Compare.RECORDS, "out", "alerts")
                .periods(1, "a")
                .feed(1)
                .add(new TestedPoint("Kafka", "commit", 1, true))
                .write("out", "b")
                .write(topic, "b")
                .drain();

        Event verdict = run.apply("out").against(run.apply("alerts")).judge();

        assertEquals("lost", CrashCells.of(verdict).get(0).text("result"));
    }

    @Test
    void writesThatOnlyAFaultCausesAreListedAsUntested() {
        Entry write = new Entry.Write(1, "later", 0, -1, Entry.WriteState.ACKNOWLEDGED, List.of(1));
        Event verdict = ids("out")
                .periods(1, "a")
                .feed(1)
                .add(write)
                .write("out", "b")
                .drain()
                .judge();

        assertSays(verdict, "untested", "Faults on the writes to later");
    }
}
