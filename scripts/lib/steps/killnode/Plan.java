package scripts.lib.steps.killnode;

import static java.util.stream.Collectors.joining;
import static scripts.lib.core.util.ExitCodes.REFUSED;

import java.util.List;
import java.util.function.Consumer;
import scripts.lib.core.forecast.Impact;
import scripts.lib.core.kafka.ImpactModel;
import scripts.lib.core.util.ExitCodes.Exit;

/** The nodes that a fault will hit, its predicted effects, and the active controller before it. */
public record Plan(
        FaultRequest fault,
        List<Target> nodes,
        List<Effect> effects,
        List<Impact> impacts,
        int activeController,
        String clusterId) {
    static Plan unknown(FaultRequest fault, List<Target> nodes, String reason) {
        return new Plan(fault, nodes, List.of(Effect.unknown(reason)), List.of(), ImpactModel.NONE, null);
    }

    boolean isRefused() {
        return !fault.isForced() && effects.stream().anyMatch(Effect::isHarmful);
    }

    public void requireAllowed() {
        if (isRefused()) {
            throw new Exit(REFUSED, "Refused to " + describe() + " Use --force to proceed anyway.");
        }
    }

    /** Ends a dry run with the exit code that the fault itself would have. */
    public void endDryRun(Consumer<String> messages) {
        messages.accept("Would " + fault.mode() + " " + labels(nodes) + ".");
        messages.accept(impact());
        if (isRefused()) {
            throw new Exit(REFUSED, "This fault requires --force. Nothing was done.");
        }
        messages.accept("Nothing was done.");
    }

    /** Returns the text that follows "About to" or "Refused to". */
    public String describe() {
        return fault.mode() + " " + labels(nodes) + ". " + impact();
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
