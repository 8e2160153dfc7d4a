package scripts.lib.core.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import scripts.lib.core.util.Daemons;
import support.TestCluster;

/** Tests the order and the error handling of background event writes. */
class OutputQueueTest {
    private final OutputQueue writer = new OutputQueue();

    /** On two cores, a thread per event delays events so much that the dashboard shows outages that have ended. */
    @Test
    void writesEventsInOrderOnOneBackgroundThread() throws Exception {
        Set<Thread> threads = new HashSet<>();
        List<Integer> written = new ArrayList<>();
        List<Integer> events = IntStream.range(0, 1_000).boxed().toList();

        for (int event : events) {
            writer.execute(() -> {
                threads.add(Thread.currentThread());
                written.add(event);
            });
        }
        writer.awaitWritten();

        assertEquals(List.of(1, events), List.of(threads.size(), written));
        assertFalse(threads.contains(Thread.currentThread()));
    }

    @Test
    void reportsWriteFailureFromAwait() {
        writer.execute(() -> {
            throw new IllegalStateException("full");
        });

        assertThrows(IllegalStateException.class, writer::awaitWritten);
        assertTrue(writer.hasFailed());
    }

    @Test
    void aCallerWaitsWhileTheQueueIsFullAndLosesNothing() throws Exception {
        var reader = new CompletableFuture<Void>();
        AtomicInteger written = new AtomicInteger();
        AtomicInteger waits = new AtomicInteger();
        Executor limited = writer.withBackpressure(waits::incrementAndGet);
        writer.execute(reader::join);

        Thread caller = Daemons.start(
                "caller",
                () -> IntStream.range(0, 2 * OutputQueue.CAPACITY)
                        .forEach(i -> limited.execute(written::incrementAndGet)));
        TestCluster.await("the caller to wait", () -> caller.getState() == Thread.State.TIMED_WAITING);
        assertTrue(waits.get() > 0);

        reader.complete(null);
        caller.join();
        writer.awaitWritten();
        assertEquals(2 * OutputQueue.CAPACITY, written.get());
    }
}
