package scripts.lib.cluster.health;

import org.apache.kafka.common.Node;
import org.apache.kafka.common.utils.Utils;
import scripts.lib.core.kafka.PortState;

/** A registered broker, and how it responded to a probe of its advertised address. */
record BrokerStatus(Node node, PortState response) {
    int id() {
        return node.id();
    }

    String address() {
        return Utils.formatAddress(node.host(), node.port());
    }

    boolean responds() {
        return response == PortState.RESPONDS;
    }

    boolean isPortOpen() {
        return response.acceptsConnections();
    }
}
