package scripts.lib.faults.model;

import scripts.lib.core.cli.Messages;

/** What a fault needs to know about a running experiment to describe itself. */
public interface FaultTexts {
    Messages words();

    /** Returns a phrase such as "the active controller". */
    String describeNode(String target);

    /** Returns a target as kill-node accepts it, without the scenario's own names. */
    String toArguments(String target);

    /** Returns true if the cluster would have no quorum after a fault on the target. */
    boolean wouldLeaveNoQuorum(String target);

    /** Returns how many more voters must fail until the quorum is lost. */
    int votersToLose();
}
