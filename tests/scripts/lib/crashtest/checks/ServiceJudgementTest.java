package scripts.lib.crashtest.checks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.core.events.Event;
import scripts.lib.crashtest.history.Compare;
import scripts.lib.crashtest.history.Entry;
import scripts.lib.crashtest.history.InputTable;

/** Covers HTTP input, records that go to both a sink and a topic, joins and late output. */
class ServiceJudgementTest {
    private static PlantedHistory requests(Compare compare, String... destinations) {
        return new PlantedHistory(compare, destinations).overHttp();
    }

    private static void assertSays(Event verdict, String field, String text) {
        assertTrue(String.valueOf(verdict.value(field)).contains(text), verdict.toString());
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

        assertSays(verdict, "text", "PASS: All 2 accepted requests reached out");
        assertSays(verdict, "text", "1 rejected request reached the output anyway.");
        assertSays(verdict, "notes", "2 requests got no response, and 1 of those reached the output.");
    }

    @Test
    void anAcceptedRequestWithoutOutputIsLost() {
        Event verdict = requests(Compare.IDS, "out")
                .periods(2, "a b", "c")
                .add(new Entry.Write(1, "out", 0, -1, Entry.WriteState.UNACKNOWLEDGED, List.of(3)))
                .judge();

        assertSays(verdict, "text", "FAIL: 1 of 4 accepted requests never reached out.");
        assertSays(
                verdict,
                "causes",
                "ID d was lost. The application accepted the request before Kafka had acknowledged its output");
    }

    @Test
    void anApplicationThatRejectsEverythingDoesNotPass() {
        Event verdict = requests(Compare.IDS, "out")
                .feed(1)
                .outcome('a', Entry.Outcome.FAILED)
                .add(new Entry.Rejection(0, 400, "amount is missing"))
                .drain()
                .judge();

        assertSays(verdict, "text", "INCOMPLETE: The application accepted none of 1 request");
        assertSays(verdict, "text", "status 400 and the body 'amount is missing'");
    }

    @Test
    void anApplicationThatNeverAcceptsAgainFails() {
        Event verdict = requests(Compare.IDS, "out")
                .periods(1, "a")
                .feed(1)
                .outcome('b', Entry.Outcome.FAILED)
                .add(new Entry.Stall(Entry.StallKind.REJECTS, 30_000, Entry.NO_INPUT, 0, true))
                .judge(Entry.Ending.ABORTED);

        assertSays(verdict, "text", "FAIL: The application accepted no request for 30 s.");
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
        "INDETERMINATE, FAIL: The sink and out disagree about 1 request that got no response.",
        "ACKNOWLEDGED, FAIL: 1 of 3 accepted requests didn't reach both the sink and out.",
        "FAILED, PASS: All 2 accepted requests reached both the sink and out"
    })
    void aDualWriteMustNotStopHalfway(Entry.Outcome outcome, String lastLine) {
        Event verdict = mirrored(requests(Compare.IDS, "sink", "out"))
                .feed(2)
                .outcome('b', outcome)
                .write("out", "c")
                .sink("a", "b", "c")
                .drain()
                .judge();

        assertSays(verdict, "text", lastLine);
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
        assertSays(verdict, "causes", "ID b is in out, but not in the sink.");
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

        assertSays(verdict, "text", "INCOMPLETE: The output has no IDs");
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

        assertSays(verdict, "text", "PASS");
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

        assertSays(silent, "notes", "by more than 2.5 s");
        assertSays(withoutFault, "notes", "increase --output-delay");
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
