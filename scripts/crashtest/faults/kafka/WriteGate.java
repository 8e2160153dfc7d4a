package scripts.crashtest.faults.kafka;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.TopicPartition;

/**
 * Delays one write of the application until a fault has hit its leader. Otherwise, the application might block on the
 * fault in another way, and never write to that leader. This class is thread-safe.
 */
final class WriteGate {
    /** A write must not time out in the client, even if the fault is never injected. */
    private static final Duration MAX_DELAY = Duration.ofSeconds(5);

    private final AtomicReference<CompletableFuture<Void>> armed = new AtomicReference<>();
    private volatile CompletableFuture<Void> opened = CompletableFuture.completedFuture(null);
    private volatile Optional<TopicPartition> latest = Optional.empty();
    private volatile Optional<TopicPartition> delayed = Optional.empty();

    /** Runs on the proxy's thread, before the write is forwarded. */
    void onWrite(TopicPartition partition) {
        latest = Optional.of(partition);
        CompletableFuture<Void> gate = armed.getAndSet(null);
        if (gate != null) {
            delayed = latest;
            gate.completeOnTimeout(null, MAX_DELAY.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
        }
    }

    /** Delays the next write to an output topic. */
    void close() {
        opened = new CompletableFuture<>();
        armed.set(opened);
    }

    boolean isDelayingWrite() {
        return delayed.isPresent();
    }

    void open() {
        armed.set(null);
        opened.complete(null);
        delayed = Optional.empty();
    }

    /** Returns the partition of the delayed write, or else of the latest one. */
    Optional<TopicPartition> partition() {
        return delayed.or(() -> latest);
    }
}
