package scripts.lib.faults.model;

import java.util.List;
import java.util.Set;
import scripts.lib.cluster.network.Link;

/**
 * A fault that has been injected.
 *
 * @param startNanos when the fault took effect, as a value of {@link System#nanoTime}
 * @param reports the arguments for the fault's "done" message, which is printed once for each entry
 */
public record Injection(List<Integer> nodes, Set<Link> links, long startNanos, List<List<Object>> reports) {
    /** Describes a fault that has just taken effect on a client. */
    static Injection onClient(List<List<Object>> reports) {
        return new Injection(List.of(), Set.of(), System.nanoTime(), reports);
    }
}
