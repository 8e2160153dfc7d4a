package scripts.lib.cluster.network;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.function.IntFunction;

/**
 * Accepts one link's connections to one port of a node. With {@link LinkRouting#BY_CLIENT_ID}, the nodes' links share
 * the listener of the clients' link.
 *
 * <p>It listens only while the node does, so connections to a dead node are refused, as they are without the forwarder.
 * A cut link is the exception: it keeps listening, because a network partition hides whether the node is alive. A
 * shared listener makes this exception only for the clients' link, because it has to decide before it knows the caller.
 */
final class LinkListener implements Runnable {
    private static final int ACCEPT_BACKLOG = 1024;

    private final InetSocketAddress listenAddress;
    private final InetSocketAddress nodeAddress;
    private final LinkState state;
    private final Selector selector;
    private final Collection<ForwardedConnection> delayedConnections;
    private final Set<ForwardedConnection> connections = new HashSet<>();

    /** Returns the state of a caller's link. This is null unless the listener is shared. */
    private IntFunction<LinkState> statesByCaller;

    private ServerSocketChannel server;
    private boolean bindFailureLogged;

    LinkListener(
            Link link,
            int port,
            LinkRouting routing,
            LinkState state,
            Selector selector,
            Collection<ForwardedConnection> delayedConnections) {
        listenAddress = new InetSocketAddress(link.address(), port);
        nodeAddress = routing.nodeAddress(link.to(), port);
        this.state = state;
        this.selector = selector;
        this.delayedConnections = delayedConnections;
    }

    /** Makes this listener read the first request of each connection, to find out which link it belongs to. */
    void share(IntFunction<LinkState> statesByCaller) {
        this.statesByCaller = statesByCaller;
    }

    /** Starts or stops listening. If the link has been healed, this also resets the connections that lost traffic. */
    void update(boolean isNodeListening) {
        connections.removeIf(connection -> !connection.isOpen());
        connections.forEach(ForwardedConnection::resetIfHealedAfterLoss);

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
                if (statesByCaller == null) {
                    forward(caller, state, ByteBuffer.allocate(0));
                } else {
                    awaitFirstRequest(caller);
                }
            }
        } catch (IOException e) {
            // For example, the process may have too many open files.
            log(e);
        }
    }

    private void awaitFirstRequest(SocketChannel caller) throws IOException {
        FirstRequest request = new FirstRequest();
        Runnable reader = () -> readFirstRequest(caller, request);
        caller.configureBlocking(false);
        caller.register(selector, SelectionKey.OP_READ, reader);
    }

    private void readFirstRequest(SocketChannel caller, FirstRequest request) {
        try {
            if (request.readFrom(caller)) {
                forward(caller, statesByCaller.apply(request.callerId()), request.consumedBytes());
            }
        } catch (IOException disconnected) {
            ForwardedConnection.closeQuietly(caller);
        }
    }

    private void forward(SocketChannel caller, LinkState link, ByteBuffer consumedBytes) throws IOException {
        var connection = new ForwardedConnection(caller, link, selector, delayedConnections, Tap.NONE);
        connections.add(connection);
        connection.connect(nodeAddress, consumedBytes);
    }

    private void log(IOException failure) {
        System.out.println(listenAddress + ": " + failure.getMessage());
    }
}
