package scripts.crashtest.input;

import java.util.Optional;
import scripts.lib.core.cli.Cli;

/** Carries the input records to the application, and records their outcomes. Implementations are thread-safe. */
public interface InputChannel {
    /** Starts to send the record with this index, and adds it to the table of inputs. */
    void send(int index, long timestampMs);

    /** Commits the task's records in one transaction. No other thread may send meanwhile. */
    default void inTransaction(Runnable sends) {
        throw new UnsupportedOperationException("Only a topic has transactions.");
    }

    /** Returns true if a further record would only wait behind others. */
    boolean isBusy();

    /** Returns the error that must end the run, if there is one. */
    Optional<Cli.Exit> failure();
}
