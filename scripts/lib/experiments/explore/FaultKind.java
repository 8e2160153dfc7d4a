package scripts.lib.experiments.explore;

import java.util.Locale;
import scripts.lib.faults.model.Fault;
import scripts.lib.faults.model.NetworkFault;
import scripts.lib.faults.model.PowerFault;
import scripts.lib.faults.model.ProcessFault;

/** The faults that a random schedule can contain. In a target, 1 is the affected node and 2 is its peer. */
enum FaultKind {
    KILL(ProcessFault.KILL, "%1$s", 3),
    STOP(ProcessFault.STOP, "%1$s", 1),
    PAUSE(ProcessFault.PAUSE, "%1$s", 2),
    DISCONNECT(ProcessFault.DISCONNECT, "%1$s", 2),
    POWER_OFF(PowerFault.POWER_OFF, "%1$s", 2),
    ISOLATE(NetworkFault.CUT, "%1$s from others", 4),
    CUT_LINK(NetworkFault.CUT, "%1$s-%2$s", 1),
    CUT_ONE_WAY(NetworkFault.CUT, "%1$s->%2$s", 1),
    SLOW_LINK(NetworkFault.SLOW_LINK, "%1$s-%2$s", 1);

    final Fault fault;

    /** The relative frequency. Faults that move leaders are the most likely to expose a client's mistakes. */
    final int weight;

    private final String target;

    FaultKind(Fault fault, String target, int weight) {
        this.fault = fault;
        this.target = target;
        this.weight = weight;
    }

    String injectLine(String node, String peer) {
        String delay = fault.target == Fault.Target.LINKS_WITH_DELAY ? " by 200ms" : "";
        return fault.keyword() + " " + String.format(Locale.ROOT, target, node, peer) + delay;
    }

    String revertLine(String node, String peer) {
        return (affectsLinks() ? "heal " : "start ") + String.format(Locale.ROOT, target, node, peer);
    }

    boolean affectsLinks() {
        return fault.target.isLinks();
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
