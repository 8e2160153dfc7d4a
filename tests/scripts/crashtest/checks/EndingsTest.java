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
import scripts.crashtest.history.Compare;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.History;
import scripts.lib.core.events.Event;

/** Covers stalls with repeated exits, output that Kafka has lost, and the requests that a reference run repeats. */
class EndingsTest {
    @ParameterizedTest
    @CsvSource({"4, is stuck at offset 1 of in-0", "5, is in a crash loop at offset 1 of in-0"})
    void aStallWithRepeatedExitsIsACrashLoopAlthoughLaterRecordsArrive(int exits, String text) {
        PlantedHistory history = new PlantedHistory(Compare.IDS, "out").periods(1, "a");
        history.feed(2).write("out", "c");
        for (int exit = 0; exit < exits; exit++) {
            history.add(new Entry.Instance(1, Entry.Instance.EXITED, Optional.of(1), Instant.EPOCH));
        }
        history.add(new Entry.Stall(Entry.StallKind.STUCK, 30_000, 1, 1, true));

        String lastLine = history.judge(Entry.Ending.ABORTED).text("text");

        assertTrue(lastLine.startsWith("FAIL: ") && lastLine.contains(text), lastLine);
    }

    @Test
    void outputThatIsGoneAtTheEndIsBlamedOnKafka() {
        Event verdict = new PlantedHistory(Compare.IDS, "out")
                .periods(1, "a", "b")
                .add(new Entry.Reread(Map.of()))
                .judge();

        assertTrue(verdict.list("causes").toString().contains("and later lost it"), verdict.toString());
    }

    @Test
    void outputThatIsGoneCountsAgainstThePowerCutAndNotAgainstOtherFaults() {
        PlantedHistory history = new PlantedHistory(Compare.IDS, "out").periods(1, "a");
        for (String kind : List.of("kill", "power-off", "pause")) {
            history.add(new Entry.PeriodStart(kind, Instant.EPOCH))
                    .add(new Entry.Fault(kind, kind, kind, Entry.FaultTarget.CLUSTER, 1))
                    .add(new Entry.Injected(Instant.EPOCH))
                    .drain();
        }

        List<Event> rows = history.add(new Entry.Reread(Map.of())).judge().objects("faults");

        assertEquals(
                List.of(0L, 0L, 1L, 0L),
                rows.stream().map(row -> row.whole("lost")).toList());
    }

    @Test
    void aReferenceRunLeavesOutOnlyTheRequestsWithoutAnEffect() {
        PlantedHistory planted = new PlantedHistory(Compare.RECORDS, "out")
                .overHttp()
                .feed(4)
                .outcome('b', Entry.Outcome.FAILED)
                .outcome('c', Entry.Outcome.INDETERMINATE)
                .outcome('d', Entry.Outcome.INDETERMINATE)
                .write("out", "a d")
                .drain();
        History history = new History(planted.entries::forEach, List.of());

        assertEquals(List.of(1, 2), RequestCheck.withoutEffect(history).boxed().toList());
    }
}
