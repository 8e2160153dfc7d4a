package scripts.lib.clients.witness;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import scripts.lib.core.events.EventFields;

/** A transaction as the proxy observes it. Its acknowledged records are written to the ledger when it ends. */
final class Transaction {
    enum State {
        OPEN,
        COMMITTED,
        ABORTED
    }

    private final String transactionalId;
    private final long producerId;
    private final short epoch;
    private volatile State state = State.OPEN;

    /** The ledger writes that have to wait for the result of the transaction. */
    final List<Runnable> deferredWrites = new ArrayList<>();

    /** Once the client has requested a commit, the transaction may be committed regardless of the response. */
    volatile boolean isCommitRequested;

    /** The topics that the client sent records to, even if it never received a response. */
    private final Set<String> topics = new TreeSet<>();

    /** The ledger fields of each acknowledged batch. A retry can be acknowledged at the same offset again. */
    private final Set<Map<String, Object>> batches = new LinkedHashSet<>();

    private String clientId;

    Transaction(String transactionalId, long producerId, short epoch) {
        this.transactionalId = transactionalId;
        this.producerId = producerId;
        this.epoch = epoch;
    }

    void onSend(Client client, Batch batch) {
        clientId = client.id();
        topics.add(batch.topic().name);
    }

    /** A batch becomes visible as a whole, so its first record is enough to find it in the log. */
    void onAcknowledged(Batch batch, long baseOffset) {
        if (baseOffset >= 0 && batch.recordCount() > 0) {
            batches.add(new EventFields()
                    .with("topic", batch.topic().name)
                    .with("topicId", batch.topic().id())
                    .with("partition", batch.partition())
                    .with("offset", baseOffset)
                    .with("checksum", HexFormat.of().toHexDigits(batch.checksums()[0]))
                    .asMap());
        }
    }

    boolean hasRecords() {
        return !topics.isEmpty();
    }

    /** @param remainingClientIds the clients that were still connected when the proxy stopped */
    EventFields ledgerLine(Set<String> remainingClientIds) {
        boolean mayContinue = remainingClientIds.contains(clientId);
        String result = switch (state) {
            case COMMITTED -> "committed";
            case ABORTED -> "aborted";
            case OPEN -> isCommitRequested || mayContinue ? "unknown" : "abandoned";
        };
        return new EventFields()
                .with("transaction", transactionalId)
                .with("producerId", producerId)
                .with("result", result)
                .with("topics", List.copyOf(topics))
                .with("batches", List.copyOf(batches));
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
