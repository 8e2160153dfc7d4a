package scripts.crashtest.app.live;

import java.io.IOException;
import java.util.Optional;
import scripts.lib.clients.witness.Upstream;
import scripts.lib.clients.witness.WitnessProxy;
import scripts.lib.cluster.network.PausedPorts;
import scripts.lib.cluster.network.ProxyAccess;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.core.cli.Session;
import scripts.lib.core.connection.Endpoint;
import scripts.lib.faults.wire.WireFaults;

/**
 * Leads the feeder, the reader of the output and the admin client to the cluster. If they waited for a paused node,
 * their stall would count against the application or hide its own, so a proxy disconnects them from such a node.
 */
final class OwnRoute {
    final Session connection;

    private final Optional<WitnessProxy> proxy;

    /** @param paused is empty if the clients can connect directly */
    OwnRoute(Session direct, Optional<PausedPorts> paused) throws IOException {
        if (paused.isEmpty()) {
            connection = direct;
            proxy = Optional.empty();
            return;
        }

        Upstream upstream = new Upstream(Endpoint.parse(direct.addresses()), direct.client());
        proxy = Optional.of(
                new WitnessProxy(ProxyAccess.LOOPBACK, 0, upstream, (_, _, _, _) -> null, new WireFaults(direct))
                        .hidePausedNodes(paused.get()));
        connection = direct.forStep(direct.commandName(), ExperimentCluster.quiet(), direct.listener());
        connection.connectTo(ProxyAccess.LOOPBACK.host() + ":" + proxy.get().port());
    }

    void close() throws IOException, InterruptedException {
        if (proxy.isPresent()) {
            proxy.get().close();
        }
    }
}
