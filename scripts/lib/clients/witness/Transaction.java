package scripts.lib.clients.witness;

import java.util.ArrayList;
import java.util.List;

/** A transaction as the proxy observes it. Its acknowledged records are written to the ledger when it ends. */
final class Transaction {
    enum State {
        OPEN,
        COMMITTED,
        ABORTED
    }

    private final long producerId;
    private final short epoch;
    private volatile State state = State.OPEN;

    /** The ledger writes that have to wait for the result of the transaction. */
    final List<Runnable> deferredWrites = new ArrayList<>();

    /** Once the client has requested a commit, the transaction may be committed regardless of the response. */
    volatile boolean isCommitRequested;

    Transaction(long producerId, short epoch) {
        this.producerId = producerId;
        this.epoch = epoch;
    }

    State state() {
        return state;
    }

    void end(State finalState) {
        state = finalState;
    }

    /**
     * Returns true if the given producer fences this transaction's producer. The epochs have to be compared, because a
     * delayed InitProducerId response can arrive after a newer producer has started a transaction.
     */
    boolean isFencedBy(long newProducerId, short newEpoch) {
        return producerId != newProducerId || epoch < newEpoch;
    }

    boolean belongsTo(long producerId, short epoch) {
        return this.producerId == producerId && this.epoch == epoch;
    }
}
