package scripts.lib.clients.witness;

import java.util.*;

/**
 * Records that a client has sent, and that were not acknowledged: each may come again, and then keeps its sequence. A
 * client may choose another partition for it then. Of equal records, one of the same partition is meant, if there is
 * one.
 */
final class UnacknowledgedRecords {
    /** So many equal records are looked through for one of the same partition. */
    private static final int MOST_COMPARED = 64;

    private record Sent(int partition, int sequence) {}

    private final Map<Long, Deque<Sent>> records;

    /** @param most what is older was given up by the client, and takes no memory any more */
    UnacknowledgedRecords(int most) {
        records = new LinkedHashMap<>() {
            @Override
            protected boolean removeEldestEntry(Map.Entry<Long, Deque<Sent>> eldest) {
                return size() > most;
            }
        };
    }

    void clear() {
        records.clear();
    }

    boolean isEmpty() {
        return records.isEmpty();
    }

    void add(long record, int partition, int sequence) {
        records.computeIfAbsent(record, r -> new ArrayDeque<>(1)).add(new Sent(partition, sequence));
    }

    boolean has(long record, int partition, int sequence) {
        return records.getOrDefault(record, new ArrayDeque<>(0)).contains(new Sent(partition, sequence));
    }

    /** Returns the sequence of a record that comes again, and removes it; 0: there is none. */
    int take(long record, int partition) {
        Deque<Sent> equal = records.isEmpty() ? null : records.get(record);
        if (equal == null) {
            return 0;
        }
        Sent meant = equal.stream()
                .limit(MOST_COMPARED)
                .filter(sent -> sent.partition == partition)
                .findFirst()
                .orElse(equal.peek());
        remove(record, meant);
        return meant.sequence;
    }

    void remove(long record, int partition, int sequence) {
        remove(record, new Sent(partition, sequence));
    }

    /** Those that are removed are near the first: clients send in order. */
    private void remove(long record, Sent sent) {
        Deque<Sent> equal = records.get(record);
        if (equal != null && equal.remove(sent) && equal.isEmpty()) {
            records.remove(record);
        }
    }
}
