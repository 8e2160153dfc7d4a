package scripts.lib.faults.model;

/** Injects or reverts a fault, or makes another change to the experiment. */
public interface FaultTask {
    void run() throws Exception;
}
