package scripts.lib.experiments.workload;

import java.util.concurrent.ExecutorService;

/** The consumer group that works while nodes are broken. */
public interface ConsumingGroup {
    /** Starts its members, and waits until every partition has an owner. */
    void start(ExecutorService background) throws Exception;

    /** Waits until the group has committed what is in the topic now. Returns whether it has. */
    boolean awaitCaughtUp() throws Exception;

    /** Returns how many partitions the topic has. */
    int partitions();

    /** Ends its members where the experiment did not. */
    void abort() throws Exception;
}
