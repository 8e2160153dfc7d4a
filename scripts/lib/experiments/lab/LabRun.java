//RESOURCES lab-messages*.properties

package scripts.lib.experiments.lab;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import scripts.lib.analysis.outage.OutageAnalysis;
import scripts.lib.analysis.outage.OutageFindings;
import scripts.lib.analysis.outage.OutageObjective;
import scripts.lib.checks.delivery.Diagnosis;
import scripts.lib.checks.transactions.TransactionVerdict;
import scripts.lib.cluster.logs.LogExplainer;
import scripts.lib.cluster.runtime.ClusterRoles;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.cluster.runtime.FoundCluster;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.cli.StandardStream;
import scripts.lib.core.cli.TerminalWidth;
import scripts.lib.core.events.EventFields;
import scripts.lib.core.parsed.RunEvent;
import scripts.lib.experiments.drill.ReplicaShortage;
import scripts.lib.experiments.drill.SettingsTrial;
import scripts.lib.experiments.drill.ShippedCluster;
import scripts.lib.experiments.drill.SloResult;
import scripts.lib.experiments.engine.ClientSettings;
import scripts.lib.experiments.engine.LabFolder;
import scripts.lib.experiments.engine.LabIdentity;
import scripts.lib.experiments.engine.LabJournal;
import scripts.lib.experiments.engine.RecordedRun;
import scripts.lib.experiments.engine.RunReport;
import scripts.lib.experiments.engine.RunVerdict;
import scripts.lib.experiments.engine.ScenarioRun;
import scripts.lib.experiments.engine.SetupReporter;
import scripts.lib.experiments.engine.StepCount;
import scripts.lib.experiments.engine.Workload;
import scripts.lib.experiments.scenario.LabScenario;
import scripts.lib.experiments.workload.ProducerFile;
import scripts.lib.experiments.workload.ProgramCommand;
import scripts.lib.options.checks.StoredOptions;
import scripts.lib.steps.killnode.RuntimeKind;
import scripts.lib.steps.watchisr.Snapshot;

/** One run of the classic lab: its topics, its load test, its producer and consumers, and its notebook. */
public final class LabRun extends RecordedRun {
    public static final LabFolder.Contents FILES = new LabFolder.Contents(
            List.of(
                    "ledger.jsonl",
                    "consumers.jsonl",
                    "load-ledger.jsonl",
                    LabTransactions.LEDGER,
                    "perf.hlog",
                    "producer.log",
                    "consumers.log",
                    LabFolder.NODE_LOGS),
            List.of("notebook.md", "notebook.ipynb"));

    private static final String LOAD = LabLoadTest.TOPIC;
    private static final String CRITICAL = LabProducer.TOPIC;
    private static final int MAX_LIGHT_RATE = 1_000;

    /** The lab boots the cluster, creates the topics, runs the load test, and starts the producer and the consumers. */
    private static final int SETUP_STEPS = 5;

    /** The lab stops the producer and the consumers, explains the log of a surviving node, and runs four checks. */
    private static final int FINAL_STEPS = 7;

    /**
     * @param directory null for a new directory under runs/
     * @param dashboardPort null for no dashboard
     */
    public record Output(Path directory, String language, Integer dashboardPort) {}

    private final LabOptions choice;
    private final Output output;
    private final Path dataDir;
    private final InputStream answers;
    private final boolean isTrial;
    private final LabVerdict verdict = new LabVerdict();

    private LabPlan plan;
    private ShippedCluster shippedCluster;
    private LabScenario scenario;
    private LabScreen screen;
    private LabProducer producer;
    private LabConsumers consumers;
    private LabTransactions transactions;
    private LabSurvivor survivor;
    private LabChecks checks;
    private ScenarioEvidence evidence;
    private Optional<LabTrial> trial = Optional.empty();

    // These are null unless the run has a dashboard or is a mystery.
    private LabDashboard dashboard;
    private LabMystery mystery;

    /** @param answers the source of the answers to a mystery */
    public LabRun(Options options, LabOptions choice, Output output, Path dataDir, InputStream answers) {
        super(options);
        this.choice = choice;
        this.output = output;
        this.dataDir = dataDir;
        this.answers = answers;
        isTrial = !options.handlesCtrlC();
    }

    /** Throws {@link Cli.Exit} if the language isn't supported. */
    public static Messages messages(String language) {
        return LabJournal.messages(
                language,
                "lab-messages",
                SettingsTrial.MESSAGES,
                "mystery-messages",
                LogExplainer.BUNDLE,
                Diagnosis.MESSAGES,
                TransactionVerdict.MESSAGES);
    }

    static void expectSteps(StepCount steps, LabScenario scenario, StoredOptions stored, boolean hasLoadTest) {
        int furtherChecks = (stored.stored == null ? 0 : 1) + (scenario.hasTransactions() ? 1 : 0);
        int skipped = hasLoadTest ? 0 : 1;
        steps.expect(SETUP_STEPS - skipped, scenario, FINAL_STEPS + furtherChecks - skipped);
    }

    @Override
    protected void prepare() throws Exception {
        Messages words = messages(output.language);
        plan = new LabPlan(choice, common, words);
        scenario = plan.readScenario(ClusterRoles.CLASSIC);
        verdict.skippedFaults = plan.skippedFaults;
        scenario.checkUnsupported(
                action -> action.affectsApp() || action.targetsWrittenLeader(),
                words.text("scenario.needs-crash-test"));
        try {
            reserveClusterAndDirectory(words);
        } catch (Cli.Exit e) {
            // Another refusal must not hide the errors in the file.
            scenario.requireValid(common);
            throw e;
        }
    }

    private void reserveClusterAndDirectory(Messages words) throws Exception {
        scenario.requireRuntime(plan.runtime, words);
        choice.applyDefaults(scenario.settings, common.spec.commandLine().getParseResult());
        UnusedSettings.report(choice, scenario, common);
        choice.shipped.readFiles();
        shippedCluster = new ShippedCluster(
                choice.shipped.broker, choice.shipped.controller, choice.settings.brokerProperties.values);
        if (choice.isDrill()) {
            shippedCluster.requireSpareVoter();
        }
        verdict.hasLoadTest = choice.records > 0;
        verdict.objectives = choice.objectives;

        ProgramCommand userProducer = choice.userProducer();
        ProgramCommand userGroup = choice.userGroup();
        verdict.scenarioName = scenario.name;
        verdict.isGroupOwn = userGroup != null;
        if (userGroup != null) {
            scenario.requireNoMembers(words);
        }
        if (choice.isExternal()) {
            scenario.requireValid(common);
            if (choice.killCommand == null || choice.startCommand == null) {
                throw new Cli.Exit(Cli.USAGE, words.text("external.commands"));
            }
            FoundCluster.announce(common, words, StandardStream.isTerminal(common.err));
        }

        // An embedded cluster replaces the user's file with its own.
        Properties connection = plan.runtime == RuntimeKind.EMBEDDED ? new Properties() : common.fileProperties();
        Properties file = choice.shipped.producer.over(connection);
        LabClients.checkProducers(file);
        if (userGroup == null) {
            LabClients.checkGroup(choice.shipped.consumer.over(connection));
        }
        verdict.loadAcks = ProducerFile.acksIn(file).orElse(LabLoadTest.DEFAULT_ACKS);

        LabFolder directory = output.directory == null
                ? LabFolder.create(Clock.systemDefaultZone(), FILES)
                : new LabFolder(output.directory, FILES);
        open(directory, words, () -> prepareCluster(words), LabTopics.ALL, List.of(LOAD, CRITICAL));
        journal.identity = LabIdentity.forNewRun(choice.mystery.student());
        prepareScreen();
        prepareWorkloads(userProducer, userGroup, file);
        if (choice.testsSettings()) {
            trial = Optional.of(new LabTrial(rig, verdict));
        }
        if (choice.isDrill() && !common.verbose) {
            trial.orElseThrow().printOnlyFaults(scenario);
        }
        if (!verdict.hasLoadTest && choice.rate <= MAX_LIGHT_RATE && !isTrial) {
            OptimizingCompiler.turnOff();
        }
    }

    /** Throws {@link Cli.Exit} if the cluster won't have what the scenario needs. */
    private ExperimentCluster prepareCluster(Messages words) throws Exception {
        if (output.dashboardPort != null) {
            dashboard = new LabDashboard(folder.file(""), output.dashboardPort);
            common.say("%s", words.text("dashboard.address", dashboard.address()));
        }

        return plan.cluster(scenario, shippedCluster, dataDir, folder.absolute());
    }

    private void prepareScreen() {
        screen = LabScreen.below(common, journal.words, choice.records);
        journal.follow(screen::seen);
        if (screen.width() != TerminalWidth.NO_LIMIT) {
            journal.useTerminal();
        }
        expectSteps(journal.plan, scenario, choice.storedOptions, verdict.hasLoadTest);

        // In a mystery, the number of steps would be a hint about the fault.
        if (plan.riddle == null) {
            screen.showTotalSteps(journal.plan);
        }
    }

    private void prepareWorkloads(ProgramCommand userProducer, ProgramCommand userGroup, Properties file) {
        String usualAcks = "all";
        if (userProducer == null) {
            usualAcks = plan.riddle == null ? ProducerFile.acksIn(file).orElse(usualAcks) : plan.riddle.acks();
        }

        verdict.acks = Objects.requireNonNullElse(choice.settings.acks, usualAcks);
        var config = new LabProducer.Config(userProducer, choice.rate, verdict.acks, scenario.needsWitness());
        producer = new LabProducer(rig, config, folder.file("ledger.jsonl"), background);
        producer.shipped = choice.shipped.producer;
        producer.onStop = sent -> {
            verdict.sent = sent;
            verdict.program = producer.report();
            screen.writesEnd();
        };

        consumers = new LabConsumers(rig, CRITICAL, userGroup, folder.file("consumers.jsonl"), background);
        consumers.usesProcesses = !isTrial && !choice.isDrill();
        consumers.shipped = choice.shipped.consumer;
        // The pause in the scenario zombie has to outlast the session.
        consumers.mayShortenSession =
                consumers.shipped.path().isEmpty() ? !choice.isDrill() : scenario.name.equals("zombie");
        consumers.hasKafkasCommits =
                choice.isDrill() || consumers.shipped.path().isPresent();
        consumers.settlesFirst = choice.testsSettings();
        transactions = new LabTransactions(cluster, journal, folder);
    }

    @Override
    protected void onClusterUp() throws Exception {
        scenario = plan.readScenario(cluster.roles());
        scenario.checkNodes(cluster.roles());
        scenario.requireValid(common);
        expectSteps(journal.plan, scenario, choice.storedOptions, verdict.hasLoadTest);
        if (dashboard != null) {
            dashboard.watch(cluster, background);
            rig.watch().quorumListener = dashboard::showVoters;
            dashboard.plan(journal.plan.total());
        }
        journal.clientSettings = new ClientSettings(producer.tuning(), consumers.tuning());
        journal.controllerSettings = SettingsTrial.controllerSettings(cluster);
        journal.chosenNodeSettings = shippedCluster.chosen();
        journal.objectives =
                choice.objectives.stream().map(OutageObjective::text).toList();
        journal.clients = List.of(RunEvent.Experiment.PRODUCER, RunEvent.Experiment.CONSUMERS);
        SetupReporter.report(journal, scenario, cluster, choice.rate);
        trial.ifPresent(each -> each.reportSetup(choice.shipped, shippedCluster));
    }

    @Override
    protected void onSnapshot(Snapshot snapshot) {
        screen.seen(snapshot);
        if (dashboard != null) {
            dashboard.show(snapshot);
        }
    }

    @Override
    protected void setUp() throws Exception {
        verdict.checkAdvice = isClusterLeft() && !isTrial ? CheckAdvice.SHOWN : CheckAdvice.OMITTED;
        ClusterRoles roles = cluster.roles();
        int replicas = shippedCluster.topicReplicas(roles.brokers().size()).orElse(roles.replicas());
        LabTopics.create(LabTopics.of(scenario), replicas, choice.settings, rig, common);
        if (verdict.hasLoadTest) {
            rig.watch().pollRarely();
            new LabLoadTest(cluster, journal, folder).run(choice.records, choice.shipped.producer);
        }
        rig.watch().pollClosely();

        consumers.leaveOutEarlierRecords();
        ReportedStoredStep stored = new ReportedStoredStep(choice, journal, cluster.session);
        ReportedProcessedStep processed = new ReportedProcessedStep(choice, folder, cluster.session.logs());
        checks = new LabChecks(rig, folder, verdict, stored, processed);
    }

    @Override
    public List<Workload> workloads() {
        return scenario.hasTransactions() ? List.of(producer, consumers, transactions) : List.of(producer, consumers);
    }

    @Override
    public LabScenario scenario() {
        return scenario;
    }

    @Override
    public Duration defaultWait() {
        return choice.waitDuration();
    }

    @Override
    public Optional<Duration> limitOfClientWaits() {
        return choice.objectives.stream()
                .filter(objective -> objective.figure() == OutageObjective.Figure.STALL)
                .map(OutageObjective::limit)
                .max(Comparator.naturalOrder())
                .flatMap(limit -> trial.flatMap(each -> each.settings.limitOfClientWaits(limit)));
    }

    @Override
    public String probedTopic() {
        return LabTopics.PROBED;
    }

    @Override
    public void beforeScenario() throws Exception {
        survivor = new LabSurvivor(cluster, journal, rig.faults());
    }

    @Override
    public void play(ScenarioRun run) throws Exception {
        if (plan.riddle == null) {
            playWithEvidence(run);
            return;
        }

        // The status lines would reveal the fault.
        screen.close();
        mystery = new LabMystery(plan.riddle.fault(), journal, common);
        mystery.play(run, cluster, producer.client::backlog, answers);
    }

    private void playWithEvidence(ScenarioRun run) throws Exception {
        evidence = new ScenarioEvidence(rig, scenario);
        evidence.start();
        try {
            super.play(run);
        } finally {
            evidence.stop();
        }
    }

    @Override
    public List<Check> checks() {
        return checks.all(producer, consumers, transactions, survivor);
    }

    @Override
    protected void afterChecks() throws InterruptedException {
        if (evidence != null && verdict.hasAnswer()) {
            evidence.emit(transactions.history, verdict, List.of(producer.wireFaults, transactions.wireFaults));
        }
        if (!choice.objectives.isEmpty()) {
            OutageFindings outages =
                    OutageAnalysis.of(folder.file("events.jsonl").toFile());
            verdict.slo = Optional.of(new SloResult(outages, choice.objectives, journal));
            Evidence.emit(verdict.slo.get().table, journal);
            if (verdict.isDecidedBySlo()) {
                verdict.slo.get().emitObjectives();
            }
        }
        if (mystery != null) {
            mystery.gradeAnswers(verdict, notebookRun().command());
        }
    }

    @Override
    protected void onEnd() {
        verdict.shortages = ReplicaShortage.of(journal).sentences();
        verdict.unaffectedNodes = rig.faults().evidence.unaffectedNodes();
        if (producer.wireFaults.hasMissed() || transactions.wireFaults.hasMissed()) {
            journal.withdrawDeclaredMeanings();
        }
        if (checks != null) {
            checks.close();
        }
        if (mystery != null) {
            mystery.keepAnswers(verdict);

            // The seed would reveal the fault, so it is recorded only now.
            EventFields drawn =
                    new EventFields().with("seed", choice.mystery.seed().orElseThrow());
            choice.mystery.level().ifPresent(level -> drawn.with("level", level));
            journal.emit("mystery", drawn.toArray());
        }
        screen.close();
    }

    @Override
    protected RunReport newReport() {
        if (dashboard != null) {
            dashboard.stopWatching();
        }
        return new LabReport(common, journal, folder, verdict, notebookRun(), screen.width());
    }

    private LabNotebook.Run notebookRun() {
        String timeouts = cluster.isFound() ? "" : cluster.startTimeouts().toString();
        String command =
                choice.command(common.spec.commandLine().getParseResult(), scenario, timeouts, output.language);
        return new LabNotebook.Run(
                scenario.title,
                command,
                cluster.isFound(),
                cluster.roles().nodes().size());
    }

    @Override
    protected void release() throws IOException {
        if (dashboard != null) {
            dashboard.close();
        }
        super.release();
    }

    @Override
    protected void afterCleanup() {
        screen.discardFurtherErrors(common);
    }

    @Override
    protected RunVerdict verdict() {
        return verdict;
    }

    @Override
    protected String scenarioName() {
        return scenario.name;
    }
}
