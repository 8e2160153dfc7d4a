package scripts.lib.analysis.outage;

/**
 * What the events prove about one outage, beyond the figures that its tables show.
 *
 * @param longestStallMs includes the stalls that the node's return caused
 * @param wasAlwaysWriting whether a writer would have reported a stall, from the fault until it was reverted
 * @param keptController whether the active controller and its quorum are known to be unaffected
 * @param hitOnlyControllers whether the nodes are dedicated controllers, which have no replicas in any topic
 * @param outOfSyncMs how long after the fault a watcher last saw missing replicas
 */
public record Proof(
        double longestStallMs,
        boolean wasAlwaysWriting,
        boolean keptController,
        boolean hitOnlyControllers,
        double outOfSyncMs) {}
