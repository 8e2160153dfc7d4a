package scripts.lib.cluster.health;

import java.util.Optional;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.utils.Utils;
import scripts.lib.core.kafka.PortState;

/**
 * A registered broker, and how it responded to a probe of its advertised address.
 *
 * @param obstacle why the probe didn't get through to the broker, if that is known
 */
record BrokerStatus(Node node, PortState response, Optional<NodeProblem.Kind> obstacle) {
    BrokerStatus(Node node, PortState response) {
        this(node, response, Optional.empty());
    }

    int id() {
        return node.id();
    }

    String address() {
        return Utils.formatAddress(node.host(), node.port());
    }

    boolean responds() {
        return response == PortState.RESPONDS;
    }

    boolean isServing() {
        return responds() && !node.isFenced();
    }

    boolean isPortOpen() {
        return response.acceptsConnections();
    }
}
