package scripts.lib.faults.model;

import java.time.Duration;

/** The step of a running experiment in which a fault is performed. */
public interface FaultSite {
    /** Returns the part of the experiment that has a capability, such as its {@link ClusterSite}. */
    <T> T require(Class<T> capability);

    /** Reports an injection, and adds it to the active faults if it lasts. Returns the same injection. */
    Injection record(Injection injection);

    /** Lets the time pass, and reports what the clients achieved meanwhile. */
    void watchFor(Duration duration) throws InterruptedException;

    /** Runs a task from whose start the step's later waits are measured. */
    void beginChange(FaultTask task) throws Exception;

    /** Makes later waits ignore whatever has happened until now. */
    void endChange();
}
