package scripts.lib.experiments.engine;

/** The capability of a workload that writes records. */
public interface Writing {
    /** Waits until every partition has accepted a write that was sent after the given {@link System#nanoTime}. */
    void awaitWrites(long sentAfterNanos, LabJournal.Since since) throws Exception;

    /** Returns how many of the application's writes have been acknowledged. */
    default long acknowledged() {
        return 0;
    }

    default void reportLongestStall() {}
}
