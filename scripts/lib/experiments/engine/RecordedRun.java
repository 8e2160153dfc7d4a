package scripts.lib.experiments.engine;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import scripts.lib.checks.verdict.JUnitReport;
import scripts.lib.cluster.runtime.ClusterRoles;
import scripts.lib.cluster.runtime.ClusterWatch;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.core.cli.CapturedLogs;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Interrupts;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.os.LivePrograms;
import scripts.lib.core.os.RunLock;
import scripts.lib.core.util.Daemons;
import scripts.lib.faults.node.CommandEvidence;
import scripts.lib.faults.node.Faults;
import scripts.lib.steps.killnode.Injector;
import scripts.lib.steps.watchisr.Snapshot;

/**
 * An experiment that has a cluster and a run directory to itself. It starts the cluster and runs the {@link Engine}.
 * However the run ends, it then writes a verdict, and stops or repairs the cluster.
 */
public abstract class RecordedRun implements Experiment {
    /**
     * The options that every recorded run has.
     *
     * @param keepsCluster true to leave a cluster running that the run has started
     * @param handlesCtrlC false if the run is a part of a larger command, which handles Ctrl-C itself
     */
    public record Options(Cli.Common common, JUnitReport junit, boolean keepsCluster, boolean handlesCtrlC) {}

    protected final Cli.Common common;
    protected final ExecutorService background = Executors.newCachedThreadPool(Daemons.named("experiment"));

    // These fields are set by open().
    protected LabFolder folder;
    protected ExperimentCluster cluster;
    protected LabJournal journal;
    protected Rig rig;

    private final Options options;
    private final long startNanos = System.nanoTime();
    private final LabAlarm alarm = new LabAlarm();
    private RunLock clusterLock;
    private Interrupts interrupts;
    private volatile RunReport report;

    protected RecordedRun(Options options) {
        this.options = options;
        common = options.common;
    }

    protected abstract RunVerdict verdict();

    protected abstract String scenarioName();

    /** Validates the options, and calls {@link #open}. It must not start anything. */
    protected abstract void prepare() throws Exception;

    /** Is called when the cluster is up and its roles are known. */
    protected abstract void onClusterUp() throws Exception;

    /** Creates the topics and whatever else the workloads need. */
    protected abstract void setUp() throws Exception;

    /** Is called once the workloads have been aborted. */
    protected abstract RunReport newReport();

    protected void onSnapshot(Snapshot snapshot) {}

    protected void afterChecks() throws InterruptedException {}

    /** Is called as soon as the run is over, even if it ended early. */
    protected void onEnd() {}

    protected void afterCleanup() {}

    /** Lets other runs use the cluster and the directory. */
    protected void release() throws IOException {
        if (clusterLock != null) {
            clusterLock.close();
        }
        folder.close();
    }

    @Override
    public final boolean hasFailed() {
        return verdict().hasFailed();
    }

    @Override
    public final void onScenarioEnd(List<ScenarioExpectations.Result> expectations, Optional<ScenarioFailure> failure) {
        verdict().expectations = expectations;
        verdict().scenarioFailure = failure;
    }

    /**
     * Reserves the directory and the cluster.
     *
     * @param newCluster is called once the directory is known to be free
     * @param ownTopics the topics that a power cut may damage
     */
    protected final void open(
            LabFolder directory,
            Messages words,
            Callable<ExperimentCluster> newCluster,
            List<String> ownTopics,
            List<String> watchedTopics)
            throws Exception {
        folder = directory;
        try {
            folder.requireUnused(words);
            cluster = newCluster.call();
            clusterLock = cluster.reserve();
            journal = new LabJournal(common, words, folder.claim(words), e -> alarm.raise(folder.refusal(e)));
        } finally {
            if (journal == null) {
                release();
            }
        }

        common.listener = journal::record;
        common.patience = Injector.undoPatience(common.options.timeout);
        ClusterWatch watch = new ClusterWatch(cluster, watchedTopics, this::onSnapshot);
        rig = new Rig(cluster, new Faults(cluster, ownTopics), watch, journal, alarm);
    }

    /** Returns the exit code. If a step threw an exception, it is rethrown after the results have been written. */
    public final int run() throws Exception {
        try {
            prepare();
        } catch (Exception e) {
            verdict().hasBrokenOff = true;
            writeJUnit(Cli.reason(e));
            throw e;
        }
        if (options.handlesCtrlC) {
            interrupts = new Interrupts(this::onCtrlC, this::nameUndone);
        }

        Optional<Exception> stepFailure;
        try {
            bootCluster();
            setUp();
            stepFailure = new Engine(rig, this).run();
            afterChecks();
        } catch (Exception e) {
            return endEarly(e);
        }

        onEnd();
        int code = verdict().exitCode();
        String lastLine = verdict().sentence(journal.words, folder);
        if (stepFailure.isPresent() && code != Cli.ANOMALY) {
            finish(lastLine, common.exit(stepFailure.get()).code);
            if (stepFailure.get() instanceof CommandEvidence.Missing) {
                // The verdict has explained this, and must remain the last line.
                return Cli.INCOMPLETE;
            }
            throw stepFailure.get();
        }
        return finish(lastLine, code) || code != Cli.OK ? code : Cli.FAILED;
    }

    private void bootCluster() throws Exception {
        background.execute(new FutureTask<>(journal.machine::watch));
        journal.begin(journal.text("boot.title"), cluster.command());
        journal.ask("boot.question");
        cluster.up(journal::line);
        cluster.askRoles();
        String runtime = cluster.access().kind().name().toLowerCase(Locale.ROOT);
        journal.cluster = Optional.of(new LabJournal.TestedCluster(runtime, cluster.session.addresses()));
        onClusterUp();

        rig.watch().start(rig.faults()::broken, this::onNodeEnded, background);
        Snapshot elected = rig.watch().await("controller", snapshot -> snapshot.controller() >= 0);
        journal.say("boot.controller", elected.controller(), elected.quorum().epoch());

        ClusterRoles roles = cluster.roles();
        String meaning = roles.isDedicated() ? "boot.means-dedicated" : "boot.means";
        journal.end(journal.text(
                meaning,
                roles.voters().size(),
                roles.majority(),
                roles.brokers().size()));
        journal.machine.stopEvaluating();
    }

    private void onNodeEnded(String reason) {
        journal.line(reason);
        alarm.raise(new Cli.Exit(Cli.FAILED, reason));
    }

    /** Writes the results of a run that ended early, and throws the cause unless it was Ctrl-C. */
    private int endEarly(Exception e) throws Exception {
        verdict().hasBrokenOff = true;
        boolean wasInterrupted = Thread.interrupted();
        Exception cause = alarm.reason().<Exception>map(reason -> reason).orElse(e);
        Cli.Exit exit = common.exit(cause);
        boolean isCtrlC = (wasInterrupted && alarm.reason().isEmpty()) || exit.code == Cli.INTERRUPTED;
        verdict().abortReason = isCtrlC ? Optional.empty() : Optional.of(rig.describe(cause));
        onEnd();

        if (isCtrlC) {
            finish(describeInterruption(), Cli.INTERRUPTED);
            return Cli.INTERRUPTED;
        }

        finish(describeEarlyEnd(rig.describe(cause)), exit.code);
        throw cause;
    }

    /** Returns the last line of a run that Ctrl-C has ended. */
    protected String describeInterruption() {
        String key = verdict().hasAnswer() ? "ended.interrupted-late" : "ended.interrupted";
        return journal.text(key, journal.steps.size());
    }

    /** Returns the last line of a run that an error has ended. */
    protected String describeEarlyEnd(String reason) {
        int step = journal.unfinishedStep();
        return journal.text("ended.incomplete", step, journal.titleOf(step)) + "\n" + reason;
    }

    /** Cleans up in another thread, because Ctrl-C interrupts this one. Returns true if the verdict was written. */
    private boolean finish(String lastLine, int code) {
        journal.reveal();
        RunVerdict.End end = new RunVerdict.End(
                scenarioName(),
                common.secrets.hideInOwnText(lastLine),
                Duration.ofNanos(System.nanoTime() - startNanos));
        CompletableFuture<Boolean> isWritten = new CompletableFuture<>();
        Runnable task = () -> {
            try {
                cleanUpAndWrite(end, code);
                isWritten.complete(report.hasVerdict());
            } catch (Throwable e) {
                isWritten.completeExceptionally(e);
            }
        };

        new Thread(task, "experiment-end").start();
        try {
            return isWritten.join();
        } finally {
            // A failed cleanup may not have reached the logs.
            common.logs.close();
        }
    }

    private void cleanUpAndWrite(RunVerdict.End end, int code) throws Exception {
        for (Workload workload : workloads()) {
            workload.abort();
        }
        rig.watch().stop();
        report = newReport();

        // The resources are closed from the last to the first, and a failure in one doesn't prevent the others.
        try (AutoCloseable ctrlC = interrupts;
                AutoCloseable summary = report.delayTerminalSummary();
                AutoCloseable locks = this::release;
                AutoCloseable page = report::writePage;
                AutoCloseable logs = common.logs::close;
                AutoCloseable tasks = background::shutdownNow;
                AutoCloseable events = journal;
                AutoCloseable nodes = () -> leaveCluster(code)) {
            report.write(end);
            writeJUnit(end.text());
        }
        afterCleanup();
    }

    private void writeJUnit(String lastLine) throws IOException {
        verdict().addTo(options.junit, lastLine);
        options.junit.write(common.spec.name());
    }

    protected final boolean isClusterLeft() {
        return cluster.isLeft() || options.keepsCluster;
    }

    /** Repairs a cluster that stays up. Otherwise, stops the cluster, and deletes its data unless that is evidence. */
    private void leaveCluster(int code) throws Exception {
        if (!cluster.isUp()) {
            return;
        }
        if (!isClusterLeft()) {
            boolean isEvidence = verdict().needsClusterData(code);
            if (isEvidence) {
                copyNodeLogs();
            }
            cluster.end(isEvidence);
            return;
        }

        try {
            cluster.leave();
            ExperimentSite.startNodes(rig, rig.faults().broken());
        } catch (Exception e) {
            common.say("%s", Cli.reason(e));
            rig.faults().nameBroken();
        }
    }

    /** The next run deletes the nodes' own logs. The cluster must stop even if the copy fails. */
    private void copyNodeLogs() {
        try {
            folder.writeNodeLogs(cluster, common.secrets);
            common.say("%s", journal.text("ended.node-logs", folder.file(LabFolder.NODE_LOGS)));
        } catch (Exception e) {
            common.say("%s", journal.text("ended.not-written", LabFolder.NODE_LOGS, folder, Cli.reason(e)));
        }
    }

    private void onCtrlC() {
        common.logs.giveUpAfter(CapturedLogs.TIME_AFTER_CTRL_C);
        common.say("%s", journal.text("ended.cleaning-up"));
    }

    /** Says what a second Ctrl-C leaves undone. */
    private void nameUndone() {
        LivePrograms.killAll();
        common.logs.giveUpAfter(CapturedLogs.TIME_AFTER_SECOND_CTRL_C);
        common.logs.close();
        if (report != null) {
            report.printDelayedSummary();
        }

        List<String> missing = folder.missing();
        if (!missing.isEmpty()) {
            common.say("%s", journal.text("ended.cut-off", folder, String.join(", ", missing)));
        }
        if (cluster.isUp() && isClusterLeft()) {
            rig.faults().nameBroken();
        } else if (cluster.isUp()) {
            cluster.nameEnd();
        }
    }
}
