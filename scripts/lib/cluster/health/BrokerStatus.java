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
        return response != BrokerProbe.Response.CLOSED && response != BrokerProbe.Response.NO_ROUTE;
    }

    /** Returns true if a client may choose this broker for a request, and then wait until the request times out. */
    boolean delaysClients() {
        boolean hangs = response == BrokerProbe.Response.SILENT || response == BrokerProbe.Response.NO_ROUTE;
        return hangs && !node.isFenced();
    }
}
