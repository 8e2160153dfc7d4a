package scripts.lib.experiments.workload;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import scripts.lib.clients.witness.Client;
import scripts.lib.clients.witness.Upstream;
import scripts.lib.clients.witness.WitnessLedger;
import scripts.lib.clients.witness.WitnessProxy;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.core.cli.OutputQueue;
import scripts.lib.core.cli.Session;
import scripts.lib.core.connection.Endpoint;
import scripts.lib.core.util.Reporter;
import scripts.lib.faults.wire.ActiveWireFault;
import scripts.lib.faults.wire.WireFault;

/** Runs a witness proxy between clients and the experiment's cluster. */
public final class ClusterWitness {
    /** Limits how long {@link #close()} waits for the final requests of stopped clients to reach the brokers. */
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(10);

    private static final int ANY_FREE_PORT = 0;

    final WitnessLedger ledger;
    final Reporter reporter;
    private final WitnessProxy proxy;
    private final OutputQueue events;
    private boolean isClosed;

    /**
     * Starts the proxy on a local port.
     *
     * @param ledgerFile the file that records the brokers' responses to the clients
     * @param listener receives the proxy's events
     */
    public ClusterWitness(ExperimentCluster cluster, Path ledgerFile, Consumer<Map<String, Object>> listener)
            throws Exception {
        Session common = cluster.connection("witness", cluster.err(), listener);
        events = WitnessLedger.queueEvents(common);

        Upstream upstream = new Upstream(Endpoint.parse(common.addresses()), common.client());
        ledger = new WitnessLedger(ledgerFile, common, common);
        proxy = new WitnessProxy(new InetSocketAddress("localhost", ANY_FREE_PORT), upstream, ledger);
        // Only local nodes can be paused so that connections hang, and other clusters shouldn't be probed.
        if (cluster.dataDir().isPresent()) {
            proxy.imitateNodes(cluster.pausedPorts);
        }
        reporter = common;
    }

    /**
     * Starts a proxy for a built-in client, whose acknowledgements must not enter the run's events through the proxy.
     */
    static ClusterWitness reportingOnlyFaults(ExperimentCluster cluster, Path ledgerFile) throws Exception {
        return new ClusterWitness(cluster, ledgerFile, event -> {
            if ("wire-fault".equals(event.get("type"))) {
                cluster.session.listener().accept(event);
            }
        });
    }

    /** Clients connect to the proxy without TLS, even if the proxy uses TLS to reach the brokers. */
    static String clientProtocol(ExperimentCluster cluster) {
        return cluster.session.protocol().replaceFirst("(^|_)SSL$", "$1PLAINTEXT");
    }

    /** Returns the address that clients must use as their bootstrap server. */
    public String bootstrap() {
        return "localhost:" + proxy.port();
    }

    /** Returns the name and the version of the clients' library, or an empty string. */
    String software() {
        return proxy.namedClients().stream().map(Client::software).findFirst().orElse("");
    }

    public ActiveWireFault apply(WireFault fault) {
        return proxy.apply(fault);
    }

    /** Closes all connections and completes the ledger. */
    public synchronized void close() throws Exception {
        if (isClosed) {
            return;
        }

        events.liftLimit();
        proxy.awaitClients(DRAIN_TIMEOUT);
        proxy.close();
        ledger.close();
        events.awaitWritten();
        isClosed = true;
    }
}
