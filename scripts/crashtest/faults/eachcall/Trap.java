package scripts.crashtest.faults.eachcall;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import scripts.crashtest.calls.Call;
import scripts.crashtest.calls.Interceptor;
import scripts.crashtest.calls.Treatment;
import scripts.crashtest.history.Evidence;
import scripts.crashtest.history.RunClock;

/** Waits for one of a record's calls, and treats it. This class is thread-safe. */
final class Trap implements Interceptor {
    /** What the trap does. Its methods run on a proxy's thread, one at a time. */
    interface Action {
        Treatment onHit(Call call);

        /** Sees every later call, including those for other records. */
        default Treatment afterHit(Call hit, Call later) {
            return Treatment.Plain.FORWARD;
        }

        /** Sees a later call that can't concern the record. */
        default Treatment onIdlePoll(Call hit, Call poll) {
            return afterHit(hit, poll);
        }

        /** Returns true once the action has begun to kill the caller, which closes its connections too. */
        default boolean isKillingCaller() {
            return false;
        }
    }

    /** A client that closes its side directly after its request may still wait for the response. */
    private static final Duration MIN_TIMEOUT = Duration.ofMillis(20);

    final CallSequence sequence;
    private final Point target;
    private final Action action;

    /** When each connection began to wait for a response, for the dependency calls after the hit. */
    private final Map<Object, Long> waitingSinceNanos = new ConcurrentHashMap<>();

    private final RunClock clock;
    private volatile Optional<Call> hit = Optional.empty();
    private volatile boolean hasSeenOtherWork;
    private long hitAtNanos;
    private int waitingRequests;
    private boolean isArmed = true;
    private boolean isRemoved;

    Trap(CallSequence sequence, Point target, Action action, RunClock clock) {
        this.sequence = sequence;
        this.target = target;
        this.action = action;
        this.clock = clock;
    }

    @Override
    public synchronized Treatment treat(Call call) {
        if (isRemoved) {
            return Treatment.Plain.FORWARD;
        }
        if (hit.isPresent()) {
            if (!sequence.background.includes(call) && !call.genericName().goesToKafka()) {
                hasSeenOtherWork |= !call.genericName().delimitsTransaction() && !sequence.isLateWork(call);
                waitingSinceNanos.put(call.connection(), clock.nanoTime());
            }
            return sequence.isIdlePoll(call) ? action.onIdlePoll(hit.get(), call) : action.afterHit(hit.get(), call);
        }
        if (!isArmed || sequence.add(call).filter(target::equals).isEmpty()) {
            return Treatment.Plain.FORWARD;
        }

        Treatment treatment = action.onHit(call);
        hitAtNanos = clock.nanoTime();
        hit = Optional.of(call);
        return treatment;
    }

    @Override
    public void onResponse(Object connection, String bytes) {
        waitingSinceNanos.remove(connection);
        if (hit.isEmpty()) {
            sequence.onResponse(connection, bytes);
        }
    }

    @Override
    public synchronized void onJoined(Object connection, String label) {
        if (hit.isEmpty()) {
            sequence.onJoined(connection, label);
        } else if (hit.get().connection().equals(connection)) {
            waitingRequests++;
        }
    }

    /** Returns the entry for an abandoned call, if it is the hit and the application itself has ended it. */
    synchronized Optional<Evidence.GaveUp> describeAbandoned(Object connection, int input) {
        return hit.filter(call -> call.connection().equals(connection) && !isRemoved && !action.isKillingCaller())
                .filter(call -> clock.since(hitAtNanos).compareTo(MIN_TIMEOUT) >= 0)
                .map(call -> new Evidence.GaveUp(
                        input, call.instance(), clock.since(hitAtNanos).toMillis()));
    }

    /** Counts the requests that have followed the hit on its own connection. */
    synchronized int waitingRequests() {
        return waitingRequests;
    }

    boolean hasFired() {
        return hit.isPresent();
    }

    /** Keeps the trap from firing later, and returns the call that it has hit. */
    synchronized Optional<Call> disarm() {
        isArmed = false;
        return hit;
    }

    /** From now on, every call is forwarded. */
    synchronized void remove() {
        isRemoved = true;
    }

    /** Returns true if the application has called a dependency for some record since the hit. */
    boolean hasSeenOtherWork() {
        return hasSeenOtherWork;
    }

    /** Returns true if a later call has had no response for this long, as when it waits for a lock. */
    boolean isOtherCallBlocked(Duration time) {
        return waitingSinceNanos.values().stream()
                .anyMatch(start -> clock.since(start).compareTo(time) > 0);
    }
}
