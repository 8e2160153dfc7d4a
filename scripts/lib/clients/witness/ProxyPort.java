package scripts.lib.clients.witness;

import java.io.Closeable;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BiConsumer;
import scripts.lib.core.os.Platform;
import scripts.lib.core.util.Daemons;

/** One port of the proxy, which can also behave like that of a dead or a lost host. This class is thread-safe. */
final class ProxyPort {
    enum State {
        OPEN,
        REFUSING,
        SILENT,
        CLOSED
    }

    private static final int USUAL_BACKLOG = 0;
    private static final int SHORTEST_BACKLOG = 1;
    private static final Duration MAX_RELEASE_TIME = Duration.ofSeconds(5);

    final InetSocketAddress address;

    private final BiConsumer<ProxyPort, Socket> onClient;
    private Closeable socket;
    private Optional<Thread> acceptor = Optional.empty();
    private volatile State state = State.OPEN;

    /** @param onClient must return at once */
    ProxyPort(InetSocketAddress wanted, BiConsumer<ProxyPort, Socket> onClient) throws IOException {
        this.onClient = onClient;
        ServerSocket listener = listen(wanted, USUAL_BACKLOG);
        address = new InetSocketAddress(listener.getInetAddress(), listener.getLocalPort());
        socket = accepting(listener);
    }

    private static ServerSocket listen(InetSocketAddress address, int backlog) throws IOException {
        ServerSocket listener = new ServerSocket();
        try {
            listener.setReuseAddress(true);
            listener.bind(address, backlog);
        } catch (IOException e) {
            listener.close();
            throw e;
        }
        return listener;
    }

    private ServerSocket accepting(ServerSocket listener) {
        acceptor = Optional.of(Daemons.start("witness-port-" + address.getPort(), () -> {
            try {
                while (true) {
                    onClient.accept(this, listener.accept());
                }
            } catch (IOException e) {
                // The listener was closed.
            }
        }));
        return listener;
    }

    /** A bound socket refuses connections, but keeps the kernel from giving the port to another program. */
    private Socket reserve() throws IOException {
        Socket holder = new Socket();
        if (!Platform.refusesAtBoundPorts()) {
            return holder;
        }

        try {
            holder.setReuseAddress(true);
            holder.bind(address);
            holder.setReuseAddress(false);
        } catch (IOException e) {
            holder.close();
            throw e;
        }
        return holder;
    }

    State state() {
        return state;
    }

    /** Returns false if the port isn't in the expected state. */
    synchronized boolean change(State expected, State next) throws IOException, InterruptedException {
        if (state != expected) {
            return false;
        }

        socket.close();
        // The kernel keeps listening until the blocked call has returned.
        if (acceptor.isPresent()) {
            acceptor.get().join();
            acceptor = Optional.empty();
        }

        socket = bindOnceFree(next);
        state = next;
        return true;
    }

    /** A process that another thread is starting has a copy of the closed socket for a moment. */
    private Closeable bindOnceFree(State next) throws IOException, InterruptedException {
        long deadlineNanos = System.nanoTime() + MAX_RELEASE_TIME.toNanos();
        while (true) {
            try {
                return switch (next) {
                    case OPEN -> accepting(listen(address, USUAL_BACKLOG));
                    case REFUSING -> reserve();
                    case SILENT -> listen(address, SHORTEST_BACKLOG);
                    case CLOSED -> socket;
                };
            } catch (BindException e) {
                if (System.nanoTime() - deadlineNanos > 0) {
                    throw e;
                }
                Thread.sleep(1);
            }
        }
    }

    synchronized void close() throws IOException {
        state = State.CLOSED;
        socket.close();
    }
}
