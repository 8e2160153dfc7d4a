package scripts.lib.experiments.workload;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import scripts.lib.clients.witness.Upstream;
import scripts.lib.clients.witness.WitnessLedger;
import scripts.lib.clients.witness.WitnessProxy;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.events.EventWriter;
import scripts.lib.faults.wire.ActiveWireFault;
import scripts.lib.faults.wire.WireFault;

/** A witness between some clients and the experiment's cluster. */
public final class ClusterWitness {
    /** How long what ended clients have sent may take to the brokers. */
    private static final Duration LAST_WORDS = Duration.ofSeconds(10);

    private final WitnessLedger ledger;
    private final WitnessProxy proxy;
    private final EventWriter events = new EventWriter();
    private boolean isClosed;

    /**
     * Begins to listen.
     *
     * @param ledgerFile gets what clients are told
     * @param listener gets the events of the witness
     */
    public ClusterWitness(ExperimentCluster cluster, Path ledgerFile, Consumer<Map<String, Object>> listener)
            throws Exception {
        Cli.Common common = cluster.connection("witness", cluster.err(), listener);
        common.writer = events;
        Upstream upstream = new Upstream(Cli.Common.nodes(common.bootstrapServer), common.client());
        ledger = new WitnessLedger(ledgerFile, common);
        proxy = new WitnessProxy(new InetSocketAddress("localhost", 0), upstream, ledger);
    }

    /** Returns the address for clients. */
    public String bootstrap() {
        return "localhost:" + proxy.port();
    }

    public ActiveWireFault apply(WireFault fault) {
        return proxy.apply(fault);
    }

    /** Ends the connections, so that the ledger has an end. */
    public synchronized void close() throws Exception {
        if (isClosed) {
            return;
        }
        proxy.awaitClients(LAST_WORDS);
        proxy.close();
        ledger.close();
        events.await();
        isClosed = true;
    }
}
