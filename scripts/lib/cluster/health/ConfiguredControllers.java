package scripts.lib.cluster.health;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import scripts.lib.core.connection.Endpoint;
import scripts.lib.core.connection.NodeClient;
import scripts.lib.core.kafka.ClusterNodes;

/**
 * Checks the controller addresses in a broker's configuration. This is the fallback for a lost dynamic quorum whose
 * controllers require authentication, because no node reports the voters in that case.
 */
final class ConfiguredControllers {
    private static final String BOOTSTRAP_SERVERS_CONFIG = "controller.quorum.bootstrap.servers";
    private static final int ATTEMPTS = 2;

    private final Admin admin;
    private final HealthConnection connection;

    ConfiguredControllers(Admin admin, HealthConnection connection) {
        this.admin = admin;
        this.connection = connection;
    }

    /** Describes the lost quorum and its unresponsive controllers. The result is empty if no addresses are known. */
    Optional<String> describeLoss() throws InterruptedException {
        List<Node> controllers = fetchAddresses().map(Endpoint::parse).orElse(List.of());
        if (controllers.isEmpty()) {
            return Optional.empty();
        }

        List<String> unresponsive = controllers.stream()
                .filter(node -> !responds(node))
                .map(Endpoint::address)
                .toList();
        int responsiveCount = controllers.size() - unresponsive.size();

        String status = responsiveCount + " of " + controllers.size() + " controllers responded";
        String target = unresponsive.size() == 1 ? "the controller at " : "the controllers at ";
        String advice = unresponsive.isEmpty()
                ? "Check their logs"
                : "Start " + target + String.join(", ", unresponsive) + ", unless only a firewall is in the way";
        return Optional.of("No active controller was found. " + status + ". " + advice);
    }

    /** Reads the controller addresses from the first broker that responds. */
    private Optional<String> fetchAddresses() throws InterruptedException {
        int timeoutMs = connection.timeoutForAttemptsMs(ATTEMPTS);
        try {
            for (Node broker : ClusterNodes.brokers(admin, timeoutMs)) {
                if (responds(broker)) {
                    var settings = ClusterNodes.settings(admin, broker.id(), timeoutMs);
                    return Optional.ofNullable(settings.get(BOOTSTRAP_SERVERS_CONFIG))
                            .filter(value -> !value.isBlank());
                }
            }
        } catch (ExecutionException e) {
            // The configuration is unavailable, so the voters remain unknown.
        }
        return Optional.empty();
    }

    /** A rejection counts too, because the controllers may not accept the credentials for the brokers. */
    private boolean responds(Node node) {
        return !NodeClient.check(connection.cluster().clients(), node, connection.requestTimeoutMs())
                .hasFailed();
    }
}
