package scripts.lib.experiments.explore;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import scripts.lib.faults.model.Fault.Effect;

/** A set of faults with their start and end times. The faults may overlap. */
public record Schedule(List<Fault> faults) {
    /** The first name refers to the active controller, so a replay doesn't depend on which node won the election. */
    static final List<String> NODES = List.of("x", "y", "z");

    /** @param peer the other end of the link; faults that don't affect a single link ignore it */
    record Fault(FaultKind kind, String node, String peer, int startMs, int endMs) {
        private String injectLine() {
            return kind.injectLine(node, peer, endMs - startMs);
        }

        /** Reverting one of two conflicting faults would revert the other one too. */
        boolean conflictsWith(Fault other) {
            if (!kind.affectsCluster() || !other.kind.affectsCluster()) {
                return kind.equals(other.kind) || isStalledBy(other) || other.isStalledBy(this);
            }
            return kind.affectsLinks() == other.kind.affectsLinks()
                    && !Collections.disjoint(targets(), other.targets());
        }

        /**
         * A fault on the application waits for its requests, and delays the end of any other fault meanwhile. If a node
         * is unreachable but keeps its connections open, those requests may never come.
         */
        private boolean isStalledBy(Fault other) {
            Effect effect = other.kind.fault().effect;
            boolean overlaps = startMs <= other.endMs && other.startMs <= endMs;
            return kind.awaitsRequests() && overlaps && (effect == Effect.UNRESPONSIVE || effect == Effect.PARTITION);
        }

        /** Returns the affected node, or the affected links as pairs of nodes. */
        private Set<Set<String>> targets() {
            if (kind.equals(FaultKind.ISOLATE)) {
                return NODES.stream()
                        .filter(other -> !other.equals(node))
                        .map(other -> Set.of(node, other))
                        .collect(Collectors.toSet());
            }
            return Set.of(kind.affectsLinks() ? Set.of(node, peer) : Set.of(node));
        }
    }

    private record Step(int atMs, String line) {}

    /**
     * Returns true if Kafka promises that acks=all writes survive this schedule. A power cut discards data, so the
     * other replicas must stay in sync and must not be killed.
     */
    boolean isSafe() {
        boolean allCanOverlap =
                faults.stream().allMatch(fault -> fault.kind.fault().isSurvivableWithOtherFaults());
        long disruptiveFaults = faults.stream()
                .filter(fault -> fault.kind.affectsCluster() && fault.kind.fault().effect != Effect.SLOWDOWN)
                .count();
        return allCanOverlap || disruptiveFaults == 1;
    }

    long clusterFaults() {
        return faults.stream().filter(fault -> fault.kind.affectsCluster()).count();
    }

    Schedule without(Fault fault) {
        return new Schedule(
                faults.stream().filter(other -> !other.equals(fault)).toList());
    }

    /** Leaves out the faults that are injected at these indexes of {@link #toScenario}. */
    Schedule withoutLines(List<Integer> indexes) {
        List<String> lines = toScenario();
        Set<String> omitted = indexes.stream().map(lines::get).collect(Collectors.toSet());
        return new Schedule(faults.stream()
                .filter(fault -> !omitted.contains(fault.injectLine()))
                .toList());
    }

    List<String> kinds() {
        return faults.stream().map(fault -> fault.kind.name()).toList();
    }

    /** Returns the lines of an equivalent scenario. */
    List<String> toScenario() {
        List<Step> steps = new ArrayList<>();
        for (Fault fault : faults) {
            steps.add(new Step(fault.startMs, fault.injectLine()));
            fault.kind.revertLine(fault.node, fault.peer).ifPresent(line -> steps.add(new Step(fault.endMs, line)));
        }
        steps.sort(Comparator.comparingInt(Step::atMs));

        List<String> lines = new ArrayList<>();
        int nowMs = steps.get(0).atMs;
        for (Step step : steps) {
            if (step.atMs > nowMs) {
                lines.add("wait " + (step.atMs - nowMs) + "ms");
            }
            lines.add(step.line);
            nowMs = step.atMs;
        }

        if (clusterFaults() > 0) {
            lines.addAll(0, List.of("name controller as x", "name another as y", "name another as z"));
            lines.addAll(List.of("await writes", "await in-sync"));
        }
        return lines;
    }
}
