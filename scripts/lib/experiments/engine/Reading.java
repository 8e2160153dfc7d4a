package scripts.lib.experiments.engine;

/** The capability of a workload that consumes records. */
public interface Reading {
    /** Waits until the application has committed the records that exist now. */
    void awaitCaughtUp(LabJournal.Since since) throws Exception;
}
