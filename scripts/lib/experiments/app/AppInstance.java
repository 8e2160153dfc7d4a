package scripts.lib.experiments.app;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.ApiKeys;
import scripts.lib.checks.history.Entry;
import scripts.lib.clients.witness.WitnessProxy;
import scripts.lib.core.cli.Await;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.util.Secrets;
import scripts.lib.faults.model.AppChange;

/** One instance of the application, with its own proxy, state directory and log. It outlives its processes. */
public final class AppInstance {
    /** As in Docker, a process has this long to exit after SIGTERM. */
    public static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration DISCONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration DELIVERY_TIMEOUT = Duration.ofSeconds(2);
    private static final int TAIL_BYTES = 4_000;
    private static final int TAIL_LINES = 10;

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
            Map<String, ServerAddress> dependencyProxies,
            BooleanSupplier isSinkASecondCluster,
            TimeoutShortcut shortcut,
            Consumer<Entry.Instance> changes) {}

    public final int number;

    final InstanceTraffic traffic;
    final Path state;
    final Path log;

    private final Context context;
    private final WitnessProxy proxy;

    /** Is null while the instance is down. */
    private volatile ProcessTree process;

    private volatile boolean isWanted;
    private volatile boolean isPaused;
    private volatile boolean isBeingCrashed;
    private volatile boolean isClosed;

    AppInstance(int number, Context context, InstanceTraffic traffic, WitnessProxy proxy) {
        this.number = number;
        this.context = context;
        this.traffic = traffic;
        this.proxy = proxy;
        state = context.directories.run().resolve("state-" + number).toAbsolutePath();
        log = context.directories.run().resolve("app-" + number + ".log");
    }

    /** Clients that resolve "localhost" would try IPv6 first, and log an error. */
    private String bootstrap() {
        return InetAddress.getLoopbackAddress().getHostAddress() + ":" + proxy.port();
    }

    public synchronized void start() throws IOException {
        if (isClosed) {
            return;
        }

        Files.createDirectories(state);
        ProcessBuilder builder = context.setup
                .command()
                .toProcess(
                        context.setup.placeholders(bootstrap(), number, state, context.dependencyProxies),
                        context.environment.variables(bootstrap(), state, context.isSinkASecondCluster.getAsBoolean()))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        traffic.onStart();
        isWanted = true;
        try {
            process = new ProcessTree(builder, context.directories.cluster());
        } catch (IOException e) {
            throw new Cli.Exit(Cli.INCOMPLETE, "The application couldn't be started: " + Cli.reason(e) + ".");
        }
        report("started", OptionalInt.empty());
    }

    /** Returns false once the instance has been removed. It stays true during a restart. */
    public boolean isWanted() {
        return isWanted;
    }

    boolean isStarting() {
        return isWanted && (process == null || !traffic.isReady);
    }

    /** Returns the process if the supervisor may judge it. It isn't paused, and no crash is aimed at it. */
    Optional<ProcessTree> undisturbedProcess() {
        boolean isDisturbed = isPaused
                || isBeingCrashed
                || isClosed
                || traffic.trigger.filter(CrashTrigger::hasFired).isPresent();
        return isDisturbed ? Optional.empty() : Optional.ofNullable(process);
    }

    /** @param findsOrphans true for a slower search, which also finds the processes whose parents have exited */
    List<ProcessHandle> processes(boolean findsOrphans) {
        ProcessTree current = process;
        if (current == null) {
            return List.of();
        }

        if (findsOrphans) {
            current.refreshFully();
        } else if (!traffic.isReady) {
            // A launcher may start the actual program at any moment.
            current.refresh();
        }
        return current.members();
    }

    boolean isProxy(InetSocketAddress address) {
        return address.getAddress().isLoopbackAddress()
                && (proxy.listensOn(address.getPort())
                        || context.dependencyProxies.values().stream()
                                .anyMatch(other -> other.port() == address.getPort()));
    }

    /** Returns false once the instance has closed the consumer of its input. */
    boolean hasOpenConsumer() {
        return proxy.hasConnection(traffic.consumerIds, CONSUMER_APIS);
    }

    public CommitGaps commitGaps() {
        return traffic.commitGaps;
    }

    boolean usesProxy() {
        return traffic.isReady || proxy.hasConnectedClients();
    }

    /** Kills the instance without waiting for its lock, and prevents any restart. */
    void killForGood() {
        isClosed = true;
        Optional.ofNullable(process).ifPresent(tree -> {
            tree.killKnown();
            tree.kill();
        });
    }

    /** The trigger stays in place until {@link #disarm} or {@link #crash}. */
    public synchronized CrashTrigger arm(AppChange.Kind kind) {
        Optional.ofNullable(process).ifPresent(ProcessTree::refreshFully);
        CrashTrigger trigger =
                new CrashTrigger(kind, () -> Optional.ofNullable(process).ifPresent(ProcessTree::killKnown));
        traffic.trigger = Optional.of(trigger);
        return trigger;
    }

    public void disarm() {
        traffic.trigger = Optional.empty();
    }

    /** Sends SIGKILL without any delay or lock, so that a proxy's thread can call this. {@link #crash} must follow. */
    public void killAtOnce() {
        isBeingCrashed = true;
        Optional.ofNullable(process).ifPresent(ProcessTree::killKnown);
    }

    /** Kills the instance. Its held requests are discarded, and its other requests still reach the brokers. */
    public synchronized void crash(AppChange.Kind kind) throws InterruptedException {
        endProcess("crashed", OptionalInt.empty());
        if (kind == AppChange.Kind.CRASH_AFTER_COMMIT) {
            proxy.awaitClients(DELIVERY_TIMEOUT);
        }
        disarm();
        isBeingCrashed = false;
    }

    /** Returns false if the instance didn't exit in time after SIGTERM, and was killed. */
    public synchronized boolean stop() throws InterruptedException {
        boolean hasExited = process == null || process.stop(STOP_TIMEOUT);
        endProcess(hasExited ? "stopped" : "killed", OptionalInt.empty());
        return hasExited;
    }

    /** Stops the instance without a restart. Returns false if it had to be killed. */
    public synchronized boolean retire() throws InterruptedException {
        isWanted = false;
        boolean hasExited = stop();
        shortenTimeouts(false);
        return hasExited;
    }

    /** Cleans up after a process that has exited or has stopped consuming, unless a fault has replaced it meanwhile. */
    synchronized boolean endIfCurrent(ProcessTree ended, OptionalInt exitCode) throws InterruptedException {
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
        process.killKnown();
        process.kill();
        process = null;
        isPaused = false;
        report(newState, exitCode);
        if (!Await.within(DISCONNECT_TIMEOUT, () -> !proxy.hasConnectedClients())) {
            throw new Cli.Exit(
                    Cli.INCOMPLETE,
                    "The application stayed connected after its processes were killed. Its command must run it"
                            + " directly, and not through a daemon such as Docker.");
        }
    }

    /** Ends the sessions and the transactions of the dead process, unless the run uses the default timeouts. */
    public synchronized void shortenTimeouts(boolean willRestart) throws InterruptedException {
        if (context.setup.shortensTimeouts()) {
            context.shortcut.abortTransactions(number);
            context.shortcut.endSessions(traffic.members.stream()
                    .filter(member -> !willRestart || !member.isReplacedByRestart())
                    .toList());
        }
        traffic.members.clear();
    }

    public synchronized void pause() throws IOException {
        if (process != null) {
            isPaused = true;
            process.signal("STOP");
            report("paused", OptionalInt.empty());
        }
    }

    /** Removes the paused instance from its groups, as the session timeout would. Returns false if that failed. */
    public boolean expireSessions() throws InterruptedException {
        return context.shortcut.endSessions(List.copyOf(traffic.members));
    }

    public synchronized void resume() throws IOException {
        if (isPaused) {
            traffic.onResume();
            process.signal("CONT");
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

    /** Returns the last lines that the instance printed. They aren't escaped. */
    List<String> tail() {
        return tail(log, context.setup.secrets());
    }

    static List<String> tail(Path file, Secrets secrets) {
        try (RandomAccessFile in = new RandomAccessFile(file.toFile(), "r")) {
            byte[] bytes = new byte[(int) Math.min(in.length(), 2 * TAIL_BYTES)];
            in.seek(in.length() - bytes.length);
            in.readFully(bytes);

            // The text is cut after it has been masked, because a part of a secret wouldn't be recognized.
            String text = secrets.hide(new String(bytes, UTF_8));
            List<String> lines = text.substring(Math.max(0, text.length() - TAIL_BYTES))
                    .replace("\t", "    ")
                    .strip()
                    .lines()
                    .toList();
            return lines.subList(Math.max(0, lines.size() - TAIL_LINES), lines.size());
        } catch (IOException e) {
            return List.of();
        }
    }

    /** Kills the instance for good, and closes its proxy. */
    synchronized void close() throws IOException, InterruptedException {
        isClosed = true;
        Optional.ofNullable(process).ifPresent(ProcessTree::kill);
        process = null;
        proxy.close();
        context.setup.secrets().hideIn(log);
    }
}
