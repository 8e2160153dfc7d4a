package scripts.crashtest.app.live;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.ApiKeys;
import scripts.crashtest.app.Instance;
import scripts.crashtest.app.Launch;
import scripts.crashtest.history.Entry;
import scripts.crashtest.input.HttpInput;
import scripts.crashtest.logs.LogFile;
import scripts.crashtest.stacks.ThreadState;
import scripts.lib.clients.witness.Client;
import scripts.lib.clients.witness.WitnessProxy;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.os.Program;
import scripts.lib.core.os.ServerProbe;
import scripts.lib.core.util.Await;

/** One instance of the application, with its own proxy, state directory and log. It outlives its processes. */
final class AppInstance implements Instance, Guarded {
    private static final Duration DISCONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration DELIVERY_TIMEOUT = Duration.ofSeconds(2);

    private static final Set<ApiKeys> CONSUMER_APIS = Set.of(
            ApiKeys.FETCH,
            ApiKeys.SHARE_FETCH,
            ApiKeys.HEARTBEAT,
            ApiKeys.CONSUMER_GROUP_HEARTBEAT,
            ApiKeys.STREAMS_GROUP_HEARTBEAT,
            ApiKeys.SHARE_GROUP_HEARTBEAT);

    /** What the instances share. */
    record Context(
            AppSetup setup,
            AppDirectories directories,
            AppEnvironment environment,
            AppServices services,
            BooleanSupplier isSinkASecondCluster,
            ConnectionGuard guard,
            TimeoutShortcut shortcut,
            Consumer<Entry.Instance> changes) {}

    final int number;

    final InstanceTraffic traffic;
    final Path state;
    final LogFile log;

    private final Context context;
    private final WitnessProxy proxy;
    private final ThreadDumps dumps;

    /** Is null while the instance is down. */
    private volatile Program process;

    private volatile boolean isWanted;
    private volatile boolean isPaused;
    private volatile boolean isBeingCrashed;
    private volatile boolean isClosed;
    private volatile boolean isDumped;
    private volatile long sizeAfterDump;

    /**
     * Is true from the moment at which an aimed crash hits a container. The lock is held until the container is dead.
     */
    private volatile boolean isDying;

    private final Object deathLock = new Object();

    AppInstance(int number, Context context, InstanceTraffic traffic, WitnessProxy proxy) {
        this.number = number;
        this.context = context;
        this.traffic = traffic;
        this.proxy = proxy;
        state = context.directories.run().resolve("state-" + number).toAbsolutePath();
        log = new LogFile(context.services.openLog("app-" + number + ".log"), context.setup.secrets());
        dumps = new ThreadDumps(log);
        traffic.beforeFetch = () -> context.guard.beforeFetch(this);
    }

    @Override
    public String subject() {
        return "The application";
    }

    @Override
    public Launcher launcher() {
        return context.setup.launcher();
    }

    private String bootstrap() {
        return context.setup.launcher().access().host() + ":" + proxy.port();
    }

    @Override
    public synchronized void start() throws IOException {
        if (isClosed) {
            return;
        }

        var launch = new Launch(
                context.setup.placeholders(bootstrap(), number, state, context.services.proxyPlaceholders(number)),
                context.environment.variables(
                        bootstrap(),
                        context.services.proxiedRegistryUrl(number),
                        state,
                        context.isSinkASecondCluster.getAsBoolean()),
                state,
                log.original(),
                context.directories.cluster());
        traffic.onStart();
        if (isDumped) {
            sizeAfterDump = log.size();
            isDumped = false;
        }

        // A trigger stays in place until after the crash, and may have seen a last request of the dead process.
        isBeingCrashed = false;
        isDying = false;
        isWanted = true;
        try {
            process = launcher().start(launch, context.guard.starterFor(this));
        } catch (IOException e) {
            throw new Cli.Exit(Cli.INCOMPLETE, "The application couldn't be started: " + Cli.reason(e) + ".");
        }
        report("started", OptionalInt.empty());
    }

    /** An application with HTTP input is ready once its port is open. Call this several times a second. */
    void probePort(HttpInput input) {
        Program probed = process;
        if (probed != null && !traffic.isReady && ServerProbe.isServed(input.address(number))) {
            context.guard.beforeFetch(this);
            synchronized (this) {
                if (process == probed) {
                    traffic.onResume();
                    traffic.isReady = true;
                }
            }
        }
    }

    @Override
    public boolean isWanted() {
        return isWanted;
    }

    @Override
    public boolean isStarting() {
        return isWanted && (process == null || !traffic.isReady);
    }

    /** Returns the process if the supervisor may judge it. It isn't paused, and no crash is aimed at it. */
    Optional<Program> undisturbedProcess() {
        boolean isDisturbed = isPaused || isBeingCrashed || isClosed;
        return isDisturbed ? Optional.empty() : Optional.ofNullable(process);
    }

    @Override
    public Optional<Program> program() {
        return Optional.ofNullable(process);
    }

    @Override
    public boolean isReady() {
        return traffic.isReady;
    }

    @Override
    public boolean hasKafkaConnection() {
        return proxy.hasConnectedClients();
    }

    @Override
    public boolean isKafkaProxy(InetSocketAddress address) {
        return isProxy(address) && proxy.listensOn(address.getPort());
    }

    @Override
    public boolean isProxy(InetSocketAddress address) {
        return address.getAddress().equals(context.setup.launcher().access().bindAddress())
                && (proxy.listensOn(address.getPort()) || context.services.hasProxyOn(address.getPort()));
    }

    /** Returns false once the instance has closed the consumer of its input. */
    boolean hasOpenConsumer() {
        return proxy.hasConnection(traffic.consumerIds, CONSUMER_APIS);
    }

    @Override
    public int number() {
        return number;
    }

    @Override
    public boolean isJoining() {
        return traffic.pendingJoins.get() > 0;
    }

    @Override
    public int joins() {
        return traffic.joins.get();
    }

    @Override
    public Duration silence() {
        return traffic.silence();
    }

    @Override
    public boolean hasStartedAfter(TopicPartition partition, long offset) {
        return traffic.firstFetches.getOrDefault(partition, offset) > offset;
    }

    @Override
    public Optional<Duration> commitGap() {
        return traffic.commitGaps.typical();
    }

    @Override
    public boolean awaitMomentBetweenCommits(double fraction, Duration timeout) throws InterruptedException {
        return traffic.commitGaps.awaitMoment(fraction, timeout);
    }

    List<Client> namedClients() {
        return proxy.namedClients();
    }

    boolean usesProxy() {
        return traffic.isReady || proxy.hasConnectedClients();
    }

    /** Kills the instance without waiting for its lock, and prevents any restart. */
    @Override
    public void killForGood() {
        isClosed = true;
        program().ifPresent(program -> {
            program.killAtOnce();
            program.kill();
        });
    }

    @Override
    public void prepareKill() {
        program().ifPresent(program -> program.processes(Program.Search.ORPHANS));
    }

    @Override
    public void markForCrash() {
        isBeingCrashed = true;
    }

    @Override
    public List<ThreadState> dumpThreads() throws IOException, InterruptedException {
        isDumped = true;
        Program dumped = process;
        return dumped == null ? List.of() : dumps.take(dumped);
    }

    @Override
    public void killAtOnce() {
        isBeingCrashed = true;
        synchronized (deathLock) {
            isDying = context.setup.launcher().container.isPresent();
            program().ifPresent(Program::killAtOnce);
        }
    }

    /**
     * A container lives on for a moment after an aimed crash, and its calls must have no effect in that time. This
     * holds such a call until the container is dead, and then returns true.
     */
    boolean diesMeanwhile() {
        if (!isDying) {
            return false;
        }
        synchronized (deathLock) {
            return true;
        }
    }

    @Override
    public synchronized void crash() throws InterruptedException {
        endProcess("crashed", OptionalInt.empty());
        isBeingCrashed = false;
        isDying = false;
    }

    @Override
    public void awaitLastRequests() throws InterruptedException {
        proxy.awaitClients(DELIVERY_TIMEOUT);
    }

    @Override
    public synchronized boolean stop() throws InterruptedException {
        boolean hasExited = process == null || process.stop(STOP_TIMEOUT);
        endProcess(hasExited ? "stopped" : "killed", OptionalInt.empty());
        return hasExited;
    }

    @Override
    public synchronized boolean retire() throws InterruptedException {
        isWanted = false;
        boolean hasExited = stop();
        shortenTimeouts(false);
        return hasExited;
    }

    /** Cleans up after a process that has exited or has stopped consuming, unless a fault has replaced it meanwhile. */
    synchronized boolean endIfCurrent(Program ended, OptionalInt exitCode) throws InterruptedException {
        if (undisturbedProcess().orElse(null) != ended) {
            return false;
        }

        endProcess(exitCode.isPresent() ? Entry.Instance.EXITED : Entry.Instance.UNRESPONSIVE, exitCode);
        return true;
    }

    private void endProcess(String newState, OptionalInt exitCode) throws InterruptedException {
        if (process == null) {
            return;
        }

        // The search for further processes takes time, which would move an aimed crash.
        process.killAtOnce();
        process.kill();
        process = null;
        isPaused = false;
        report(newState, exitCode);
        if (!Await.within(DISCONNECT_TIMEOUT, () -> !proxy.hasConnectedClients())) {
            throw new Cli.Exit(
                    Cli.INCOMPLETE,
                    "The application stayed connected after its processes were killed. Its command must run it"
                            + " directly, or start with 'docker run'.");
        }
    }

    @Override
    public synchronized void shortenTimeouts(boolean willRestart) throws InterruptedException {
        if (context.setup.header().shortTimeouts()) {
            context.shortcut.abortTransactions(number);
            context.shortcut.endSessions(traffic.members.stream()
                    .filter(member -> !willRestart || !member.isReplacedByRestart())
                    .toList());
        }
        traffic.members.clear();
    }

    @Override
    public synchronized void pause() throws IOException {
        if (process != null) {
            isPaused = true;
            process.pause();
            report("paused", OptionalInt.empty());
        }
    }

    @Override
    public boolean expireSessions() throws InterruptedException {
        return context.shortcut.endSessions(List.copyOf(traffic.members));
    }

    @Override
    public synchronized void resume() throws IOException {
        if (isPaused) {
            traffic.onResume();
            process.resume();
            isPaused = false;
            report("resumed", OptionalInt.empty());
        }
    }

    private void report(String newState, OptionalInt exitCode) {
        context.changes.accept(
                new Entry.Instance(number, newState, exitCode.stream().boxed().findFirst(), Instant.now()));
    }

    /** Returns why no client has reached Kafka through the proxy, or an empty string if one has. */
    String explainConnectionProblem() {
        return traffic.explainInactivity(bootstrap());
    }

    /** Returns the errors in the log, or else its end. A thread dump of crash-test's doesn't count as that end. */
    List<String> describeLog() {
        return log.summarize(sizeAfterDump);
    }

    /** Kills the instance for good, and closes its proxy. */
    synchronized void close() throws IOException, InterruptedException {
        isClosed = true;
        try {
            program().ifPresent(Program::kill);
        } finally {
            process = null;
            proxy.close();
        }
    }
}
