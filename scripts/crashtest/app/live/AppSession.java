package scripts.crashtest.app.live;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.KafkaFuture;
import scripts.crashtest.app.InputProgress;
import scripts.crashtest.app.InputTopics;
import scripts.crashtest.app.RunState;
import scripts.crashtest.app.RunningApp;
import scripts.crashtest.app.StallWatch;
import scripts.crashtest.calls.Calls;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.Evidence;
import scripts.crashtest.history.HistoryFile;
import scripts.crashtest.history.InputTable;
import scripts.crashtest.history.RunClock;
import scripts.crashtest.input.HttpChannel;
import scripts.crashtest.input.InputFeeder;
import scripts.crashtest.input.TopicChannel;
import scripts.crashtest.output.OutputRecorder;
import scripts.lib.clients.witness.Client;
import scripts.lib.clients.witness.Upstream;
import scripts.lib.clients.witness.WitnessProxy;
import scripts.lib.cluster.network.PausedPorts;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Session;
import scripts.lib.core.connection.Endpoint;
import scripts.lib.core.events.EventFields;
import scripts.lib.experiments.drill.ServiceAdvice;
import scripts.lib.faults.wire.WireFaults;

/** The application on one cluster, together with the threads that feed it, supervise it and read its output. */
public final class AppSession {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final int POLLS_PER_EVENT = 3;
    private static final int POLLS_PER_IDLE_REFRESH = 5;
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    final AppSetup setup;
    final Session connection;
    final RunState state;
    final AppTraffic traffic = new AppTraffic();
    final LiveInstances instances = new LiveInstances(this::createInstance, this::supervise);
    final TopicChannel inputTopics;
    final OutputRecorder output;
    final HistoryFile history;
    final Admin admin;
    final OutputTopics outputTopics;
    final IntermediateTopics intermediateTopics;
    final Optional<SinkCommand> sink;
    final AppServices services;
    final TopicRequests topicRequests;
    final LogExcerpts excerpts = new LogExcerpts(
            () -> instances.all().stream().map(instance -> instance.log).toList());
    final BackgroundTasks tasks = new BackgroundTasks();
    final ConnectionGuard guard;
    final FirstRecords firstRecords;

    private final PausedPorts pausedPorts;
    private final OwnRoute route;
    private final AppOffsets offsets;
    private final KafkaFuture<?> groupCoordinators;
    private final AppInstance.Context context;

    /** Is present if the input is sent as HTTP requests. */
    private final Optional<HttpChannel> requests;

    /** Is present from the start of the first instance until the session is closed. */
    private volatile Optional<AppDiagnosis> diagnosis = Optional.empty();

    /** Is null until the session has started. */
    private RunningApp app;

    /** @param hidesPauses true if the stalls during a pause are measured */
    public record Nodes(PausedPorts paused, boolean hidesPauses) {}

    /** Creates a session whose cluster gets no faults. */
    public AppSession(AppSetup setup, Session connection, AppDirectories directories, HistoryFile history)
            throws Exception {
        this(setup, connection, directories, history, new Nodes(new PausedPorts(), false));
    }

    /**
     * Creates the topics, but doesn't start the application yet.
     *
     * @param connection reaches the cluster, and receives the events
     */
    public AppSession(AppSetup setup, Session connection, AppDirectories directories, HistoryFile history, Nodes nodes)
            throws Exception {
        this.setup = setup;
        this.connection = connection;
        this.history = history;
        pausedPorts = nodes.paused;
        route = new OwnRoute(connection, Optional.of(pausedPorts).filter(_ -> nodes.hidesPauses));
        admin = route.connection.lastingAdmin();
        topicRequests = new TopicRequests(admin);
        groupCoordinators = Coordinators.startGroups(admin);
        int partitionCount = createTopics();
        history.accept(new Entry.Feed(
                setup.plan().topicNames(), setup.run().limits().outputDelay().toMillis()));

        services = new AppServices(setup, connection, directories);
        output = new OutputRecorder(
                setup.ids(),
                new OutputRecorder.Rules(
                        services.registry.codec, setup.header(), setup.ignoredFields(), setup.secrets()),
                history);
        ServerPolicy policy = new ServerPolicy(setup, connection.addresses(), OwnNetworks::contain);
        guard = new ConnectionGuard(setup, policy, instances.all(), services.companions);
        firstRecords = new FirstRecords(guard, policy, output::size);
        offsets = new AppOffsets(admin, traffic, setup.plan().topicNames());

        InputTable inputs = new InputTable();
        inputTopics = new TopicChannel(setup.plan(), partitionCount, route.connection, inputs, history);
        requests = setup.plan()
                .http()
                .map(http -> new HttpChannel(setup.plan(), inputs, history, instances::readyNumbers, setup.secrets()));
        InputFeeder feeder = new InputFeeder(
                setup.run().records(),
                inputs,
                firstRecords.guard(requests.isPresent() ? requests.get() : inputTopics),
                RunClock.SYSTEM);
        InputProgress progress = requests.map(channel -> InputProgress.ofRequests(inputs, channel::isFinished, output))
                .orElseGet(() -> InputProgress.ofTopics(inputs, offsets::ofInput, offsets::hasInputCommit, output));
        InputTopics topics = new LiveTopics(admin, setup.plan().topicNames(), inputTopics, offsets, traffic);
        state = new RunState(
                setup.run(),
                RunClock.SYSTEM,
                instances,
                traffic,
                new Calls(new WireFaults(connection)),
                new RunState.InputSide(feeder, topics, progress));

        state.stalls.useDeliveries(index -> traffic.isDelivered(inputs.partition(index), inputs.offset(index)));
        // This must precede the faults' interceptors, so that the commit that triggers a crash is still delivered.
        state.calls.intercept(instances::discardIfCallerDies);

        outputTopics =
                new OutputTopics(route.connection, inputTopics.partitionsOf(setup.outputTopics()), output, history);
        intermediateTopics = new IntermediateTopics(traffic, offsets, connection);
        sink = setup.outputCommand().map(command -> new SinkCommand(services, policy, output));
        AppEnvironment environment = new AppEnvironment(setup.launcher().command);
        environment.configuration().warnings.forEach(warning -> history.accept(new Entry.Note(warning)));
        context = new AppInstance.Context(
                setup,
                directories,
                environment,
                services,
                policy::isSinkASecondCluster,
                guard,
                new TimeoutShortcut(admin, connection.clients(), traffic),
                this::report);
    }

    /** Keeps these requests from being sent, because they had no effect in the run that this one repeats. */
    public void withholdRequests(IntStream indexes) {
        requests.ifPresent(channel -> indexes.forEach(channel::withhold));
    }

    /** Throws {@link Cli.Exit} if a server that the user hasn't named may have got records. */
    public void requireOnlyAllowedServers() {
        guard.lookThoroughly();
    }

    /** Returns the servers that the application has connected to. */
    public Entry.Connections describeConnections() {
        return guard.toEntry();
    }

    /** Returns what may have kept the application from working. The result is empty unless it has been started. */
    public Optional<Evidence.Symptoms> describeSymptoms() throws InterruptedException {
        return diagnosis.isEmpty()
                ? Optional.empty()
                : Optional.of(diagnosis.get().describe());
    }

    /** With HTTP input, the run doesn't wait for the application's own consumers, so this is known only at the end. */
    public boolean hasLateConsumerAtLatest() {
        return setup.plan().isHttp() && traffic.startsAtLatest();
    }

    /** Returns the application's clients that have named their library. */
    public List<Client> namedClients() {
        return instances.all().stream()
                .flatMap(instance -> instance.namedClients().stream())
                .distinct()
                .toList();
    }

    /** Returns the requests that have waited long for a broker. */
    public List<ServiceAdvice.LongWait> longWaits() {
        return List.copyOf(traffic.longWaits);
    }

    public Evidence.LogExcerpt quoteLog(int input) {
        return excerpts.quote(input, setup.run().records().id(input));
    }

    private void report(Entry.Instance change) {
        change.exitCode().ifPresent(code -> instances.onExit());
        history.accept(change);
        EventFields fields =
                new EventFields().with("instance", change.instance()).with("state", change.state());
        change.exitCode().ifPresent(code -> fields.with("exitCode", code));
        connection.emit("app-instance", fields.asMap());
    }

    /** Uses the brokers' defaults, and returns the number of partitions of each topic. */
    private int createTopics() throws InterruptedException {
        List<String> topics = setup.run().topics();
        try {
            var result = admin.createTopics(topics.stream()
                    .map(topic -> new NewTopic(topic, Optional.empty(), Optional.empty()))
                    .toList());
            result.all().get();
            return topics.isEmpty() ? 0 : result.numPartitions(topics.get(0)).get();
        } catch (ExecutionException e) {
            admin.close(Duration.ZERO);
            throw new Cli.Exit(Cli.INCOMPLETE, "The topics couldn't be created: " + Cli.reason(e));
        }
    }

    /** Starts the services, the first instance and the background threads. No input is fed yet. */
    void start(RunningApp runningApp) throws Exception {
        app = runningApp;
        Coordinators.await(groupCoordinators);
        if (setup.header().guarantee().forbidsDuplicates()) {
            Coordinators.awaitTransactions(admin);
        }

        AppInstance first = instances.create();
        tasks.run(guard::watch);
        setup.collectSecrets();
        services.start(first.state, guard);
        tasks.run(services::watchCompanions);
        services.awaitServers(app);
        services.startProxies(app.state().calls);
        if (!setup.plan().preloads().isEmpty()) {
            guard.inspectSettings();
        }
        inputTopics.prepare(services.registry.codec);
        if (sink.isPresent()) {
            sink.get().requireUnused(instances.all());
        }

        // The setup command may have written a configuration file.
        setup.services().setupCommand().ifPresent(command -> setup.collectSecrets());
        first.start();
        diagnosis = Optional.of(new AppDiagnosis(setup, state, traffic, topicRequests, first));
        tasks.run(diagnosis.get()::watch);
        tasks.run(app.feeder()::run);
        tasks.run(this::followOffsets);
        tasks.run(this::followProgress);
        tasks.run(new SuspensionWatch(RunClock.SYSTEM, history::accept)::run);
        if (sink.isPresent() && setup.header().keys().isPresent()) {
            tasks.run(() -> sink.get().readWhile(app.feeder()::isAtGate, instances::all));
        }
        setup.run().limits().maxStall().ifPresent(limit -> tasks.run(() -> watchForStall(new StallWatch(app, limit))));
        if (!setup.outputTopics().isEmpty()) {
            tasks.run(() -> outputTopics.run(state.stalls));
        }
    }

    private AppInstance createInstance(int number) {
        WireFaults wireFaults = state.calls.wireFaults;
        KafkaGate gate = new KafkaGate(state.calls, wireFaults);
        InstanceTraffic observer = new InstanceTraffic(
                number, new TrafficContext(setup, traffic, topicRequests, wireFaults, offsets, output, history, gate));
        Upstream upstream = new Upstream(Endpoint.parse(connection.addresses()), connection.client());
        WitnessProxy proxy = new WitnessProxy(
                        setup.launcher().access(), setup.listenPort(), upstream, observer, wireFaults)
                .imitateNodes(pausedPorts);
        return new AppInstance(number, context, observer, proxy);
    }

    private void supervise(AppInstance instance) {
        tasks.run(new AppSupervisor(instance, setup, app)::supervise, instance);
    }

    /** A refresh waits for the coordinator, which must not delay the times at which the output is seen. */
    private Void followOffsets() throws InterruptedException {
        for (int poll = 0; ; poll++) {
            // A commit can take a while, and one that a fault has delayed takes effect much later.
            if (poll % POLLS_PER_IDLE_REFRESH == 0 || traffic.hasCommittedWithin(POLL_INTERVAL.multipliedBy(2))) {
                offsets.refresh();
            }
            Thread.sleep(POLL_INTERVAL.toMillis());
        }
    }

    private Void followProgress() throws InterruptedException {
        for (int poll = 0; ; poll++) {
            app.progress().update(System.currentTimeMillis());
            state.stalls.update(System.currentTimeMillis());
            if (poll % POLLS_PER_EVENT == 0) {
                connection.emit(
                        "app-progress",
                        "input",
                        app.feeder().count(),
                        "output",
                        output.size(),
                        "lag",
                        app.progress().backlog());
                history.flush();
            }
            Thread.sleep(POLL_INTERVAL.toMillis());
        }
    }

    private Void watchForStall(StallWatch watch) throws Exception {
        while (true) {
            watch.poll(state.excuses.isLimitSuspended());
            Thread.sleep(POLL_INTERVAL.toMillis());
        }
    }

    /** Returns the application's errors or the end of its output, under headings. */
    public List<String> describeLog() {
        if (instances.all().isEmpty()) {
            return List.of();
        }

        AppInstance instance =
                tasks.suspect().or(instances::starting).orElse(instances.all().get(0));
        return instance.describeLog();
    }

    /** Kills whatever still runs. This may be called more than once. */
    public void close() throws IOException, InterruptedException {
        if (!tasks.interrupt()) {
            return;
        }

        // Ctrl-C must not keep a later container from being removed.
        boolean isInterrupted = Thread.interrupted();
        try {
            diagnosis = Optional.empty();
            for (AppInstance instance : instances.all()) {
                instance.close();
            }
            tasks.awaitEnd(CLOSE_TIMEOUT);

        } finally {
            services.close();
            requests.ifPresent(HttpChannel::close);
            inputTopics.close();
            intermediateTopics.close();
            admin.close(Duration.ZERO);
            route.close();
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Makes the start of this session fail unless the sink has been emptied since an earlier session. */
    public void expectResetSince(AppSession earlier) {
        sink.ifPresent(own -> own.expectResetSince(earlier.sink.orElseThrow()));
    }
}
