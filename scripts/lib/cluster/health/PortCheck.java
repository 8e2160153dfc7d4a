package scripts.lib.cluster.health;

import java.io.IOException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.utils.Utils;
import scripts.lib.core.cli.Endpoint;

/** Tests whether a TCP port is open. Unlike a dead node, a paused or isolated node still accepts connections. */
final class PortCheck {
    static final int TIMEOUT_MS = 1_000;

    private PortCheck() {}

    /** Returns true if the address accepts a connection. An unknown (empty) address counts as closed. */
    static boolean isOpen(String address) {
        if (address.isEmpty()) {
            return false;
        }

        Node node = new Node(-1, Utils.getHost(address), Utils.getPort(address));
        try {
            Endpoint.connect(node, TIMEOUT_MS).close();
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
