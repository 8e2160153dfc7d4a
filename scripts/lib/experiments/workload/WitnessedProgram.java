package scripts.lib.experiments.workload;

import java.nio.file.Path;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.faults.wire.ActiveWireFault;
import scripts.lib.faults.wire.WireFault;

/** A program of the user's own, whose Kafka clients reach the cluster through a witness. */
final class WitnessedProgram {
    private static final long LOOK_MS = 20;

    /** What to run, and where the witness writes what clients were told, and the program what it prints. */
    record Task(ProgramCommand command, Map<String, String> values, Path ledger, Path output) {}

    private final ClusterWitness witness;
    private final RunningProgram program;

    /** Starts it. @param listener gets the events of the witness */
    WitnessedProgram(ExperimentCluster cluster, Task task, Consumer<Map<String, Object>> listener) throws Exception {
        witness = new ClusterWitness(cluster, task.ledger, listener);
        Map<String, String> values = new HashMap<>(task.values);
        values.put("bootstrap", witness.bootstrap());
        program = new RunningProgram(task.command, values, task.output);
    }

    ActiveWireFault hurt(WireFault fault) {
        return witness.apply(fault);
    }

    /** Returns how the program ended, if it did so by itself. */
    Optional<ProgramExit> ended() {
        return program.ended();
    }

    /** Returns whether several of its processes could print when it was asked to end. */
    boolean hadSeveral() {
        return program.hadSeveral();
    }

    /** Waits for a condition as long as the program runs. Returns whether it holds. */
    boolean becomesTrue(Duration limit, Callable<Boolean> condition) throws Exception {
        long deadline = System.nanoTime() + limit.toNanos();
        while (!condition.call()) {
            if (ended().isPresent() || System.nanoTime() - deadline > 0) {
                return condition.call();
            }
            Thread.sleep(LOOK_MS);
        }
        return true;
    }

    /** Ends the program, if it still runs, and then its connections, so that the ledger has an end. */
    synchronized void end() throws Exception {
        program.end();
        witness.close();
    }
}
