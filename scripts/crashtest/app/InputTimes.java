package scripts.crashtest.app;

import java.util.Arrays;
import java.util.BitSet;
import java.util.function.IntPredicate;

/**
 * Remembers how far each input record of the current period had got at which time. Times are in milliseconds, and 0
 * means never. {@link InputStalls} guards this class with its lock.
 */
final class InputTimes {
    /** A record is handled once it is committed or in the output. */
    private long[] handledAtMs = new long[0];

    /** With IDs, a record has arrived once it is in the output. Without them, it has once it is delivered. */
    private long[] arrivedAtMs = new long[0];

    /** When the record was last known not to have arrived. */
    private long[] waitingAtMs = new long[0];

    private final BitSet unhandled = new BitSet();
    private final BitSet missing = new BitSet();
    private int first;
    private int end;

    /** Forgets the records so far. */
    void startPeriod(int firstInput) {
        first = firstInput;
        end = firstInput;
        handledAtMs = new long[0];
        arrivedAtMs = new long[0];
        waitingAtMs = new long[0];
        unhandled.clear();
        missing.clear();
    }

    int first() {
        return first;
    }

    int end() {
        return end;
    }

    /** Starts to follow the records that have been fed since the last call. */
    void extendTo(int fed) {
        if (fed - first > handledAtMs.length) {
            int capacity = 2 * (fed - first);
            handledAtMs = Arrays.copyOf(handledAtMs, capacity);
            arrivedAtMs = Arrays.copyOf(arrivedAtMs, capacity);
            waitingAtMs = Arrays.copyOf(waitingAtMs, capacity);
        }
        unhandled.set(end, fed);
        missing.set(end, fed);
        end = fed;
    }

    void stampHandled(IntPredicate isHandled, long nowMs) {
        stamp(unhandled, isHandled, handledAtMs, nowMs);
    }

    void stampArrived(IntPredicate hasArrived, long nowMs) {
        stamp(missing, hasArrived, arrivedAtMs, nowMs);
    }

    private void stamp(BitSet pending, IntPredicate isDone, long[] timesMs, long nowMs) {
        for (int index = pending.nextSetBit(first); index >= 0; index = pending.nextSetBit(index + 1)) {
            if (isDone.test(index)) {
                timesMs[index - first] = nowMs;
                pending.clear(index);
            }
        }
    }

    /** Notes that the records that haven't arrived were still waiting at this time. */
    void stampWaiting(long atMs) {
        missing.stream().forEach(index -> waitingAtMs[index - first] = atMs);
    }

    long handledAtMs(int index) {
        return handledAtMs[index - first];
    }

    long arrivedAtMs(int index) {
        return arrivedAtMs[index - first];
    }

    long waitingAtMs(int index) {
        return waitingAtMs[index - first];
    }
}
