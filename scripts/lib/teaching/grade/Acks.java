package scripts.lib.teaching.grade;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * A producer's acknowledgements, keyed by sequence number. The event stream and the ledger both record every
 * acknowledgement, so the two can be compared.
 */
final class Acks {
    private static final int MAX_ACKS = 1_000_000;

    private final Map<Long, Integer> positionHashBySequence = new HashMap<>();
    private boolean isComplete = true;

    /** The latency is left out, because earlier releases measured it separately for the stream and the ledger. */
    void add(long sequence, long partition, long offset) {
        if (positionHashBySequence.size() < MAX_ACKS) {
            positionHashBySequence.put(sequence, Objects.hash(partition, offset));
        } else {
            isComplete = false;
        }
    }

    /**
     * Packs the sequence number and the latency into a value that is unlikely to occur in another run. The value is
     * negative, so it can't collide with a fingerprint that is a timestamp.
     */
    static long fingerprint(long sequence, long latencyUs) {
        return Long.MIN_VALUE | (sequence << Integer.SIZE) | (latencyUs & 0xffffffffL);
    }

    int size() {
        return positionHashBySequence.size();
    }

    /**
     * Returns the first sequence number that has a different partition or offset in the other set, or that only one
     * set contains. The result is empty if either set was too large to keep.
     */
    Optional<Long> firstDifference(Acks other) {
        if (!isComplete || !other.isComplete) {
            return Optional.empty();
        }
        return firstNotMatchedBy(other).or(() -> other.firstNotMatchedBy(this));
    }

    private Optional<Long> firstNotMatchedBy(Acks other) {
        return positionHashBySequence.entrySet().stream()
                .filter(ack -> !ack.getValue().equals(other.positionHashBySequence.get(ack.getKey())))
                .map(Map.Entry::getKey)
                .min(Long::compare);
    }
}
