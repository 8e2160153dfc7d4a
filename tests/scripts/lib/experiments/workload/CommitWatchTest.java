package scripts.lib.experiments.workload;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/** Tests how a consumer group's stalls are measured. */
class CommitWatchTest {
    private static final TopicPartition PARTITION = new TopicPartition("t", 0);

    private final CommitWatch watch = new CommitWatch(null);

    /** Passes one sample of the offsets to the watch, and returns the longest stall so far in milliseconds. */
    private long sample(int atMs, long committedOffset, long endOffset) {
        watch.onOffsets(Map.of(PARTITION, committedOffset), Map.of(PARTITION, endOffset), atMs * 1_000_000L);
        return watch.longestStall().toMillis();
    }

    @Test
    void stallLastsFromFirstLagUntilNextCommit() {
        assertEquals(0, sample(0, 5, 5));
        assertEquals(0, sample(100, 5, 9), "the lag has only just appeared");
        assertEquals(200, sample(300, 5, 12));
        assertEquals(400, sample(500, 7, 12), "a commit ends the stall");
        assertEquals(400, sample(600, 12, 12));
        assertEquals(400, sample(9000, 12, 12), "a partition without lag isn't stalled");
    }
}
