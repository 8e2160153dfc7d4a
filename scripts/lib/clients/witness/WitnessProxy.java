package scripts.lib.clients.witness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;
import scripts.lib.cluster.network.PausedPorts;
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

    private static final int MAX_PAST_CLIENTS = 100;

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
    private final ProxyPort bootstrapListener;
    private final Map<AddressRewriter.Address, ProxyPort> listenersByBrokerAddress = new HashMap<>();
    private final Set<ProxyConnection> connections = new HashSet<>();
    private final Set<Client> pastClients = new LinkedHashSet<>();
    private volatile Optional<NodeImitation> imitation = Optional.empty();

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
            this.bootstrapListener =
                    listen(address, () -> upstream.connectToBootstrap(this::isAvoided), Optional.empty());
        } catch (IOException | IllegalArgumentException e) { // An unknown host causes an IllegalArgumentException.
            String hostAndPort = address.getHostString() + ":" + address.getPort();
            throw new Cli.Exit(
                    Cli.USAGE, "Cannot listen on " + hostAndPort + ": " + Cli.reason(e) + ". Choose another port.");
        }
    }

    /**
     * Makes a dead node refuse connections, and a silent one let them hang, as they would without the proxy. The
     * bootstrap port leads to a working node. Call this before clients connect.
     */
    public WitnessProxy imitateNodes(PausedPorts paused) {
        return follow(paused, new NodeImitation(paused, false));
    }

    /**
     * Disconnects the clients from a paused node at once, so that they stall only until the cluster has failed over.
     */
    public WitnessProxy hidePausedNodes(PausedPorts paused) {
        return follow(paused, new NodeImitation(paused, true));
    }

    private WitnessProxy follow(PausedPorts paused, NodeImitation nodes) {
        imitation = Optional.of(nodes);
        paused.addFollower(new PausedPorts.Follower() {
            @Override
            public boolean onPause(int port, boolean hangs) {
                synchronized (connections) {
                    connections.stream()
                            .filter(each -> isHidden(each.brokerPort()))
                            .forEach(ProxyConnection::close);
                }
                return portsFor(port).stream().allMatch(own -> nodes.followPause(own, port));
            }

            @Override
            public void onResume(int port) {
                portsFor(port).forEach(nodes::followResume);
            }
        });
        return this;
    }

    private boolean isAvoided(int brokerPort) {
        return imitation.filter(nodes -> nodes.isAvoided(brokerPort)).isPresent();
    }

    private boolean isHidden(int brokerPort) {
        return imitation.filter(nodes -> nodes.isHidden(brokerPort)).isPresent();
    }

    private synchronized List<ProxyPort> portsFor(int brokerPort) {
        return listenersByBrokerAddress.entrySet().stream()
                .filter(listener -> listener.getKey().port() == brokerPort)
                .map(Map.Entry::getValue)
                .toList();
    }

    /** Returns the bootstrap port for clients. */
    public int port() {
        return bootstrapListener.address.getPort();
    }

    /** Returns true for the bootstrap port, and for the port of each broker that the proxy has advertised. */
    public synchronized boolean listensOn(int number) {
        return number == port()
                || listenersByBrokerAddress.values().stream()
                        .anyMatch(listener -> listener.address.getPort() == number);
    }

    /** Explains why the proxy saw neither records nor commits. The text is meaningful only if the ledger is empty. */
    public String explainEmptyLedger() {
        String address = bootstrapListener.address.getAddress().getHostName() + ":" + port();
        return observer.explainInactivity(address);
    }

    /** Injects a fault. It stays active until it expires, the caller stops it, or the proxy closes. */
    public ActiveWireFault apply(WireFault fault) {
        return faults.inject(fault);
    }

    /** @param broker is empty for the bootstrap port */
    private ProxyPort listen(
            InetSocketAddress address, BrokerConnector connector, Optional<AddressRewriter.Address> broker)
            throws IOException {
        // The ports near a fixed one, such as 9092, are those that the user's own brokers are likely to have.
        if (hasFixedPort) {
            LocalPorts.requireUnanswered(address.getPort());
        }

        return new ProxyPort(
                address,
                (port, client) -> startDaemon("witness-requests", () -> {
                    if (!admits.test(client)) {
                        client.close();
                        return;
                    }

                    observer.onConnect();
                    serve(client, connector);
                    if (imitation.isPresent() && broker.isPresent()) {
                        imitation
                                .get()
                                .followDeath(
                                        port,
                                        new InetSocketAddress(
                                                broker.get().host(),
                                                broker.get().port()));
                    }
                }));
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
            if (bootstrapListener.state() == ProxyPort.State.CLOSED || isHidden(broker.getPort())) {
                connection.close();
            }
            connections.add(connection);
        }

        try {
            connection.run();
        } finally {
            synchronized (connections) {
                connections.remove(connection);
                if (pastClients.size() < MAX_PAST_CLIENTS) {
                    pastClients.add(connection.client());
                }
                connections.notifyAll();
            }
        }
    }

    private synchronized int proxyPortFor(String brokerHost, int brokerPort) {
        return listenersByBrokerAddress
                .computeIfAbsent(new AddressRewriter.Address(brokerHost, brokerPort), this::listenForBroker)
                .address
                .getPort();
    }

    private Socket connect(AddressRewriter.Address broker) throws IOException {
        if (isHidden(broker.port())) {
            throw new ConnectException("the node is paused");
        }
        return upstream.connect(broker.host(), broker.port());
    }

    private ProxyPort listenForBroker(AddressRewriter.Address broker) {
        InetAddress bindAddress = bootstrapListener.address.getAddress();
        for (int port = port() + 1; port <= MAX_PORT; port++) {
            if (listensOn(port)) {
                continue;
            }
            try {
                ProxyPort own =
                        listen(new InetSocketAddress(bindAddress, port), () -> connect(broker), Optional.of(broker));
                imitation.ifPresent(nodes -> nodes.followPause(own, broker.port()));
                return own;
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
            for (ProxyPort listener : listenersByBrokerAddress.values()) {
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

    /** Returns the clients that have connected, and have named their library. */
    public List<Client> namedClients() {
        synchronized (connections) {
            return Stream.concat(pastClients.stream(), connections.stream().map(ProxyConnection::client))
                    .filter(client -> !client.software().isEmpty())
                    .distinct()
                    .toList();
        }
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
