package scripts.lib.experiments.drain;

import java.time.Duration;
import java.util.Optional;
import scripts.lib.checks.history.Entry;

/** An application that is being fed. A real run and a simulation both implement this. */
public interface RunningApp {
    long nanoTime();

    /** Lets the time pass. Throws if the application has failed, as in a crash loop. */
    void sleep(Duration time) throws Exception;

    InputProgress progress();

    /** Returns true if the current pace allows another record. */
    boolean willFeedMore();

    /** Ends the continuous input until the next period. */
    void stopInput();

    /** Interrupts or continues the input, without changing its pace. */
    void suspendInput(boolean isSuspended);

    /** Feeds records at once. An input file may have fewer left. */
    void feedMore(int records);

    boolean commitsOffsets();

    /** Returns true while an instance isn't reading its input yet. */
    boolean isStarting();

    /** Returns how long a record took to be committed or handled without a fault, once that has been measured. */
    Optional<Duration> usualDelay();

    /** Returns how long the application may go without progress, including the timeouts that it may be waiting for. */
    Duration patience();

    /** Returns how long the output may follow its commit, for example through an outbox table. */
    Duration outputDelay();

    /** Returns a number that changes whenever the application does useful work that its input doesn't show. */
    long otherActivity();

    /** Returns true if the application has read its own repartition and retry topics to their end. */
    boolean areIntermediateTopicsDrained() throws Exception;

    /** Refreshes the output if that is cheap. */
    void pollOutput() throws Exception;

    /** Reads the output to its current end. */
    void readOutput() throws Exception;

    /** Returns true if no fault is active, and every partition has a leader. */
    boolean isKafkaHealthy() throws InterruptedException;

    void record(Entry entry);
}
