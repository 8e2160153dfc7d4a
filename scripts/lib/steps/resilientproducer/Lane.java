package scripts.lib.steps.resilientproducer;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.KafkaException;

/** One producer with its own thread. If it knows no broker, send() blocks, but the schedule must continue. */
final class Lane {
    private static final int MAX_QUEUED_RECORDS = 10_000;
    private static final long POLL_INTERVAL_MS = 100;

    final int number;
    final String id;
    final Producer<String, String> producer;
    final long[] outcomes = new long[Outcome.values().length];
    final ExecutorService queue = Executors.newSingleThreadExecutor();
    final Semaphore room = new Semaphore(MAX_QUEUED_RECORDS);

    Lane(int number, String id, Producer<String, String> producer) {
        this.number = number;
        this.id = id;
        this.producer = producer;
    }

    long count(Outcome outcome) {
        return outcomes[outcome.ordinal()];
    }

    int knownPartitions(String topic) {
        try {
            return producer.partitionsFor(topic).size();
        } catch (KafkaException | IllegalStateException noMetadata) {
            return 0;
        }
    }

    boolean awaitRoom(BooleanSupplier isOver) throws InterruptedException {
        while (!room.tryAcquire(POLL_INTERVAL_MS, MILLISECONDS)) {
            if (isOver.getAsBoolean()) {
                return false;
            }
        }
        return true;
    }

    /** Waits until each attempt has been handed to the client. */
    void awaitQueue() throws InterruptedException {
        queue.shutdown();
        queue.awaitTermination(Long.MAX_VALUE, NANOSECONDS);
    }

    /** Records that are still queued after the grace period are never sent. */
    void abandonAfter(Duration grace) {
        queue.shutdown();
        try {
            queue.awaitTermination(grace.toMillis(), MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        queue.shutdownNow();
        producer.close(grace);
    }
}
