package scripts.lib.experiments.engine;

/** The capability of a workload whose transactions a scenario controls. */
public interface Transacting {
    /** @param operation "commit", "abort", or "write" followed by a partition */
    void runTransaction(String operation) throws Exception;
}
