package scripts.crashtest.app;

import java.time.Duration;
import java.util.Map;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.History;
import scripts.crashtest.input.InputFeeder;

/** An application that is being fed. A real run and a simulation both implement this. */
public interface RunningApp {
    RunState state();

    /** Starts the application, and waits until it reads its input. */
    void start() throws Exception;

    /** Throws if the application has failed, as in a crash loop. */
    void requireHealthy() throws Exception;

    /** Returns a number that changes whenever the application does useful work that its input doesn't show. */
    long otherActivity();

    /** Returns true if the application has read its own repartition and retry topics to their end. */
    boolean areIntermediateTopicsDrained() throws Exception;

    /** Refreshes the output if that is cheap. */
    void pollOutput() throws Exception;

    /** Reads the output to its current end. */
    void readOutput() throws Exception;

    /** Returns true if every partition of the input and the output has a leader. */
    boolean hasAllLeaders() throws InterruptedException;

    /** Stops all instances with SIGTERM, and reads all of their output again, including whatever they have flushed. */
    void finish() throws Exception;

    /** Reads the output topics again after an early end, if Kafka still responds. */
    void tryReread() throws InterruptedException;

    void record(Entry entry);

    /** Returns what has been recorded so far. */
    History history();

    default InputProgress progress() {
        return state().input.progress();
    }

    default InputFeeder feeder() {
        return state().input.feeder();
    }

    default long nanoTime() {
        return state().clock.nanoTime();
    }

    /** Lets the time pass. Throws if the application has failed. */
    default void sleep(Duration time) throws Exception {
        state().clock.sleep(time);
        requireHealthy();
    }

    default void startPeriod(String title) {
        state().stalls.startPeriod(state().clock.now().toEpochMilli());
        record(new Entry.PeriodStart(title, state().clock.now()));
    }

    /** @param isSettled true if no late output of this period can follow */
    default void endPeriod(boolean isSettled) throws InterruptedException {
        long recoveryMs = state().stalls.longestMs(state().clock.now().toEpochMilli());
        Map<String, Long> committed = state().input.topics().currentOffsets();
        record(new Entry.PeriodEnd(
                feeder().count(),
                recoveryMs,
                isSettled,
                committed,
                state().clock.now()));
    }

    /** Returns true while an instance isn't reading its input yet. */
    default boolean isStarting() {
        return state().instances.isAnyStarting();
    }

    /** Returns true if no fault is active, and every partition has a leader. */
    default boolean isKafkaHealthy() throws InterruptedException {
        return !state().excuses.isFaultToBlame() && hasAllLeaders();
    }
}
