package scripts.lib.steps.resilientproducer;

import java.util.Optional;
import scripts.lib.core.os.EarlierResult;

/**
 * Receives the progress of a run. Results and gaps arrive on the producers' network threads, so their methods must not
 * block.
 */
public interface SendListener {
    default void onLedgerKept(EarlierResult earlier) {}

    default void onStart(SendSettings.EffectiveSettings effective, String clusterId) {}

    /** If the naive loop gives up on an attempt, this receives its timeout first, and its true outcome later. */
    default void onResult(SendResult result) {}

    default void onGap(Gaps.Gap gap, Stall.Phase phase) {}

    /** An ongoing stall is reported again whenever a further partition joins it. */
    default void onStall(Stall stall) {}

    default void onNewPartitions(int total) {}

    /** Regularly reports whether the producers themselves know of something that holds them back. */
    default void onClientFinding(Optional<String> finding) {}

    /** While this returns false, no further record is sent. */
    default boolean isKeepingUp() {
        return true;
    }

    /** Returns false to stop the run. */
    default boolean onProgress(long acknowledged) {
        return true;
    }

    default void onEnd(SendSummary summary) throws Exception {}
}
