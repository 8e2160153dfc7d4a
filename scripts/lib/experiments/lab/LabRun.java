//RESOURCES lab-messages*.properties

package scripts.lib.experiments.lab;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import scripts.lib.analysis.outage.OutageAnalysis;
import scripts.lib.analysis.outage.OutageFindings;
import scripts.lib.checks.delivery.Diagnosis;
import scripts.lib.checks.transactions.TransactionVerdict;
import scripts.lib.cluster.embedded.ClusterShape;
import scripts.lib.cluster.logs.LogExplainer;
import scripts.lib.cluster.runtime.ClusterRoles;
import scripts.lib.cluster.runtime.ContainerCluster;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.cluster.runtime.FoundCluster;
import scripts.lib.cluster.runtime.ProcessCluster;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.cli.StandardStream;
import scripts.lib.core.cli.TerminalWidth;
import scripts.lib.core.events.EventFields;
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
import scripts.lib.experiments.scenario.ScenarioTargets;
import scripts.lib.experiments.workload.ProducerFile;
import scripts.lib.experiments.workload.ProgramCommand;
import scripts.lib.faults.model.Fault;
import scripts.lib.options.checks.StoredOptions;
import scripts.lib.steps.killnode.RuntimeKind;
import scripts.lib.steps.watchisr.Snapshot;
import scripts.lib.teaching.mystery.MysteryFault;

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

    private RuntimeKind runtime;
    private LabScenario scenario;
    private LabScreen screen;
    private LabProducer producer;
    private LabConsumers consumers;
    private LabTransactions transactions;
    private LabSurvivor survivor;
    private LabChecks checks;
    private ScenarioEvidence evidence;

    // These are null unless the run has a dashboard or is a mystery.
    private LabDashboard dashboard;
    private MysteryFault.Drawn riddle;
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
        runtime = chooseRuntime();
        riddle = choice.mystery.draw(runtime);
        scenario = readScenario(words, ClusterRoles.CLASSIC);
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

    /** A data directory names a cluster, so the containers must not be used in its place. */
    private RuntimeKind chooseRuntime() throws Exception {
        if (choice.runtime != RuntimeKind.AUTO) {
            return choice.runtime;
        }
        return common.isTyped("--data-dir") ? RuntimeKind.EMBEDDED : ContainerCluster.orProcesses();
    }

    private void reserveClusterAndDirectory(Messages words) throws Exception {
        scenario.requireRuntime(runtime, words);
        choice.applyDefaults(scenario.settings, common.spec.commandLine().getParseResult());
        UnusedSettings.report(choice, scenario, common);
        choice.shipped.readFiles();
        if (isDrill()) {
            LabClients.checkDrillBrokers(choice.brokerProperties().values);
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
        Properties connection = runtime == RuntimeKind.EMBEDDED ? new Properties() : common.fileProperties();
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
        if (!verdict.hasLoadTest && choice.rate <= MAX_LIGHT_RATE && !isTrial) {
            OptimizingCompiler.turnOff();
        }
    }

    private LabScenario readScenario(Messages words, ClusterRoles roles) {
        if (riddle != null) {
            return LabMystery.scenario(riddle, words, roles);
        }

        // A kill command without {mode} can't tell one fault from another.
        LabScenario read = LabScenario.draft(choice.scenarioName, words, roles);
        if (isDrill()
                && choice.isExternal()
                && !String.valueOf(choice.killCommand).contains("{mode}")) {
            verdict.skippedFaults = read.leaveOut(fault -> fault.effect != Fault.Effect.CRASH);
        }
        return read;
    }

    private boolean isDrill() {
        return choice.scenarioName.equals(LabScenario.FAILOVER);
    }

    /** Throws {@link Cli.Exit} if the cluster won't have what the scenario needs. */
    private ExperimentCluster prepareCluster(Messages words) throws Exception {
        if (output.dashboardPort != null) {
            dashboard = new LabDashboard(folder.file(""), output.dashboardPort);
            common.say("%s", words.text("dashboard.address", dashboard.address()));
        }

        ExperimentCluster planned = switch (runtime) {
            case DOCKER -> new ContainerCluster(settings(), common, words);
            case EXTERNAL -> new FoundCluster(settings(), common, words);
            case AUTO, EMBEDDED -> embeddedCluster(words);
        };

        // If only some mysteries had links, the links would reveal the fault.
        if ((riddle != null && runtime == RuntimeKind.EMBEDDED) || scenario.needsLinks(runtime)) {
            planned.needLinks();
        }
        if (planned.dataDir().isPresent()) {
            DiskSpaceCheck.require(planned.dataDir().get(), choice.records, words);
        }
        ScenarioTargets.checkMembers(scenario, LabConsumers.MEMBERS);
        if (planned instanceof ProcessCluster embedded) {
            checkTargets(embedded, words);
        } else if (planned instanceof FoundCluster) {
            planned.askRoles();
            checkNodes(planned.roles(), words);
        } else {
            checkNodes(ClusterRoles.CLASSIC, words);
        }
        scenario.requireValid(common);
        return planned;
    }

    private void checkNodes(ClusterRoles roles, Messages words) {
        LabScenario expanded = readScenario(words, roles);
        expanded.checkNodes(roles);
        scenario.errors.addAll(expanded.errors);
    }

    private void checkTargets(ProcessCluster planned, Messages words) throws Exception {
        ClusterShape shape = planned.expectedShape();
        checkNodes(ProcessCluster.rolesOf(shape), words);
        ScenarioTargets.checkRacks(scenario, shape);

        // An existing cluster or the user's programs can have further topics and groups.
        if (planned.willBeNew() && choice.userProducer() == null && choice.userGroup() == null) {
            ScenarioTargets.checkTopics(scenario, LabTopics.of(scenario), LabTopics.PARTITIONS);

            // Kafka 3 names a coordinator even for a group that doesn't exist.
            if (choice.settings.kafka == null) {
                ScenarioTargets.checkGroup(scenario, LabConsumers.GROUP);
            }
        }
    }

    private ProcessCluster embeddedCluster(Messages words) {
        ProcessCluster embedded = new ProcessCluster(settings(), Set.copyOf(LabTopics.ALL), common, words)
                .require(scenario.settings.clusterRequest(choice.settings.kafka));
        embedded.brokerProperties = choice.brokerProperties();
        if (choice.settings.batchReplication) {
            embedded.batchReplication();
        }
        return embedded;
    }

    private ExperimentCluster.Settings settings() {
        return new ExperimentCluster.Settings(
                runtime,
                Optional.ofNullable(choice.timeouts),
                dataDir,
                choice.killCommand,
                choice.startCommand,
                folder.absolute());
    }

    private void prepareScreen() {
        screen = LabScreen.below(common, journal.words, choice.records);
        journal.listen(screen::seen);
        if (screen.width() != TerminalWidth.NO_LIMIT) {
            journal.useTerminal();
        }
        expectSteps(journal.plan, scenario, choice.storedOptions, verdict.hasLoadTest);

        // In a mystery, the number of steps would be a hint about the fault.
        if (riddle == null) {
            screen.showTotalSteps(journal.plan);
        }
    }

    private void prepareWorkloads(ProgramCommand userProducer, ProgramCommand userGroup, Properties file) {
        String usualAcks = "all";
        if (userProducer == null) {
            usualAcks = riddle == null ? ProducerFile.acksIn(file).orElse(usualAcks) : riddle.acks();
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
        consumers.usesProcesses = !isTrial && !isDrill();
        consumers.shipped = choice.shipped.consumer;
        // The pause in the scenario zombie has to outlast the session.
        consumers.mayShortenSession = consumers.shipped.path().isEmpty() ? !isDrill() : scenario.name.equals("zombie");
        transactions = new LabTransactions(cluster, journal, folder);
    }

    @Override
    protected void onClusterUp() throws Exception {
        scenario = readScenario(journal.words, cluster.roles());
        scenario.checkNodes(cluster.roles());
        scenario.requireValid(common);
        expectSteps(journal.plan, scenario, choice.storedOptions, verdict.hasLoadTest);
        if (dashboard != null) {
            dashboard.watch(cluster, background);
            rig.watch().quorumListener = dashboard::showVoters;
            dashboard.plan(journal.plan.total());
        }
        journal.clientSettings = new ClientSettings(producer.tuning(), consumers.tuning());
        SetupReporter.report(journal, scenario, cluster, choice.rate);
        choice.shipped.files().forEach(file -> file.describe(journal.words).forEach(journal::line));
        reportUntested();
    }

    private void reportUntested() {
        if (!verdict.skippedFaults.isEmpty()) {
            String faults = String.join(", ", verdict.skippedFaults);
            reportUnchecked("fault", faults, journal.text("failover.skipped", faults, "{mode}"));
        }
        if (verdict.isGroupOwn && !choice.objectives.isEmpty()) {
            reportUnchecked("stall", "consumers", journal.text("slo.own-consumers"));
        }
    }

    private void reportUnchecked(String kind, String subject, String sentence) {
        journal.line(sentence);
        journal.emit("unchecked", "kind", kind, "subject", subject, "text", sentence);
        verdict.unchecked.add(sentence);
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
        LabTopics.create(LabTopics.of(scenario), choice.settings, rig, common);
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
    public String probedTopic() {
        return LabTopics.PROBED;
    }

    @Override
    public void beforeScenario() throws Exception {
        survivor = new LabSurvivor(cluster, journal, rig.faults());
    }

    @Override
    public void play(ScenarioRun run) throws Exception {
        if (riddle == null) {
            playWithEvidence(run);
            return;
        }

        // The status lines would reveal the fault.
        screen.close();
        mystery = new LabMystery(riddle.fault(), journal, common);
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
            verdict.slo.get().table.emit();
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
