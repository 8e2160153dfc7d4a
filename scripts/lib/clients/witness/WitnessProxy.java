package scripts.lib.clients.witness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.kafka.common.protocol.ApiKeys;
import scripts.lib.cluster.network.ProxyAccess;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.os.LocalPorts;
import scripts.lib.core.util.Daemons;
import scripts.lib.faults.wire.ActiveWireFault;
import scripts.lib.faults.wire.WireFault;
import scripts.lib.faults.wire.WireFaults;

/**
 * Accepts client connections and forwards them to the brokers. Clients need only the proxy's bootstrap address. When a
 * response first mentions a broker, the proxy opens a port for that broker. It advertises that port in place of the
 * broker's address, so that clients can't bypass the proxy.
 */
public final class WitnessProxy implements AutoCloseable {
    public static final int MAX_PORT = 65_535;

    private interface BrokerConnector {
        Socket connect() throws IOException;
    }

    private interface SocketTask {
        void run() throws IOException, InterruptedException;
    }

    /** If this is empty, the proxy advertises the address that the client has used. */
    private final Optional<ProxyAccess> access;

    private final Predicate<Socket> admits;
    private final Upstream upstream;
    private final TrafficObserver observer;
    private final WireFaults faults;
    private final boolean hasFixedPort;
    private final ServerSocket bootstrapListener;
    private final Map<String, ServerSocket> listenersByBrokerAddress = new HashMap<>();
    private final Set<ProxyConnection> connections = new HashSet<>();

    /**
     * Starts listening. Each broker gets the next free port above the bootstrap port.
     *
     * @param address the bootstrap address, where port 0 selects any free port
     */
    public WitnessProxy(InetSocketAddress address, Upstream upstream, WitnessLedger ledger) {
        this(
                address,
                Optional.empty(),
                new CertificateGuard(upstream, ledger.reporter)::admits,
                upstream,
                new RequestDispatcher(ledger),
                new WireFaults(ledger.reporter));
    }

    /** Starts a proxy without a ledger. Several proxies may share their faults. */
    public WitnessProxy(ProxyAccess access, int port, Upstream upstream, TrafficObserver observer, WireFaults faults) {
        this(
                new InetSocketAddress(access.bindAddress(), port),
                Optional.of(access),
                client -> access.admits().test(client.getInetAddress()),
                upstream,
                observer,
                faults);
    }

    private WitnessProxy(
            InetSocketAddress address,
            Optional<ProxyAccess> access,
            Predicate<Socket> admits,
            Upstream upstream,
            TrafficObserver observer,
            WireFaults faults) {
        this.access = access;
        this.admits = admits;
        this.upstream = upstream;
        this.observer = observer;
        this.faults = faults;
        hasFixedPort = address.getPort() != 0;

        try {
            this.bootstrapListener = listen(address, upstream::connectToBootstrap);
        } catch (IOException | IllegalArgumentException e) { // An unknown host causes an IllegalArgumentException.
            String hostAndPort = address.getHostString() + ":" + address.getPort();
            throw new Cli.Exit(
                    Cli.USAGE, "Cannot listen on " + hostAndPort + ": " + Cli.reason(e) + ". Choose another port.");
        }
    }

    /** Returns the bootstrap port for clients. */
    public int port() {
        return bootstrapListener.getLocalPort();
    }

    /** Returns true for the bootstrap port, and for the port of each broker that the proxy has advertised. */
    public synchronized boolean listensOn(int number) {
        return number == port()
                || listenersByBrokerAddress.values().stream().anyMatch(listener -> listener.getLocalPort() == number);
    }

    /** Explains why the proxy saw neither records nor commits. The text is meaningful only if the ledger is empty. */
    public String explainEmptyLedger() {
        String address = bootstrapListener.getInetAddress().getHostName() + ":" + port();
        return observer.explainInactivity(address);
    }

    /** Injects a fault. It stays active until it expires, the caller stops it, or the proxy closes. */
    public ActiveWireFault apply(WireFault fault) {
        return faults.inject(fault);
    }

    private ServerSocket listen(InetSocketAddress address, BrokerConnector connector) throws IOException {
        // The ports near a fixed one, such as 9092, are those that the user's own brokers are likely to have.
        if (hasFixedPort) {
            LocalPorts.requireUnanswered(address.getPort());
        }

        ServerSocket listener = new ServerSocket();
        listener.setReuseAddress(true);
        try {
            listener.bind(address);
        } catch (IOException e) {
            listener.close();
            throw e;
        }

        startDaemon("witness-port-" + listener.getLocalPort(), () -> {
            while (true) {
                Socket client = listener.accept();
                if (!admits.test(client)) {
                    client.close();
                    continue;
                }

                observer.onConnect();
                startDaemon("witness-requests", () -> serve(client, connector));
            }
        });
        return listener;
    }

    private static void startDaemon(String name, SocketTask task) {
        Runnable runUntilClosed = () -> {
            try {
                task.run();
            } catch (IOException | InterruptedException e) {
                // The listener or the connection was closed.
            }
        };

        Daemons.start(name, runUntilClosed);
    }

    private void serve(Socket client, BrokerConnector connector) throws IOException, InterruptedException {
        Socket broker;
        try {
            client.setTcpNoDelay(true);
            broker = connector.connect();
        } catch (IOException e) {
            // The disconnect shows the client that the broker is down.
            client.close();
            return;
        }

        String proxyHost = access.map(ProxyAccess::host).orElseGet(client.getLocalAddress()::getHostAddress);
        AddressRewriter rewriter =
                new AddressRewriter((host, port) -> new AddressRewriter.Address(proxyHost, proxyPortFor(host, port)));
        ProxyConnection connection =
                new ProxyConnection(client, broker, rewriter, observer.forConnection(client), faults);
        synchronized (connections) {
            if (bootstrapListener.isClosed()) {
                connection.close();
            }
            connections.add(connection);
        }

        try {
            connection.run();
        } finally {
            synchronized (connections) {
                connections.remove(connection);
                connections.notifyAll();
            }
        }
    }

    private synchronized int proxyPortFor(String brokerHost, int brokerPort) {
        return listenersByBrokerAddress
                .computeIfAbsent(brokerHost + ":" + brokerPort, address -> listenForBroker(brokerHost, brokerPort))
                .getLocalPort();
    }

    private ServerSocket listenForBroker(String brokerHost, int brokerPort) {
        InetAddress bindAddress = bootstrapListener.getInetAddress();
        for (int port = port() + 1; port <= MAX_PORT; port++) {
            try {
                return listen(new InetSocketAddress(bindAddress, port), () -> upstream.connect(brokerHost, brokerPort));
            } catch (BindException inUse) {
                // Try the next port.
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        throw new UncheckedIOException(new BindException("no free port above " + port()));
    }

    /**
     * Waits until all clients have disconnected and the brokers have read their requests. This matters with acks=0,
     * because a program can then exit while its last records are still in transit.
     */
    public void awaitClients(Duration timeout) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        synchronized (connections) {
            while (!connections.isEmpty()) {
                long remainingMs = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
                if (remainingMs <= 0) {
                    return;
                }
                connections.wait(remainingMs);
            }
        }
    }

    /** Closes all listeners and connections. Batches that still await a response are recorded as indeterminate. */
    @Override
    public void close() throws IOException, InterruptedException {
        observer.onProxyClosing();

        bootstrapListener.close();
        synchronized (this) {
            for (ServerSocket listener : listenersByBrokerAddress.values()) {
                listener.close();
            }
        }

        // Wait for each connection to record its pending requests in the ledger.
        synchronized (connections) {
            connections.forEach(connection -> observer.onDisconnectedByProxy(connection.client()));
            connections.forEach(ProxyConnection::close);
            while (!connections.isEmpty()) {
                connections.wait();
            }
        }

        faults.stopAll();
    }

    /** Returns true if a client still has its end of a connection open. */
    public boolean hasConnectedClients() {
        synchronized (connections) {
            return connections.stream().anyMatch(ProxyConnection::isClientConnected);
        }
    }

    /** Returns true if one of these clients still has a connection open on which it has used one of these APIs. */
    public boolean hasConnection(Set<String> clientIds, Set<ApiKeys> apis) {
        synchronized (connections) {
            return connections.stream()
                    .filter(connection -> clientIds.contains(connection.client().id()))
                    .anyMatch(connection -> connection.isClientConnected() && connection.hasUsedAny(apis));
        }
    }
}
