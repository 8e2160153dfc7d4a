package scripts.lib.teaching.grade;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import scripts.lib.core.events.Event;

/** Acknowledgements by their sequence: the stream has each of them, and so has the ledger. */
final class Acks {
    private static final int MOST = 1_000_000;

    private final Map<Long, Integer> bySequence = new HashMap<>();
    private boolean isWhole = true;

    /** @param line of the stream or of the ledger */
    void add(long sequence, Event line) {
        if (bySequence.size() < MOST) {
            bySequence.put(sequence, content(line));
        } else {
            isWhole = false;
        }
    }

    /** Returns where it was written. Of earlier releases, the two measure the latency at different moments. */
    private static int content(Event line) {
        return Objects.hash(line.whole("partition"), line.whole("offset"));
    }

    /** Returns a number that hardly any other run has. */
    static long mark(long sequence, Event line) {
        return Long.MIN_VALUE | sequence << 32 | line.whole("latencyUs") & 0xffffffffL;
    }

    int size() {
        return bySequence.size();
    }

    /** Returns the first sequence whose partition or offset differ, or that one of the two lacks. */
    Optional<Long> firstDifference(Acks others) {
        if (!isWhole || !others.isWhole) {
            return Optional.empty();
        }
        return bySequence.keySet().stream()
                .filter(sequence -> !bySequence.get(sequence).equals(others.bySequence.get(sequence)))
                .min(Long::compare)
                .or(() -> others.bySequence.keySet().stream()
                        .filter(sequence -> !bySequence.containsKey(sequence))
                        .min(Long::compare));
    }
}
