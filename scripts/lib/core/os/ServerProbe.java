package scripts.lib.core.os;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.List;

/**
 * Finds out whether a server has started, without sending it a request. Connecting isn't enough, because Docker accepts
 * connections on a published port before the container listens.
 */
public final class ServerProbe {
    private static final int SILENCE_MS = 200;

    private ServerProbe() {}

    /**
     * Returns true if a server sends a greeting, or keeps the connection open. Docker's proxy can take seconds to close
     * a connection that it can't forward, so its silence doesn't count.
     */
    public static boolean isServed(InetSocketAddress address) {
        try (Socket socket = new Socket()) {
            socket.connect(address, LocalPorts.CONNECT_TIMEOUT_MS);
            socket.setSoTimeout(SILENCE_MS);
            try {
                return socket.getInputStream().read() >= 0;
            } catch (SocketTimeoutException stillOpen) {
                boolean isConnectedToItself = socket.getLocalPort() == address.getPort();
                return !isConnectedToItself && !isOnlyPublished(address);
            }
        } catch (IOException closed) {
            return false;
        }
    }

    /** Returns true if Docker forwards the address to a container that doesn't accept a direct connection. */
    public static boolean isOnlyPublished(InetSocketAddress address) {
        List<InetSocketAddress> targets = DockerProxies.targetsOf(address);
        return !targets.isEmpty() && targets.stream().noneMatch(LocalPorts::answers);
    }
}
