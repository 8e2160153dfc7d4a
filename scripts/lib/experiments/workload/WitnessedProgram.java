package scripts.lib.experiments.workload;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import scripts.lib.clients.witness.GroupProgress;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.core.writes.Stall;
import scripts.lib.faults.wire.ActiveWireFault;
import scripts.lib.faults.wire.WireFault;

/** Runs the user's program together with the witness proxy through which its Kafka clients reach the cluster. */
final class WitnessedProgram {
    private static final long POLL_INTERVAL_MS = 20;

    final ProgramCommand command;
    final Path ledger;
    final Path output;
    private final ExperimentCluster cluster;
    private ClusterWitness witness;
    private RunningProgram program;

    WitnessedProgram(ExperimentCluster cluster, ProgramCommand command, Path ledger, Path output) {
        this.cluster = cluster;
        this.command = command;
        this.ledger = ledger;
        this.output = output;
    }

    /**
     * Starts the proxy and then the program.
     *
     * @param values the values of the command's placeholders, except for {bootstrap}
     * @param listener receives the proxy's events
     * @param beforeGroupRequest runs before each request that joins a consumer group or fetches its offsets
     */
    void start(Map<String, String> values, Consumer<Map<String, Object>> listener, Runnable beforeGroupRequest)
            throws Exception {
        witness = new ClusterWitness(cluster, ledger, listener);
        witness.ledger.guarantee = command.guarantee();
        witness.ledger.beforeGroupRequest = beforeGroupRequest;
        if (values.containsKey("group")) {
            progress().follow(values.get("group"), values.get("topic"), witness.reporter);
        }

        Map<String, String> placeholders = new HashMap<>(values);
        placeholders.put("bootstrap", witness.bootstrap());
        program = new RunningProgram(command, placeholders, cluster.session, output);
    }

    /** Returns the error message for a program that exited during startup, or empty if it is still running. */
    Optional<String> describeEarlyExit() {
        return program.unexpectedExit().map(exit -> {
            String lastLine = exit.lastLine(cluster.session.secrets());
            String key = lastLine.isEmpty() ? "program.ended-silent" : "program.ended-first";
            return cluster.words.text(key, command.line(), exit.code(), output, lastLine);
        });
    }

    GroupProgress progress() {
        return witness.ledger.groupProgress();
    }

    Optional<String> software() {
        return Optional.ofNullable(witness).map(ClusterWitness::software);
    }

    Set<String> shareGroups() {
        return witness.ledger.shareGroups();
    }

    /** Returns the longest wait of each of the topic's partitions, and of all together. */
    Map<Integer, Stall> longestWaits(String topic) {
        return witness == null ? Map.of() : witness.ledger.stalls.longest(topic);
    }

    ActiveWireFault injectFault(WireFault fault) {
        return witness.apply(fault);
    }

    /** Returns null before {@link #start}. */
    RunningProgram running() {
        return program;
    }

    /** Waits until the condition is true, the program exits or the timeout expires. Returns the condition's value. */
    boolean awaitWhileRunning(Duration timeout, Callable<Boolean> condition) throws Exception {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        while (!condition.call()) {
            if (program.unexpectedExit().isPresent() || System.nanoTime() - deadlineNanos > 0) {
                return condition.call();
            }
            Thread.sleep(POLL_INTERVAL_MS);
        }
        return true;
    }

    /** Stops the program if it is still running. Then closes the proxy, which completes the ledger. */
    synchronized void stop() throws Exception {
        if (program != null) {
            program.stop();
            witness.close();
        }
    }
}
