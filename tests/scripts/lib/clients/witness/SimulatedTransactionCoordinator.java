package scripts.lib.clients.witness;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;

/** Coordinates the single transactional ID that all simulated transactional producers share. */
final class SimulatedTransactionCoordinator {
    static final class Transaction {
        /** This is null while the transaction is open. */
        Boolean isCommitted;

        final Set<SimulatedLog> logs = new LinkedHashSet<>();
        final List<Runnable> offsetCommits = new ArrayList<>();
    }

    /** Whether each transaction gets a new epoch, as with transaction.version=2 (KIP-890). */
    private final boolean bumpsEpochs;

    private short epoch = -1;

    /** The current producer's most recent transaction, or null before its first one. */
    private Transaction latest;

    SimulatedTransactionCoordinator(boolean bumpsEpochs) {
        this.bumpsEpochs = bumpsEpochs;
    }

    /** Hands the transactional ID to a new producer, and returns that producer's epoch. */
    short initProducerId() {
        abortOpenTransaction();
        latest = null;
        return ++epoch;
    }

    /** Aborts any open transaction and fences its producer, as a transaction timeout would. */
    void abortOpenTransaction() {
        if (hasOpenTransaction()) {
            complete(false);
            epoch++;
        }
    }

    /** Returns the open transaction, and starts one if necessary. Returns null if the producer is fenced. */
    Transaction getOrStart(short producerEpoch) {
        if (producerEpoch != epoch) {
            return null;
        }

        if (!hasOpenTransaction()) {
            latest = new Transaction();
        }
        return latest;
    }

    /** Defers an offset commit until the transaction commits. Returns false if the producer is fenced. */
    boolean addOffsetCommit(short producerEpoch, Runnable offsetCommit) {
        Transaction transaction = getOrStart(producerEpoch);
        return transaction != null && transaction.offsetCommits.add(offsetCommit);
    }

    Errors endTransaction(short producerEpoch, boolean isCommit) {
        int epochOfLatest = bumpsEpochs ? epoch - 1 : epoch;
        boolean isRetry = latest != null && !hasOpenTransaction() && producerEpoch == epochOfLatest;
        if (isRetry) {
            return latest.isCommitted == isCommit ? Errors.NONE : Errors.INVALID_TXN_STATE;
        }
        if (producerEpoch != epoch) {
            return Errors.PRODUCER_FENCED;
        }
        if (!hasOpenTransaction()) {
            return Errors.INVALID_TXN_STATE;
        }

        complete(isCommit);
        if (bumpsEpochs) {
            epoch++;
        }
        return Errors.NONE;
    }

    private boolean hasOpenTransaction() {
        return latest != null && latest.isCommitted == null;
    }

    private void complete(boolean isCommitted) {
        latest.isCommitted = isCommitted;
        latest.logs.stream().map(SimulatedLog::currentLeader).distinct().forEach(log -> {
            log.entries.add(SimulatedLog.Entry.TRANSACTION_MARKER);
            log.replicate();
        });

        if (isCommitted) {
            latest.offsetCommits.forEach(Runnable::run);
        }
    }
}
