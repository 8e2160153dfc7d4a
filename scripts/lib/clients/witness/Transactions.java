package scripts.lib.clients.witness;

import java.util.*;

/** The transactions that are open. A producer may have several in a row under the same id and epoch. */
final class Transactions {
    private final Map<String, List<Transaction>> open = new HashMap<>();

    /** Returns the transaction that a request belongs to. @param id the transactional one */
    synchronized Transaction of(String id, long producerId, short epoch) {
        List<Transaction> ofId = open.computeIfAbsent(id, i -> new ArrayList<>(1));
        for (Transaction transaction : ofId) {
            if (transaction.isOf(producerId, epoch)) {
                return transaction;
            }
        }
        Transaction begun = new Transaction(producerId, epoch);
        ofId.add(begun);
        return begun;
    }

    /** Returns those that end when a producer takes over the id: not those that may be committed already. */
    synchronized List<Transaction> abortedBy(String id, long producerId, short epoch) {
        return open.getOrDefault(id, List.of()).stream()
                .filter(transaction -> transaction.isBefore(producerId, epoch) && !transaction.isBeingCommitted)
                .toList();
    }

    /** Ends a transaction. Returns whether it was open. */
    synchronized boolean end(Transaction transaction, boolean isCommitted) {
        if (transaction.state() != Transaction.State.OPEN) {
            return false;
        }
        transaction.end(isCommitted);
        open.values().forEach(ofId -> ofId.remove(transaction));
        open.values().removeIf(List::isEmpty);
        return true;
    }

    /** Returns those whose end is not known. */
    synchronized List<Transaction> open() {
        return open.values().stream().flatMap(List::stream).toList();
    }
}
