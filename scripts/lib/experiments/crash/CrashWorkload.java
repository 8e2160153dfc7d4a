package scripts.lib.experiments.crash;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiKeys;
import scripts.lib.checks.output.IdTally;
import scripts.lib.checks.output.OutputTally;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.core.cli.OperatingSystem;
import scripts.lib.experiments.app.AppDrain;
import scripts.lib.experiments.app.AppSession;
import scripts.lib.experiments.app.AppTraffic;
import scripts.lib.experiments.app.AppWaits;
import scripts.lib.experiments.engine.LabJournal;
import scripts.lib.experiments.engine.Rig;
import scripts.lib.experiments.engine.Workload;
import scripts.lib.experiments.scenario.ScenarioAction;
import scripts.lib.faults.model.AppChange;
import scripts.lib.faults.model.AppFault;
import scripts.lib.faults.model.Fault;
import scripts.lib.faults.wire.WireFault;
import scripts.lib.faults.wire.WireFaultParser;

/**
 * Takes the application through a scenario. Before each fault, it lets the application drain its input, so that every
 * lost or duplicated record belongs to one period.
 */
final class CrashWorkload implements Workload {
    /** The input runs for this long before a fault, so that the application is busy. */
    private static final Duration LEAD_TIME = Duration.ofMillis(500);

    final AppSession session;
    final List<Period> periods = new ArrayList<>();

    /** The number of input records at the end of each period that has drained. */
    final List<Integer> periodEnds = new ArrayList<>();

    private final Rig rig;
    private final AppWaits waits;
    private final AppDrain drain;
    private final OutputTally tally;
    private final InputPacing pacing;
    private final AppFaultRunner appFaults;
    private final AppWireFaults wireFaults;

    /** Is null between two periods. */
    private Period current;

    private boolean hasCaughtUp;
    private boolean writesToKafka;

    CrashWorkload(Rig rig, AppSession session, OutputTally tally, InputPacing pacing) {
        this.rig = rig;
        this.session = session;
        this.tally = tally;
        this.pacing = pacing;
        waits = new AppWaits(session);
        drain = new AppDrain(session, waits);
        appFaults = new AppFaultRunner(session, waits);
        wireFaults = new AppWireFaults(session, waits);
        session.isKafkaImpaired = this::isLastingFaultActive;
    }

    /** Starts the application, and runs the period without a fault. */
    @Override
    public void start() throws Exception {
        waits.startApplication();

        open("No fault", 0);
        int records = pacing.startBaseline();
        waits.within(ExperimentCluster.PATIENCE, () -> session.feeder.count() >= records / 2);
        long halfwayNanos = System.nanoTime();
        waits.within(ExperimentCluster.PATIENCE, () -> session.feeder.count() >= records);
        Duration feeding = Duration.between(current.start, Instant.now());

        drain.drain();
        pacing.onBaselineDrained(
                feeding,
                Duration.between(current.start, session.progress.lastOutputAt().orElseGet(Instant::now)));

        // A sink may write to Kafka only at its start, as a Kafka Connect worker does.
        writesToKafka = session.setup.outputCommand().isEmpty() || session.traffic.hasWrittenSince(halfwayNanos);

        BaselineCheck.requireProxiedWrites(session, tally);
        if (tally instanceof IdTally ids) {
            BaselineCheck.requireEachIdOnce(session, ids);
        }
        waits.measureCommits();
        close();
    }

    private void open(String title, int line) {
        rig.cluster().common.say("%s ...", title);
        current = new Period(periodEnds.size(), title, line);
        periods.add(current);
        session.progress.takeLongestWait();
    }

    private void close() {
        tally.endPeriod(current.number);
        periodEnds.add(session.feeder.count());
        current.recovery = session.progress.takeLongestWait();
        current.end = Instant.now();
        current = null;
    }

    private boolean isLastingFaultActive() {
        return rig.faults().isAnyActive() || wireFaults.isTimedFaultActive();
    }

    /** A fault joins the current period while a lasting fault is active, but two crashes never share a period. */
    @Override
    public boolean prepareFault(ScenarioAction action, String title) throws Exception {
        if (current != null && (!isLastingFaultActive() || (current.affectsApp && action.affectsApp()))) {
            finishPeriod();
        }

        Optional<String> reason = whyInapplicable(action);
        if (reason.isPresent()) {
            Period skipped = new Period(Period.SKIPPED, title, action.position().line());
            skipped.remark = reason;
            periods.add(skipped);
            return false;
        }

        if (current == null) {
            open(title, action.position().line());
            pacing.startFault();
            waits.watchFor(LEAD_TIME);
        } else {
            current.title += " + " + title;
        }
        current.affectsApp |= action.affectsApp();
        hasCaughtUp = false;

        if (action.isFaultOn(target -> !target.equals(Fault.Target.APP))) {
            current.faultTimes.add(Instant.now());
        }
        return true;
    }

    private Optional<String> whyInapplicable(ScenarioAction action) {
        AppTraffic traffic = session.traffic;
        AppChange.Kind kind = action.fault().orElseThrow() instanceof AppFault fault ? fault.kind : null;
        Set<ApiKeys> apis = action.isWireFault()
                ? WireFaultParser.parse(action.text()).target().apis()
                : Set.of();

        boolean needsWrites = kind == AppChange.Kind.CRASH_WITH_WRITES_HELD || apis.contains(ApiKeys.PRODUCE);
        boolean needsCommits = kind == AppChange.Kind.CRASH_BEFORE_COMMIT
                || kind == AppChange.Kind.CRASH_AFTER_COMMIT
                || apis.contains(ApiKeys.OFFSET_COMMIT);
        if (needsWrites && !writesToKafka) {
            return Optional.of("the application doesn't write to Kafka");
        }
        if (needsCommits && !traffic.commitsOffsets()) {
            return Optional.of("the application doesn't commit offsets");
        }
        if (("coordinator:" + groupAlias()).equals(action.target())
                && traffic.group().isEmpty()) {
            return Optional.of("the application has no group");
        }
        boolean needsSignals = action.needs(Fault.Need.CLIENT_SIGNALS) || action.needs(Fault.Need.NODE_SIGNALS);
        return needsSignals && !OperatingSystem.hasSignals() ? Optional.of("Windows has no signals") : Optional.empty();
    }

    private void finishPeriod() throws Exception {
        awaitCaughtUp(null);
        drain.drain();
        close();
    }

    /** Ends the last fault's period, and feeds the rest of an input file. */
    void finishScenario() throws Exception {
        if (current != null) {
            wireFaults.awaitEffects(current);
            session.wireFaults.stopAll();
            finishPeriod();
        }

        if (pacing.hasUnfedFile()) {
            open("No fault (rest of the file)", 0);
            session.feeder.feedUpTo(session.setup.input().limit());
            drain.drain();
            close();
        }
    }

    @Override
    public void awaitCaughtUp(LabJournal.Since since) throws Exception {
        if (current != null && !hasCaughtUp) {
            wireFaults.awaitEffects(current);
            drain.awaitCaughtUp();
            hasCaughtUp = !isLastingFaultActive();
        }
    }

    @Override
    public void awaitWrites(long sentAfterNanos, LabJournal.Since since) throws Exception {
        awaitCaughtUp(since);
    }

    @Override
    public void awaitLateRequest() throws Exception {
        if (current != null) {
            wireFaults.awaitEffects(current);
        }
    }

    @Override
    public void changeApp(AppChange request) throws Exception {
        appFaults.inject(request, current);
    }

    @Override
    public boolean acceptsWireFaults() {
        return true;
    }

    @Override
    public void injectWireFault(WireFault fault) {
        wireFaults.inject(fault);
    }

    @Override
    public String groupAlias() {
        return AppFault.APP;
    }

    @Override
    public Optional<String> groupId() {
        return session.traffic.group();
    }

    /** Output that appears during the shutdown belongs to the last period. */
    @Override
    public void stop() throws Exception {
        session.feeder.pause();
        session.wireFaults.stopAll();
        if (current == null) {
            drain.finish();
        }
        tally.endPeriod(current == null ? periodEnds.size() - 1 : current.number);
    }

    @Override
    public void abort() throws Exception {
        session.close();
    }
}
