package scripts.lib.experiments.engine;

import java.util.Optional;

/** The capability of a workload that knows what a role such as "coordinator:lab" stands for in this run. */
public interface OwnRoles {
    /** Returns the role as kill-node accepts it, or nothing if the target isn't one of this workload's. */
    Optional<String> resolveRole(String target);
}
