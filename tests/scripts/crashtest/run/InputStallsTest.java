package scripts.crashtest.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.function.IntPredicate;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import scripts.crashtest.app.InputProgress;
import scripts.crashtest.app.InputStalls;
import scripts.crashtest.history.Compare;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.InputTable;

/** Tests the evidence that is easy to misread. An application without IDs gets ten requests a second. */
class InputStallsTest {
    private static final long START_MS = 1_800_000_000_000L;
    private static final int INTERVAL_MS = 100;
    private static final TopicPartition OUTPUT = new TopicPartition("out", 0);

    private final InputTable inputs = new InputTable();
    private InputStalls stalls;
    private long nowMs = START_MS;

    @BeforeEach
    void startFault() {
        Design design = new Design();
        design.compare = Compare.RECORDS;
        var output = new SimulatedOutput(design, design.toPlan(), _ -> {});
        stalls = new InputStalls(InputProgress.ofRequests(inputs, _ -> true, output.recorder), false);
        stalls.startPeriod(nowMs);
    }

    private void request(int seconds, IntPredicate isAccepted) {
        for (long endMs = nowMs + seconds * 1_000L; nowMs < endMs; nowMs += INTERVAL_MS) {
            int index = inputs.count();
            var outcome = isAccepted.test(index) ? Entry.Outcome.ACKNOWLEDGED : Entry.Outcome.FAILED;
            inputs.put(new Entry.Input(index, "id-" + index, "requests", 0, index, nowMs, outcome));
            stalls.update(nowMs);
        }
    }

    @Test
    void aServiceThatRejectsEveryThirdRequestIsStalled() {
        request(30, index -> index % 3 != 0);
        assertFalse(stalls.acceptsAllRequests(0));

        request(3, _ -> true);
        assertTrue(stalls.acceptsAllRequests(0));
        assertEquals(30, stalls.bounds(START_MS, nowMs, nowMs, false).lowest().length() / 1e6, 0.5);
    }

    @Test
    void anOutputsEventTimeIsNoStall() {
        request(1, _ -> true);
        stalls.onOutput(OUTPUT, 0, nowMs);

        assertEquals(1, stalls.bounds(START_MS, nowMs, nowMs, false).mostMicros() / 1e6, 0.2);
    }

    @Test
    void outputThatArrivesOnlyAfterTheNodesReturnWasHeld() {
        stalls.onOutput(OUTPUT, START_MS + 12_000, START_MS + 12_050);
        assertFalse(stalls.wasOutputHeldAt(START_MS + 12_010));

        stalls.onOutput(new TopicPartition("out", 1), START_MS + 100, START_MS + 13_000);
        assertTrue(stalls.wasOutputHeldAt(START_MS + 12_010));
    }
}
