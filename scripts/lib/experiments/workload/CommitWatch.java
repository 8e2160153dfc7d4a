package scripts.lib.experiments.workload;

import java.time.Duration;
import java.util.*;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.clients.group.GroupOffsets;

/** Watches how a group gets on that says nothing itself: by what it commits, and where the log ends. */
final class CommitWatch {
    private static final long LOOK_MS = 100;

    private final GroupOffsets offsets;
    private final Map<TopicPartition, Long> committed = new HashMap<>();
    /** By partition, since when records wait and nothing is committed, by System.nanoTime(). */
    private final Map<TopicPartition, Long> waitingSince = new HashMap<>();

    private long longestNanos;

    CommitWatch(GroupOffsets offsets) {
        this.offsets = offsets;
    }

    /** Looks until it is interrupted. */
    Void run() throws Exception {
        while (true) {
            try {
                look(offsets.committed(), offsets.ends(OffsetSpec.latest()), System.nanoTime());
            } catch (ExecutionException noAnswer) {
                // Nothing is committed meanwhile, either.
            }
            Thread.sleep(LOOK_MS);
        }
    }

    synchronized void look(Map<TopicPartition, Long> now, Map<TopicPartition, Long> ends, long time) {
        ends.forEach((partition, end) -> {
            long offset = now.getOrDefault(partition, 0L);
            Long before = committed.put(partition, offset);
            Long since = waitingSince.get(partition);
            if (since != null) {
                longestNanos = Math.max(longestNanos, time - since);
            }
            boolean isStill = before != null && before == offset;
            if (offset >= end) {
                waitingSince.remove(partition);
            } else if (since == null || !isStill) {
                waitingSince.put(partition, time);
            }
        });
    }

    /** Returns the longest time in which records of a partition waited and nothing was committed there. */
    synchronized Duration longestStall() {
        return Duration.ofNanos(longestNanos);
    }
}
