package scripts.lib.steps.perftest;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLongArray;
import scripts.lib.core.observer.StallDiagnosis;

/** Notices that records wait for a topic or for one of its partitions. See docs/reference/outages.md. */
final class Stalls {
    private static final long MIN_STALL_NANOS = MILLISECONDS.toNanos(StallDiagnosis.MIN_STALL_MS);
    private static final int WHOLE_TOPIC = -1;
    private static final long NEVER = Long.MAX_VALUE;

    /** The times are those of System.nanoTime(). */
    record Stall(String topic, int partition, long fromNanos, long toNanos, boolean hasEnded) {}

    final Queue<Stall> found = new ConcurrentLinkedQueue<>();

    private final String topic;

    // Index 0 stands for the whole topic, and index N + 1 for partition N.
    private final AtomicLongArray lastAckNanos;
    private final AtomicLongArray unansweredNanos;

    Stalls(String topic, int partitions) {
        this.topic = topic;
        lastAckNanos = new AtomicLongArray(partitions + 1);
        unansweredNanos = new AtomicLongArray(partitions + 1);
        for (int i = 0; i <= partitions; i++) {
            lastAckNanos.set(i, Long.MIN_VALUE);
            unansweredNanos.set(i, NEVER);
        }
    }

    void acknowledged(int partition, long sentNanos, long nowNanos) {
        endWait(WHOLE_TOPIC, sentNanos, nowNanos, true);
        if (partition + 1 < lastAckNanos.length()) {
            endWait(partition, sentNanos, nowNanos, true);
        }
    }

    /** A record that has failed keeps its partition waiting until another record is acknowledged. */
    void unanswered(int partition, long sentNanos) {
        unansweredNanos.accumulateAndGet(0, sentNanos, Math::min);
        if (partition + 1 < lastAckNanos.length()) {
            unansweredNanos.accumulateAndGet(partition + 1, sentNanos, Math::min);
        }
    }

    /** Adds the stalls that still last at the end of the run. */
    void finish(long nowNanos) {
        for (int partition = WHOLE_TOPIC; partition + 1 < lastAckNanos.length(); partition++) {
            endWait(partition, nowNanos, nowNanos, false);
        }
    }

    /** This runs twice for each record, so it avoids locks and atomic updates. */
    private void endWait(int partition, long sentNanos, long nowNanos, boolean hasEnded) {
        int slot = partition + 1;
        long unanswered = unansweredNanos.get(slot);
        long fromNanos = Math.max(lastAckNanos.get(slot), Math.min(sentNanos, unanswered));
        lastAckNanos.lazySet(slot, nowNanos);
        if (unanswered != NEVER) {
            unansweredNanos.set(slot, NEVER);
        }
        if (nowNanos - fromNanos >= MIN_STALL_NANOS) {
            found.add(new Stall(topic, partition, fromNanos, nowNanos, hasEnded));
        }
    }
}
