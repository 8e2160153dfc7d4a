package scripts.lib.faults.model;

import java.util.List;
import java.util.Optional;

/**
 * A fault that has been injected.
 *
 * @param startNanos when the fault took effect, as a value of {@link System#nanoTime}
 * @param reports the arguments for the fault's "done" message, which is printed once for each entry
 * @param lasting reverts the fault; it is empty if the fault is already over
 */
public record Injection(
        List<Integer> nodes, long startNanos, List<List<Object>> reports, Optional<ActiveFault> lasting) {
    public Injection(List<Integer> nodes, long startNanos, List<List<Object>> reports) {
        this(nodes, startNanos, reports, Optional.empty());
    }

    /** Describes a fault that has just taken effect on a client. */
    public static Injection onClient() {
        return new Injection(List.of(), System.nanoTime(), List.of());
    }

    public Injection lastingAs(ActiveFault active) {
        return new Injection(nodes, startNanos, reports, Optional.of(active));
    }
}
