package scripts.lib.experiments.workload;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import scripts.lib.checks.delivery.DeliveryVerdict;
import scripts.lib.checks.delivery.PowerLoss;
import scripts.lib.core.cli.Session;
import scripts.lib.faults.wire.ActiveWireFault;
import scripts.lib.faults.wire.WireFault;
import scripts.lib.steps.resilientproducer.SendSummary;
import scripts.lib.steps.resilientproducer.Sender;

/** The producer that works while nodes are broken. */
public interface ProducingClient {
    /** Starts it, and waits until its writes flow. */
    void start(ExecutorService background) throws Exception;

    /**
     * Waits until each partition that it writes to has taken a record that was sent after a System.nanoTime(). Returns
     * how many have.
     */
    int awaitWritesAfter(long nanoTime) throws Exception;

    /** Hurts what passes between it and the brokers; it has to be behind a witness. */
    ActiveWireFault hurt(WireFault fault);

    /** Returns how many records were acknowledged. */
    long acknowledged();

    /** Returns the longest time so far in which it could write and nothing was acknowledged. */
    Duration longestGap();

    /** Returns the writes that are waiting for an acknowledgement. The backlog of a user's program isn't visible. */
    default Sender.Backlog backlog() {
        return Sender.Backlog.NONE;
    }

    /** Returns how many partitions it writes to. */
    int partitions();

    /** Stops it, and returns what it did. */
    SendSummary stop() throws Exception;

    /**
     * Compares what it was promised with the log, once it is stopped. Returns a verdict for each topic that it wrote
     * to, the worst first.
     *
     * @param powerLoss the run's power cuts, which may explain a loss
     */
    List<DeliveryVerdict> check(Session common, PowerLoss powerLoss) throws Exception;

    /** Returns what is known of a program of the user's own; nothing of the lab's producer. */
    default Optional<ProgramReport> report() {
        return Optional.empty();
    }

    /** Ends it where the experiment did not, so that its ledger gets its last line, and no request follows. */
    void abort() throws Exception;
}
