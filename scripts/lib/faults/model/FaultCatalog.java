package scripts.lib.faults.model;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/** Lists every kind of fault. */
public final class FaultCatalog {
    private static final List<Fault> FAULTS = new CopyOnWriteArrayList<>(List.of(
            ProcessFault.KILL,
            ProcessFault.STOP,
            ProcessFault.PAUSE,
            ProcessFault.DISCONNECT,
            PowerFault.POWER_OFF,
            SlowNodeFault.SLOW_NODE,
            NetworkFault.CUT,
            NetworkFault.SLOW_LINK,
            MemberFault.STOP_MEMBER,
            MemberFault.KILL_MEMBER,
            MemberFault.PAUSE_MEMBER));

    static {
        FAULTS.addAll(RequestFault.ALL);
        FAULTS.addAll(AppFault.ALL);
    }

    private FaultCatalog() {}

    public static List<Fault> all() {
        return List.copyOf(FAULTS);
    }

    /** The result is empty for an unknown name, such as the mode in an event from a later release. */
    public static Optional<Fault> named(String name) {
        return FAULTS.stream().filter(fault -> fault.name.equals(name)).findFirst();
    }

    /** Adds a fault until the returned object is closed, so that a test can define its own. */
    public static AutoCloseable add(Fault fault) {
        FAULTS.add(fault);
        return () -> FAULTS.remove(fault);
    }
}
