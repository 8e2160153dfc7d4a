package scripts.lib.cluster.network;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Tracks whether a node is listening on one of its ports, and updates the {@link LinkListener}s for that port. It keeps
 * an idle probe connection to the port, because that connection is closed as soon as the node stops.
 */
final class NodePort implements Runnable {
    private static final int PROBE_BUFFER_BYTES = 64;

    private final Selector selector;
    private final InetSocketAddress address;
    private final Map<Link, LinkListener> listeners = new HashMap<>();

    private SocketChannel probe;
    private boolean nodeListening;

    NodePort(InetSocketAddress address, Selector selector) {
        this.selector = selector;
        this.address = address;
    }

    void addListenerIfMissing(Link link, Supplier<LinkListener> newListener) {
        listeners.computeIfAbsent(link, key -> newListener.get());
    }

    /** Opens or closes each listener to match the current state of the node and of its link. */
    void updateListeners() {
        listeners.values().forEach(listener -> listener.update(nodeListening));
    }

    /** Tries to open the listeners whose address was in use, and the probe connection if there is none. */
    void poll() {
        updateListeners();
        if (probe != null) {
            return;
        }

        try {
            probe = SocketChannel.open();
            probe.configureBlocking(false);
            boolean isConnected = probe.connect(address);
            probe.register(selector, isConnected ? SelectionKey.OP_READ : SelectionKey.OP_CONNECT, this);
            if (isConnected) {
                setNodeListening(true);
            }
        } catch (IOException refused) {
            closeProbe();
            setNodeListening(false);
        }
    }

    /** Handles an event on the probe connection. */
    @Override
    public void run() {
        try {
            if (probe.isConnectionPending()) {
                probe.finishConnect();
                probe.keyFor(selector).interestOps(SelectionKey.OP_READ);
                setNodeListening(true);
            } else if (probe.read(ByteBuffer.allocate(PROBE_BUFFER_BYTES)) < 0) {
                // A live node also closes idle connections, so reconnect to find out whether it has stopped.
                closeProbe();
                poll();
            }
        } catch (IOException refused) {
            closeProbe();
            setNodeListening(false);
        }
    }

    private void setNodeListening(boolean listening) {
        if (nodeListening != listening) {
            nodeListening = listening;
            updateListeners();
        }
    }

    private void closeProbe() {
        if (probe != null) {
            ForwardedConnection.closeQuietly(probe);
        }
        probe = null;
    }
}
