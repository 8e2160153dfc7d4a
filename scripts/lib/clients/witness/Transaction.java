package scripts.lib.clients.witness;

import java.util.ArrayList;
import java.util.List;

/** A transaction as it passes. What was acknowledged in it counts when its end is known. */
final class Transaction {
    private final long producerId;
    private final short epoch;
    /** What is to be noted when its end is known. */
    final List<Runnable> atEnd = new ArrayList<>();
    /** Whether its client has asked for it to be committed. It may be so from then on, whatever is answered. */
    volatile boolean isBeingCommitted;

    private volatile State state = State.OPEN;

    enum State {
        OPEN,
        COMMITTED,
        ABORTED
    }

    Transaction(long producerId, short epoch) {
        this.producerId = producerId;
        this.epoch = epoch;
    }

    State state() {
        return state;
    }

    void end(boolean isCommitted) {
        state = isCommitted ? State.COMMITTED : State.ABORTED;
    }

    /** Returns whether a producer that takes over the transactional id ends it. Answers may come in another order. */
    boolean isBefore(long nextProducerId, short nextEpoch) {
        return producerId != nextProducerId || epoch < nextEpoch;
    }

    boolean isOf(long producerId, short epoch) {
        return this.producerId == producerId && this.epoch == epoch;
    }
}
