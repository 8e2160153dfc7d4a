package scripts.lib.experiments.explore;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import scripts.lib.faults.model.Fault;
import scripts.lib.faults.model.NetworkFault;
import scripts.lib.faults.model.PowerFault;
import scripts.lib.faults.model.ProcessFault;
import scripts.lib.faults.model.RequestFault;

/**
 * A fault that a random schedule can contain.
 *
 * @param arguments follow the fault's keyword; 1 is the affected node or server, 2 is its peer, and 3 is the duration
 *     in milliseconds
 * @param weight the relative frequency
 * @param servers the names from which the target is chosen, unless it is a node
 * @param revertStep is needed only for a fault that doesn't affect the cluster, and doesn't end by itself
 */
public record FaultKind(
        String name, Fault fault, String arguments, int weight, List<String> servers, Optional<String> revertStep) {
    static final FaultKind KILL = of("kill", ProcessFault.KILL, "%1$s", 3);
    static final FaultKind PAUSE = of("pause", ProcessFault.PAUSE, "%1$s", 2);
    static final FaultKind ISOLATE = of("isolate", NetworkFault.CUT, "%1$s from others", 4);

    /** The order is a part of a seed's meaning. Faults that move leaders are the most likely to expose a mistake. */
    static final List<FaultKind> ON_CLUSTER = List.of(
            KILL,
            of("stop", ProcessFault.STOP, "%1$s", 1),
            PAUSE,
            of("disconnect", ProcessFault.DISCONNECT, "%1$s", 2),
            of("power-off", PowerFault.POWER_OFF, "%1$s", 2),
            ISOLATE,
            of("cut-link", NetworkFault.CUT, "%1$s-%2$s", 1),
            of("cut-one-way", NetworkFault.CUT, "%1$s->%2$s", 1),
            of("slow-link", NetworkFault.SLOW_LINK, "%1$s-%2$s", 1));

    public static FaultKind of(String name, Fault fault, String arguments, int weight) {
        return new FaultKind(name, fault, arguments, weight, List.of(), Optional.empty());
    }

    public FaultKind onOneOf(List<String> names) {
        return new FaultKind(name, fault, arguments, weight, names, revertStep);
    }

    public FaultKind revertedBy(String step) {
        return new FaultKind(name, fault, arguments, weight, servers, Optional.of(step));
    }

    String injectLine(String node, String peer, int durationMs) {
        String delay = fault == NetworkFault.SLOW_LINK ? " by 200ms" : "";
        return fault.keyword() + " " + String.format(Locale.ROOT, arguments, node, peer, durationMs) + delay;
    }

    /** Returns nothing if the fault ends by itself. */
    Optional<String> revertLine(String node, String peer) {
        return affectsCluster()
                ? Optional.of((affectsLinks() ? "heal " : "start ") + String.format(Locale.ROOT, arguments, node, peer))
                : revertStep;
    }

    boolean affectsCluster() {
        return fault.effect != Fault.Effect.CLIENT;
    }

    boolean affectsLinks() {
        return fault instanceof NetworkFault;
    }

    /** A wire fault is only armed, but the step of any other fault on the application waits for its requests. */
    boolean awaitsRequests() {
        return !affectsCluster() && !(fault instanceof RequestFault);
    }
}
