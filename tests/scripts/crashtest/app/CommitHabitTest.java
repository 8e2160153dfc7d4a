package scripts.crashtest.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.InputTable;

class CommitHabitTest {
    private final InputTable inputs = new InputTable();
    private final Map<Integer, Long> committed = new HashMap<>();
    private final CommitHabit habit = new CommitHabit(
            inputs,
            partition -> Optional.of(committed.getOrDefault(partition.partition(), 0L)),
            partition -> committed.containsKey(partition.partition()));
    private long nowMs;

    private int feed(int partition, long offset) {
        int index = inputs.count();
        inputs.put(new Entry.Input(index, "id" + index, "in", partition, offset, nowMs, Entry.Outcome.ACKNOWLEDGED));
        return index;
    }

    private void commitAndRest(int partition, long offset) {
        committed.put(partition, offset);
        habit.update(nowMs);
        nowMs += 2_000;
        habit.update(nowMs);
    }

    @Test
    void theOnlyRecordOfAPartitionCountsOnceItsOffsetIsCommitted() {
        feed(0, 0);
        feed(0, 1);
        commitAndRest(0, 1);
        feed(0, 2);
        commitAndRest(0, 2);

        int only = feed(1, 0);
        assertFalse(inputs.isCommitted(only, habit::intendedOffset));

        commitAndRest(1, 0);
        assertTrue(inputs.isCommitted(only, habit::intendedOffset));
    }

    @Test
    void aTimerThatOnceStopsAtTheLastRecordIsNoHabit() {
        feed(0, 0);
        int last = feed(0, 1);
        commitAndRest(0, 1);
        commitAndRest(0, 1);
        assertFalse(inputs.isCommitted(last, habit::intendedOffset));

        commitAndRest(0, 2);
        assertEquals(CommitHabit.Kind.NEXT_OFFSET, habit.kind());
    }
}
