package scripts.lib.steps.perftest;

import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.WriterReaderPhaser;

/**
 * Holds one thread's measurements, which need neither a lock nor an allocation. It works like HdrHistogram's
 * SingleWriterRecorder, but swaps the bytes together with the latencies, so that both describe the same records.
 */
public final class Tally {
    private final LatencyKind[] kinds;
    private final WriterReaderPhaser phaser = new WriterReaderPhaser();
    final AtomicLong records = new AtomicLong();
    private volatile Sample current;
    volatile long firstSendNanos = Long.MAX_VALUE;

    public Tally(LatencyKind... kinds) {
        this.kinds = kinds;
        current = new Sample(kinds);
    }

    public void acknowledged(long nowNanos, long sentNanos, long dueNanos, int bytes) {
        recordSend(nowNanos, sentNanos, dueNanos, bytes);
        // A single writer doesn't need an atomic addition.
        records.lazySet(records.getPlain() + 1);
    }

    void recordSend(long nowNanos, long sentNanos, long dueNanos, int bytes) {
        long phase = phaser.writerCriticalSectionEnter();
        Sample sample = current;
        sample.latencies.record(LatencyKind.SERVICE, nowNanos - sentNanos, 1);
        sample.latencies.record(LatencyKind.RESPONSE, nowNanos - dueNanos, 1);
        sample.bytes += bytes;
        phaser.writerCriticalSectionExit(phase);
    }

    void record(LatencyKind kind, long nanos, long count) {
        long phase = phaser.writerCriticalSectionEnter();
        current.latencies.record(kind, nanos, count);
        phaser.writerCriticalSectionExit(phase);
    }

    /** Starts a new sample, and returns the old one as soon as the writer has left it. */
    Sample take() {
        Sample taken = current;
        current = new Sample(kinds);
        phaser.readerLock();
        phaser.flipPhase();
        phaser.readerUnlock();
        return taken;
    }

    static final class Sample {
        final Latencies latencies;
        long bytes;

        Sample(LatencyKind... kinds) {
            latencies = new Latencies(kinds);
        }

        void add(Sample other) {
            other.latencies.forEach(latencies::add);
            bytes += other.bytes;
        }
    }
}
