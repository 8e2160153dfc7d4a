package scripts.lib.experiments.workload;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.faults.wire.ActiveWireFault;
import scripts.lib.faults.wire.WireFault;

/** Runs the user's program together with the witness proxy through which its Kafka clients reach the cluster. */
final class WitnessedProgram {
    private static final long POLL_INTERVAL_MS = 20;

    /**
     * Specifies the program and its files.
     *
     * @param placeholders the values of the command's placeholders, except for {bootstrap}
     * @param ledger the file in which the proxy records the brokers' responses
     * @param output the file that receives the program's stdout and stderr
     */
    record Config(ProgramCommand command, Map<String, String> placeholders, Path ledger, Path output) {}

    private final ClusterWitness witness;
    private final RunningProgram program;

    /**
     * Starts the proxy and then the program.
     *
     * @param listener receives the proxy's events
     * @param beforeGroupRequest runs before each request that joins a consumer group or fetches its offsets
     */
    WitnessedProgram(
            ExperimentCluster cluster,
            Config config,
            Consumer<Map<String, Object>> listener,
            Runnable beforeGroupRequest)
            throws Exception {
        witness = new ClusterWitness(cluster, config.ledger, listener);
        witness.ledger.guarantee = config.command.guarantee();
        witness.ledger.beforeGroupRequest = beforeGroupRequest;

        Map<String, String> placeholders = new HashMap<>(config.placeholders);
        placeholders.put("bootstrap", witness.bootstrap());
        program = new RunningProgram(config.command, placeholders, config.output);
    }

    Set<String> shareGroups() {
        return witness.ledger.shareGroups();
    }

    ActiveWireFault injectFault(WireFault fault) {
        return witness.apply(fault);
    }

    /** Returns the program's exit if the program exited before it was asked to stop. */
    Optional<ProgramExit> unexpectedExit() {
        return program.unexpectedExit();
    }

    /** Returns true if several processes could write to the output file when the program was stopped. */
    boolean hadSeveralProcesses() {
        return program.hadSeveralProcesses();
    }

    /** Waits until the condition is true, the program exits or the timeout expires. Returns the condition's value. */
    boolean awaitWhileRunning(Duration timeout, Callable<Boolean> condition) throws Exception {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        while (!condition.call()) {
            if (unexpectedExit().isPresent() || System.nanoTime() - deadlineNanos > 0) {
                return condition.call();
            }
            Thread.sleep(POLL_INTERVAL_MS);
        }
        return true;
    }

    /** Stops the program if it is still running. Then closes the proxy, which completes the ledger. */
    synchronized void stop() throws Exception {
        program.stop();
        witness.close();
    }
}
