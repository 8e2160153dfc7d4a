package scripts.lib.core.cli;

import java.util.concurrent.*;
import java.util.concurrent.locks.LockSupport;

/**
 * Writes in order on its own thread, so that a slow reader or disk doesn't distort a measurement. Nothing is
 * dropped, so the caller must slow down while the queue is full.
 */
public final class OutputQueue implements Executor {
    public static final int CAPACITY = 20_000;

    private static final long WAIT_INTERVAL_NANOS = 5_000_000;

    private final BlockingQueue<Runnable> writes = new LinkedBlockingQueue<>();
    private final Executor thread = new ThreadPoolExecutor(0, 1, 1, TimeUnit.SECONDS, writes);
    private volatile RuntimeException failure;
    private volatile boolean isLimitLifted;

    /** This never blocks. After a write has failed, the later ones are skipped. */
    @Override
    public synchronized void execute(Runnable write) {
        thread.execute(() -> {
            try {
                if (failure == null) {
                    write.run();
                }
            } catch (RuntimeException e) {
                failure = e;
            }
        });
    }

    public boolean isFull() {
        return writes.size() >= CAPACITY;
    }

    /** Returns an executor that makes its caller wait while the queue is full, and reports each such wait. */
    public Executor withBackpressure(Runnable onFull) {
        return write -> {
            if (isFull() && !isLimitLifted) {
                onFull.run();
            }
            while (isFull() && !isLimitLifted && !Thread.currentThread().isInterrupted()) {
                LockSupport.parkNanos(WAIT_INTERVAL_NANOS);
            }
            execute(write);
        };
    }

    /** Ends the backpressure, so that the reader doesn't delay clients that are shutting down. */
    public void liftLimit() {
        isLimitLifted = true;
    }

    public boolean hasFailed() {
        return failure != null;
    }

    /** Waits for all writes, and throws the failure of one. After Ctrl-C, {@link ReleasablePipe} ends this wait. */
    public void awaitWritten() {
        CompletableFuture.runAsync(() -> {}, thread).join();
        if (failure != null) {
            throw failure;
        }
    }
}
