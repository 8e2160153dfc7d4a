package scripts.lib.clients.witness;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Maps the checksums of unacknowledged records to their ledger sequence numbers, so that a retry gets the same number
 * as the first attempt. A client may retry a record on a different partition. If several records have the same
 * checksum, a record from the same partition is preferred.
 */
final class UnacknowledgedRecords {
    /** Ledger sequence numbers start at 1. */
    static final int NOT_FOUND = 0;

    /** Limits the search for a matching partition among records with the same checksum. */
    private static final int MAX_CANDIDATES = 64;

    private record Sent(int partition, int sequence) {}

    private final Map<Long, Deque<Sent>> byChecksum;

    /** @param maxChecksums limits memory use by evicting the oldest records, which the client has likely given up */
    UnacknowledgedRecords(int maxChecksums) {
        byChecksum = new LinkedHashMap<>() {
            @Override
            protected boolean removeEldestEntry(Map.Entry<Long, Deque<Sent>> eldest) {
                return size() > maxChecksums;
            }
        };
    }

    void clear() {
        byChecksum.clear();
    }

    boolean isEmpty() {
        return byChecksum.isEmpty();
    }

    void add(long checksum, int partition, int sequence) {
        byChecksum.computeIfAbsent(checksum, unused -> new ArrayDeque<>(1)).add(new Sent(partition, sequence));
    }

    boolean contains(long checksum, int partition, int sequence) {
        return byChecksum.getOrDefault(checksum, new ArrayDeque<>(0)).contains(new Sent(partition, sequence));
    }

    /** Removes the best match for a retried record, and returns its sequence number or {@link #NOT_FOUND}. */
    int take(long checksum, int partition) {
        Deque<Sent> candidates = byChecksum.isEmpty() ? null : byChecksum.get(checksum);
        if (candidates == null) {
            return NOT_FOUND;
        }

        Sent match = candidates.stream()
                .limit(MAX_CANDIDATES)
                .filter(sent -> sent.partition == partition)
                .findFirst()
                .orElse(candidates.peek());
        remove(checksum, match.partition, match.sequence);
        return match.sequence;
    }

    /** The linear search is cheap, because clients send in order and the entry is near the front of the queue. */
    void remove(long checksum, int partition, int sequence) {
        Deque<Sent> candidates = byChecksum.get(checksum);
        if (candidates != null && candidates.remove(new Sent(partition, sequence)) && candidates.isEmpty()) {
            byChecksum.remove(checksum);
        }
    }
}
