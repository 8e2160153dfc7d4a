package scripts.lib.experiments.workload;

import static org.junit.jupiter.api.Assertions.*;

import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/** Tests what counts as a group that stands still. */
class CommitWatchTest {
    private static final TopicPartition P = new TopicPartition("t", 0);

    private final CommitWatch watch = new CommitWatch(null);

    private long stall(int atMs, long committed, long end) {
        watch.look(Map.of(P, committed), Map.of(P, end), atMs * 1_000_000L);
        return watch.longestStall().toMillis();
    }

    @Test
    void itStandsStillWhileRecordsWait() {
        assertEquals(0, stall(0, 5, 5));
        assertEquals(0, stall(100, 5, 9), "they have come just now");
        assertEquals(200, stall(300, 5, 12));
        assertEquals(400, stall(500, 7, 12), "until something is committed");
        assertEquals(400, stall(600, 12, 12));
        assertEquals(400, stall(9000, 12, 12), "nothing waits");
    }
}
