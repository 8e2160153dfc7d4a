package scripts.lib.experiments.matrix;

import java.nio.file.Path;
import java.time.Duration;
import java.util.*;
import scripts.lib.checks.reported.OutputFollower;
import scripts.lib.checks.reported.ReportedRecords;
import scripts.lib.checks.reported.ReportedStoredCheck;
import scripts.lib.checks.reported.ReportedVerdict;
import scripts.lib.core.cli.Cli;
import scripts.lib.experiments.workload.ProgramCommand;
import scripts.lib.experiments.workload.ProgramExit;
import scripts.lib.experiments.workload.RunningProgram;

/** A program of a list at work, with a topic of its own: what it says, and whether it is so. */
final class ProgramUnderTest {
    /** Nothing is broken before a program has said of so many records that they are stored. */
    private static final int ENOUGH = 150;
    /** A program that has stored something, and then nothing for so long, is not waited for. */
    private static final long STUCK_MS = 20_000;
    /** How long the last lines of a program that has ended may take. */
    private static final long REST_MS = 1_000;

    /** Every replica is in sync, so a log in which nothing moves for so long has ended. */
    private static final Duration QUIET = Duration.ofSeconds(5);

    final String topic;
    /** Stands between it and the cluster, where that is its fault. */
    final Optional<ResponseDropper> answers;

    private final MatrixCluster cluster;
    private final ProgramResult.Plan plan;
    private final Path log;
    private final ReportedRecords said;
    private final OutputFollower listener;
    private final RunningProgram program;
    private long count;
    private long counted = System.currentTimeMillis();
    private long before;
    private Optional<ProgramExit> ended = Optional.empty();

    /** Starts it. @param log gets what it prints */
    ProgramUnderTest(MatrixCluster cluster, ProgramResult.Plan plan, String topic, Path log) throws Exception {
        this.cluster = cluster;
        this.plan = plan;
        this.topic = topic;
        this.log = log;
        said = new ReportedRecords("--stored", cluster.word.stored);
        listener = new OutputFollower(List.of(said));
        listener.follow(log);
        answers = plan.fault() == MatrixCell.Fault.LOSE_ANSWERS
                ? Optional.of(new ResponseDropper(cluster.cluster, ProgramFolder.ledgerBeside(log)))
                : Optional.empty();
        String bootstrap = answers.map(ResponseDropper::bootstrap).orElse(cluster.cluster.common.bootstrapServer);
        Map<String, String> values = Map.of("topic", topic, "bootstrap", bootstrap);
        program = new RunningProgram(
                new ProgramCommand("--programs", plan.program().command()), values, log);
    }

    /** Returns whether it writes, or will not. */
    boolean isReady() {
        long now = System.currentTimeMillis();
        if (said.count() > count) {
            counted = now;
        }
        count = said.count();
        boolean isStuck = count > 0 && now - counted > STUCK_MS;
        return count >= ENOUGH || isStuck || program.ended().isPresent();
    }

    /** Notes how much it has said before the fault. */
    void expectFault() {
        before = said.count();
    }

    /** Ends it. What it says until then counts, too. */
    void end() throws Exception {
        ended = ended.or(program::ended);
        program.end();
        listener.end(REST_MS);
        if (answers.isPresent()) {
            answers.get().close();
        }
    }

    /** Compares what it has said with its topic. */
    ProgramResult judge(ProgramHistory.Moments moments) throws Exception {
        ProgramHistory history = new ProgramHistory();
        Cli.Common common = cluster.connection("check-delivery", event -> {});
        common.timeout = QUIET;
        ReportedVerdict word = ReportedStoredCheck.of(common, said, cluster.word.id(), topic, history::record);
        word.requireNotInterrupted();
        ProgramHistory.Result result = history.result(said.times(), moments);
        ProgramResult run = ProgramResult.of(
                plan, before, word, result, notes(word), log.getFileName().toString());
        return answers.map(lost -> run.withLostAnswers(lost.count())).orElse(run);
    }

    private List<String> notes(ReportedVerdict word) {
        List<String> notes = new ArrayList<>(word.incomplete());
        if (before < ENOUGH) {
            notes.add("only " + before + " records were stored when the fault began");
        }
        if (answers.filter(lost -> lost.count() == 0).isPresent()) {
            notes.add("it had no answer that could be lost");
        }
        ended.map(ProgramUnderTest::describe).ifPresent(notes::add);
        return notes;
    }

    private static String describe(ProgramExit end) {
        String last = Cli.printable(end.lastLine());
        return "it ended by itself, with exit code " + end.code() + (last.isEmpty() ? "" : " and '" + last + "'");
    }
}
