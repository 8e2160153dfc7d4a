package scripts.crashtest.checks;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.ObjIntConsumer;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.History;

/**
 * Selects the changes of a sink that count. The sink is read once more after the application has stopped, to see what
 * it has flushed. A command that asks the application itself prints nothing then, and often still succeeds.
 */
public final class SinkOutput {
    /** @param remaining the lines of the last result that counts, each with a change of 0 */
    record Lines(Set<Entry.SinkChange> remaining, boolean hasRemovals) {}

    private SinkOutput() {}

    static Lines lines(History history) {
        Map<Entry.SinkChange, Integer> copies = new HashMap<>();
        forEach(
                history,
                (line, period) -> copies.merge(
                        new Entry.SinkChange(0, line.input(), line.key(), line.text()), line.change(), Integer::sum));
        boolean hasRemovals = copies.values().removeIf(count -> count <= 0);
        return new Lines(copies.keySet(), hasRemovals);
    }

    /** Visits the changes in their order, each with its period. */
    public static void forEach(History history, ObjIntConsumer<Entry.SinkChange> visitor) {
        forEach(history, visitor, shrankAfterStop(history) ? (change, period) -> {} : visitor);
    }

    static void forEach(
            History history,
            ObjIntConsumer<Entry.SinkChange> whileRunning,
            ObjIntConsumer<Entry.SinkChange> afterStop) {
        if (!history.header.sink()) {
            return;
        }

        AtomicBoolean hasStopped = new AtomicBoolean();
        history.replay((entry, period) -> {
            if (entry instanceof Entry.SinkRead read) {
                hasStopped.set(read.afterStop());
            } else if (entry instanceof Entry.SinkChange change) {
                (hasStopped.get() ? afterStop : whileRunning).accept(change, period);
            }
        });
    }

    static boolean shrankAfterStop(History history) {
        List<Entry.SinkRead> reads = history.all(Entry.SinkRead.class);
        int last = reads.size() - 1;
        return last > 0
                && reads.get(last).afterStop()
                && reads.get(last).lines() < reads.get(last - 1).lines();
    }
}
