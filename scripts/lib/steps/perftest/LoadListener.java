package scripts.lib.steps.perftest;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import scripts.lib.core.os.EarlierResult;
import scripts.lib.core.writes.Coverage;

/** Receives the progress of a load test. */
public interface LoadListener {
    /** The brokers will create the topic. */
    default void onMissingTopic(String topic) {}

    default void onFileKept(EarlierResult earlier) {}

    default void onWaiting(Instant start) {}

    default void onStart(String runId) {}

    default void onCluster(String id) {}

    /** Measuring the stalls costs a little speed, so a listener has to ask for it. */
    default boolean wantsCoverage() {
        return false;
    }

    /** Receives the stalls and the acknowledgements of each producer and topic, about once a second. */
    default void onCoverage(Coverage.Writer writer, Coverage coverage) {}

    default void onProgress(Progress progress) {}

    default void onSilence(List<String> topics, Optional<String> throttling) {}

    /** This is called on a client's thread, once for each type of error. */
    default void onNewError(Exception error, Duration waited) {}

    /** @throws InterruptedException to end the run early */
    default void onInterval(LoadSummary.Interval interval) throws InterruptedException {}

    /** Receives the time after the last full interval. */
    default void onRemainder(LoadSummary.Interval interval) {}

    default void onEnd(LoadResult result) {}

    /** The backlog counts the records that are due, but have no outcome or haven't been read back. */
    public record Progress(double seconds, double share, long finished, long backlog) {}
}
