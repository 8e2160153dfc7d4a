package scripts.crashtest.app.live;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Readable;
import scripts.crashtest.app.Launch;
import scripts.crashtest.calls.ServerAddress;
import scripts.crashtest.logs.LogFile;
import scripts.lib.clients.witness.Client;
import scripts.lib.clients.witness.ResponseHandler;
import scripts.lib.clients.witness.TrafficObserver;
import scripts.lib.clients.witness.Upstream;
import scripts.lib.clients.witness.WitnessProxy;
import scripts.lib.cluster.network.Tap;
import scripts.lib.cluster.network.TcpProxy;
import scripts.lib.core.cli.CapturedLog;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Secrets;
import scripts.lib.core.cli.Session;
import scripts.lib.core.connection.Endpoint;
import scripts.lib.core.os.Program;
import scripts.lib.core.util.Await;
import scripts.lib.faults.wire.WireFaults;

/**
 * A program that runs beside the application, and that no fault hits. It has proxies of its own, which change nothing,
 * because a container couldn't reach the own addresses of the cluster and the other servers.
 */
final class Companion implements TrafficObserver, Guarded {
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration IDLE_WINDOW = Duration.ofSeconds(1);

    /** A program that uses less of a processor than this within the window has finished its start. */
    private static final Duration MAX_IDLE_CPU_TIME = Duration.ofMillis(100);

    private static final ResponseHandler WITHOUT_RESPONSE = new ResponseHandler() {
        @Override
        public boolean expectsResponse() {
            return false;
        }

        @Override
        public void onResponse(ApiMessage response) {
            // A write with acks=0 has no response.
        }
    };

    private final CapturedLog log;

    private final int number;
    private final Launcher launcher;
    private final ConnectionGuard guard;
    private final WitnessProxy proxy;
    private final List<TcpProxy> serverProxies = new CopyOnWriteArrayList<>();

    private volatile Optional<Program> program = Optional.empty();
    private volatile boolean hasJoined;
    private volatile boolean hasFetched;

    Companion(int number, Launcher launcher, Session connection, CapturedLog log, ConnectionGuard guard) {
        this.guard = guard;
        this.number = number;
        this.launcher = launcher;
        this.log = log;

        Upstream upstream = new Upstream(Endpoint.parse(connection.addresses()), connection.client());
        proxy = new WitnessProxy(launcher.access(), 0, upstream, this, new WireFaults(connection));
    }

    private ServerAddress addProxy(InetSocketAddress server) throws IOException {
        TcpProxy added = new TcpProxy(launcher.access(), server, () -> Optional.of(Tap.NONE));
        serverProxies.add(added);
        return new ServerAddress(launcher.access().host(), added.port());
    }

    void start(AppSetup setup, AppDirectories directories, AppRegistry registry) throws IOException {
        // A process gets the servers' own addresses, because it may have to listen on one of them.
        Map<String, String> servers = new HashMap<>();
        for (DeclaredDependency declared : setup.services().dependencies()) {
            ServerAddress address = declared.address();
            if (!launcher.sharesHostNetwork()) {
                address = addProxy(new InetSocketAddress(address.host(), address.port()));
            }
            servers.putAll(address.toPlaceholders(declared.name()));
        }

        Optional<InetSocketAddress> registryServer = registry.reach();
        Optional<String> registryUrl = registry.urlThrough(
                registryServer.isEmpty() ? Optional.empty() : Optional.of(addProxy(registryServer.get())));
        String bootstrap = launcher.access().host() + ":" + proxy.port();
        Path state = directories.run().resolve("companion-" + number).toAbsolutePath();

        Map<String, String> placeholders = setup.placeholders(bootstrap, number, state, servers);
        registryUrl.ifPresent(url -> placeholders.put(RegistrySetup.NAME, url));
        Map<String, String> variables =
                new AppEnvironment(launcher.command).variables(bootstrap, registryUrl, state, false);
        try {
            var launch = new Launch(placeholders, variables, state, log.original(), directories.cluster());
            program = Optional.of(launcher.start(launch, guard.starterFor(this)));
        } catch (IOException e) {
            throw new Cli.Exit(
                    Cli.INCOMPLETE,
                    "Companion " + number + " couldn't be started: " + Cli.reason(e)
                            + new LogFile(log, setup.secrets()).lastWords());
        }
    }

    @Override
    public String subject() {
        return "A companion";
    }

    @Override
    public Launcher launcher() {
        return launcher;
    }

    @Override
    public Optional<Program> program() {
        return program;
    }

    /** Kills the program, which then doesn't count as having exited by itself. */
    @Override
    public void killForGood() {
        Optional<Program> killed = program;
        program = Optional.empty();
        killed.ifPresent(Program::kill);
    }

    /** Throws {@link Cli.Exit} if the program has ended, because the application's output may depend on it. */
    void requireRunning(Secrets secrets) {
        OptionalInt exitCode = program.map(Program::exitCode).orElse(OptionalInt.empty());
        if (exitCode.isPresent()) {
            throw new Cli.Exit(
                    Cli.INCOMPLETE,
                    "Companion " + number + " must keep running, but it exited with code " + exitCode.getAsInt()
                            + new LogFile(log, secrets).lastWords());
        }
    }

    /** A companion needn't use Kafka at all, so an idle one counts as started too. This takes up to a second. */
    boolean hasStarted() throws InterruptedException {
        Duration before = cpuTime();
        return Await.within(IDLE_WINDOW, () -> hasFetched)
                || (!hasJoined && cpuTime().minus(before).compareTo(MAX_IDLE_CPU_TIME) < 0);
    }

    private Duration cpuTime() {
        return program.map(Program::cpuTime).orElse(Duration.ZERO);
    }

    @Override
    public boolean isReady() {
        return hasFetched;
    }

    @Override
    public boolean hasKafkaConnection() {
        return proxy.hasConnectedClients();
    }

    @Override
    public boolean isKafkaProxy(InetSocketAddress address) {
        return address.getAddress().equals(launcher.access().bindAddress()) && proxy.listensOn(address.getPort());
    }

    @Override
    public ResponseHandler dispatch(Client client, ApiKeys api, short version, Readable body) {
        if (api == ApiKeys.JOIN_GROUP || api == ApiKeys.CONSUMER_GROUP_HEARTBEAT) {
            hasJoined = true;
        } else if (api == ApiKeys.FETCH || api == ApiKeys.SHARE_FETCH) {
            guard.beforeFetch(this);
            hasFetched = true;
        } else if (api == ApiKeys.PRODUCE && new ProduceRequestData(body, version).acks() == 0) {
            return WITHOUT_RESPONSE;
        }
        return null;
    }

    /** SIGTERM comes first, so that a command such as "docker compose up" can stop what it has started. */
    void close() throws IOException, InterruptedException {
        try {
            if (program.isPresent()) {
                program.get().stop(STOP_TIMEOUT);
            }
        } finally {
            serverProxies.forEach(TcpProxy::close);
            proxy.close();
        }
    }
}
