package scripts.crashtest.run;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import scripts.crashtest.app.InputThrottle;
import scripts.crashtest.app.WaitReporter;
import scripts.crashtest.app.live.AppDirectories;
import scripts.crashtest.app.live.AppSession;
import scripts.crashtest.app.live.AppSetup;
import scripts.crashtest.app.live.LiveApp;
import scripts.crashtest.checks.Judgement;
import scripts.crashtest.history.Compare;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.History;
import scripts.crashtest.history.HistoryFile;
import scripts.crashtest.options.CrashTestOptions;
import scripts.crashtest.report.CrashReport;
import scripts.crashtest.report.CrashVerdict;
import scripts.lib.cluster.embedded.BrokerProperties;
import scripts.lib.cluster.embedded.DataDirs;
import scripts.lib.cluster.embedded.Timeouts;
import scripts.lib.cluster.runtime.ClusterRequest;
import scripts.lib.cluster.runtime.ClusterWatch;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.cluster.runtime.PrivateCluster;
import scripts.lib.cluster.runtime.ProcessCluster;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.experiments.drill.SettingsTrial;
import scripts.lib.experiments.drill.ShippedCluster;
import scripts.lib.experiments.engine.LabFolder;
import scripts.lib.experiments.engine.LabJournal;
import scripts.lib.experiments.engine.RecordedRun;
import scripts.lib.experiments.engine.RunReport;
import scripts.lib.experiments.engine.RunVerdict;
import scripts.lib.experiments.engine.ScenarioFailure;
import scripts.lib.experiments.engine.ScenarioRun;
import scripts.lib.experiments.engine.SetupReporter;
import scripts.lib.experiments.engine.Workload;
import scripts.lib.experiments.scenario.LabScenario;
import scripts.lib.experiments.scenario.ScenarioSettings;
import scripts.lib.steps.killnode.RuntimeKind;
import scripts.lib.steps.watchisr.Snapshot;

/** One run of crash-test: its cluster, its application, its scenario and the comparison of the output. */
public final class CrashTestRun extends RecordedRun {
    private static final String SCENARIO_FILE = "scenario.txt";
    private static final LabFolder.Contents FILES = new LabFolder.Contents(
            List.of(SCENARIO_FILE, HistoryFile.NAME, FailureFiles.FAILURE_FILE, FailureFiles.MISSING_FILE), List.of());

    private final CrashTestOptions options;
    private final Optional<OutDirectory> out;
    private final Optional<Path> runningCluster;
    private final boolean keepsCluster;
    private final CrashVerdict verdict = new CrashVerdict();
    private final Messages words = LabJournal.messages("en", SettingsTrial.MESSAGES);

    private AppSetup setup;
    private Optional<BuiltInScenario> builtIn;
    private CrashScenario scenario;
    private Timeouts nodeTimeouts;
    private ShippedCluster shipped;
    private ClusterRequest request;
    private Optional<ServiceDrill> drill = Optional.empty();
    private InputThrottle.Rate rate;
    private HistoryFile history;
    private CrashWorkload workload;
    private Future<?> waitReports = CompletableFuture.completedFuture(null);
    private boolean hasReported;

    /**
     * Describes a run, but starts nothing yet.
     *
     * @param out is empty for a new directory under runs/
     * @param runningCluster the directory of an empty cluster to use instead of a new one
     */
    public CrashTestRun(
            Options runOptions, CrashTestOptions options, Optional<OutDirectory> out, Optional<Path> runningCluster) {
        super(runOptions);
        this.options = options;
        this.out = out;
        this.runningCluster = runningCluster;
        keepsCluster = runOptions.keepsCluster();
    }

    /** Like {@link #run}, but doesn't repeat an error that the verdict has already explained. */
    public int runToVerdict() throws Exception {
        try {
            return run();
        } catch (Exception e) {
            int code = common.exit(e).code;
            if (hasReported && (workload != null || code == Cli.INCOMPLETE || code == Cli.MISSED)) {
                return verdict.exitCode();
            }
            throw e;
        }
    }

    @Override
    protected void prepare() throws Exception {
        options.validate();
        builtIn = BuiltInScenario.of(options.scenario);
        shipped = options.nodeFiles.read(options.brokerProperties.values);
        Optional<CrashScenario> own = builtIn.isPresent()
                ? Optional.empty()
                : Optional.of(CrashScenario.read(options.scenario, shipped, words));
        ScenarioSettings declared = own.map(file -> file.parsed.settings)
                .orElseGet(() -> builtIn.get().isDrill() ? CrashScenario.DRILL_SETTINGS : new ScenarioSettings());
        Timeouts timeouts = Objects.requireNonNullElse(
                options.timeouts,
                declared.get("timeouts").filter("default"::equals).isPresent() ? Timeouts.DEFAULT : Timeouts.FAST);
        // Short timeouts would be settings that the user doesn't ship.
        nodeTimeouts = options.nodeFiles.hasAny() && options.timeouts == null ? Timeouts.DEFAULT : timeouts;
        for (String setting : List.of("acks", "records")) {
            if (declared.get(setting).isPresent()) {
                common.warnAboutScenarioSetting(setting, "it applies only to lab");
            }
        }

        boolean hasOwnRate = common.isTyped("--rate");
        rate = new InputThrottle.Rate(
                declared.get("rate")
                        .filter(value -> !hasOwnRate)
                        .map(Double::valueOf)
                        .orElse(options.rate),
                hasOwnRate || declared.get("rate").isPresent());
        setup = options.toSetup(timeouts, builtIn.equals(Optional.of(BuiltInScenario.NONE)), common);

        scenario = own.orElseGet(
                () -> CrashScenario.of(builtIn.get(), builtIn.get().possibleSteps(setup.run()), words));
        if (scenario.isDrill()) {
            shipped.requireSpareVoter();
        }
        request = shipped.topology(declared.clusterRequest(options.kafka));
        scenario.requireValid(setup, request.toOptions().make(), common);
        requireEnoughInput();

        open(newFolder(), words, this::newCluster, List.of(""), setup.run().topics());
        journal.mute();
        journal.source = "crash-test";
        history = new HistoryFile(folder.file(""), Families.CODEC, common.secrets);
        history.accept(setup.run().header());
        if (scenario.isDrill()) {
            history.accept(new Entry.Drill());
        }
        if (isUsersCluster() || setup.run().limits().maxStall().isPresent()) {
            drill = Optional.of(new ServiceDrill(rig, history));
        }
        options.findMisplacedOption().ifPresent(warning -> {
            common.say("%s", warning);
            history.accept(new Entry.Note(warning));
        });
        options.input.remarks.forEach(remark -> history.accept(new Entry.Note(remark)));
    }

    /** Returns true if the cluster stands for the user's own, so that it gets no settings that save CPU time. */
    private boolean isUsersCluster() {
        return scenario.isDrill() || options.nodeFiles.hasAny();
    }

    private BrokerProperties brokerProperties() {
        int brokers = request.toOptions().make().brokers().size();
        return isUsersCluster() ? shipped.properties(brokers) : options.effectiveBrokerProperties();
    }

    private void requireEnoughInput() {
        int needed = scenario.neededRecords();
        if (setup.run().records().limit() < needed) {
            throw new Cli.Exit(
                    Cli.USAGE,
                    "The scenario needs at least " + needed + " input records, but " + options.input.firstFile()
                            + " has only "
                            + setup.run().records().limit()
                            + ". Add records, or put {id} into each, so that they can be repeated.");
        }
    }

    /** The application's logs and state have names that the user's own files could have too. */
    private LabFolder newFolder() throws IOException, InterruptedException {
        if (out.isEmpty()) {
            return LabFolder.create(Clock.systemDefaultZone(), FILES);
        }

        out.get().prepare();
        return new LabFolder(out.get().path(), FILES);
    }

    static Path clustersDirectory() {
        return DataDirs.defaultDataDir().resolveSibling("crash-test");
    }

    private ProcessCluster joinCluster(Path dataDir) {
        var settings = new ExperimentCluster.Settings(
                RuntimeKind.EMBEDDED, Optional.of(nodeTimeouts), dataDir, null, null, folder.absolute());
        return new ProcessCluster(settings, Set.copyOf(setup.run().topics()), common, words);
    }

    private ProcessCluster newCluster() throws Exception {
        ProcessCluster planned = runningCluster.isPresent()
                ? joinCluster(runningCluster.get())
                : PrivateCluster.in(clustersDirectory(), nodeTimeouts, folder.absolute(), common, words);
        planned.require(request);
        planned.brokerProperties = brokerProperties();
        if (scenario.parsed.needsLinks(RuntimeKind.EMBEDDED)) {
            planned.needLinks();
        }

        common.say("Starting a Kafka cluster ...");
        return planned;
    }

    @Override
    protected void onClusterUp() throws Exception {
        if (drill.isPresent()) {
            drill.get().adopt(cluster, options.nodeFiles.files(), shipped).forEach(surroundings()::say);
        }
        SetupReporter.report(journal, scenario.parsed, cluster, rate.perSecond());
    }

    @Override
    protected void setUp() throws Exception {
        Cli.Common connection = common.forStep("crash-test", common.err, journal::record);
        var directories = new AppDirectories(folder.file(""), cluster.dataDir().orElseThrow());
        AppSession session = new AppSession(
                setup,
                connection,
                directories,
                history,
                new AppSession.Nodes(cluster.pausedPorts, drill.isPresent() && scenario.pausesNodes()));
        workload = new CrashWorkload(new PeriodLoop(new LiveApp(session), scenario, rate, surroundings()), session);
        rig.watch().awaitInSync();
        rig.watch().poll(ClusterWatch.Pace.IDLE);
        common.say("Starting the application ...");
        WaitReporter waits = new WaitReporter(workload.loop().app.state(), surroundings()::say);
        waitReports = background.submit(waits::run);
    }

    private PeriodLoop.Surroundings surroundings() {
        return new PeriodLoop.Surroundings() {
            @Override
            public boolean isFaultActive() {
                return rig.activeFaults().isAnyActive() || rig.faults().isAnyActive();
            }

            @Override
            public boolean isNodeDown() {
                return Stream.ofNullable(rig.watch().latest())
                        .flatMap(snapshot -> snapshot.nodes().values().stream())
                        .anyMatch(port -> port != Snapshot.Port.ANSWERS);
            }

            @Override
            public boolean hasSpareNode() {
                return rig.faults().missing().size() == 1
                        && rig.faults().hasMajority()
                        && cluster.roles().brokers().size() > 1;
            }

            @Override
            public Optional<Duration> limitOfClientWaits() {
                return drill.flatMap(
                        each -> each.limitOfClientWaits(setup.run().limits().maxStall()));
            }

            @Override
            public void watchCluster(boolean isClosely) {
                rig.watch().poll(isClosely ? ClusterWatch.Pace.RELAXED : ClusterWatch.Pace.IDLE);
            }

            @Override
            public void say(String line) {
                cluster.session.say("%s", Cli.printable(line));
            }
        };
    }

    @Override
    public List<Workload> workloads() {
        return workload == null ? List.of() : List.of(workload);
    }

    @Override
    public LabScenario scenario() throws IOException {
        builtIn.ifPresent(name ->
                scenario = CrashScenario.of(name, name.steps(workload.loop().traits()), words));
        builtIn.flatMap(name -> name.describeOmittedSteps(workload.loop().traits()))
                .ifPresent(warning -> history.accept(new Entry.Note(warning)));
        workload.loop().follow(scenario);
        folder.write(SCENARIO_FILE, scenario.text());
        return scenario.parsed;
    }

    @Override
    public Duration defaultWait() {
        return Duration.ofSeconds(1);
    }

    @Override
    public void play(ScenarioRun run) throws Exception {
        super.play(run);
        workload.loop().finishScenario();
        workload.session().requireOnlyAllowedServers();
    }

    @Override
    public List<Check> checks() {
        return List.of(this::runReferences);
    }

    /** The checks themselves run at the end, however the run ends. Some of them need runs without faults. */
    private void runReferences() throws Exception {
        if (options.compare != Compare.IDS && verdict.scenarioFailure.isEmpty()) {
            // The reference runs may need the application's ports.
            workload.abort();
            new ReferenceRuns(workload, setup, folder, common, this::newReferenceCluster).run();
        }
    }

    /** The cluster has the same shape, because the application may create topics with several replicas. */
    private PrivateCluster newReferenceCluster() throws Exception {
        Path dataDir = cluster.dataDir().orElseThrow();
        Cli.Common silent = common.forStep("crash-test", ExperimentCluster.quiet(), event -> {});
        PrivateCluster reference = PrivateCluster.in(
                dataDir.resolveSibling(dataDir.getFileName() + "-reference"),
                nodeTimeouts,
                folder.absolute(),
                silent,
                words);
        reference.require(request);
        reference.brokerProperties = brokerProperties();
        return reference;
    }

    @Override
    protected void onEnd() {
        waitReports.cancel(true);

        // Ctrl-C interrupts this thread, and must not leave the history without its end.
        CompletableFuture.runAsync(this::judge, background).join();
    }

    private void judge() {
        Judgement judgement;
        try (HistoryFile file = history) {
            recordEnd();
            judgement = Families.judge(file.read());
        } catch (Exception e) {
            Entry end = new Entry.End(
                    Entry.Ending.ABORTED, 0, Optional.of(common.exit(e).getMessage()), List.of());
            judgement = Families.judge(new History(List.of(setup.run().header(), end)::forEach, List.of()));
        }
        var failureFiles = new FailureFiles(options, common, folder, setup.run().secrets(), judgement);
        verdict.failsFast = setup.run().limits().failsFast();
        verdict.set(judgement, failureFiles.save(scenario), folder.absolute().resolve("report.html"));
    }

    private void recordEnd() throws Exception {
        Optional<String> problem =
                verdict.scenarioFailure.map(ScenarioFailure::reason).or(() -> verdict.abortReason);
        Entry.Ending ending = problem.isPresent() ? Entry.Ending.ABORTED : Entry.Ending.COMPLETE;
        if (verdict.hasBrokenOff && verdict.abortReason.isEmpty()) {
            ending = Entry.Ending.INTERRUPTED;
        }

        List<String> log = List.of();
        if (workload != null) {
            log = ending == Entry.Ending.COMPLETE ? log : workload.session().describeLog();
            workload.loop().recordUnfinishedFailure();
            drill.ifPresent(each -> each.recordAdvice(folder.file("events.jsonl"), workload.session()));
            recordEvidence(workload.session());
            workload.abort();
            problem = problem.filter(reason -> !workload.loop().isEndExplained());
        }
        if (keepsCluster && cluster.isUp()) {
            history.accept(new Entry.Note("The cluster is still running at " + common.options.bootstrapServer
                    + ". To delete it, run " + cluster.endCommand()));
        }

        verdict.expectations.forEach(
                result -> history.accept(new Entry.Expectation(result.condition(), result.isMet())));
        int inputs = workload == null ? 0 : workload.loop().app.feeder().count();
        history.accept(new Entry.End(ending, inputs, problem, log));
    }

    /** The logs are quoted before they are masked, because that moves their lines. */
    private void recordEvidence(AppSession session) throws InterruptedException {
        history.accept(session.describeConnections());
        session.describeSymptoms().ifPresent(history);
        if (session.hasLateConsumerAtLatest()) {
            history.accept(new Entry.StartsAtLatest());
        }
        Families.judge(history.read()).explanations().stream()
                .flatMap(finding -> finding.story().stream())
                .forEach(story -> history.accept(session.quoteLog(story.input())));
    }

    @Override
    protected String describeInterruption() {
        return verdict.lastLine();
    }

    @Override
    protected String describeEarlyEnd(String reason) {
        return verdict.lastLine();
    }

    @Override
    protected RunReport newReport() {
        hasReported = true;
        return new CrashReport(common, journal, folder, verdict, Families.newPage());
    }

    @Override
    protected RunVerdict verdict() {
        return verdict;
    }

    @Override
    protected String scenarioName() {
        return scenario.parsed.name;
    }
}
