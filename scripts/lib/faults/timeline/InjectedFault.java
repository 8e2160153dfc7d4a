package scripts.lib.faults.timeline;

import java.util.Optional;
import java.util.Set;
import scripts.lib.core.cli.Messages;
import scripts.lib.faults.model.Fault;
import scripts.lib.faults.model.Fault.Effect;
import scripts.lib.faults.model.FaultCatalog;
import scripts.lib.faults.model.NetworkFault;
import scripts.lib.faults.model.NodeFault;

/**
 * One occurrence of a fault, on one node or on a set of links.
 *
 * @param node for a link fault, the node that it isolated, or the node at which its first link starts
 * @param mode the fault's name in events
 * @param at the time of the injection, in microseconds
 * @param links null for a fault on a node
 */
public record InjectedFault(int node, String mode, long at, LinkFault links) {
    /** The mode of a link fault that separates exactly one node from all others. */
    private static final String ISOLATION = "cut-off";

    static InjectedFault of(LinkFault links) {
        if (links.isolated().size() == 1) {
            return new InjectedFault(links.isolated().first(), ISOLATION, links.startMicros(), links);
        }
        return new InjectedFault(links.links().first().from(), links.kind().keyword(), links.startMicros(), links);
    }

    /** The result is empty if the mode is unknown, for example because a later release wrote the event. */
    public Optional<Fault> kind() {
        return links == null ? FaultCatalog.named(mode).filter(NodeFault.class::isInstance) : Optional.of(links.kind());
    }

    /** An isolated node looks like any other unresponsive node to the rest of the cluster. */
    public Optional<Effect> effect() {
        return isIsolation() ? Optional.of(Effect.UNRESPONSIVE) : kind().map(kind -> kind.effect);
    }

    public boolean has(Effect effect) {
        return effect().equals(Optional.of(effect));
    }

    public boolean endsProcess() {
        return effect().filter(Effect::endsProcess).isPresent();
    }

    public boolean isSlowness() {
        return has(Effect.SLOWDOWN);
    }

    /** Returns true for cut links, even if they isolate a node. */
    public boolean isPartition() {
        return links != null && links.kind() == NetworkFault.CUT;
    }

    /** Returns true if the fault works by changing links, in which case it also causes {@code link} events. */
    public boolean usesLinks() {
        return kind().filter(kind -> kind.needs(Fault.Need.LINKS)).isPresent();
    }

    private boolean isIsolation() {
        return mode.equals(ISOLATION);
    }

    /** Returns the nodes that the rest of the cluster can't use. */
    public Set<Integer> nodes() {
        return links == null ? Set.of(node) : links.isolated();
    }

    /** Returns the nodes whose replicas fall behind. */
    public Set<Integer> followers() {
        return links == null ? Set.of(node) : links.followers();
    }

    /** Returns the node ID or the {@link LinkFault} that messages about this fault refer to. */
    public Object subject() {
        return links == null || isIsolation() ? (Object) node : links;
    }

    /** Returns one of the fault's messages. The result is empty if the mode is unknown. */
    public Optional<String> text(Messages language, String part, Object... arguments) {
        return kind().map(kind -> kind.text(language, isIsolation() ? "isolated-" + part : part, arguments));
    }
}
