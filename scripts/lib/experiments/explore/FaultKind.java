package scripts.lib.experiments.explore;

import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import scripts.lib.faults.dependency.DependencyFault;
import scripts.lib.faults.model.AppChange.Kind;
import scripts.lib.faults.model.AppFault;
import scripts.lib.faults.model.Fault;
import scripts.lib.faults.model.NetworkFault;
import scripts.lib.faults.model.PowerFault;
import scripts.lib.faults.model.ProcessFault;
import scripts.lib.faults.model.RequestFault;

/**
 * The faults that a random schedule can contain. In a target, 1 is the affected node or dependency, 2 is its peer, and
 * 3 is the duration in milliseconds.
 */
enum FaultKind {
    KILL(ProcessFault.KILL, "%1$s", 3),
    STOP(ProcessFault.STOP, "%1$s", 1),
    PAUSE(ProcessFault.PAUSE, "%1$s", 2),
    DISCONNECT(ProcessFault.DISCONNECT, "%1$s", 2),
    POWER_OFF(PowerFault.POWER_OFF, "%1$s", 2),
    ISOLATE(NetworkFault.CUT, "%1$s from others", 4),
    CUT_LINK(NetworkFault.CUT, "%1$s-%2$s", 1),
    CUT_ONE_WAY(NetworkFault.CUT, "%1$s->%2$s", 1),
    SLOW_LINK(NetworkFault.SLOW_LINK, "%1$s-%2$s", 1),
    CRASH_APP(AppFault.of(Kind.CRASH), "app", 3),
    CRASH_WITH_WRITES_HELD(AppFault.of(Kind.CRASH_WITH_WRITES_HELD), "app with writes held", 6),
    CRASH_BEFORE_COMMIT(AppFault.of(Kind.CRASH_BEFORE_COMMIT), "app before commit", 5),
    CRASH_AFTER_COMMIT(AppFault.of(Kind.CRASH_AFTER_COMMIT), "app after commit", 5),
    STOP_APP(AppFault.of(Kind.STOP), "app", 3),
    PAUSE_APP(AppFault.of(Kind.PAUSE), "app", 4),
    ADD_APP(AppFault.of(Kind.ADD), "app", 6),
    REJECT_WRITE(RequestFault.REFUSE, "produce with INVALID_RECORD once", 4),
    BLOCK_WRITES(RequestFault.REFUSE, "produce with NOT_ENOUGH_REPLICAS for %3$dms", 3),
    LOSE_WRITE_RESPONSE(RequestFault.DROP, "produce after it is written once", 3),
    LOSE_COMMIT_RESPONSE(RequestFault.DROP, "commit after it is written once", 3),
    SLOW_COMMITS(RequestFault.DELAY, "commit by 500ms for %3$dms", 3),
    DEPENDENCY_DOWN(DependencyFault.DOWN, "%1$s for %3$dms", 6),
    DEPENDENCY_RESET(DependencyFault.RESET, "%1$s", 3),
    DEPENDENCY_SLOW(DependencyFault.SLOW, "%1$s by 200ms for %3$dms", 2),
    DEPENDENCY_HANG(DependencyFault.HANG, "%1$s for %3$dms", 3),
    DEPENDENCY_LOSES_RESPONSES(DependencyFault.DROP, "%1$s responses", 5);

    static final Set<FaultKind> ON_WRITES =
            Set.of(CRASH_WITH_WRITES_HELD, REJECT_WRITE, BLOCK_WRITES, LOSE_WRITE_RESPONSE);

    final Fault fault;

    /** The relative frequency. Faults that move leaders are the most likely to expose a client's mistakes. */
    final int weight;

    private final String target;

    FaultKind(Fault fault, String target, int weight) {
        this.fault = fault;
        this.target = target;
        this.weight = weight;
    }

    String injectLine(String node, String peer, int durationMs) {
        String delay = this == SLOW_LINK ? " by 200ms" : "";
        return fault.keyword() + " " + String.format(Locale.ROOT, target, node, peer, durationMs) + delay;
    }

    /** Returns nothing if the fault ends by itself. */
    Optional<String> revertLine(String node, String peer) {
        if (affectsCluster()) {
            return Optional.of((affectsLinks() ? "heal " : "start ") + String.format(Locale.ROOT, target, node, peer));
        }
        return this == ADD_APP ? Optional.of(AppFault.of(Kind.REMOVE).keyword() + " " + target) : Optional.empty();
    }

    boolean affectsCluster() {
        return fault.effect != Fault.Effect.CLIENT;
    }

    boolean affectsDependency() {
        return fault instanceof DependencyFault;
    }

    boolean affectsLinks() {
        return fault instanceof NetworkFault;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
