package scripts.lib.cluster.network;

import java.io.IOException;
import java.net.*;
import java.nio.channels.*;
import java.util.*;

/**
 * Where one node finds a port of another. It is open as long as the port is, so that a dead node refuses connections as
 * it does without links; and while the link is cut, which hides whether the node is dead.
 */
final class LinkListener implements Runnable {
    private final InetSocketAddress address;
    private final InetSocketAddress node;
    private final LinkState link;
    private final Selector selector;
    private final Collection<ForwardedConnection> late;
    private final Set<ForwardedConnection> connections = new HashSet<>();
    private ServerSocketChannel server;
    private boolean isTaken;

    LinkListener(Link link, int port, LinkState state, Selector selector, Collection<ForwardedConnection> late) {
        address = new InetSocketAddress(link.address(), port);
        node = new InetSocketAddress(new Link(link.to(), link.to()).address(), port);
        this.link = state;
        this.selector = selector;
        this.late = late;
    }

    /** Opens or closes it. Connections that have lost something end when their link is whole again. */
    void update(boolean isNodeOpen) {
        connections.removeIf(connection -> !connection.isOpen());
        if (!link.isCut()) {
            connections.stream().filter(ForwardedConnection::hasLost).forEach(ForwardedConnection::reset);
        }
        boolean isWanted = isNodeOpen || link.isCut();
        try {
            if (isWanted && server == null) {
                open();
            } else if (!isWanted && server != null) {
                close();
            }
        } catch (IOException taken) { // it is tried again
            if (!isTaken) {
                System.out.println(address + ": " + taken.getMessage());
            }
            isTaken = true;
        }
    }

    private void open() throws IOException {
        ServerSocketChannel opened = ServerSocketChannel.open();
        try {
            opened.bind(address, 1024);
            opened.configureBlocking(false);
            opened.register(selector, SelectionKey.OP_ACCEPT, this);
            server = opened;
        } finally {
            if (server == null) {
                opened.close();
            }
        }
    }

    private void close() throws IOException {
        server.close();
        server = null;
    }

    @Override
    public void run() {
        try {
            for (SocketChannel caller = server.accept(); caller != null; caller = server.accept()) {
                ForwardedConnection connection = new ForwardedConnection(caller, link, selector, late);
                connections.add(connection);
                connection.open(node);
            }
        } catch (IOException ended) { // as when there are too many open files
            System.out.println(address + ": " + ended.getMessage());
        }
    }
}
