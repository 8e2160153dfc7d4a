package scripts.crashtest.checks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.crashtest.faults.badrecords.FedBadRecord;
import scripts.crashtest.faults.dependencies.DependencyUse;
import scripts.crashtest.history.Compare;
import scripts.crashtest.history.Entry;
import scripts.lib.core.events.Event;

/** Each explanation needs its own evidence in the history. */
class RowStoriesTest {
    /** The inputs a to d have the offsets 0 to 3, and the caller ends the second period. */
    private static PlantedHistory losingD() {
        return new PlantedHistory(Compare.IDS, "out")
                .add(new Entry.FirstFetch(1, "in", 0, 0))
                .periods(2, "a b")
                .feed(2)
                .write("out", "c");
    }

    private static Entry commit(long offset) {
        return new Entry.Commit(1, "g", Map.of("in-0", offset), Instant.EPOCH);
    }

    private static PlantedHistory crashAt(long committed, PlantedHistory history) {
        return history.add(commit(committed))
                .add(new Entry.Instance(1, "crashed", Optional.empty(), Instant.EPOCH))
                .add(new Entry.Crash(4, Map.of("in-0", committed)))
                .add(new Entry.Instance(1, "started", Optional.empty(), Instant.EPOCH));
    }

    private static void assertCause(PlantedHistory history, String text) {
        List<?> causes = history.drain().judge().list("causes");

        assertEquals(1, causes.size(), causes.toString());
        assertTrue(causes.get(0).toString().contains(text), causes.toString());
    }

    @ParameterizedTest
    @CsvSource({
        "0 5000 10020 14990 40000, 'commits automatically, about every 5 s'",
        "0 100 200 300 400 500, Wait for the writes before you commit the offset.",
        "0 1000 4000 12000, Wait for the writes before you commit the offset.",
        "0 10 20 30 2030 2040 4040, Wait for the writes before you commit the offset."
    })
    void onlyCommitsOnATimerAreCalledAutomatic(String timesMs, String advice) {
        PlantedHistory history = crashAt(4, losingD());
        for (String time : timesMs.split(" ")) {
            history.add(new Entry.Commit(1, "g", Map.of(), Instant.ofEpochMilli(Long.parseLong(time))));
        }

        assertCause(history, advice);
    }

    /** An outbox commits before it writes on purpose. */
    @Test
    void anApplicationWithADatabaseIsNotAdvisedToWaitForItsWrites() {
        Event verdict = crashAt(4, losingD())
                .add(new DependencyUse("db", "localhost:5432", true))
                .drain()
                .judge();

        assertTrue(verdict.list("causes").get(0).toString().endsWith("acknowledged its output."), verdict.toString());
    }

    @Test
    void aRestartMaySkipARecordWithOrWithoutFetchingIt() {
        assertCause(
                crashAt(3, losingD()).add(new Entry.FirstFetch(1, "in", 0, 3)).add(commit(4)),
                "committed the record without any output.");
        assertCause(
                crashAt(3, losingD()).add(new Entry.FirstFetch(1, "in", 0, 4)),
                "didn't fetch the record, although its group hadn't committed it");
    }

    @Test
    void aRestartWithoutACrashMayPassOverARecordToo() {
        PlantedHistory history = losingD()
                .add(new Entry.Commit(1, "g", Map.of("in-0", 3L), Instant.EPOCH))
                .add(new Entry.FirstFetch(1, "in", 0, 4));

        assertCause(history, "didn't fetch the record, although its group hadn't committed it");
    }

    @Test
    void aRestartMayPassOverAPartitionWithoutACommitAndOverARejectedWrite() {
        PlantedHistory history = losingD()
                .add(new Entry.Commit(1, "g", Map.of("in-1", 1L), Instant.EPOCH))
                .add(new Entry.Write(1, "out", 0, -1, Entry.WriteState.REJECTED, List.of(3)))
                .add(new Entry.FirstFetch(1, "in", 0, 4));

        assertCause(history, "didn't fetch the record");
    }

    @Test
    void aRecordBeforeThePartitionsFirstFetchWasNeverFetched() {
        PlantedHistory history = losingD()
                .add(new Entry.Input(3, "d", "in", 4, 0, 0, Entry.Outcome.ACKNOWLEDGED))
                .add(new Entry.FirstFetch(1, "in", 4, 1));

        assertCause(history, "(offset 0 of in-4). The application never fetched");
    }

    @Test
    void aRecordInAnUnlistedTopicIsNotBlamedOnKafka() {
        PlantedHistory history =
                losingD().add(new Entry.Write(1, "out-dlt", 0, -1, Entry.WriteState.ACKNOWLEDGED, List.of(3)));

        assertCause(history, "the record to out-dlt, and not to its output");
    }

    @Test
    void aBadRecordExplainsTheLossOfTheRestOfItsBatch() {
        assertCause(losingD().add(new FedBadRecord(2, Optional.empty())).add(commit(4)), "only one record was bad");
    }

    @Test
    void aTopicThatGetsRecordsWithoutAFaultIsNoDiversion() {
        PlantedHistory history = new PlantedHistory(Compare.IDS, "out")
                .add(new Entry.Write(1, "audit", 0, -1, Entry.WriteState.ACKNOWLEDGED, List.of(0)))
                .periods(1, "a")
                .feed(1)
                .add(new Entry.Write(1, "audit", 0, -1, Entry.WriteState.ACKNOWLEDGED, List.of(1)));

        assertCause(crashAt(2, history), "Wait for the writes before you commit the offset.");
    }
}
