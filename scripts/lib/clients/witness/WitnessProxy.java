package scripts.lib.clients.witness;

import java.io.*;
import java.net.*;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.TimeUnit;
import scripts.lib.core.cli.Cli;
import scripts.lib.faults.wire.ActiveWireFault;
import scripts.lib.faults.wire.WireFault;
import scripts.lib.faults.wire.WireFaults;

/**
 * Takes the connections of clients and forwards them to the brokers that they are meant for. A client is given one
 * address. Where the cluster names its brokers, the witness names itself instead: it opens a port for each broker when
 * it hears of it first, so that no client gets past it.
 */
public final class WitnessProxy implements AutoCloseable {
    private final Upstream upstream;
    private final RequestDispatcher exchanges;
    private final WireFaults faults;
    private final ServerSocket front;
    /** By the address of a broker, our port for it. */
    private final Map<String, ServerSocket> ports = new HashMap<>();

    private final Set<ProxyConnection> conversations = new HashSet<>();

    /**
     * Begins to listen. Port 0 stands for any free one; the brokers' ports follow the first.
     *
     * @param ledger notes what clients are told
     */
    public WitnessProxy(InetSocketAddress address, Upstream upstream, WitnessLedger ledger) {
        this.upstream = upstream;
        this.exchanges = new RequestDispatcher(ledger);
        this.faults = new WireFaults(ledger.common);
        try {
            this.front = listen(address, upstream::connectToAny);
        } catch (IOException | IllegalArgumentException e) { // an unknown host is the latter
            String place = address.getHostString() + ":" + address.getPort();
            throw new Cli.Exit(2, "Cannot listen at " + place + ": " + Cli.reason(e) + "; choose another port.");
        }
    }

    /** Returns the port that clients are to be given. */
    public int port() {
        return front.getLocalPort();
    }

    /** Returns why nothing was sent and no group committed, if that is so. */
    public String whyNothing() {
        String address = front.getInetAddress().getHostName() + ":" + port();
        return exchanges.visitors().reason(address)
                + exchanges.ledger().consumers.whereTheyWait();
    }

    /** Hurts what passes, until the fault ends by itself, by {@link ActiveWireFault#end()}, or with the proxy. */
    public ActiveWireFault apply(WireFault fault) {
        return faults.apply(fault);
    }

    interface Connector {
        Socket connect() throws IOException;
    }

    private ServerSocket listen(InetSocketAddress address, Connector broker) throws IOException {
        ServerSocket server = new ServerSocket();
        server.setReuseAddress(true);
        try {
            server.bind(address);
        } catch (IOException e) {
            server.close();
            throw e;
        }
        daemon("witness-port-" + server.getLocalPort(), () -> {
            while (true) {
                Socket client = server.accept();
                exchanges.visitors().connected();
                daemon("witness-requests", () -> talk(client, broker));
            }
        });
        return server;
    }

    private interface Task {
        void run() throws IOException, InterruptedException;
    }

    private static void daemon(String name, Task task) {
        Thread thread = new Thread(
                () -> {
                    try {
                        task.run();
                    } catch (IOException | InterruptedException e) {
                        // The port or the connection was closed.
                    }
                },
                name);
        thread.setDaemon(true);
        thread.start();
    }

    private void talk(Socket client, Connector connector) throws IOException, InterruptedException {
        Socket broker;
        try {
            client.setTcpNoDelay(true);
            broker = connector.connect();
        } catch (IOException e) {
            client.close(); // what a client sees of a broker that is down
            return;
        }
        String host = client.getLocalAddress().getHostAddress();
        AddressRewriter addresses =
                new AddressRewriter((theirs, port) -> new AddressRewriter.Address(host, portFor(theirs, port)));
        ProxyConnection conversation = new ProxyConnection(client, broker, addresses, exchanges, faults);
        synchronized (conversations) {
            if (front.isClosed()) {
                conversation.close();
            }
            conversations.add(conversation);
        }
        try {
            conversation.run();
        } finally {
            synchronized (conversations) {
                conversations.remove(conversation);
                conversations.notifyAll();
            }
        }
    }

    /** Returns our port for a broker. */
    private synchronized int portFor(String host, int port) {
        return ports.computeIfAbsent(host + ":" + port, broker -> listenFor(host, port))
                .getLocalPort();
    }

    private ServerSocket listenFor(String host, int port) {
        InetAddress at = front.getInetAddress();
        for (int next = front.getLocalPort() + 1; next < 65_536; next++) {
            try {
                return listen(new InetSocketAddress(at, next), () -> upstream.connect(host, port));
            } catch (BindException taken) {
                // Another program has this port.
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        throw new UncheckedIOException(new BindException("no free port above " + front.getLocalPort()));
    }

    /**
     * Waits until the clients have closed their connections, and the brokers have what they sent: with acks=0, a
     * program ends right after its last record.
     */
    public void awaitClients(Duration limit) throws InterruptedException {
        long deadline = System.nanoTime() + limit.toNanos();
        synchronized (conversations) {
            while (!conversations.isEmpty()) {
                long left = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
                if (left <= 0) {
                    return;
                }
                conversations.wait(left);
            }
        }
    }

    /** Ends all connections. What has no answer by then is noted as such. */
    @Override
    public void close() throws IOException, InterruptedException {
        exchanges.ledger().leave();
        front.close();
        synchronized (this) {
            for (ServerSocket port : ports.values()) {
                port.close();
            }
        }
        synchronized (conversations) {
            conversations.forEach(ProxyConnection::close);
            while (!conversations.isEmpty()) {
                conversations.wait(); // each notes what its client will not hear
            }
        }
        faults.end();
    }
}
