package scripts.lib.steps.killnode;

import static java.util.stream.Collectors.joining;

import java.util.List;

/** The nodes that a fault will hit, its predicted effects, and the active controller before it. */
public record Plan(
        FaultRequest fault, List<Target> nodes, List<Effect> effects, int activeController, String clusterId) {
    boolean isRefused() {
        return !fault.isForced() && effects.stream().anyMatch(Effect::isHarmful);
    }

    /** Returns the text that follows "About to" or "Refused to". */
    public String describe() {
        return fault.mode() + " " + labels(nodes) + ". " + impact();
    }

    public List<String> describeDryRun() {
        String action = "Would " + fault.mode() + " " + labels(nodes) + ".";
        return isRefused() ? List.of(action, impact(), "This fault requires --force.") : List.of(action, impact());
    }

    private String impact() {
        return effects.stream().map(Effect::sentence).collect(joining(" "));
    }

    /** Returns a phrase such as "node 1 (kafka01), the active controller, and node 2 (kafka02)". */
    String labels(List<Target> targets) {
        return targets.stream()
                .map(node -> node.label() + (node.id() == activeController ? ", the active controller" : ""))
                .collect(joining(", and "));
    }
}
