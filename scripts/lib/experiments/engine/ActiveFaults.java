package scripts.lib.experiments.engine;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import scripts.lib.faults.model.ActiveFault;

/** The faults of a scenario that have been injected and still last, of whichever family. This class is thread-safe. */
public final class ActiveFaults {
    private final List<ActiveFault> faults = new CopyOnWriteArrayList<>();

    void add(ActiveFault fault) {
        faults.removeIf(earlier -> !earlier.isActive());
        faults.add(fault);
    }

    public boolean isAnyActive() {
        return faults.stream().anyMatch(ActiveFault::isActive);
    }

    void revertAll() throws Exception {
        for (ActiveFault fault : faults) {
            if (fault.isActive()) {
                fault.revert();
            }
        }
    }
}
