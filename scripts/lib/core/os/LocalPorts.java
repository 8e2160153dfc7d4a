package scripts.lib.core.os;

import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.util.List;

/** Finds out whether a local port is in use by connecting to it. */
public final class LocalPorts {
    /** Windows takes seconds to report that a port is closed, but a listener accepts a connection at once. */
    static final int CONNECT_TIMEOUT_MS = 200;

    private static final List<String> LOOPBACK_ADDRESSES = List.of("127.0.0.1", "::1");

    private LocalPorts() {}

    /**
     * Throws if a client that connects to this port of "localhost" would reach a server. A successful bind doesn't rule
     * that out: the server may listen on IPv6, and macOS lets a specific address override a wildcard address.
     */
    public static void requireUnanswered(int port) throws BindException {
        for (String host : LOOPBACK_ADDRESSES) {
            if (answers(new InetSocketAddress(host, port))) {
                throw new BindException("Address already in use by a server on " + host);
            }
        }
    }

    /** Returns true if any process accepts a connection, even if it closes it at once. */
    public static boolean answers(InetSocketAddress address) {
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(address, CONNECT_TIMEOUT_MS);

            // TCP can connect a socket to itself if the system picks the same port for the client.
            return socket.getLocalPort() != address.getPort();
        } catch (IOException closed) {
            return false;
        }
    }
}
