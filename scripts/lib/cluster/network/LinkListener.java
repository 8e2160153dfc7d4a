package scripts.lib.cluster.network;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;

/**
 * Accepts one link's connections to one port of a node.
 *
 * <p>It listens only while the node does, so connections to a dead node are refused, as they are without the forwarder.
 * A cut link is the exception: it keeps listening, because a network partition hides whether the node is alive.
 */
final class LinkListener implements Runnable {
    private static final int ACCEPT_BACKLOG = 1024;

    private final InetSocketAddress listenAddress;
    private final InetSocketAddress nodeAddress;
    private final LinkState state;
    private final Selector selector;
    private final Collection<ForwardedConnection> delayedConnections;
    private final Set<ForwardedConnection> connections = new HashSet<>();

    private ServerSocketChannel server;
    private boolean bindFailureLogged;

    LinkListener(
            Link link,
            int port,
            LinkState state,
            Selector selector,
            Collection<ForwardedConnection> delayedConnections) {
        listenAddress = new InetSocketAddress(link.address(), port);
        nodeAddress = new InetSocketAddress(Link.nodeAddress(link.to()), port);
        this.state = state;
        this.selector = selector;
        this.delayedConnections = delayedConnections;
    }

    /** Starts or stops listening. If the link has been healed, this also resets the connections that lost traffic. */
    void update(boolean isNodeListening) {
        connections.removeIf(connection -> !connection.isOpen());
        if (!state.isCut()) {
            connections.stream().filter(ForwardedConnection::hasLostTraffic).forEach(ForwardedConnection::reset);
        }

        boolean shouldListen = isNodeListening || state.isCut();
        try {
            if (shouldListen && server == null) {
                open();
            } else if (!shouldListen && server != null) {
                close();
            }
        } catch (IOException e) {
            // The address is probably in use. The next update retries.
            if (!bindFailureLogged) {
                log(e);
            }
            bindFailureLogged = true;
        }
    }

    private void open() throws IOException {
        ServerSocketChannel channel = ServerSocketChannel.open();
        try {
            channel.bind(listenAddress, ACCEPT_BACKLOG);
            channel.configureBlocking(false);
            channel.register(selector, SelectionKey.OP_ACCEPT, this);
            server = channel;
        } finally {
            if (server == null) {
                channel.close();
            }
        }
    }

    private void close() throws IOException {
        server.close();
        server = null;
    }

    /** Accepts all pending connections. */
    @Override
    public void run() {
        try {
            for (SocketChannel caller = server.accept(); caller != null; caller = server.accept()) {
                ForwardedConnection connection = new ForwardedConnection(caller, state, selector, delayedConnections);
                connections.add(connection);
                connection.connect(nodeAddress);
            }
        } catch (IOException e) {
            // For example, the process may have too many open files.
            log(e);
        }
    }

    private void log(IOException failure) {
        System.out.println(listenAddress + ": " + failure.getMessage());
    }
}
