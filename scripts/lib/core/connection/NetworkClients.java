//DEPS org.apache.kafka:kafka-clients:4.4.0

package scripts.lib.core.connection;

import java.util.List;
import java.util.Properties;
import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.DefaultHostResolver;
import org.apache.kafka.clients.ManualMetadataUpdater;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;

/**
 * Creates the low-level client with which watch-leaders polls all nodes on one thread. {@link NodeClient} can't do that
 * job, because it blocks until its one node responds, and a silent node would delay the timestamps of all others.
 */
public final class NetworkClients {
    private static final int MAX_IN_FLIGHT_REQUESTS = 1;

    private NetworkClients() {}

    /** Returns a client with the TLS and SASL settings of the properties. It never opens a connection on its own. */
    public static NetworkClient create(Properties properties, String clientId, int requestTimeoutMs) {
        return ClientUtils.createNetworkClient(
                new AdminClientConfig(properties),
                List.of(),
                clientId,
                new Metrics(),
                clientId,
                new LogContext(),
                new ApiVersions(),
                Time.SYSTEM,
                MAX_IN_FLIGHT_REQUESTS,
                requestTimeoutMs,
                null,
                new ManualMetadataUpdater(),
                new DefaultHostResolver(),
                null,
                null);
    }
}
