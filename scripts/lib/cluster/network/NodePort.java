package scripts.lib.cluster.network;

import java.io.IOException;
import java.net.*;
import java.nio.ByteBuffer;
import java.nio.channels.*;
import java.util.*;

/** A port of a node. A connection of its own shows whether the node listens there: it ends when that does. */
final class NodePort implements Runnable {
    private final Selector selector;
    private final InetSocketAddress address;
    private final Map<Link, LinkListener> entrances = new HashMap<>();
    private SocketChannel watch;
    private boolean isOpen;

    NodePort(int node, int port, Selector selector) {
        this.selector = selector;
        address = new InetSocketAddress(new Link(node, node).address(), port);
    }

    boolean has(Link link) {
        return entrances.containsKey(link);
    }

    void add(Link link, LinkListener entrance) {
        entrances.put(link, entrance);
    }

    /** Opens and closes the entrances, as the node and the links are now. */
    void update() {
        entrances.values().forEach(entrance -> entrance.update(isOpen));
    }

    /** Tries whether the node listens by now. */
    void look() {
        if (watch != null) {
            return;
        }
        try {
            watch = SocketChannel.open();
            watch.configureBlocking(false);
            boolean isConnected = watch.connect(address);
            watch.register(selector, isConnected ? SelectionKey.OP_READ : SelectionKey.OP_CONNECT, this);
            if (isConnected) {
                found(true);
            }
        } catch (IOException refused) {
            forget();
            found(false);
        }
    }

    @Override
    public void run() {
        try {
            if (watch.isConnectionPending()) {
                watch.finishConnect();
                watch.keyFor(selector).interestOps(SelectionKey.OP_READ);
                found(true);
            } else if (watch.read(ByteBuffer.allocate(64)) < 0) {
                forget();
                look(); // a node also ends what is idle for long
            }
        } catch (IOException refused) {
            forget();
            found(false);
        }
    }

    private void found(boolean nowOpen) {
        if (isOpen != nowOpen) {
            isOpen = nowOpen;
            update();
        }
    }

    private void forget() {
        try {
            if (watch != null) {
                watch.close();
            }
        } catch (IOException ended) {
            // it is closed all the same
        }
        watch = null;
    }
}
