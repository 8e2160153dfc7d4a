package scripts.lib.clients.witness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import scripts.lib.clients.witness.ProxyPort.State;
import scripts.lib.cluster.network.PausedPorts;
import scripts.lib.faults.node.SilentHost;

/**
 * Makes the proxy's port for a broker behave as that broker's own port does, because a client has different timeouts
 * for a refused connection, a hanging one, and a request without a response.
 */
final class NodeImitation {
    private static final Duration PROBE_INTERVAL = Duration.ofMillis(50);

    private final PausedPorts paused;
    private final boolean hidesPauses;

    /** @param hidesPauses true if a paused node should seem to be dead, so that no client waits for it */
    NodeImitation(PausedPorts paused, boolean hidesPauses) {
        this.paused = paused;
        this.hidesPauses = hidesPauses;
    }

    boolean isAvoided(int brokerPort) {
        return paused.isPaused(brokerPort);
    }

    boolean isHidden(int brokerPort) {
        return hidesPauses && paused.isPaused(brokerPort);
    }

    /** Refuses connections for as long as the broker does. This blocks until the broker is back. */
    void followDeath(ProxyPort port, InetSocketAddress broker) throws IOException, InterruptedException {
        if (port.state() != State.OPEN || isAvoided(broker.getPort()) || !refuses(broker)) {
            return;
        }
        if (port.change(State.OPEN, State.REFUSING)) {
            while (port.state() == State.REFUSING && refuses(broker)) {
                Thread.sleep(PROBE_INTERVAL);
            }
            port.change(State.REFUSING, State.OPEN);
        }
    }

    private static boolean refuses(InetSocketAddress broker) {
        try (Socket probe = new Socket()) {
            probe.connect(broker, (int) PROBE_INTERVAL.toMillis());
            return false;
        } catch (IOException e) {
            return e instanceof ConnectException;
        }
    }

    /** Returns false if connections should hang, but don't. */
    boolean followPause(ProxyPort port, int brokerPort) {
        if (hidesPauses || !paused.hangs(brokerPort)) {
            return true;
        }
        boolean isSilent = change(port, State.OPEN, State.SILENT) && SilentHost.fillListenQueue(port.address);
        return isSilent || port.state() == State.CLOSED;
    }

    void followResume(ProxyPort port) {
        change(port, State.SILENT, State.OPEN);
    }

    private static boolean change(ProxyPort port, State expected, State next) {
        try {
            return port.change(expected, next);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
