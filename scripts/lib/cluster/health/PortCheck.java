package scripts.lib.cluster.health;

import java.io.IOException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.utils.Utils;
import scripts.lib.core.cli.Endpoint;

/** Tells a node that is gone from one that is frozen or cut off, whose process still has its port. */
final class PortCheck {
    static final int PORT_MS = 1_000;

    private PortCheck() {}

    /** Returns whether a connection is accepted. @param address empty: unknown */
    static boolean listens(String address) {
        if (address.isEmpty()) {
            return false;
        }
        try {
            Endpoint.connect(new Node(-1, Utils.getHost(address), Utils.getPort(address)), PORT_MS)
                    .close();
            return true;
        } catch (IOException gone) {
            return false;
        }
    }
}
