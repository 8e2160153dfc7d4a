package scripts.lib.experiments.matrix;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import scripts.lib.checks.reported.OutputFollower;
import scripts.lib.checks.reported.ReportedAnomaly;
import scripts.lib.checks.reported.ReportedRecords;
import scripts.lib.checks.reported.ReportedStoredCheck;
import scripts.lib.checks.reported.ReportedVerdict;
import scripts.lib.checks.stored.ResultWriter;
import scripts.lib.core.cli.CapturedLog;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Session;
import scripts.lib.experiments.workload.ProgramCommand;
import scripts.lib.experiments.workload.ProgramExit;
import scripts.lib.experiments.workload.RunningProgram;

/** Runs one listed program, collects the records that it reports as stored, and compares them with its topic. */
final class ProgramUnderTest {
    /** The fault is delayed until the program has reported this many records as stored. */
    private static final int MIN_RECORDS_BEFORE_FAULT = 150;

    /** If a program reports some records and then stalls for this long, the fault is no longer delayed for it. */
    private static final long STALL_TIMEOUT_MS = 20_000;

    /** The time allowed for reading the remaining output after the program has exited. */
    private static final long OUTPUT_DRAIN_TIMEOUT_MS = 1_000;

    /** All replicas are in sync during the check, so a log that doesn't advance for this long is complete. */
    private static final Duration LOG_IDLE_TIMEOUT = Duration.ofSeconds(5);

    final String topic;

    /** The proxy between the program and the cluster. It is present only for the {@code lose-answers} fault. */
    final Optional<ResponseDropper> responseDropper;

    private final MatrixCluster cluster;
    private final ProgramResult.Plan plan;
    private final String logFileName;
    private final ReportedRecords reported;
    private final OutputFollower outputFollower;
    private final RunningProgram program;

    private long lastReportedCount;
    private long lastProgressMs = System.currentTimeMillis();
    private long reportedBeforeFault;

    /** Starts the program and replaces the contents of {@code log} with its output. */
    ProgramUnderTest(MatrixCluster cluster, ProgramResult.Plan plan, String topic, Path log) throws Exception {
        this.cluster = cluster;
        this.plan = plan;
        this.topic = topic;
        logFileName = log.getFileName().toString();

        CapturedLog output = cluster.cluster.session.logs().open(log);
        output.clear();
        reported = new ReportedRecords("--stored", cluster.word.stored);
        outputFollower = new OutputFollower(List.of(reported));
        outputFollower.followLog(output.original());

        responseDropper = plan.fault() == MatrixCell.Fault.LOSE_ANSWERS
                ? Optional.of(new ResponseDropper(cluster.cluster, ProgramDirectory.prepareLedger(log)))
                : Optional.empty();
        String bootstrap = responseDropper.map(ResponseDropper::bootstrap).orElse(cluster.cluster.session.addresses());

        ProgramCommand command = new ProgramCommand("--programs", plan.program().command());
        program = new RunningProgram(
                command, Map.of("topic", topic, "bootstrap", bootstrap), cluster.cluster.session, log);
    }

    /** Returns true if the program has reported enough records, has stalled or has exited. Poll this regularly. */
    boolean isReadyForFault() {
        long nowMs = System.currentTimeMillis();
        if (reported.count() > lastReportedCount) {
            lastProgressMs = nowMs;
        }
        lastReportedCount = reported.count();

        boolean isStalled = lastReportedCount > 0 && nowMs - lastProgressMs > STALL_TIMEOUT_MS;
        return lastReportedCount >= MIN_RECORDS_BEFORE_FAULT
                || isStalled
                || program.unexpectedExit().isPresent();
    }

    void markFaultStart() {
        reportedBeforeFault = reported.count();
    }

    /** Stops the program. Records that it reports while it shuts down are included in the check. */
    void stop() throws Exception {
        program.stop();
        outputFollower.finish(OUTPUT_DRAIN_TIMEOUT_MS);

        if (responseDropper.isPresent()) {
            responseDropper.get().close();
        }
    }

    /** Compares the reported records with the contents of the topic. */
    ProgramResult check(ProgramHistory.Timeline timeline) throws Exception {
        Session common = cluster.connection("check-delivery", event -> {}).withTimeout(LOG_IDLE_TIMEOUT);

        ProgramHistory history = new ProgramHistory();
        ReportedVerdict verdict = ReportedStoredCheck.run(
                ResultWriter.recordingIn(common), reported, cluster.word.recordId(), topic, history::addRecord);
        verdict.requireNotInterrupted();

        Map<String, Long> counts = new LinkedHashMap<>();
        counts.put(ProgramResult.REPORTED_BEFORE_FAULT, reportedBeforeFault);
        counts.put(ProgramResult.REPORTED, verdict.reportedCount());
        counts.put(ProgramResult.LOST, verdict.count(ReportedAnomaly.NOT_STORED));
        counts.put(ProgramResult.DUPLICATED, verdict.count(ReportedAnomaly.MORE_OFTEN));
        responseDropper.ifPresent(dropper -> counts.put(ProgramResult.DROPPED_RESPONSES, dropper.droppedCount()));

        ProgramHistory.Result measured = history.result(reported.firstReportTimesMs(), timeline);
        List<?> examples = verdict.outcome().findings().examples();
        return new ProgramResult(plan, counts, measured, verdict.result(), notes(verdict), examples, logFileName);
    }

    private List<String> notes(ReportedVerdict verdict) {
        List<String> notes = new ArrayList<>(verdict.incomplete());
        if (reportedBeforeFault < MIN_RECORDS_BEFORE_FAULT) {
            notes.add("the program had reported only " + MatrixText.count(reportedBeforeFault, "record")
                    + " as stored when the fault began");
        }
        if (responseDropper.isPresent() && responseDropper.get().droppedCount() == 0) {
            notes.add("the fault had no effect, because there was no produce response to drop");
        }
        program.unexpectedExit().map(this::describe).ifPresent(notes::add);
        return notes;
    }

    private String describe(ProgramExit exit) {
        String lastLine = Cli.printable(exit.lastLine(cluster.cluster.session.secrets()));
        String quotedLine = lastLine.isEmpty() ? "" : " after printing '" + lastLine + "'";
        return "the program exited unexpectedly with code " + exit.code() + quotedLine;
    }
}
