package scripts.lib.experiments.matrix;

import static scripts.lib.experiments.matrix.Measure.*;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.stream.Stream;
import scripts.lib.checks.delivery.Anomaly;
import scripts.lib.checks.delivery.DeliveryCheck;
import scripts.lib.checks.delivery.DeliveryVerdict;
import scripts.lib.checks.delivery.PowerLoss;
import scripts.lib.checks.processing.ProcessingAnomaly;
import scripts.lib.checks.processing.ProcessingChecker;
import scripts.lib.checks.processing.ProcessingVerdict;
import scripts.lib.checks.reported.ProgramOutput;
import scripts.lib.checks.reported.ReportedAnomaly;
import scripts.lib.checks.reported.ReportedRecords;
import scripts.lib.checks.reported.ReportedStoredCheck;
import scripts.lib.checks.reported.ReportedVerdict;
import scripts.lib.checks.stored.ResultWriter;
import scripts.lib.checks.verdict.CheckContext;
import scripts.lib.checks.verdict.Result;
import scripts.lib.checks.verdict.Verdict;
import scripts.lib.checks.verdict.VerdictRule;
import scripts.lib.core.cli.Session;
import scripts.lib.experiments.scenario.ScenarioAction;

/**
 * Does one run: a topic, a producer and perhaps a group of its own, a fault while they work, its undoing, and the check
 * of the producer's or the group's ledger.
 */
final class MatrixTrial {
    private static final Set<ProcessingAnomaly> COUNTED_APART =
            EnumSet.of(ProcessingAnomaly.SKIPPED, ProcessingAnomaly.TWICE, ProcessingAnomaly.OUTPUT_TWICE);

    private final MatrixCluster cluster;
    private final MatrixFolder folder;
    private final MatrixRun.Plan plan;
    private final MatrixCell cell;
    private final ExecutorService background;
    private final long began = System.nanoTime();

    MatrixTrial(MatrixCluster cluster, MatrixFolder folder, MatrixRun.Plan plan, ExecutorService background) {
        this.cluster = cluster;
        this.folder = folder;
        this.plan = plan;
        this.background = background;
        cell = plan.cell();
    }

    /** A run without its fault measures nothing, so it counts only if it has found an anomaly. */
    MatrixRun run() throws Exception {
        MatrixRun run = measure();
        return cluster.doubtAboutFault
                .filter(doubt -> !run.hasFailed())
                .map(doubt -> MatrixRun.brokenOff(plan, doubt, tookMs()))
                .orElse(run);
    }

    private MatrixRun measure() throws Exception {
        boolean hasGroup = cell.kind() == MatrixKind.CONSUMERS;
        // Beside a group, the producer has the safest settings: what is skipped is the consumers' doing.
        MatrixCell ofProducer = hasGroup ? new MatrixCell("all", 2, true, cell.fault(), cell.timeouts()) : cell;
        cluster.keepEligibleLeaders(ofProducer.is(Setting.ELR));
        try (MatrixLoad load = new MatrixLoad(cluster, folder, ofProducer, plan.rate(), background)) {
            if (cell.isOfOwnGroup()) return breakUnderOwnGroup(load);
            return hasGroup ? breakUnderGroup(load) : breakUnderProducer(load);
        }
    }

    private long tookMs() {
        return (System.nanoTime() - began) / 1_000_000;
    }

    // ---- A producer ----

    private MatrixRun breakUnderProducer(MatrixLoad load) throws Exception {
        long logStart = cluster.word.stored == null ? 0 : Files.size(originalOutput());
        MatrixScenario scenario = new MatrixScenario(plan, load, Optional.empty());
        return new MatrixExperiment<>(List.of(load), scenario::actions, () -> checkProducer(load, logStart))
                .run(cluster, List.of(load.topic));
    }

    private MatrixRun checkProducer(MatrixLoad load, long logStart) throws Exception {
        Map<Measure, Long> measured = MatrixLoad.measured(load.summary);
        List<Map<String, Object>> findings = new ArrayList<>();
        DeliveryVerdict verdict = load.producer
                .check(cluster.connection("check-delivery", findings::add), powerLoss())
                .get(0);
        verdict.requireNotInterrupted();
        MatrixRun run = result(plan, measured, verdict, tookMs());
        if (cluster.word.stored != null) run = withItsWord(run, load.topic, logStart);
        MatrixRun.Outcome outcome =
                cell.isOfOwnProducer() ? withOtherTraffic(run.result(), load, findings) : run.result();
        if ((cell.isPromised() || cell.isOfOwnProducer()) && outcome.verdict() != Result.PASS) {
            keep(load.ledger, outcome.verdict(), findings);
        }
        return new MatrixRun(
                plan, run.measures(), outcome, load.producer.report().orElse(null));
    }

    /** The user's producer may also read records. */
    private MatrixRun.Outcome withOtherTraffic(
            MatrixRun.Outcome outcome, MatrixLoad load, List<Map<String, Object>> findings) throws Exception {
        CheckContext context = ResultWriter.recordingIn(cluster.connection("check-delivery", findings::add));
        List<File> ledgers = List.of(load.ledger.toFile());
        List<Verdict<?>> verdicts = new ArrayList<>(DeliveryCheck.checkGroups(context, ledgers));
        DeliveryCheck.checkCoverage(context, ledgers, load.topic).ifPresent(verdicts::add);

        List<String> reasons = new ArrayList<>(outcome.reasons());
        for (Verdict<?> verdict : verdicts) {
            verdict.requireNotInterrupted();
            if (verdict.result() != Result.PASS) {
                reasons.add(verdict.sentence());
            }
        }
        return new MatrixRun.Outcome(
                VerdictRule.of(verdicts).add(outcome.verdict()).result(), tookMs(), reasons);
    }

    /** Adds what the program says to be stored, and is not. */
    private MatrixRun withItsWord(MatrixRun run, String topic, long logStart) throws Exception {
        ReportedRecords said = new ReportedRecords("--stored", cluster.word.stored);
        ProgramOutput.readLog(originalOutput(), logStart, said);
        Session common = cluster.connection("check-delivery", event -> {});
        ReportedVerdict word = ReportedStoredCheck.run(
                ResultWriter.recordingIn(common), said, cluster.word.recordId(), Set.of(topic), Map.of());
        word.requireNotInterrupted();
        Map<Measure, Long> measures = new EnumMap<>(run.measures());
        measures.put(SAID_LOST, word.count(ReportedAnomaly.NOT_STORED));
        List<String> reasons = Stream.concat(run.result().reasons().stream(), word.incomplete().stream())
                .toList();
        Result verdict = new VerdictRule()
                .add(run.result().verdict())
                .add(word.outcome().result())
                .result();
        return new MatrixRun(plan, measures, new MatrixRun.Outcome(verdict, tookMs(), reasons));
    }

    private Path originalOutput() {
        return cluster.cluster.session.logs().open(folder.output()).original();
    }

    private PowerLoss powerLoss() {
        boolean hasAnotherCopy = cell.fault() == MatrixCell.Fault.POWER_OFF_LEADER && cell.minIsr() > 1;
        return cell.fault().isPowerCut() && !hasAnotherCopy ? PowerLoss.ALL_REPLICAS : PowerLoss.HARMLESS;
    }

    /** Combines what the producer reported with the delivery check's verdict. */
    static MatrixRun result(MatrixRun.Plan plan, Map<Measure, Long> measured, DeliveryVerdict verdict, long tookMs) {
        // Another record at the offset of a lost one is part of the loss.
        Map<Measure, Long> measures = new EnumMap<>(measured);
        measures.put(OTHER, -verdict.log().overwritten());
        for (Anomaly anomaly : Anomaly.values()) {
            measureOf(anomaly).ifPresent(measure -> measures.merge(measure, verdict.count(anomaly), Long::sum));
        }

        measures.put(ACKNOWLEDGED, verdict.acknowledged());
        measures.put(LANDED, verdict.ledger().landed());
        measures.put(ABSENT, verdict.ledger().absent());
        measures.put(FAILED, verdict.ledger().failed());
        boolean provesNothing = verdict.acknowledged() == 0;
        Result named =
                new VerdictRule().add(verdict.result()).doubtIf(provesNothing).result();
        return new MatrixRun(plan, measures, new MatrixRun.Outcome(named, tookMs, verdict.incomplete()));
    }

    /** The anomalies without a measure make the verdict incomplete, and appear among its reasons. */
    private static Optional<Measure> measureOf(Anomaly anomaly) {
        return switch (anomaly) {
            case LOST -> Optional.of(LOST);
            case DUPLICATE -> Optional.of(DUPLICATED);
            case REORDERED -> Optional.of(REORDERED);
            case UNSEEN -> Optional.of(UNSEEN);
            case INCONSISTENT, ABORTED_READ, PHANTOM -> Optional.of(OTHER);
            case EXPIRED, ABORTED -> Optional.empty();
        };
    }

    // ---- A group ----

    private MatrixRun breakUnderGroup(MatrixLoad load) throws Exception {
        String output = load.topic + "out";
        Path ledger = folder.ledgerOf(output);
        if (cell.mode().hasOutput()) load.createTopic(output);
        // The group is checked before it is closed, which deletes its offsets.
        try (MatrixGroup group = new MatrixGroup(cell, load, output, ledger)) {
            Callable<List<ScenarioAction>> actions = () -> {
                group.awaitSteadyState();
                return new MatrixScenario(plan, load, Optional.of(group.name)).actions();
            };
            Callable<MatrixRun> check = () -> {
                group.members.awaitCaughtUp();
                if (cell.mode().hasOutput()) {
                    group.awaitReadable(output);
                }
                return check(group.leave(), ledger);
            };

            // The group starts first, so that its start doesn't count as a stall.
            return new MatrixExperiment<>(List.of(group, load), actions, check).run(cluster, List.of(load.topic));
        } finally {
            Files.deleteIfExists(ledger);
        }
    }

    private MatrixRun breakUnderOwnGroup(MatrixLoad load) throws Exception {
        Path ledger = folder.ledgerOf(load.topic + "own");
        try (MatrixUserGroup group = new MatrixUserGroup(load, plan, ledger, folder.output())) {
            MatrixRun run = group.run();
            if (run.hasFailed()) keep(ledger, Result.FAIL, group.findings);
            return run;
        } finally {
            Files.deleteIfExists(ledger);
        }
    }

    private MatrixRun check(Map<Measure, Long> measured, Path ledger) throws Exception {
        Session common = cluster.connection("check-processing", event -> {});
        ProcessingVerdict verdict = ProcessingChecker.check(ResultWriter.recordingIn(common), List.of(ledger.toFile()));
        verdict.requireNotInterrupted();
        if (verdict.hasFailed()) { // the mode promises that this does not happen
            keep(ledger, Result.FAIL, List.of(verdict.storedFields().asMap()));
        }
        return result(plan, measured, verdict, tookMs());
    }

    /** Combines what the group reported with the verdict on its ledger. */
    static MatrixRun result(MatrixRun.Plan plan, Map<Measure, Long> measured, ProcessingVerdict verdict, long tookMs) {
        Map<Measure, Long> measures = new EnumMap<>(measured);
        measures.put(PROCESSED, verdict.counts().processed());
        measures.put(SKIPPED, verdict.count(ProcessingAnomaly.SKIPPED));
        measures.put(TWICE, verdict.count(ProcessingAnomaly.TWICE));
        measures.put(OUTPUT_TWICE, verdict.count(ProcessingAnomaly.OUTPUT_TWICE));
        measures.put(OTHER, others(verdict));
        measures.put(BEHIND, verdict.counts().behind());
        return new MatrixRun(plan, measures, new MatrixRun.Outcome(verdict.result(), tookMs, verdict.incomplete()));
    }

    /** Returns how many other anomalies were found that the mode excludes. */
    private static long others(ProcessingVerdict verdict) {
        return verdict.outcome().findings().counts().entrySet().stream()
                .filter(kind -> !COUNTED_APART.contains(kind.getKey()))
                .filter(kind -> kind.getKey().fails(verdict.head().mode()))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    // ---- The check ----

    private void keep(Path ledger, Result verdict, List<Map<String, Object>> findings) throws Exception {
        Path kept = folder.keepAnomalies(ledger, findings);
        cluster.say(
                "   The verdict is '%s', so the ledger was saved as %s. The findings are in anomalies-verdicts.jsonl"
                        + " in the same directory.",
                verdict.word(), kept);
    }
}
