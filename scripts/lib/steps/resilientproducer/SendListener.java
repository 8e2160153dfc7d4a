package scripts.lib.steps.resilientproducer;

import java.util.Optional;
import scripts.lib.core.os.EarlierResult;
import scripts.lib.core.writes.Coverage;

/**
 * Receives the progress of a run. Results arrive on the producers' network threads, so their method must not block.
 */
public interface SendListener {
    default void onLedgerKept(EarlierResult earlier) {}

    default void onStart(SendSettings.EffectiveSettings effective, String clusterId) {}

    /** If the naive loop gives up on an attempt, this receives its timeout first, and its true outcome later. */
    default void onResult(SendResult result) {}

    /** Receives the stalls and the acknowledgements about once a second, unless acks is 0. */
    default void onCoverage(Coverage coverage, int partitions) {}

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
