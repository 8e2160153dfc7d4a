package scripts.lib.experiments.lab;

import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import scripts.lib.checks.replicas.ReplicaVerdict;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.util.Daemons;

/**
 * Compares the replicas on another core while the lab's other checks run. Only a pass is kept. After any other result,
 * the comparison is repeated in its own step, because a follower may have caught up in the meantime.
 */
final class EarlyReplicaCheck implements AutoCloseable {
    private FutureTask<ReplicaVerdict> comparison;

    void start(Callable<ReplicaVerdict> compare) {
        comparison = new FutureTask<>(compare);
        Daemons.start("check-replicas", comparison);
    }

    /** Waits for the comparison, and returns its verdict if all replicas matched. */
    Optional<ReplicaVerdict> awaitPass() throws InterruptedException {
        if (comparison == null) {
            return Optional.empty();
        }

        try {
            return Optional.of(comparison.get()).filter(verdict -> verdict.exitCode() == Cli.OK);
        } catch (ExecutionException e) {
            // The repeated comparison reports the problem if it persists.
            return Optional.empty();
        }
    }

    @Override
    public void close() {
        if (comparison != null) {
            comparison.cancel(true);
        }
    }
}
