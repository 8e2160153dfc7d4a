package scripts.lib.core.forecast;

import org.apache.kafka.common.Node;
import scripts.lib.core.kafka.PortState;

/**
 * What a command has seen of one broker. Both health and kill-node decide from it whether a forecast can rely on it.
 *
 * @param port how the broker reacted to this client
 */
public record SeenBroker(int id, Standing standing, PortState port, Progress progress) {
    /** How the metadata shows a broker. */
    public enum Standing {
        UNFENCED,

        /** Before version 4.0, Kafka omits a fenced broker from its list instead. */
        FENCED,

        /** Kafka counts on the broker, but has no address for this client. */
        WITHOUT_ADDRESS
    }

    public static SeenBroker listed(Node node, PortState port, Progress progress) {
        return new SeenBroker(node.id(), node.isFenced() ? Standing.FENCED : Standing.UNFENCED, port, progress);
    }

    public static SeenBroker unlisted(int id, boolean isInService, Progress progress) {
        Standing standing = isInService ? Standing.WITHOUT_ADDRESS : Standing.FENCED;
        return new SeenBroker(id, standing, PortState.UNKNOWN, progress);
    }

    /** An isolated broker still responds to clients, and doesn't know that it has been fenced. */
    private boolean isServing() {
        boolean isOutdated = progress == Progress.BEHIND || progress == Progress.SILENT;
        return standing == Standing.UNFENCED && port == PortState.RESPONDS && !isOutdated;
    }

    /** A failed port proves little, because only this client may be cut off. A fenced broker may have rejoined. */
    public boolean isDown() {
        if (standing == Standing.WITHOUT_ADDRESS || port == PortState.REJECTS) {
            return false;
        }

        boolean isFenced = standing == Standing.FENCED;
        return port == PortState.RESPONDS
                ? isFenced && progress == Progress.SILENT
                : progress == Progress.SILENT || (isFenced && progress == Progress.UNKNOWN);
    }

    /** Returns true if the broker is neither provably serving nor provably down. */
    public boolean isDoubtful() {
        return !isServing() && !isDown();
    }
}
