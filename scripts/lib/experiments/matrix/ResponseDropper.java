package scripts.lib.experiments.matrix;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.experiments.workload.ClusterWitness;
import scripts.lib.faults.wire.ActiveWireFault;
import scripts.lib.faults.wire.WireFault;
import scripts.lib.faults.wire.WireFaultParser;

/**
 * A witness in front of one program, which loses an answer when it is told to. Told so by the clock, it hits all
 * programs alike: every 50th request would hit most the one that batches least.
 */
final class ResponseDropper {
    static final long EVERY_MS = 3_000;

    private static final WireFault ONE = WireFaultParser.parse("drop produce after it is written once");

    private final ClusterWitness witness;
    private final List<ActiveWireFault> effects = new ArrayList<>();

    /** @param ledger gets what the brokers answered */
    ResponseDropper(ExperimentCluster cluster, Path ledger) throws Exception {
        witness = new ClusterWitness(cluster, ledger, event -> {});
    }

    /** Returns the address for the program. */
    String bootstrap() {
        return witness.bootstrap();
    }

    /** Loses the next answer, and no more than that of a program that has not written since the last time. */
    void loseNext() {
        stop();
        effects.add(witness.apply(ONE));
    }

    void stop() {
        effects.forEach(ActiveWireFault::end);
    }

    long count() {
        return effects.stream().mapToLong(ActiveWireFault::hits).sum();
    }

    void close() throws Exception {
        witness.close();
    }
}
