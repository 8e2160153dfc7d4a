package scripts.lib.experiments.app;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.checks.output.OutputTally;
import scripts.lib.clients.witness.Upstream;
import scripts.lib.clients.witness.WitnessProxy;
import scripts.lib.core.cli.Cli;
import scripts.lib.faults.wire.WireFaults;

/** The application on one cluster, together with the threads that feed it, supervise it and read its output. */
public final class AppSession {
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

    /** Counts each remark about the run, such as an unplanned restart. */
    public final Map<String, Integer> notes = Collections.synchronizedMap(new LinkedHashMap<>());

    /** Returns true during a fault that may legitimately stall the application or make it exit. */
    public volatile BooleanSupplier isKafkaImpaired = () -> false;

    final Cli.Common connection;
    final Admin admin;
    final AppOffsets offsets;
    final OutputTally tally;
    final OutputTopics outputTopics;
    final IntermediateTopics intermediateTopics;
    final Optional<SinkCommand> sink;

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
    public AppSession(AppSetup setup, Cli.Common connection, Directories directories, OutputTally tally)
            throws Exception {
        this.setup = setup;
        this.connection = connection;
        this.tally = tally;
        admin = connection.admin();
        int partitionCount = createTopics();

        ProcessTree.killLeftOver(directories.cluster);
        guard = new ConnectionGuard(setup, connection.bootstrapServer);
        wireFaults = new WireFaults(connection);
        offsets = new AppOffsets(admin, traffic);
        feeder = new InputFeeder(setup, partitionCount, connection);
        progress = new InputProgress(feeder, offsets, tally);
        List<TopicPartition> outputPartitions = setup.outputTopics().stream()
                .flatMap(topic ->
                        IntStream.range(0, partitionCount).mapToObj(number -> new TopicPartition(topic, number)))
                .toList();
        outputTopics = new OutputTopics(connection, outputPartitions, tally);
        intermediateTopics = new IntermediateTopics(traffic, offsets, connection);
        sink = setup.outputCommand().map(command -> new SinkCommand(setup, connection, directories, guard, tally));
        context = new AppInstance.Context(
                setup,
                directories,
                new AppEnvironment(setup.command()),
                guard,
                new TimeoutShortcut(admin, connection.client(), traffic),
                fields -> connection.emit("app-instance", fields.asMap()));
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
        requireUnusedSink();

        run(() -> guard.watch(instances), Optional.empty());
        instances.get(0).start();
        run(feeder::run, Optional.empty());
        run(this::followProgress, Optional.empty());
        if (!setup.outputTopics().isEmpty()) {
            run(outputTopics::run, Optional.empty());
        }
    }

    /**
     * The command may fail here, because the application may still have to create its tables. If it reads {state}, it
     * doesn't run, because it could create a file that the application doesn't expect.
     */
    private void requireUnusedSink() throws IOException, InterruptedException {
        boolean isOwnDirectory =
                setup.outputCommand().filter(line -> line.contains("{state}")).isPresent();
        if (sink.isPresent() && !isOwnDirectory && sink.get().tryRead(instances).isEmpty() && tally.size() > 0) {
            throw new Cli.Exit(
                    Cli.INCOMPLETE,
                    "The sink already contains output, which would hide a loss. Empty it before the run, or keep it in"
                            + " {state}.");
        }
    }

    private AppInstance createInstance() {
        int number = instances.size() + 1;
        InstanceTraffic observer = new InstanceTraffic(number, setup, traffic, wireFaults, offsets);
        Upstream upstream = new Upstream(Cli.Common.nodes(connection.bootstrapServer), connection.client());
        WitnessProxy proxy = new WitnessProxy(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), setup.listenPort()),
                upstream,
                observer,
                wireFaults);

        AppInstance instance = new AppInstance(number, context, observer, proxy);
        instances.add(instance);
        AppSupervisor supervisor = new AppSupervisor(
                instance,
                () -> progress.handledBefore(feeder.count()),
                () -> isKafkaImpaired.getAsBoolean(),
                this::note);
        run(supervisor::supervise, Optional.of(instance));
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
            progress.update();
            if (poll % POLLS_PER_EVENT == 0) {
                connection.emit(
                        "app-progress", "input", feeder.count(), "output", tally.size(), "lag", progress.backlog());
            }
            Thread.sleep(POLL_INTERVAL.toMillis());
        }
    }

    /** Asks the coordinators for the committed offset of each input partition. */
    public Map<TopicPartition, Long> currentInputOffsets() throws InterruptedException {
        offsets.refresh();
        return progress.committedOffsets();
    }

    public void note(String sentence) {
        notes.merge(sentence, 1, Integer::sum);
    }

    /** Returns every instance that has ever run. */
    public List<AppInstance> instances() {
        return instances;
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

        AppInstance instance = Objects.requireNonNullElse(suspect, instances.get(0));
        List<String> lines = instance.tail();
        return lines.isEmpty()
                ? lines
                : Stream.concat(
                                Stream.of("The end of " + instance.log + ":"),
                                lines.stream().map(line -> "  " + line))
                        .toList();
    }

    /** Stops all instances with SIGTERM, which lets them flush their output. */
    public void stopApplication() throws InterruptedException {
        for (AppInstance instance : instances) {
            instance.retire();
        }
    }

    /** Kills whatever still runs. This may be called more than once. */
    public void close() throws IOException, InterruptedException {
        background.shutdownNow();
        for (AppInstance instance : instances) {
            instance.close();
        }

        background.awaitTermination(CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        if (sink.isPresent()) {
            sink.get().hideSecrets(instances);
        }
        feeder.close();
        intermediateTopics.close();
        admin.close(Duration.ZERO);
    }
}
