package scripts.lib.core.events;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Writes events in order on a background thread, so that a slow disk doesn't block the threads that emit them. */
public final class EventWriter implements Executor {
    /** A single thread that exits when idle. CompletableFuture's default executor may start one thread per event. */
    private final Executor executor = new ThreadPoolExecutor(0, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>());

    private volatile CompletableFuture<?> lastWrite = CompletableFuture.completedFuture(null);

    @Override
    public synchronized void execute(Runnable write) {
        lastWrite = lastWrite.thenRunAsync(write, executor);
    }

    /** Returns true if a write has failed. All later writes are then skipped. */
    public boolean hasFailed() {
        return lastWrite.isCompletedExceptionally();
    }

    /**
     * Waits until all submitted events are written.
     *
     * @throws ExecutionException if a write failed
     */
    public void await() throws ExecutionException, InterruptedException {
        lastWrite.get();
    }
}
