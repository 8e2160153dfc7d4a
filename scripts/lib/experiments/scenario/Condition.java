package scripts.lib.experiments.scenario;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** The conditions that a scenario can await. */
public enum Condition {
    CONTROLLER,
    IN_SYNC,
    NO_QUORUM,
    OUT_OF_ISR,
    UNDER_REPLICATED,
    WRITES,
    CAUGHT_UP,
    LATE_REQUEST,
    NEW_LEADERS;

    public static Optional<Condition> of(String keyword) {
        return Stream.of(values())
                .filter(condition -> condition.toString().equals(keyword))
                .findFirst();
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
