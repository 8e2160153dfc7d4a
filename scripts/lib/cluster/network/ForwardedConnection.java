package scripts.lib.cluster.network;

import static java.nio.channels.SelectionKey.*;

import java.io.IOException;
import java.net.*;
import java.nio.channels.*;
import java.util.Collection;

/**
 * A connection that one node has opened to another. While their link is cut, nothing passes, not even the end of the
 * connection: neither side hears of the other.
 */
final class ForwardedConnection implements Runnable {
    private final LinkState link;
    private final Collection<ForwardedConnection> late;
    private final SocketChannel caller;
    private final SocketChannel node;
    private final SelectionKey callerKey;
    private final SelectionKey nodeKey;
    private final Flow requests;
    private final Flow answers;
    private boolean hasLost;

    /** @param late gets it while it holds something back */
    ForwardedConnection(SocketChannel caller, LinkState link, Selector selector, Collection<ForwardedConnection> late)
            throws IOException {
        this.caller = caller;
        this.link = link;
        this.late = late;
        node = SocketChannel.open();
        callerKey = register(caller, selector);
        nodeKey = register(node, selector);
        requests = new Flow(caller, node);
        answers = new Flow(node, caller);
    }

    private SelectionKey register(SocketChannel channel, Selector selector) throws IOException {
        channel.configureBlocking(false);
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
        return channel.register(selector, 0, this);
    }

    /** Connects to the node, or to nobody where the link is cut. */
    void open(SocketAddress address) {
        try {
            hasLost = link.isCut();
            if (!hasLost) {
                node.connect(address);
            }
            run();
        } catch (IOException refused) {
            reset();
        }
    }

    /** Does what can be done now. */
    @Override
    public void run() {
        if (link.isCut()) {
            late.remove(this);
            lose(requests, caller, callerKey);
            if (node.isConnected()) {
                lose(answers, node, nodeKey);
            } else if (nodeKey.isValid()) {
                nodeKey.interestOps(0);
            }
            return;
        }
        try {
            pass();
        } catch (IOException | CancelledKeyException ended) {
            reset();
        }
    }

    private void pass() throws IOException {
        if (node.isConnectionPending() && !node.finishConnect()) {
            nodeKey.interestOps(OP_CONNECT);
            return;
        }
        requests.move(link.delayMs());
        answers.move(0);
        if (requests.isDone() && answers.isDone()) {
            close();
            return;
        }
        if (requests.isLate()) {
            late.add(this);
        } else {
            late.remove(this);
        }
        callerKey.interestOps((requests.canRead() ? OP_READ : 0) | (answers.isFull() ? OP_WRITE : 0));
        nodeKey.interestOps((answers.canRead() ? OP_READ : 0) | (requests.isFull() ? OP_WRITE : 0));
    }

    /** Takes what one side sends, be it the end, without a word to the other. */
    private void lose(Flow flow, SocketChannel source, SelectionKey key) {
        try {
            if (!key.isValid()) {
                return;
            }
            hasLost |= flow.lose();
            key.interestOps(flow.canRead() ? OP_READ : 0);
        } catch (IOException ended) {
            hasLost = true;
            close(source);
        }
    }

    /** Returns whether something was lost, so that neither side can go on. */
    boolean hasLost() {
        return hasLost;
    }

    boolean isOpen() {
        return caller.isOpen() || node.isOpen();
    }

    /** Ends it as if the network had: both sides get an error. */
    void reset() {
        for (SocketChannel each : new SocketChannel[] {caller, node}) {
            try {
                each.setOption(StandardSocketOptions.SO_LINGER, 0);
            } catch (IOException closed) {
                // then its side has ended it already
            }
        }
        close();
    }

    private void close() {
        late.remove(this);
        close(caller);
        close(node);
    }

    private static void close(SocketChannel channel) {
        try {
            channel.close();
        } catch (IOException ended) {
            // it is closed all the same
        }
    }
}
