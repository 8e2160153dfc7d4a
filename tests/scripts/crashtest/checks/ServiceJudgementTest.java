package scripts.crashtest.checks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.crashtest.history.Compare;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.InputTable;
import scripts.lib.core.events.Event;

/** Covers HTTP input, records that go to both a sink and a topic, joins and late output. */
class ServiceJudgementTest {
    private static PlantedHistory requests(Compare compare, String... destinations) {
        return new PlantedHistory(compare, destinations).overHttp();
    }

    private static void assertResult(String expected, Event verdict) {
        assertEquals(expected, verdict.text("verdict"), verdict.toString());
    }

    private static void assertCount(long expected, Event verdict, String group, String field) {
        assertEquals(expected, verdict.object(group).orElseThrow().whole(field), verdict.toString());
    }

    /** Checks the facts that only a sentence carries, but not the words between them. */
    private static void assertMentions(Event verdict, String field, String... facts) {
        for (String fact : facts) {
            assertTrue(String.valueOf(verdict.value(field)).contains(fact), fact + " is missing from " + verdict);
        }
    }

    @Test
    void onlyAnAcceptedRequestMustReachTheOutput() {
        Event verdict = requests(Compare.IDS, "out")
                .periods(1, "a")
                .feed(5)
                .outcome('b', Entry.Outcome.FAILED)
                .outcome('c', Entry.Outcome.FAILED)
                .outcome('d', Entry.Outcome.INDETERMINATE)
                .outcome('e', Entry.Outcome.INDETERMINATE)
                .write("out", "c e f")
                .drain()
                .judge();

        assertResult("pass", verdict);
        assertCount(2, verdict, "requests", "accepted");
        assertCount(2, verdict, "requests", "rejected");
        assertCount(1, verdict, "requests", "rejectedButStored");
        assertCount(2, verdict, "requests", "unanswered");
        assertCount(1, verdict, "requests", "unansweredButStored");
        assertMentions(verdict, "text", "2 accepted requests", "1 rejected request");
        assertMentions(verdict, "notes", "no response");
    }

    @Test
    void anAcceptedRequestWithoutOutputIsLost() {
        Event verdict = requests(Compare.IDS, "out")
                .periods(2, "a b", "c")
                .add(new Entry.Write(1, "out", 0, -1, Entry.WriteState.UNACKNOWLEDGED, List.of(3)))
                .judge();

        assertResult("fail", verdict);
        assertEquals(List.of("d"), verdict.list("firstLost"));
        assertCount(4, verdict, "requests", "accepted");
        assertMentions(verdict, "causes", "ID d", "request", "acknowledged");
    }

    @Test
    void anApplicationThatRejectsEverythingDoesNotPass() {
        Event verdict = requests(Compare.IDS, "out")
                .feed(1)
                .outcome('a', Entry.Outcome.FAILED)
                .add(new Entry.Rejection(0, 400, "amount is missing"))
                .drain()
                .judge();

        assertResult("incomplete", verdict);
        assertMentions(verdict, "text", "none of 1", "400", "amount is missing");
    }

    @Test
    void anApplicationThatNeverAcceptsAgainFails() {
        Event verdict = requests(Compare.IDS, "out")
                .periods(1, "a")
                .feed(1)
                .outcome('b', Entry.Outcome.FAILED)
                .add(new Entry.Stall(Entry.StallKind.REJECTS, 30_000, Entry.NO_INPUT, 0, true))
                .judge(Entry.Ending.ABORTED);

        assertResult("fail", verdict);
        assertTrue(verdict.has("stall"), verdict.toString());
        assertMentions(verdict, "text", "no request", "30 s");
    }

    private static PlantedHistory mirrored(PlantedHistory history) {
        return history.feed(1)
                .write("out", "a")
                .sink("a")
                .add(new Entry.Mirrored())
                .drain();
    }

    @ParameterizedTest
    @CsvSource({
        "INDETERMINATE, fail, 0, 1, 1 request that got no response",
        "ACKNOWLEDGED, fail, 1, 0, 1 of 3 accepted requests",
        "FAILED, pass, 0, 0, 2 accepted requests"
    })
    void aDualWriteMustNotStopHalfway(Entry.Outcome outcome, String result, long lost, long partial, String requests) {
        Event verdict = mirrored(requests(Compare.IDS, "sink", "out"))
                .feed(2)
                .outcome('b', outcome)
                .write("out", "c")
                .sink("a", "b", "c")
                .drain()
                .judge();

        assertResult(result, verdict);
        assertEquals(lost, verdict.whole("lost"));
        assertEquals(partial, verdict.whole("partial", 0));
        assertMentions(verdict, "text", "sink and out", requests);
        assertEquals(0, verdict.whole("duplicated"));
    }

    @Test
    void aPublishedRecordWithoutItsRowIsNotBlamedOnKafka() {
        Event verdict = mirrored(new PlantedHistory(Compare.IDS, "sink", "out", "out-dlq"))
                .feed(2)
                .write("out", "b b")
                .write("out-dlq", "c")
                .drain()
                .add(new Entry.Reread(Map.of("out-0", 99L, "out-dlq-0", 99L)))
                .judge();

        assertEquals(List.of("b"), verdict.list("firstLost"));
        assertMentions(verdict, "causes", "ID b", "not in the sink");
        assertFalse(verdict.toString().contains("Kafka lost"), verdict.toString());
    }

    @Test
    void withoutIdsARequestWithoutAResponseCannotBeCompared() {
        Event verdict = requests(Compare.RECORDS, "out")
                .feed(2)
                .outcome('b', Entry.Outcome.INDETERMINATE)
                .write("out", "k1 k2")
                .drain()
                .judge();

        assertResult("incomplete", verdict);
        assertMentions(verdict, "text", "no IDs");
    }

    @Test
    void theOutputOfARejectedRequestIsNotCompared() {
        PlantedHistory reference = requests(Compare.RECORDS, "out")
                .feed(2)
                .outcome('b', Entry.Outcome.FAILED)
                .write("out", "a")
                .drain();
        Event verdict = requests(Compare.RECORDS, "out")
                .periods(1, "a")
                .feed(1)
                .outcome('b', Entry.Outcome.FAILED)
                .write("out", "b")
                .drain()
                .against(reference)
                .judge();

        assertResult("pass", verdict);
    }

    @Test
    void aRecordThatMayOnlyBeLateComesWithAHint() {
        Event silent = new PlantedHistory(Compare.IDS, "out")
                .add(new Entry.Feed(List.of("in"), 2_500))
                .periods(2, "a b", "c")
                .judge();
        Event withoutFault =
                new PlantedHistory(Compare.IDS, "out").periods(2, "a").judge();
        Event rejected = new PlantedHistory(Compare.IDS, "out")
                .periods(2, "a b", "c")
                .add(new Entry.Write(1, "out", 0, -1, Entry.WriteState.REJECTED, List.of(3)))
                .judge();

        assertMentions(silent, "notes", "2.5 s");
        assertMentions(withoutFault, "notes", "--output-delay");
        assertFalse(rejected.toString().contains("--output-delay"), rejected.toString());
    }

    @Test
    void aJoinedRecordIsCommittedOnlyInAllTopicsThatHaveCommits() {
        InputTable inputs = new InputTable();
        inputs.put(new Entry.Input(0, "a", "in", 0, 4, 0, Entry.Outcome.ACKNOWLEDGED));
        inputs.put(new Entry.Joined(0, "prices", 1, 7));

        assertFalse(inputs.isCommitted(0, Map.of("in-0", 5L, "prices-1", 7L)));
        assertFalse(inputs.isCommitted(0, Map.of("in-0", 4L, "prices-1", 8L)));
        assertTrue(inputs.isCommitted(0, Map.of("in-0", 5L, "prices-1", 8L)));
        assertTrue(inputs.isCommitted(0, Map.of("in-0", 5L)));
    }
}
