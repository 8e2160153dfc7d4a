package scripts.lib.cluster.health;

import org.apache.kafka.common.Node;
import org.apache.kafka.common.utils.Utils;

/** A registered broker, and how it responded to a probe of its advertised address. */
record BrokerStatus(Node node, BrokerProbe.Response response) {
    int id() {
        return node.id();
    }

    String address() {
        return Utils.formatAddress(node.host(), node.port());
    }

    boolean responds() {
        return response == BrokerProbe.Response.RESPONDS;
    }

    boolean isPortOpen() {
        return response != BrokerProbe.Response.CLOSED;
    }
}
