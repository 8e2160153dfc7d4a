package scripts.lib.experiments.app;

import java.util.Arrays;
import java.util.List;

/** Remembers, for each input record, how the brokers responded to its output. This class is thread-safe. */
public final class OutputWrites {
    /** A later constant takes precedence, because it says more about a record that was written several times. */
    public enum State {
        NOT_SENT,
        UNACKNOWLEDGED,
        REJECTED,
        ACKNOWLEDGED_IN_TRANSACTION,
        ACKNOWLEDGED_BY_LEADER,
        ACKNOWLEDGED
    }

    private static final List<State> STATES = List.of(State.values());

    private byte[] states = new byte[0];

    synchronized void record(int[] inputIndexes, State state) {
        for (int index : inputIndexes) {
            if (index >= states.length) {
                states = Arrays.copyOf(states, 2 * index + 1);
            }
            states[index] = (byte) Math.max(states[index], STATES.indexOf(state));
        }
    }

    public synchronized State state(int inputIndex) {
        return STATES.get(inputIndex < states.length ? states[inputIndex] : 0);
    }
}
