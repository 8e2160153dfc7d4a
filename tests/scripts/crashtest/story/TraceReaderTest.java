package scripts.crashtest.story;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static scripts.crashtest.story.PlantedTrace.cell;
import static scripts.crashtest.story.PlantedTrace.traffic;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.Evidence;

/** Checks which entries of a history belong to a record's trace. */
class TraceReaderTest {
    private static final String DELIVERED = "Kafka delivered the record.";
    private static final String REDELIVERED = "Kafka delivered the record again.";
    private static final String KILLED = "The application was killed. After the restart:";
    private static final String NOTHING_MORE = "Nothing more happened to the record.";
    private static final String COMMITTED = "Kafka: commit -> done";

    @Test
    void entriesAboutOtherRecordsAreLeftOut() {
        traffic("earlier-record DONE, later-record DONE, fetch-from 10")
                .add(new Evidence.Delivery(1, "in", 2, 0, 9))
                .add(new Evidence.Delivery(1, "in", 2, 11, 20))
                .add(new Evidence.Delivery(1, "in", 1, 0, 20))
                .add(new Evidence.Delivery(1, "other", 2, 0, 20))
                .add(new Entry.FirstFetch(1, "in", 1, 20))
                .add(new Entry.Commit(1, "app", Map.of("in-2", 10L, "in-1", 20L), Instant.EPOCH))
                .add(new Entry.Output(false, "out", 0, 0, 2, "key", Optional.empty()))
                .add(new Entry.SinkChange(1, 2, Optional.empty(), "row"))
                .add(new Evidence.GaveUp(2, 1, 100))
                .add(baselineWrite("out"))
                .assertStory();
    }

    @Test
    void aRereadRecordOrAChangedRowDoesNotArriveAgain() {
        traffic("arrive")
                .add(new Entry.Output(true, "out", 0, 0, 1, "key", Optional.of("value")))
                .assertStory("The record appeared in out.");
        traffic("sink 1, sink -1, sink 1").assertStory("The record appeared in the sink.");
    }

    @Test
    void silenceIsBlamedOnTheLastRecordOfTheInstance() {
        assertTrue(neededRestart("unresponsive"));
        assertTrue(neededRestart("earlier-record DONE, later-record HIT@2, unresponsive"));
        assertFalse(neededRestart("later-record DONE, unresponsive"));
        assertFalse(neededRestart("unresponsive@2"));
        assertFalse(neededRestart("crash, unresponsive"));
    }

    @Test
    void silenceInTheNextPeriodIsNotBlamedOnTheRecord() {
        assertFalse(neededRestart("next-period, unresponsive"));
    }

    @Test
    void anExitCountsBetweenTheHitAndTheNextFault() {
        assertTrue(neededRestart("exited, started, crash"));
        assertTrue(neededRestart("earlier-record HIT, later-record DONE, exited"));
        assertFalse(neededRestart("later-record HIT, exited"));
        assertFalse(cell("POST", "exited, started, hit POST FAILED").trace().neededRestart());
    }

    @Test
    void anEncryptedCallAfterARestartCountsOnlyOnceTheRecordIsDelivered() {
        String call = "1 db: unnamed call -> done";
        cell("ENCRYPTED", "deliver, hit ENCRYPTED DONE, crash, ENCRYPTED")
                .assertStory(DELIVERED, call, KILLED, NOTHING_MORE);
        cell("ENCRYPTED", "deliver, hit ENCRYPTED DONE, crash, deliver, ENCRYPTED")
                .assertStory(DELIVERED, call, KILLED, REDELIVERED, call);
    }

    @Test
    void aHitOrANamedCallCountsDirectlyAfterARestart() {
        cell("ENCRYPTED", "deliver, crash, hit ENCRYPTED FAILED")
                .assertStory(DELIVERED, KILLED, "1 db: unnamed call -> failed");
        cell("INSERT", "hit INSERT FAILED, crash, INSERT")
                .assertStory("1 db: INSERT -> failed", KILLED, "1 db: INSERT -> done");
    }

    @Test
    void onlyARestartOfAProcessThatHadTheRecordIsShown() {
        traffic("crash, deliver, crash@2").assertStory(DELIVERED);
        traffic("deliver, started").assertStory(DELIVERED);
        traffic("deliver, crash, crash").assertStory(DELIVERED, KILLED, NOTHING_MORE);
    }

    @Test
    void aLaterRestartIsShownOnlyIfItMattersToTheRecord() {
        traffic("deliver, next-period, crash").assertStory(DELIVERED);
        traffic("deliver, next-period, crash, deliver").assertStory(DELIVERED, KILLED, REDELIVERED);
        cell("INSERT", "hit INSERT FAILED, later-record HIT@2, unresponsive, started")
                .assertStory(
                        "1 db: INSERT -> failed", "The application stopped working. After the restart:", NOTHING_MORE);
    }

    @Test
    void eachDeliveryShowsOneCommit() {
        traffic("deliver, commit, commit, fetch-from 11, deliver, commit")
                .assertStory(DELIVERED, COMMITTED, REDELIVERED, COMMITTED);
        cell("OFFSETS", "deliver, commit, hit OFFSETS REJECTED").assertStory(DELIVERED, "1 Kafka: commit -> rejected");
        cell("OFFSETS", "hit OFFSETS RESPONSE_LOST, OFFSETS")
                .assertStory("1 Kafka: commit -> done, but the response was lost", "1 " + COMMITTED);
    }

    @Test
    void theOffsetAtACrashDecidesWhetherACommitTookEffect() {
        traffic("deliver, commit, offset-at-crash 10").assertStory(DELIVERED);
        traffic("deliver, commit, offset-at-crash 11").assertStory(DELIVERED, COMMITTED);
        traffic("deliver, offset-at-crash 11, fetch-from 11").assertStory(DELIVERED);
    }

    @Test
    void aCrashDiscardsACallThatIsStillHeld() {
        cell("INSERT", "UPDATE, hit INSERT DELAYED, offset-at-crash 10")
                .assertStory("db: UPDATE -> done", "1 db: INSERT -> held, and never delivered");
        cell("INSERT", "hit INSERT DELAYED, fault-end, offset-at-crash 10")
                .assertStory("1 db: INSERT -> held, and then done");
    }

    @Test
    void signalsAndThreadDumpsOfOtherCellsAreLeftOut() {
        RecordTrace trace = cell(
                        "POST",
                        "sigterm, thread-waits, hit POST DELAYED, fault-end, thread-waits, later-record HIT, sigterm")
                .trace();
        assertFalse(trace.has(TraceEvent.Sigterm.class));
        assertFalse(trace.has(TraceEvent.ThreadDump.class));
    }

    @Test
    void aWriteThatTheTableRecordsIsNotShownTwice() {
        cell("AUDIT", "hit AUDIT DONE, write audit ACKNOWLEDGED, write out ACKNOWLEDGED, write retry REJECTED")
                .then("next-period, write out ACKNOWLEDGED")
                .assertStory(
                        "1 Kafka: write to audit -> done",
                        "Kafka: write to retry -> rejected",
                        "Kafka: write to out -> done");
    }

    @Test
    void anAuditTopicSaysNothingAboutTheRecord() {
        PlantedTrace planted = traffic("reads retry");
        for (String topic : List.of("audit", "retry", "out")) {
            planted.inBaseline(baselineWrite(topic)).then("write " + topic + " ACKNOWLEDGED");
        }
        assertEquals(Set.of("retry", "out"), planted.trace().writes().keySet());
    }

    @Test
    void callsWithTheSameNameAreNumberedByTheirPosition() {
        String calls = "INSERT POST INSERT OFFSETS";
        assertEquals(List.of(1, 2, 4, 3, 1), numbers(calls, "INSERT, hit POST DONE, commit, INSERT, INSERT"));
        assertEquals(List.of(1, 2, 1), numbers(calls, "INSERT, hit POST DONE, deliver, INSERT"));
        assertEquals(List.of(1, 2, 1), numbers(calls, "INSERT, hit POST DONE, crash, INSERT"));
        assertEquals(List.of(1, 2, 3, 3), numbers(calls, "INSERT, POST, hit INSERT FAILED, INSERT"));
        assertEquals(
                List.of(1, 2, 3, 2), numbers("BEGIN INSERT INSERT COMMIT", "BEGIN, INSERT, hit INSERT FAILED, INSERT"));
    }

    private static List<Integer> numbers(String calls, String steps) {
        return cell(calls, steps)
                .trace()
                .all(TraceEvent.Attempt.class)
                .map(attempt -> attempt.usual().orElseThrow().number())
                .toList();
    }

    private static boolean neededRestart(String stepsAfterHit) {
        return cell("POST", "deliver, hit POST FAILED, " + stepsAfterHit)
                .trace()
                .neededRestart();
    }

    private static Entry baselineWrite(String topic) {
        return new Entry.Write(1, topic, 0, -1, Entry.WriteState.ACKNOWLEDGED, List.of(0));
    }
}
