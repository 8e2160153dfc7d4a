package scripts.lib.experiments.app;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.checks.history.Entry;
import scripts.lib.checks.history.HistoryFile;
import scripts.lib.checks.output.OutputRecorder;
import scripts.lib.clients.witness.Upstream;
import scripts.lib.clients.witness.WitnessProxy;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.events.EventFields;
import scripts.lib.experiments.drain.AppWaits;
import scripts.lib.experiments.drain.InputProgress;
import scripts.lib.experiments.drain.StallWatch;
import scripts.lib.faults.dependency.Call;
import scripts.lib.faults.dependency.Dependency;
import scripts.lib.faults.dependency.DependencyFault;
import scripts.lib.faults.model.AppChange;
import scripts.lib.faults.wire.WireFaults;

/** The application on one cluster, together with the threads that feed it, supervise it and read its output. */
public final class AppSession implements DependencyFault.Dependent {
    public static final int MAX_INSTANCES = 9;

    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final int POLLS_PER_EVENT = 3;
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    /**
     * @param run receives the instances' logs and state directories
     * @param cluster the data directory of the cluster, which only one run at a time can have
     */
    public record Directories(Path run, Path cluster) {}

    public final AppSetup setup;
    public final ConnectionGuard guard;
    public final AppTraffic traffic = new AppTraffic();
    public final WireFaults wireFaults;
    public final InputFeeder feeder;
    public final InputProgress progress;

    public final OutputRecorder output;
    public final HistoryFile history;
    public final AppTimeouts timeouts;
    public final LiveApp app = new LiveApp(this);
    public final AppWaits waits;

    /** Returns true during a fault that may legitimately stall the application or make it exit. */
    public volatile BooleanSupplier isKafkaImpaired = () -> false;

    /** Returns true while a wire fault without a limit is active. A stall then proves nothing about the application. */
    public volatile BooleanSupplier hasEndlessFault = () -> false;

    /** Is false before the first fault, and while a fault acts on the application itself. */
    public volatile boolean isStallMeasured;

    /** Is true while the application may legitimately stop, because it has been fed a bad record. */
    public volatile boolean mayStop;

    /** Sees each call to Kafka or to a dependency on the proxy's thread, and returns false to discard it. */
    public volatile Predicate<Call> callGate = call -> true;

    public final Admin admin;

    final Cli.Common connection;
    final AppOffsets offsets;
    final OutputTopics outputTopics;
    final IntermediateTopics intermediateTopics;
    final Optional<SinkCommand> sink;

    private final Map<String, Dependency> dependencies = new LinkedHashMap<>();
    private final AtomicInteger exits = new AtomicInteger();
    private final AppInstance.Context context;
    private final List<AppInstance> instances = new CopyOnWriteArrayList<>();
    private final Map<Future<Void>, Optional<AppInstance>> tasks = new ConcurrentHashMap<>();
    private final ExecutorService background = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "crash-test");
        thread.setDaemon(true);
        return thread;
    });

    /** The instance whose output most likely explains a failure. */
    private volatile AppInstance suspect;

    /**
     * Creates the topics, but doesn't start the application yet.
     *
     * @param connection reaches the cluster, and receives the events
     */
    public AppSession(AppSetup setup, Cli.Common connection, Directories directories, HistoryFile history)
            throws Exception {
        this.setup = setup;
        this.connection = connection;
        this.history = history;
        timeouts = new AppTimeouts(this);
        output = new OutputRecorder(
                setup.input(),
                new OutputRecorder.Rules(
                        setup.idLocation(), setup.header().compare(), setup.ignoredFields(), setup.secrets()),
                history);
        admin = connection.admin();
        int partitionCount = createTopics();

        ProcessTree.killLeftOver(directories.cluster);
        guard = new ConnectionGuard(setup, connection.bootstrapServer);
        wireFaults = new WireFaults(connection);
        offsets = new AppOffsets(admin, traffic);
        feeder = new InputFeeder(setup, partitionCount, connection, history);
        progress = new InputProgress(feeder.inputs, offsets::ofInput, output);
        waits = new AppWaits(app);
        List<TopicPartition> outputPartitions = setup.outputTopics().stream()
                .flatMap(topic ->
                        IntStream.range(0, partitionCount).mapToObj(number -> new TopicPartition(topic, number)))
                .toList();
        outputTopics = new OutputTopics(connection, outputPartitions, output, history);
        intermediateTopics = new IntermediateTopics(traffic, offsets, connection);
        sink = setup.outputCommand().map(command -> new SinkCommand(setup, connection, directories, guard, output));
        context = new AppInstance.Context(
                setup,
                directories,
                new AppEnvironment(setup.command()),
                startDependencyProxies(),
                guard,
                new TimeoutShortcut(admin, connection.client(), traffic),
                this::report);
    }

    private Map<String, ServerAddress> startDependencyProxies() throws IOException {
        Map<String, ServerAddress> addresses = new HashMap<>();
        for (DeclaredDependency declared : setup.dependencies()) {
            Dependency dependency = new Dependency(declared.name(), declared.reachable(), this::mayProceed);
            dependencies.put(declared.name(), dependency);
            addresses.put(
                    declared.name(),
                    new ServerAddress(InetAddress.getLoopbackAddress().getHostAddress(), dependency.proxyPort()));
        }
        return addresses;
    }

    boolean mayProceed(Call call) {
        return callGate.test(call);
    }

    @Override
    public Dependency dependency(String name) {
        return dependencies.get(name);
    }

    @Override
    public boolean isStarting() {
        return startingInstance().isPresent();
    }

    /** Returns how often an instance has exited by itself. */
    public int exits() {
        return exits.get();
    }

    private void report(Entry.Instance change) {
        exits.addAndGet(change.exitCode().isPresent() ? 1 : 0);
        history.accept(change);
        EventFields fields =
                new EventFields().with("instance", change.instance()).with("state", change.state());
        change.exitCode().ifPresent(code -> fields.with("exitCode", code));
        connection.emit("app-instance", fields.asMap());
    }

    /** Uses the brokers' defaults, and returns the number of partitions of each topic. */
    private int createTopics() throws InterruptedException {
        try {
            var result = admin.createTopics(setup.topics().stream()
                    .map(topic -> new NewTopic(topic, Optional.empty(), Optional.empty()))
                    .toList());
            result.all().get();
            return result.numPartitions(setup.inputTopic()).get();
        } catch (ExecutionException e) {
            admin.close(Duration.ZERO);
            throw new Cli.Exit(Cli.INCOMPLETE, "The topics couldn't be created: " + Cli.reason(e));
        }
    }

    /** Starts the first instance and the background threads. No input is fed yet. */
    void start() throws IOException, InterruptedException {
        createInstance();
        if (sink.isPresent()) {
            sink.get().requireUnused(instances);
        }

        run(() -> guard.watch(instances), Optional.empty());
        instances.get(0).start();
        run(feeder::run, Optional.empty());
        run(this::followProgress, Optional.empty());
        setup.maxStall().ifPresent(limit -> run(() -> watchForStall(new StallWatch(app, limit)), Optional.empty()));
        if (!setup.outputTopics().isEmpty()) {
            run(outputTopics::run, Optional.empty());
        }
    }

    private AppInstance createInstance() {
        int number = instances.size() + 1;
        InstanceTraffic observer = new InstanceTraffic(number, this);
        Upstream upstream = new Upstream(Cli.Common.nodes(connection.bootstrapServer), connection.client());
        WitnessProxy proxy = new WitnessProxy(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), setup.listenPort()),
                upstream,
                observer,
                wireFaults);

        AppInstance instance = new AppInstance(number, context, observer, proxy);
        instances.add(instance);
        run(new AppSupervisor(instance, this)::supervise, Optional.of(instance));
        return instance;
    }

    /** Starts a removed instance again, or else a new one. */
    public void addInstance() throws IOException {
        instances.stream()
                .filter(instance -> !instance.isWanted())
                .findFirst()
                .orElseGet(this::createInstance)
                .start();
    }

    private void run(Callable<Void> task, Optional<AppInstance> subject) {
        tasks.put(background.submit(task), subject);
    }

    private Void followProgress() throws InterruptedException {
        for (int poll = 0; ; poll++) {
            offsets.refresh();
            progress.update(System.currentTimeMillis());
            if (poll % POLLS_PER_EVENT == 0) {
                connection.emit(
                        "app-progress", "input", feeder.count(), "output", output.size(), "lag", progress.backlog());
                history.flush();
            }
            Thread.sleep(POLL_INTERVAL.toMillis());
        }
    }

    private Void watchForStall(StallWatch watch) throws Exception {
        while (true) {
            watch.poll(!isStallMeasured || isKafkaImpaired.getAsBoolean() || hasEndlessFault.getAsBoolean());
            Thread.sleep(POLL_INTERVAL.toMillis());
        }
    }

    /** Asks the coordinators for the committed offset of each input partition. */
    public Map<String, Long> currentInputOffsets() throws InterruptedException {
        offsets.refresh();
        return new TreeMap<>(
                feeder.allPartitions().stream().collect(Collectors.toMap(TopicPartition::toString, offsets::ofInput)));
    }

    public void note(String sentence) {
        history.accept(new Entry.Note(sentence));
    }

    public void startPeriod(String title) {
        progress.takeLongestWait();
        history.accept(new Entry.PeriodStart(title, Instant.now()));
    }

    /** @param isSettled true if no late output of this period can follow */
    public void endPeriod(boolean isSettled) throws InterruptedException {
        history.accept(new Entry.PeriodEnd(
                feeder.count(),
                progress.takeLongestWait().toMillis(),
                isSettled,
                currentInputOffsets(),
                Instant.now()));
    }

    Optional<AppInstance> startingInstance() {
        return instances.stream().filter(AppInstance::isStarting).findFirst();
    }

    /** Returns every instance that has ever run. */
    public List<AppInstance> instances() {
        return instances;
    }

    /** Returns the instances that haven't been removed. */
    public List<AppInstance> wantedInstances() {
        return instances.stream().filter(AppInstance::isWanted).toList();
    }

    /** Kills instances, records what they had committed, and starts them again. */
    public void crashAndRestart(List<AppInstance> victims, AppChange.Kind kind)
            throws IOException, InterruptedException {
        for (AppInstance instance : victims) {
            instance.crash(kind);
        }
        int fed = feeder.count();
        for (AppInstance instance : victims) {
            instance.shortenTimeouts(true);
        }

        history.accept(new Entry.Crash(fed, currentInputOffsets()));
        for (AppInstance instance : victims) {
            instance.start();
        }
    }

    /** Returns the running instance that most recently wrote or committed. Others may have no partitions. */
    public AppInstance busiestInstance() {
        return instances.stream()
                .max(Comparator.comparing(AppInstance::isWanted)
                        .thenComparingLong(instance -> instance.traffic.productiveAtNanos))
                .orElseThrow();
    }

    /** Throws the error that has ended a background thread, such as a crash loop. */
    public void requireHealthy() throws Exception {
        for (var task : tasks.entrySet()) {
            if (task.getKey().isDone()) {
                task.getValue().ifPresent(this::suspect);
                try {
                    task.getKey().get();
                } catch (ExecutionException e) {
                    throw e.getCause() instanceof Exception cause ? cause : e;
                }
            }
        }
    }

    void suspect(AppInstance instance) {
        suspect = instance;
    }

    /** Returns the end of the application's output, under a heading, or nothing if it printed nothing. */
    public List<String> describeLog() {
        if (instances.isEmpty()) {
            return List.of();
        }

        AppInstance instance =
                Optional.ofNullable(suspect).or(this::startingInstance).orElse(instances.get(0));
        List<String> lines = instance.tail();
        return lines.isEmpty()
                ? lines
                : Stream.concat(
                                Stream.of("The end of " + instance.log + ":"),
                                lines.stream().map(line -> "  " + line))
                        .toList();
    }

    /** Stops all instances with SIGTERM, which lets them flush their output. */
    void stopApplication() throws InterruptedException {
        for (AppInstance instance : instances) {
            instance.retire();
        }
    }

    /** Reads the output topics again after an early end, if Kafka still responds. */
    public void tryReread() throws InterruptedException {
        try {
            outputTopics.reread(admin, CLOSE_TIMEOUT);
        } catch (Cli.Exit unreadable) {
            // The checks fall back on the records that were seen during the run.
        }
    }

    /** Kills whatever still runs. This may be called more than once. */
    public void close() throws IOException, InterruptedException {
        if (background.isShutdown()) {
            return;
        }

        background.shutdownNow();
        for (AppInstance instance : instances) {
            instance.close();
        }

        background.awaitTermination(CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        if (sink.isPresent()) {
            sink.get().hideSecrets(instances);
        }
        dependencies.values().forEach(Dependency::close);
        feeder.close();
        intermediateTopics.close();
        admin.close(Duration.ZERO);
    }
}
