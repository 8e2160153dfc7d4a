package scripts.lib.clients.witness;

import java.util.*;
import org.apache.kafka.common.protocol.Errors;

/** The coordinator of the one transactional id that there is. */
final class ModelledCoordinator {
    static final class Transaction {
        /** Null: it is open. */
        Boolean isCommitted;

        final Set<ModelledLog> logs = new LinkedHashSet<>();
        final List<Runnable> offsets = new ArrayList<>();
    }

    /** Whether each transaction has an epoch of its own, as since transaction.version=2 (KIP-890). */
    private final boolean bumpsEpochs;

    private short epoch = -1;
    /** The latest of the present producer, or null. */
    private Transaction latest;

    ModelledCoordinator(boolean bumpsEpochs) {
        this.bumpsEpochs = bumpsEpochs;
    }

    /** Returns the epoch of a producer that takes over the id. */
    short begin() {
        abort();
        latest = null;
        return ++epoch;
    }

    /** Aborts what is open, as after a timeout: its producer is fenced. */
    void abort() {
        if (!isOpen()) {
            return;
        }
        finish(false);
        epoch++;
    }

    private boolean isOpen() {
        return latest != null && latest.isCommitted == null;
    }

    private void finish(boolean isCommitted) {
        latest.isCommitted = isCommitted;
        latest.logs.stream().map(ModelledLog::leader).distinct().forEach(log -> {
            log.entries.add(new ModelledLog.Entry(null, null, 0, null)); // a marker
            log.replicate();
        });
        if (isCommitted) {
            latest.offsets.forEach(Runnable::run);
        }
    }

    /** Returns the open transaction of a producer, which begins with its first request; null: it is fenced. */
    Transaction transaction(short by) {
        if (by != epoch) {
            return null;
        }
        if (!isOpen()) {
            latest = new Transaction();
        }
        return latest;
    }

    /** Adds offsets to the transaction. Returns whether they were taken. */
    boolean add(short by, Runnable offset) {
        Transaction transaction = transaction(by);
        return transaction != null && transaction.offsets.add(offset);
    }

    Errors end(short by, boolean isCommit) {
        boolean isAgain = latest != null && !isOpen() && by == (bumpsEpochs ? epoch - 1 : epoch);
        if (isAgain) {
            return latest.isCommitted == isCommit ? Errors.NONE : Errors.INVALID_TXN_STATE;
        }
        if (by != epoch) {
            return Errors.PRODUCER_FENCED;
        }
        if (!isOpen()) {
            return Errors.INVALID_TXN_STATE;
        }
        finish(isCommit);
        if (bumpsEpochs) {
            epoch++;
        }
        return Errors.NONE;
    }
}
