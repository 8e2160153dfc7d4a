package scripts.lib.core.events;

import java.util.concurrent.*;

/** Writes events in their order on a thread of its own, so that no slow disk holds up those who report them. */
public final class EventWriter implements Executor {
    /** One thread, which ends when it has nothing to do. The common pool may start one for each event. */
    private final Executor thread = new ThreadPoolExecutor(0, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>());

    private volatile CompletableFuture<?> written = CompletableFuture.completedFuture(null); // the last event

    @Override
    public synchronized void execute(Runnable event) {
        written = written.thenRunAsync(event, thread);
    }

    /** Returns whether an event could not be written; those after it are not, either. */
    public boolean hasFailed() {
        return written.isCompletedExceptionally();
    }

    /** Waits for the last event. Throws what writing failed with. */
    public void await() throws ExecutionException, InterruptedException {
        written.get();
    }
}
