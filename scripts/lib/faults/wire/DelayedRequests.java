package scripts.lib.faults.wire;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Counts the requests that one {@code delay} fault holds back, and those that went on to reach a broker. */
public final class DelayedRequests {
    private long pending;
    private long delivered;

    /** @param outcome completes with true once the broker has the request, or with false if it never will */
    public void track(CompletableFuture<Boolean> outcome) {
        synchronized (this) {
            pending++;
        }
        outcome.thenAccept(this::settle);
    }

    private synchronized void settle(boolean isDelivered) {
        pending--;
        delivered += isDelivered ? 1 : 0;
        notifyAll();
    }

    public synchronized long pending() {
        return pending;
    }

    public synchronized long delivered() {
        return delivered;
    }

    /** Waits until one more request is delivered or none is pending. Returns false if none was delivered. */
    public synchronized boolean awaitDelivery(Duration timeout) throws InterruptedException {
        long deliveredBefore = delivered;
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        while (delivered == deliveredBefore && pending > 0 && System.nanoTime() - deadlineNanos < 0) {
            TimeUnit.NANOSECONDS.timedWait(this, deadlineNanos - System.nanoTime());
        }
        return pending == 0 ? delivered > 0 : delivered > deliveredBefore;
    }
}
