package scripts.lib.faults.wire;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.events.EventFields;

/** A fault that was applied: which requests it hits, how many it has hit, and its end. */
public final class ActiveWireFault {
    /** A fault may hit thousands of requests a second: not each of them is an event. */
    private static final long BETWEEN_EVENTS = TimeUnit.SECONDS.toNanos(1);

    private final WireFault fault;
    private final Cli.Common common;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    /** How many requests it could have hit. */
    private long seen;

    private volatile long hits;
    private long begun;
    private long lastEvent;

    ActiveWireFault(WireFault fault, Cli.Common common) {
        this.fault = fault;
        this.common = common;
        ended.thenRun(() -> emit(new EventFields().with("ended", true)));
    }

    public WireFault fault() {
        return fault;
    }

    /** Returns how many requests it has hit. */
    public long hits() {
        return hits;
    }

    /** Ends the fault. What it holds is passed on; a connection that it broke or silenced stays so. */
    public void end() {
        ended.complete(null);
    }

    /** Completes with the end of the fault, by {@link #end()} or its own schedule. */
    CompletableFuture<Void> ended() {
        return ended;
    }

    /** Returns whether it hits a request, which then counts. */
    boolean hits(WireRequest request, int node) {
        long count;
        boolean isEvent;
        synchronized (this) {
            if (!isNext(request, node)) {
                return false;
            }
            count = ++hits;
            long now = System.nanoTime();
            isEvent = count == 1 || now - lastEvent > BETWEEN_EVENTS;
            if (isEvent) {
                lastEvent = now;
            }
        }
        if (isEvent) {
            emit(describe(request, node));
        }
        WireFault.Schedule schedule = fault.schedule();
        if (count == 1 && schedule.lasting() != null) {
            ended.completeOnTimeout(null, schedule.lasting().toMillis(), TimeUnit.MILLISECONDS);
        }
        if (count == schedule.times()) {
            end();
        }
        return true;
    }

    private boolean isNext(WireRequest request, int node) {
        WireFault.Schedule schedule = fault.schedule();
        if (ended.isDone() || hits == schedule.times()) {
            return false;
        }
        if (!fault.target().includes(request, node)) {
            return false;
        }
        if (fault.kind().needsAnswer() && !request.isAnswered()) {
            return false;
        }
        if (fault.kind() == WireFault.Kind.REFUSE && !request.isRefusable().test(fault.error())) {
            return false;
        }
        if (begun == 0) {
            begun = System.nanoTime();
        }
        if (System.nanoTime() - begun < schedule.after().toNanos()) {
            return false;
        }
        return ++seen % schedule.each() == 0;
    }

    private static EventFields describe(WireRequest request, int node) {
        EventFields fields = new EventFields().with("client", request.client());
        if (request.api() != null) {
            fields.with("request", request.api().name);
        }
        return node < 0 ? fields : fields.with("node", node);
    }

    private void emit(EventFields more) {
        EventFields fields = new EventFields().with("fault", fault.text()).with("hits", hits);
        more.asMap().forEach(fields::with);
        common.emit("wire-fault", fields.toArray());
    }
}
