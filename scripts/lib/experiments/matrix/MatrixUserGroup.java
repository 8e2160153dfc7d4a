package scripts.lib.experiments.matrix;

import java.nio.file.Path;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.ExecutorService;
import scripts.lib.checks.delivery.ConsumerAnomaly;
import scripts.lib.checks.delivery.ConsumerVerdict;
import scripts.lib.checks.verdict.Verdict;
import scripts.lib.experiments.workload.ProgramCommand;
import scripts.lib.experiments.workload.ProgramReport;
import scripts.lib.experiments.workload.UserGroup;

/** The user's own consumers in one run. What they process, nobody sees: what they commit counts. */
final class MatrixUserGroup implements AutoCloseable {
    private final MatrixCluster cluster;
    private final MatrixLoad load;
    private final MatrixRun.Plan plan;
    private final ProgramCommand program;
    private final String name;
    private final UserGroup group;

    MatrixUserGroup(MatrixCluster cluster, MatrixFolder folder, MatrixLoad load, MatrixRun.Plan plan, Path ledger)
            throws Exception {
        this.cluster = cluster;
        this.load = load;
        this.plan = plan;
        program = cluster.program.orElseThrow();
        name = MatrixGroup.chooseName(load);
        group = new UserGroup(cluster.cluster, program, load.topic, name, ledger, folder.output());
    }

    /** Has the group and a producer work while the combination's fault is applied and undone. */
    MatrixRun run(ExecutorService background) throws Exception {
        long began = System.nanoTime();
        group.start(background);
        load.producer.start(background);
        group.awaitCaughtUp();
        applyFault();
        load.awaitWrites();
        group.awaitCaughtUp();
        // No condition to await: the fault has to last for this long.
        Thread.sleep(plan.holdMs());
        load.restore();
        load.stop();
        boolean isCaughtUp = group.awaitCaughtUp();
        ProgramReport report = new ProgramReport(program.line(), List.of(), group.ended());
        long behind = isCaughtUp ? 0 : group.lag();
        Duration stall = group.stop();
        List<Verdict<?>> verdicts = group.check(cluster.connection("check-delivery", event -> {}), false);
        for (Verdict<?> each : verdicts) {
            each.requireNotInterrupted();
        }
        Map<Measure, Long> measures = measures((ConsumerVerdict) verdicts.get(0));
        measures.put(Measure.LONGEST_STALL, stall.toMillis());
        measures.put(Measure.BEHIND, behind);
        List<String> reasons = new ArrayList<>();
        verdicts.forEach(verdict -> reasons.addAll(verdict.incomplete()));
        if (!isCaughtUp) {
            reasons.add("the group did not commit everything");
        }
        Verdict.Result worst = Verdict.worst(verdicts); // what it wrote itself may be lost
        boolean isIncomplete = !isCaughtUp && worst == Verdict.Result.PASS;
        String word = (isIncomplete ? Verdict.Result.INCOMPLETE : worst).word();
        long tookMs = (System.nanoTime() - began) / 1_000_000;
        return new MatrixRun(plan, measures, new MatrixRun.Result(word, tookMs, reasons), report);
    }

    private static Map<Measure, Long> measures(ConsumerVerdict consumers) {
        Map<Measure, Long> measures = new EnumMap<>(Measure.class);
        measures.put(Measure.PROCESSED, consumers.committed());
        measures.put(Measure.SKIPPED, consumers.count(ConsumerAnomaly.SKIPPED));
        measures.put(Measure.TWICE, consumers.count(ConsumerAnomaly.TWICE));
        measures.put(Measure.OUTPUT_TWICE, 0L);
        measures.put(Measure.OTHER, consumers.count(ConsumerAnomaly.AHEAD));
        return measures;
    }

    private void applyFault() throws Exception {
        if (plan.cell().fault() == MatrixCell.Fault.KILL_COORDINATOR) {
            load.fail("coordinator:" + name);
        } else {
            int coordinator = MatrixGroup.coordinator(load, name);
            load.fail(load.leaderOtherThan(Set.of(load.controller(), coordinator)));
        }
    }

    /** Ends the program where the run did not, and deletes the group where the cluster stays. */
    @Override
    public void close() throws Exception {
        boolean interrupted = Thread.interrupted();
        group.abort();
        if (!cluster.isOwn()) {
            MatrixGroup.delete(cluster, load, name, () -> null);
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
