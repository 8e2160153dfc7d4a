package scripts.lib.experiments.engine;

import java.util.List;

/**
 * An application that uses the cluster during a scenario. Whatever else it can do is a capability: an interface that a
 * step or a fault asks for.
 */
public interface Workload {
    /** Starts the application, and waits until it works. */
    void start() throws Exception;

    /** Stops the application before the checks. A failure ends the run. */
    default void stop() throws Exception {}

    /** Ends whatever still runs. It is called at the end of every run, even if {@link #start} wasn't. */
    void abort() throws Exception;

    /** Returns the objects that have the workload's capabilities. */
    default List<Object> parts() {
        return List.of(this);
    }

    /** Returns the parts of these workloads that have a capability, in order. */
    static <T> List<T> with(Class<T> capability, List<Workload> workloads) {
        return workloads.stream()
                .flatMap(workload -> workload.parts().stream())
                .filter(capability::isInstance)
                .map(capability::cast)
                .toList();
    }
}
