package scripts.lib.analysis.outage;

import static scripts.lib.faults.timeline.FaultTimeline.NEVER;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import scripts.lib.faults.model.Fault.Effect;
import scripts.lib.faults.timeline.FaultTimeline;
import scripts.lib.faults.timeline.InjectedFault;

/**
 * The faults that one step has injected, which count as one. A time that doesn't exist is {@code NEVER}.
 *
 * @param restored when the last of them was reverted
 * @param next when the next step began
 * @param nextOnSameNodes when a later step hit one of the same nodes
 */
record FaultStep(List<InjectedFault> faults, long restored, long next, long nextOnSameNodes) {
    private static final Set<Effect> ABRUPT = Set.of(Effect.CRASH, Effect.POWER_LOSS, Effect.UNRESPONSIVE);

    static List<FaultStep> allOf(FaultTimeline timeline, Set<Integer> knownNodes) {
        List<FaultStep> steps = new ArrayList<>();
        Map<Integer, Long> nextByNode = new HashMap<>();
        for (List<InjectedFault> faults : timeline.faultsByStep(knownNodes).reversed()) {
            long lastAt = faults.getLast().at();
            long restored = faults.stream()
                    .mapToLong(fault -> timeline.revertedAt(fault).orElse(NEVER))
                    .max()
                    .orElseThrow();
            long next = steps.reversed().stream()
                    .mapToLong(FaultStep::at)
                    .filter(at -> at > lastAt)
                    .findFirst()
                    .orElse(NEVER);
            Set<Integer> followers = union(faults, InjectedFault::followers);
            long again = followers.stream()
                    .mapToLong(node -> nextByNode.getOrDefault(node, NEVER))
                    .filter(at -> at > lastAt)
                    .min()
                    .orElse(NEVER);

            steps.add(new FaultStep(faults, restored, next, again));
            followers.forEach(node -> nextByNode.put(node, faults.getFirst().at()));
        }

        return List.copyOf(steps.reversed());
    }

    InjectedFault first() {
        return faults.getFirst();
    }

    long at() {
        return first().at();
    }

    long lastAt() {
        return faults.getLast().at();
    }

    /** Returns the nodes that the rest of the cluster can't use. */
    Set<Integer> nodes() {
        return union(faults, InjectedFault::nodes);
    }

    /** Returns the nodes whose replicas fall behind. */
    Set<Integer> followers() {
        return union(faults, InjectedFault::followers);
    }

    /** Returns true if the nodes stop serving at once. A node that shuts down or is cut off serves for a while. */
    boolean isAbrupt() {
        return first().links() == null
                && first().effect().filter(ABRUPT::contains).isPresent();
    }

    private static Set<Integer> union(List<InjectedFault> faults, Function<InjectedFault, Set<Integer>> nodes) {
        return faults.stream().flatMap(fault -> nodes.apply(fault).stream()).collect(Collectors.toSet());
    }
}
