package scripts.lib.cluster.network;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import scripts.lib.core.util.Daemons;

/**
 * Forwards the connections from a local port to one server, inside this process. It uses the same connections as
 * the {@link LinkForwarder}, and can likewise delay or discard their traffic. This class is thread-safe.
 */
public final class TcpProxy implements Closeable {
    private static final int ACCEPT_BACKLOG = 1024;
    private static final int POLL_INTERVAL_MS = 20;
    private static final int DELAY_RESOLUTION_MS = 1;

    private final ProxyAccess access;
    private final InetSocketAddress server;
    private final Supplier<Optional<Tap>> onConnect;
    private final Selector selector = Selector.open();
    private final ServerSocketChannel listener = ServerSocketChannel.open();
    private final Queue<Runnable> commands = new ConcurrentLinkedQueue<>();

    // Only the proxy's thread uses these.
    private final LinkState state = new LinkState();
    private final Set<ForwardedConnection> connections = new HashSet<>();
    private final Set<ForwardedConnection> delayedConnections = new HashSet<>();

    private volatile boolean isDiscardingTraffic;
    private volatile boolean hasConnections;
    private volatile boolean isClosed;

    /** @param onConnect returns the tap for a new connection, or nothing to reset the connection at once */
    public TcpProxy(ProxyAccess access, InetSocketAddress server, Supplier<Optional<Tap>> onConnect)
            throws IOException {
        this.access = access;
        this.server = server;
        this.onConnect = onConnect;
        listener.bind(new InetSocketAddress(access.bindAddress(), 0), ACCEPT_BACKLOG);
        listener.configureBlocking(false).register(selector, SelectionKey.OP_ACCEPT, (Runnable) this::accept);

        Daemons.start("proxy-for-" + server.getPort(), this::run);
    }

    public int port() {
        return listener.socket().getLocalPort();
    }

    /** While the link is cut, all traffic is discarded. The connections that lost some are reset afterwards. */
    public void set(boolean isCut, Duration requestDelay) {
        submit(() -> state.set(isCut, (int) Math.min(requestDelay.toMillis(), Integer.MAX_VALUE)));
    }

    public void resetConnections() {
        submit(() -> connections.forEach(ForwardedConnection::reset));
    }

    public boolean hasConnections() {
        return hasConnections;
    }

    /** Returns true once the current cut has discarded something. */
    public boolean isDiscardingTraffic() {
        return isDiscardingTraffic;
    }

    private void submit(Runnable command) {
        commands.add(command);
        selector.wakeup();
    }

    private void run() {
        try (selector;
                listener) {
            while (!isClosed) {
                runCommands();
                connections.removeIf(connection -> !connection.isOpen());
                hasConnections = !connections.isEmpty();
                connections.forEach(ForwardedConnection::resetIfHealedAfterLoss);
                isDiscardingTraffic =
                        state.isCut() && connections.stream().anyMatch(ForwardedConnection::hasLostTraffic);

                List.copyOf(delayedConnections).forEach(ForwardedConnection::run);
                selector.select(this::handle, delayedConnections.isEmpty() ? POLL_INTERVAL_MS : DELAY_RESOLUTION_MS);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            connections.forEach(ForwardedConnection::reset);
        }
    }

    private void runCommands() {
        for (Runnable command = commands.poll(); command != null; command = commands.poll()) {
            command.run();
        }
    }

    /** A command applies to all traffic that is sent after it was submitted. */
    private void handle(SelectionKey key) {
        runCommands();
        if (key.isValid()) {
            ((Runnable) key.attachment()).run();
        }
    }

    private void accept() {
        try {
            for (SocketChannel caller = listener.accept(); caller != null; caller = listener.accept()) {
                Optional<Tap> tap =
                        access.admits().test(caller.socket().getInetAddress()) ? onConnect.get() : Optional.empty();
                if (tap.isPresent()) {
                    var connection = new ForwardedConnection(caller, state, selector, delayedConnections, tap.get());
                    tap.get().onOpen(connection.wire(this::submit));
                    connections.add(connection);
                    connection.connect(server, ByteBuffer.allocate(0));
                } else {
                    caller.setOption(StandardSocketOptions.SO_LINGER, 0).close();
                }
            }
        } catch (IOException e) {
            // The caller has already disconnected, or there are too many open files. It will try again.
        }
    }

    @Override
    public void close() {
        isClosed = true;
        selector.wakeup();
    }
}
