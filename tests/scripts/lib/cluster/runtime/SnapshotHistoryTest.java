package scripts.lib.cluster.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import scripts.lib.steps.watchisr.Snapshot;

class SnapshotHistoryTest {
    private static final Predicate<Snapshot> LACKS_NODE_2 =
            snapshot -> !snapshot.brokers().contains(2);

    private final SnapshotHistory history = new SnapshotHistory();

    private Snapshot see(String name, Integer... brokers) {
        var snapshot = new Snapshot(name, null, List.of(brokers), Map.of(), Set.of(), Map.of());
        history.add(snapshot);
        return snapshot;
    }

    @Test
    void aConditionCountsFromTheStartOfItsLatestSeries() {
        long startNanos = System.nanoTime() - 1;
        see("earlier", 1);
        see("interruption", 1, 2);
        see("onset", 1);

        assertEquals(
                "onset",
                history.findOnset(see("now", 1), startNanos, LACKS_NODE_2)
                        .snapshot()
                        .ts());
    }

    @Test
    void snapshotsBeforeTheFaultDoNotCount() {
        see("before", 1);
        long faultNanos = System.nanoTime();

        assertEquals(
                "after",
                history.findOnset(see("after", 1), faultNanos, LACKS_NODE_2)
                        .snapshot()
                        .ts());
    }
}
