package scripts.lib.teaching.grade;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import scripts.lib.core.events.Event;

/**
 * A producer's acknowledgements, keyed by sequence number. The event stream and the ledger both record every
 * acknowledgement, so the two can be compared.
 */
final class Acks {
    private static final int MAX_ACKS = 1_000_000;

    private final Map<Long, Integer> positionHashBySequence = new HashMap<>();
    private boolean isComplete = true;

    /** Adds an acknowledgement from the event stream or from the ledger. */
    void add(long sequence, Event ack) {
        if (positionHashBySequence.size() < MAX_ACKS) {
            positionHashBySequence.put(sequence, positionHash(ack));
        } else {
            isComplete = false;
        }
    }

    /** The hash omits the latency, because earlier releases measured it separately for the stream and the ledger. */
    private static int positionHash(Event ack) {
        return Objects.hash(ack.whole("partition"), ack.whole("offset"));
    }

    /**
     * Packs the sequence number and the latency into a value that is unlikely to occur in another run. The value is
     * negative, so it can't collide with a fingerprint that is a timestamp.
     */
    static long fingerprint(long sequence, Event ack) {
        long latencyUs = ack.whole("latencyUs") & 0xffffffffL;
        return Long.MIN_VALUE | (sequence << Integer.SIZE) | latencyUs;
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
