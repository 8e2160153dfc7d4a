///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 17+
//DEPS org.apache.kafka:kafka-clients:4.4.0
//DEPS info.picocli:picocli:4.7.7
//DEPS com.fasterxml.jackson.jr:jackson-jr-objects:2.21.7
//DEPS org.slf4j:slf4j-simple:1.7.36
//SOURCES sources/Lab.sources.java
//JAVAC_OPTIONS -J-XX:TieredStopAtLevel=1
//DESCRIPTION Runs the whole experiment on a real cluster and prints a verdict

package scripts;

import java.io.*;
import java.nio.file.Path;
import java.time.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.*;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import scripts.lib.checks.verdict.JUnitReport;
import scripts.lib.cluster.embedded.NodesFolder;
import scripts.lib.cluster.runtime.ClusterRoles;
import scripts.lib.cluster.runtime.ClusterWatch;
import scripts.lib.cluster.runtime.ContainerCluster;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.cluster.runtime.FoundCluster;
import scripts.lib.cluster.runtime.ProcessCluster;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.HelpLayout;
import scripts.lib.core.cli.Interrupts;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.cli.StandardStream;
import scripts.lib.core.cli.StatusArea;
import scripts.lib.core.os.RunLock;
import scripts.lib.experiments.explore.Exploration;
import scripts.lib.experiments.explore.ExploreOptions;
import scripts.lib.experiments.lab.CheckAdvice;
import scripts.lib.experiments.lab.DiskSpaceCheck;
import scripts.lib.experiments.lab.LabAlarm;
import scripts.lib.experiments.lab.LabChecks;
import scripts.lib.experiments.lab.LabConsumers;
import scripts.lib.experiments.lab.LabDashboard;
import scripts.lib.experiments.lab.LabFolder;
import scripts.lib.experiments.lab.LabIdentity;
import scripts.lib.experiments.lab.LabJournal;
import scripts.lib.experiments.lab.LabLoadTest;
import scripts.lib.experiments.lab.LabMystery;
import scripts.lib.experiments.lab.LabNotebook;
import scripts.lib.experiments.lab.LabOptions;
import scripts.lib.experiments.lab.LabProducer;
import scripts.lib.experiments.lab.LabReport;
import scripts.lib.experiments.lab.LabScreen;
import scripts.lib.experiments.lab.LabSurvivor;
import scripts.lib.experiments.lab.LabTransactions;
import scripts.lib.experiments.lab.LabVerdict;
import scripts.lib.experiments.lab.ReportedProcessedStep;
import scripts.lib.experiments.lab.ReportedStoredStep;
import scripts.lib.experiments.lab.ScenarioFailure;
import scripts.lib.experiments.lab.ScenarioRun;
import scripts.lib.experiments.lab.SetupReporter;
import scripts.lib.experiments.scenario.LabScenario;
import scripts.lib.experiments.workload.ProgramCommand;
import scripts.lib.experiments.workload.RunningProgram;
import scripts.lib.experiments.workload.TransactionalProducer;
import scripts.lib.faults.node.Faults;
import scripts.lib.teaching.mystery.MysteryFault;

/**
 * Runs the KRaft lab from beginning to end: three nodes, the topics, the load test; then, under a running producer, a
 * scenario; and it compares what was acknowledged with what is in the log. In the classic scenario the active
 * controller is killed, and the next one, so that the quorum is lost, and the nodes are started again until every
 * replica is in sync. Others, or one of your own: docs/guides/scenarios.md.
 *
 * <p>It runs the step scripts in one JVM, and awaits conditions, never a fixed time unless a scenario asks for one.
 */
@Command(
        name = "lab",
        header = {"./jbang lab --timeouts fast", "./jbang lab --scenario rolling-restart --dashboard"},
        description = {
            "Runs a complete failure experiment and prints a verdict. It starts a Kafka cluster, runs a load test,"
                    + " injects faults while clients are running, and checks that no acknowledged record was lost.",
            "",
            "The default scenario kills the active controller and then its successor, so that the quorum is lost. It"
                    + " then restarts both nodes."
        })
public class Lab implements Callable<Integer> {
    private static final String LOAD = "test_topic";
    private static final String CRITICAL = "critical_data";
    private static final String PROBED = "probe_topic";
    private static final List<String> TOPICS = List.of(LOAD, CRITICAL, PROBED, TransactionalProducer.TOPIC);
    private static final int INTERRUPTED = 130;

    @Mixin
    public LabOptions choice = new LabOptions();

    @Mixin
    ExploreOptions explore = new ExploreOptions();

    @HelpLayout.Group("Output options")
    @Option(
            names = "--out",
            paramLabel = "DIR",
            description = "Save the run's files in this directory (default: runs/<time>).")
    Path out;

    @Option(
            names = "--lang",
            paramLabel = "en|ru",
            defaultValue = "en",
            description = "Write the output and the generated lab notebook in English or Russian (default:"
                    + " ${DEFAULT-VALUE}).")
    String lang;

    @Option(
            names = "--dashboard",
            paramLabel = "PORT",
            arity = "0..1",
            fallbackValue = "8060",
            description = "Serve a live dashboard of the run on 127.0.0.1, and print its address. The port defaults to"
                    + " ${FALLBACK-VALUE}. Use 0 for any free port.")
    Integer dashboard;

    @HelpLayout.Group("Cluster options")
    @Option(names = "--keep", description = "Leave the cluster running after the experiment.")
    boolean keep;

    @Mixin
    JUnitReport junit = new JUnitReport();

    @Mixin
    NodesFolder home = new NodesFolder();

    @Mixin
    public Cli.Common common = new Cli.Common();

    /** Has the answers to a mystery. */
    InputStream answers = System.in;

    private final long began = System.nanoTime();
    private final LabAlarm alarm = new LabAlarm();
    private final LabVerdict verdict = new LabVerdict(CRITICAL, LOAD);
    private final ExecutorService background = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "lab");
        thread.setDaemon(true);
        return thread;
    });
    private LabScenario scenario;
    /** Takes the place of the scenario that was chosen; null: there is none. */
    private MysteryFault.Drawn riddle;

    private LabFolder folder;
    private LabJournal journal;
    private LabScreen screen;
    private ExperimentCluster cluster;
    private Faults faults;
    private ClusterWatch watch;
    private ProgramCommand ownProducer;
    private ProgramCommand ownGroup;
    private LabProducer producer;
    private LabConsumers consumers;
    private LabTransactions transactions;
    private LabDashboard live;
    private LabMystery mystery;
    private volatile LabReport report;
    private KillNode.RuntimeKind runtime;
    private RunLock clusterLock;
    private Interrupts interrupts;

    /** Is true for one run of an exploration, which handles Ctrl-C itself. */
    private boolean isTrial;

    /** The reason why a step of the scenario failed, or null. */
    private Exception stepFailure;

    public static void main(String... args) {
        System.exit(run(StatusArea.OUT, StatusArea.ERR, args));
    }

    /** Runs the script without a process. @return the exit code */
    public static int run(PrintWriter out, PrintWriter err, String... args) {
        Lab script = new Lab();
        return script.common.run(script, out, err, args);
    }

    @Override
    public Integer call() throws Exception {
        explore.validate(common.spec.commandLine().getParseResult());
        choice.validate(common.spec.commandLine().getParseResult());
        junit.requireUsable();
        if (explore.isRequested()) {
            Exploration.Setup setup = new Exploration.Setup(explore, choice, out, home.dataDir, lang);
            return new Exploration(setup, common, junit, Lab::runTrial).run();
        }

        try {
            prepare();
        } catch (Exception e) {
            verdict.hasBrokenOff = true;
            verdict.addTo(junit, Cli.reason(e));
            junit.write("lab");
            throw e;
        }
        try {
            experiment();
        } catch (Exception e) {
            return fail(e);
        }
        int code = verdict.exitCode();
        if (stepFailure != null && code != Cli.ANOMALY) {
            finish(verdict.sentence(journal.words, folder), common.exit(stepFailure).code);
            throw stepFailure;
        }

        boolean isWritten = finish(verdict.sentence(journal.words, folder), code);
        return isWritten || code != 0 ? code : 1;
    }

    private static int runTrial(List<String> args) throws Exception {
        Lab trial = new Lab();
        trial.isTrial = true;
        trial.verdict.checkAdvice = CheckAdvice.OMITTED;
        return trial.common
                .configure(trial, ExperimentCluster.quiet(), event -> {}, args)
                .call();
    }

    /** Ends an experiment that did not come to its end, and throws why, unless it was Ctrl-C. */
    private int fail(Exception e) throws Exception {
        verdict.hasBrokenOff = true;
        if (mystery != null) {
            mystery.keepAnswers(verdict);
        }
        Exception cause = alarm.reason().isPresent() ? alarm.reason().get() : e;
        Cli.Exit exit = common.exit(cause);
        boolean isInterrupted = Thread.interrupted() && cause == e || exit.code == INTERRUPTED;
        if (isInterrupted) {
            finish(
                    text(verdict.hasAnswer() ? "ended.interrupted-late" : "ended.interrupted", journal.steps.size()),
                    INTERRUPTED);
            return INTERRUPTED;
        }
        int step = journal.unfinishedStep();
        finish(text("ended.incomplete", step, journal.titleOf(step), describe(cause)), exit.code);
        throw cause;
    }

    private String describe(Exception failure) {
        Cli.Exit exit = common.exit(failure);
        return exit.code == Cli.FAILED ? Cli.reason(failure) : exit.getMessage();
    }

    /** Passes an exception on if Ctrl-C or an alarm caused it, because both must end the run at once. */
    private void rethrowIfCancelled(Exception e) throws Exception {
        if (alarm.reason().isPresent()
                || Thread.currentThread().isInterrupted()
                || common.exit(e).code == INTERRUPTED) {
            throw e;
        }
    }

    private void prepare() throws Exception {
        Messages words = LabJournal.messages(lang);
        runtime = choice.runtime == KillNode.RuntimeKind.AUTO ? ContainerCluster.orProcesses() : choice.runtime;
        riddle = choice.mystery.draw(runtime);
        scenario = scenario(words, ClusterRoles.CLASSIC);
        scenario.requireRuntime(runtime, words);
        choice.applyDefaults(scenario.settings, common.spec.commandLine().getParseResult());
        ownProducer = choice.userProducer();
        ownGroup = choice.userGroup();
        verdict.isGroupOwn = ownGroup != null;
        if (ownGroup != null) scenario.requireNoMembers(words);
        if (choice.isExternal()) {
            if (choice.killCommand == null || choice.startCommand == null)
                throw new Cli.Exit(2, words.text("external.commands"));
            FoundCluster.announce(common, words, StandardStream.isTerminal(common.err));
        }
        folder = out == null ? LabFolder.create(Clock.systemDefaultZone()) : new LabFolder(out);
        boolean ready = false;
        try {
            folder.requireUnused(words);
            if (dashboard != null) serve(words);
            cluster = cluster(words);
            requirePossible(words);
            clusterLock = cluster.reserve();
            journal = new LabJournal(common, words, folder.claim(words), e -> alarm.raise(folder.refusal(e)));
            journal.identity = LabIdentity.forNewRun(choice.mystery.student());
            common.listener = journal::record;
            ready = true;
        } finally {
            if (!ready) release();
        }
        screen = LabScreen.below(common, words, choice.records);
        journal.listen(screen::seen);
        journal.plan.expect(scenario, choice.storedOptions);
        if (riddle == null) {
            // In a mystery, the number of steps would be a hint about the fault.
            screen.showTotalSteps(journal.plan);
        }
        faults = new Faults(cluster, TOPICS);
        watch = new ClusterWatch(cluster, List.of(LOAD, CRITICAL), this::show);
        producer = new LabProducer(journal, CRITICAL, ownProducer, scenario.needsWitness());
        if (riddle != null && ownProducer == null) producer.acks = riddle.acks();
        if (choice.settings.acks != null) {
            producer.acks = choice.settings.acks;
        }
        consumers = new LabConsumers(journal, CRITICAL, ownGroup);
        consumers.usesProcesses = !isTrial;
        transactions = new LabTransactions(cluster, journal, folder);
        common.patience = KillNode.undoPatience(common.timeout);
        if (!isTrial) {
            interrupts = new Interrupts(() -> common.say("%s", text("ended.cleaning-up")), this::nameUndone);
        }
    }

    private void show(WatchIsr.Snapshot snapshot) {
        screen.seen(snapshot);
        if (live != null) live.show(snapshot);
    }

    private void serve(Messages words) throws IOException {
        live = folder.serve(dashboard);
        common.say("%s", words.text("dashboard.address", live.address()));
    }

    private LabScenario scenario(Messages words, ClusterRoles roles) {
        return riddle == null
                ? LabScenario.of(choice.scenarioName, words, roles)
                : LabMystery.scenario(riddle, words, roles);
    }

    /** Throws an Exit if the cluster will not have what the scenario needs. */
    private void requirePossible(Messages words) throws IOException {
        // Nodes with links would give it away if only some mysteries had them.
        boolean mayNeedLinks = riddle != null && runtime == KillNode.RuntimeKind.EMBEDDED;
        if (mayNeedLinks || scenario.needsLinks(runtime)) cluster.needLinks();
        if (cluster.dataDir().isPresent())
            DiskSpaceCheck.require(cluster.dataDir().get(), choice.records, words);
        Optional<ClusterRoles> expected = cluster.expectedRoles();
        if (expected.isEmpty()) return;
        scenario(words, expected.get()).requireNodes(expected.get());
    }

    private void experiment() throws Exception {
        background.submit(journal.machine::watch);
        bootCluster();
        journal.machine.stopEvaluating();
        createTopics();
        watch.pollRarely();
        new LabLoadTest(cluster, journal, folder).run(LOAD, choice.records);
        watch.pollClosely();
        consumers.leaveOutEarlierRecords(cluster);
        ReportedStoredStep word = new ReportedStoredStep(choice, journal);
        word.start(cluster);
        ReportedProcessedStep processed = new ReportedProcessedStep(choice, folder);
        processed.start();
        producer.begin(cluster, choice.rate, folder.file("ledger.jsonl"), background);
        consumers.begin(cluster, folder.file("consumers.jsonl"), background);
        ScenarioRun.Parts parts =
                new ScenarioRun.Parts(cluster, journal, watch, clients(), faults, choice.waitDuration());
        LabSurvivor survivor = new LabSurvivor(cluster, journal, faults);
        ScenarioRun run = new ScenarioRun(scenario, parts, PROBED);
        mystery = riddle == null ? null : new LabMystery(riddle.fault(), journal, common);
        LabChecks checks = new LabChecks(cluster, journal, folder, verdict, word, processed);

        runScenario(run);
        if (stepFailure == null) {
            check(checks, survivor);
        } else {
            recoverAndCheck(run, checks, survivor);
        }

        if (mystery != null) {
            mystery.gradeAnswers(verdict, run().command());
        }
    }

    private ScenarioRun.LabClients clients() {
        return new ScenarioRun.LabClients(producer, consumers, transactions);
    }

    /** Runs the scenario until it ends or a step fails. */
    private void runScenario(ScenarioRun run) throws Exception {
        journal.machine.restartEvaluating();
        try {
            if (mystery == null) {
                run.run();
            } else {
                play(run);
            }
        } catch (Exception e) {
            rethrowIfCancelled(e);

            stepFailure = e;
            int step = journal.unfinishedStep();
            verdict.scenarioFailure = Optional.of(new ScenarioFailure(step, journal.titleOf(step), describe(e)));
            journal.line(describe(e));
        } finally {
            verdict.expectations = run.expectations();
            journal.machine.stopEvaluating();
        }
    }

    /** A further failure is only noted, because the failed step remains the reason why the run is incomplete. */
    private void recoverAndCheck(ScenarioRun run, LabChecks checks, LabSurvivor survivor) throws Exception {
        try {
            if (run.recover()) {
                check(checks, survivor);
            }
        } catch (Exception e) {
            rethrowIfCancelled(e);
            common.say("%s", describe(e));
        }
    }

    private void check(LabChecks checks, LabSurvivor survivor) throws Exception {
        verdict.sent = producer.end();
        screen.writesEnd();
        watch.pollRarely();
        verdict.program = producer.report();

        checks.run(clients(), survivor, List.of(LOAD, CRITICAL));
        Stream.of(producer.failure(), consumers.failure())
                .flatMap(Optional::stream)
                .forEach(verdict.failures::add);
    }

    /** What is drawn below the lines would give the mystery away. */
    private void play(ScenarioRun run) throws Exception {
        screen.close();
        mystery.showBacklog(producer::backlog);
        mystery.play(run, cluster, answers);
    }

    // ---- The steps ----

    private void bootCluster() throws Exception {
        journal.begin(text("boot.title"), cluster.command());
        journal.ask("boot.question");
        cluster.up(journal::line);
        cluster.askRoles();
        if (live != null) live.watch(cluster, background);
        ClusterRoles roles = cluster.roles();
        scenario = scenario(journal.words, roles);
        scenario.requireNodes(roles);
        scenario.requireRacks(faults);
        journal.plan.expect(scenario, choice.storedOptions);
        if (live != null) {
            live.plan(scenario, choice.storedOptions);
        }
        SetupReporter.report(journal, scenario, cluster, choice.rate);
        watch.start(faults::broken, this::nodeEnded, background);
        WatchIsr.Snapshot s = watch.await("controller", x -> x.controller() >= 0);
        journal.say("boot.controller", s.controller(), s.quorum().epoch());
        int voters = roles.voters().size();
        String kind = roles.isDedicated() ? "boot.means-dedicated" : "boot.means";
        journal.end(text(kind, voters, roles.majority(), roles.brokers().size()));
    }

    private void nodeEnded(String why) {
        journal.line(why);
        alarm.raise(new Cli.Exit(1, why));
    }

    private ExperimentCluster cluster(Messages words) {
        return switch (runtime) {
            case DOCKER -> new ContainerCluster(settings(), common, words);
            case EXTERNAL -> new FoundCluster(settings(), common, words);
            default -> embeddedCluster(words);
        };
    }

    private ProcessCluster embeddedCluster(Messages words) {
        ProcessCluster embedded = new ProcessCluster(settings(), Set.copyOf(TOPICS), common, words)
                .require(scenario.settings.clusterRequest(choice.settings.kafka));

        if (choice.settings.batchReplication) {
            embedded.batchReplication();
        }
        return embedded;
    }

    private ExperimentCluster.Settings settings() {
        return new ExperimentCluster.Settings(
                runtime,
                Optional.ofNullable(choice.timeouts),
                home.dataDir,
                choice.killCommand,
                choice.startCommand,
                folder.absolute());
    }

    private void createTopics() throws Exception {
        int replicas = cluster.roles().replicas();
        List<String> topics = scenario.hasTransactions() ? TOPICS : List.of(LOAD, CRITICAL, PROBED);
        String options = String.join(" ", topics) + " --partitions 8 --replication-factor " + replicas
                + choice.settings.topicOptions() + " --if-not-exists";
        journal.begin(text("topics.title"), "create-topic " + options);
        journal.ask("topics.question");
        CreateTopic create = cluster.createTopic(topics, common.err, journal::record);
        create.replicationFactor = (short) replicas;
        create.configs = choice.settings.flush ? Map.of("flush.messages", "1") : Map.of();
        create.ifNotExists = true;
        try (Admin admin = common.admin()) {
            create.create(
                    admin,
                    led -> journal.say(
                            "topics.topic", led.topic(), led.partitions().size(), led.ms()));
            SetupReporter.reportTopics(journal, admin, topics);
        }
        var all = watch.awaitInSync().total();
        journal.say("topics.all", all.online(), all.partitions(), all.inSync(), all.replicas());
        String kind = replicas == 1 ? "topics.means-one" : "topics.means";
        journal.end(text(kind, PROBED, replicas, cluster.roles().minInSync()));
    }

    private String text(String key, Object... args) {
        return journal.text(key, args);
    }

    // ---- The end, whatever it was ----

    /**
     * Cleans up and writes the results, in a thread of its own: Ctrl-C interrupts this one, and would cut that off.
     * Returns whether the verdict was written.
     */
    private boolean finish(String ended, int code) {
        screen.close();
        journal.reveal();
        Duration took = Duration.ofNanos(System.nanoTime() - began);
        CompletableFuture<Boolean> end = new CompletableFuture<>();
        Runnable task = () -> {
            try {
                end.complete(finish(new LabVerdict.End(scenario.name, ended, took), code));
            } catch (Throwable e) { // nobody else hears of it in this thread
                end.completeExceptionally(e);
            }
        };
        new Thread(task, "lab-end").start();
        return end.join();
    }

    private boolean finish(LabVerdict.End end, int code) throws Exception {
        producer.abort();
        consumers.abort();
        transactions.stop();
        watch.stop();
        if (live != null) {
            live.stopWatching();
        }
        report = new LabReport(common, journal, folder, run(), screen.width());
        // What is last here comes first, and whatever goes wrong in one leaves out none of the others.
        try (AutoCloseable ctrlC = interrupts;
                AutoCloseable summary = report.delayTerminalSummary();
                AutoCloseable others = this::release;
                AutoCloseable page = report::writePage;
                AutoCloseable tasks = background::shutdownNow;
                AutoCloseable events = journal;
                AutoCloseable nodes = () -> leaveCluster(code)) {
            report.write(verdict, end);
            verdict.addTo(junit, end.text());
            junit.write("lab");
        }
        screen.discardFurtherErrors(common);
        return report.hasVerdict();
    }

    /** Gives back what others may want: the cluster, the folder, and the page's port. */
    private void release() throws IOException {
        if (live != null) live.close();
        if (clusterLock != null) clusterLock.close();
        folder.close();
    }

    private LabNotebook.Run run() {
        boolean ranBefore = cluster.isFound();
        int size = cluster.roles().nodes().size();
        String command = choice.command(
                common.spec.commandLine().getParseResult(),
                scenario,
                ranBefore ? "" : settings().timeoutsName(),
                lang);
        return new LabNotebook.Run(scenario.title, command, ranBefore, size);
    }

    private boolean isLeft() {
        return cluster.isLeft() || keep;
    }

    /** Leaves a cluster that was found, repaired; ends one that the lab started, and deletes the data it made. */
    private void leaveCluster(int code) throws Exception {
        if (!cluster.isUp()) {
            return; // what up() had started it has ended
        }
        if (isLeft()) {
            try {
                cluster.leave();
                ScenarioRun.startNodes(faults, journal, faults.broken());
            } catch (Exception e) {
                common.say("%s", Cli.reason(e));
                faults.nameBroken();
            }
        } else {
            cluster.end(code != 0 && code != INTERRUPTED && !verdict.isOnlyMisread());
        }
    }

    /** Says what a second Ctrl-C leaves undone. */
    private void nameUndone() {
        RunningProgram.killAll();
        if (report != null) {
            report.printDelayedSummary();
        }

        List<String> missing = folder.missing();
        if (!missing.isEmpty()) common.say("%s", text("ended.cut-off", folder, String.join(", ", missing)));
        if (cluster.isUp()) {
            if (isLeft()) {
                faults.nameBroken();
            } else {
                cluster.nameEnd();
            }
        }
    }
}
