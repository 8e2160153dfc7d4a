package scripts.lib.experiments.matrix;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.experiments.workload.ClusterWitness;
import scripts.lib.faults.wire.ActiveWireFault;
import scripts.lib.faults.wire.WireFault;

/**
 * A witness proxy for one program that drops a produce response on demand.
 *
 * <p>The caller triggers drops at a fixed interval, which affects all programs equally. Dropping every 50th response
 * instead would penalize the programs that send the smallest batches.
 */
final class ResponseDropper {
    static final long INTERVAL_MS = 3_000;

    private final ClusterWitness witness;
    private final List<ActiveWireFault> injectedFaults = new ArrayList<>();

    /** Starts the proxy, which records the brokers' responses in {@code ledger}. */
    ResponseDropper(ExperimentCluster cluster, Path ledger) throws Exception {
        witness = new ClusterWitness(cluster, ledger, event -> {});
    }

    /** Returns the bootstrap address that the program must use. */
    String bootstrap() {
        return witness.bootstrap();
    }

    /** Drops the next produce response. Cancels a pending drop, so that drops don't accumulate for an idle program. */
    void dropNext(WireFault drop) {
        stopDropping();
        injectedFaults.add(witness.apply(drop));
    }

    void stopDropping() {
        injectedFaults.forEach(ActiveWireFault::stop);
    }

    long droppedCount() {
        return injectedFaults.stream().mapToLong(ActiveWireFault::hits).sum();
    }

    void close() throws Exception {
        witness.close();
    }
}
