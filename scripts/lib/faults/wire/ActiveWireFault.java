package scripts.lib.faults.wire;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import scripts.lib.core.events.EventFields;
import scripts.lib.core.util.Reporter;

/** An injected {@link WireFault}. It decides which requests the fault hits, counts the hits, and emits events. */
public final class ActiveWireFault {
    /** The node ID of a broker whose address hasn't appeared in a Metadata response yet. */
    static final int UNKNOWN_NODE = -1;

    /** A fault can hit thousands of requests per second, so its events are rate-limited. */
    private static final long MIN_EVENT_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final WireFault fault;
    private final Reporter reporter;
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();
    private final DelayedRequests delayedRequests = new DelayedRequests();

    /** Counts the matching requests after the initial delay, including those that {@code each} skips. */
    private long eligibleRequests;

    private volatile long hitCount;
    private long firstMatchNanos;
    private long lastEventNanos;

    ActiveWireFault(WireFault fault, Reporter reporter) {
        this.fault = fault;
        this.reporter = reporter;
        stopped.thenRun(() -> emitEvent(new EventFields().with("ended", true)));
    }

    public WireFault fault() {
        return fault;
    }

    /** Returns the number of requests that the fault has hit. */
    public long hits() {
        return hitCount;
    }

    public DelayedRequests delayedRequests() {
        return delayedRequests;
    }

    /** Returns true if the fault has hit a request. A delay also requires that such a request reached its broker. */
    public boolean hasTakenEffect() {
        return fault.kind() == WireFault.Kind.DELAY ? delayedRequests.delivered() > 0 : hitCount > 0;
    }

    /**
     * Stops the fault, which releases the messages that it holds back. This doesn't restore connections that the fault
     * has closed or left unresponsive.
     */
    public void stop() {
        stopped.complete(null);
    }

    /** Returns a future that completes when {@link #stop()} is called or the fault's schedule runs out. */
    CompletableFuture<Void> whenStopped() {
        return stopped;
    }

    /** Returns true if the fault hits this request. The call advances the schedule, so make it once per request. */
    boolean tryHit(WireRequest request, int nodeId) {
        long hitNumber;
        boolean shouldEmit;
        synchronized (this) {
            if (!isActive() || !matches(request, nodeId) || !advanceSchedule()) {
                return false;
            }
            hitNumber = ++hitCount;

            long nowNanos = System.nanoTime();
            shouldEmit = hitNumber == 1 || nowNanos - lastEventNanos > MIN_EVENT_INTERVAL_NANOS;
            if (shouldEmit) {
                lastEventNanos = nowNanos;
            }
        }

        if (shouldEmit) {
            emitEvent(describe(request, nodeId));
        }

        WireFault.Schedule schedule = fault.schedule();
        if (hitNumber == 1 && schedule.duration() != null) {
            stopped.completeOnTimeout(null, schedule.duration().toMillis(), TimeUnit.MILLISECONDS);
        }
        if (hitNumber == schedule.maxHits()) {
            stop();
        }
        return true;
    }

    public boolean isActive() {
        return !stopped.isDone() && hitCount != fault.schedule().maxHits();
    }

    private boolean matches(WireRequest request, int nodeId) {
        if (!fault.target().includes(request, nodeId)) {
            return false;
        }
        if (fault.kind().needsResponse() && !request.expectsResponse()) {
            return false;
        }
        return fault.kind() != WireFault.Kind.REFUSE || request.canCarryError().test(fault.error());
    }

    /** Counts a matching request, and returns true if the schedule selects it. */
    private boolean advanceSchedule() {
        WireFault.Schedule schedule = fault.schedule();
        if (firstMatchNanos == 0) {
            firstMatchNanos = System.nanoTime();
        }
        if (System.nanoTime() - firstMatchNanos < schedule.initialDelay().toNanos()) {
            return false;
        }

        eligibleRequests++;
        return eligibleRequests % schedule.everyNth() == 0;
    }

    private static EventFields describe(WireRequest request, int nodeId) {
        EventFields fields = new EventFields().with("client", request.clientId());
        if (request.api() != null) {
            fields.with("request", request.api().name);
        }
        return nodeId < 0 ? fields : fields.with("node", nodeId);
    }

    private void emitEvent(EventFields details) {
        EventFields fields = new EventFields().with("fault", fault.text()).with("hits", hitCount);
        details.asMap().forEach(fields::with);
        reporter.emit("wire-fault", fields.toArray());
    }
}
