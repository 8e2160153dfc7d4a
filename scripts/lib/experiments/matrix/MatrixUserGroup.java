package scripts.lib.experiments.matrix;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import scripts.lib.analysis.outage.Range;
import scripts.lib.checks.delivery.ConsumerAnomaly;
import scripts.lib.checks.delivery.ConsumerVerdict;
import scripts.lib.checks.delivery.PowerLoss;
import scripts.lib.checks.verdict.Verdict;
import scripts.lib.checks.verdict.VerdictRule;
import scripts.lib.experiments.engine.LabJournal;
import scripts.lib.experiments.engine.Reading;
import scripts.lib.experiments.engine.Workload;
import scripts.lib.experiments.scenario.ScenarioAction;
import scripts.lib.experiments.workload.ProgramCommand;
import scripts.lib.experiments.workload.ProgramReport;
import scripts.lib.experiments.workload.UserGroup;

/**
 * Runs the user's consumer program for one cell of the matrix. The lab can't observe which records the program
 * processes, so it checks the committed offsets instead.
 */
final class MatrixUserGroup implements Workload, Reading, AutoCloseable {
    /** The events that the check of the ledger emitted. */
    final List<Map<String, Object>> findings = new ArrayList<>();

    private final MatrixCluster cluster;
    private final MatrixLoad load;
    private final MatrixRun.Plan plan;
    private final ProgramCommand command;
    private final String groupId;
    private final UserGroup group;
    private final long startNanos = System.nanoTime();

    MatrixUserGroup(MatrixLoad load, MatrixRun.Plan plan, Path ledger, Path output) throws Exception {
        cluster = load.cluster;
        this.load = load;
        this.plan = plan;
        command = cluster.program.orElseThrow();
        groupId = MatrixGroup.chooseName(load);
        group = new UserGroup(cluster.cluster, command, load.topic, groupId, ledger, output);
    }

    MatrixRun run() throws Exception {
        return new MatrixExperiment<>(List.of(this, load), this::actions, this::check)
                .run(cluster, List.of(load.topic));
    }

    private List<ScenarioAction> actions() throws Exception {
        group.awaitCaughtUp();
        return new MatrixScenario(plan, load, Optional.of(groupId)).actions();
    }

    @Override
    public void start() throws Exception {
        group.start();
    }

    @Override
    public void awaitCaughtUp(LabJournal.Since since) throws Exception {
        group.awaitCaughtUp();
    }

    @Override
    public void abort() throws Exception {
        group.abort();
    }

    private MatrixRun check() throws Exception {
        boolean isCaughtUp = group.awaitCaughtUp();
        ProgramReport report =
                new ProgramReport(command.line(), List.of(), group.program().unexpectedExit());
        long lag = isCaughtUp ? 0 : group.lag();
        Range longestStall = group.stop(isCaughtUp);

        List<Verdict<?>> verdicts = checkLedger();
        for (Verdict<?> verdict : verdicts) {
            verdict.requireNotInterrupted();
        }

        Map<Measure, Long> measures = measures((ConsumerVerdict) verdicts.get(0));
        measures.put(Measure.LONGEST_STALL, longestStall.least() / 1_000);
        measures.put(Measure.BEHIND, lag);
        return new MatrixRun(plan, measures, summarize(verdicts, isCaughtUp), report);
    }

    List<Verdict<?>> checkLedger() throws Exception {
        return group.check(cluster.connection("check-delivery", findings::add), PowerLoss.HARMLESS);
    }

    private static Map<Measure, Long> measures(ConsumerVerdict verdict) {
        Map<Measure, Long> measures = new EnumMap<>(Measure.class);
        measures.put(Measure.PROCESSED, verdict.committed());
        measures.put(Measure.SKIPPED, verdict.count(ConsumerAnomaly.SKIPPED));
        measures.put(Measure.TWICE, verdict.count(ConsumerAnomaly.TWICE));
        measures.put(Measure.OUTPUT_TWICE, 0L);
        measures.put(Measure.OTHER, verdict.count(ConsumerAnomaly.AHEAD));
        return measures;
    }

    private MatrixRun.Outcome summarize(List<Verdict<?>> verdicts, boolean isCaughtUp) {
        List<String> incompleteReasons = new ArrayList<>();
        verdicts.forEach(verdict -> incompleteReasons.addAll(verdict.incomplete()));
        if (!isCaughtUp) {
            incompleteReasons.add("the group didn't commit the offsets of all records");
        }

        // All verdicts count, because records that the program produced may have been lost too.
        VerdictRule rule = new VerdictRule().addAll(verdicts).doubtIf(!isCaughtUp);

        long elapsedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
        return new MatrixRun.Outcome(rule.result(), elapsedMs, incompleteReasons);
    }

    @Override
    public void close() throws Exception {
        MatrixGroup.end(this, load, groupId, () -> null);
    }
}
