package scripts.lib.core.events;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the order and the error handling of background event writes. */
class EventWriterTest {
    private final EventWriter writer = new EventWriter();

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
        writer.await();

        assertEquals(List.of(1, events), List.of(threads.size(), written));
        assertFalse(threads.contains(Thread.currentThread()));
    }

    @Test
    void reportsWriteFailureFromAwait() {
        writer.execute(() -> {
            throw new IllegalStateException("full");
        });

        assertThrows(ExecutionException.class, writer::await);
        assertTrue(writer.hasFailed());
    }
}
