package scripts.lib.experiments.matrix;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.*;

import com.fasterxml.jackson.jr.ob.JSON;
import java.nio.file.*;
import java.time.*;
import java.util.*;
import java.util.Optional;
import java.util.stream.*;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import scripts.FailoverMatrix;
import scripts.lib.checks.delivery.DeliveryChecker;
import scripts.lib.checks.delivery.ProducerLedger;
import scripts.lib.checks.verdict.Result;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.TerminalWidth;
import scripts.lib.core.writes.Stall;
import scripts.lib.experiments.workload.ProgramReport;
import scripts.lib.steps.resilientproducer.SendSummary;
import support.TestCluster;
import toolkit.EventSchema;

/** Checks, without a cluster, what a run of failover-matrix proves, and the table and advice derived from it. */
class MatrixTableTest {
    @TempDir
    Path folder;

    private static MatrixRun.Plan plan(MatrixCell cell, int number) {
        return new MatrixRun.Plan(cell, number, 2000, 2000);
    }

    private static MatrixRun ran(
            String acks,
            int minIsr,
            boolean idempotent,
            MatrixCell.Fault fault,
            String timeouts,
            int number,
            Long gapMs,
            long lost,
            long duplicated,
            long reordered) {
        MatrixRun.Plan plan = plan(new MatrixCell(acks, minIsr, idempotent, fault, timeouts), number);
        Map<Measure, Long> counts =
                new EnumMap<>(MatrixRun.brokenOff(plan, "", 0).measures());
        counts.putAll(Map.of(
                Measure.ACKNOWLEDGED,
                1000L,
                Measure.LOST,
                lost,
                Measure.DUPLICATED,
                duplicated,
                Measure.REORDERED,
                reordered,
                Measure.ALL_SILENT,
                gapMs / 2,
                Measure.LONGEST_GAP,
                gapMs));
        return new MatrixRun(plan, counts, new MatrixRun.Outcome(lost > 0 ? Result.FAIL : Result.PASS, 1, List.of()));
    }

    @Test
    @Order(2)
    void theTableHasTheSpreadAndTheAdviceFollowsFromIt() {
        MatrixCell.Fault kill = MatrixCell.Fault.KILL_LEADER,
                pause = MatrixCell.Fault.PAUSE_LEADER,
                stop = MatrixCell.Fault.STOP_LEADER;
        MatrixTable table = new MatrixTable(
                MatrixKind.PRODUCERS,
                List.of(
                        ran("1", 1, false, pause, "fast", 1, 7000L, 5, 0, 0),
                        ran("1", 1, false, pause, "fast", 2, 9000L, 0, 0, 0),
                        ran("1", 1, false, pause, "fast", 3, 8000L, 7, 0, 0),
                        ran("1", 1, false, kill, "fast", 1, 3000L, 0, 0, 0),
                        ran("all", 2, true, kill, "fast", 1, 3000L, 0, 0, 0),
                        ran("all", 2, true, stop, "fast", 1, 300L, 0, 0, 0),
                        ran("all", 2, false, kill, "fast", 1, 3000L, 0, 2, 9)));
        List<String> rows = table.text(TerminalWidth.NO_LIMIT).lines().toList();
        assertTrue(
                rows.get(1)
                        .matches("1 +1 +- +no +yes +pause-leader +fast +3 +0 +8\\.00 \\(7\\.00 to 9\\.00\\) +4\\.00"
                                + " \\(3\\.50 to 4\\.50\\) +12 in 2 of 3 +0 +0 +0 +0 +0 +0 +0"),
                rows.get(1));
        List<String> advice = table.advice();
        assertEquals(3, advice.size(), advice.toString());
        assertTrue(
                advice.get(0)
                                .contains(
                                        "pause-leader test with acks=1 and min ISR 1 lost 12 acknowledged records in 2"
                                                + " of 3 runs")
                        && advice.get(0)
                                .contains("No acknowledged records were lost in the kill-leader test with"
                                        + " acks=1 and min ISR 1 (1 run)")
                        && advice.get(0).contains("No records were lost, duplicated or reordered in 2 runs")
                        && advice.get(0).contains("Use these settings"),
                advice.get(0));
        assertTrue(
                advice.get(1).contains("0.30 s for stop-leader and 3.00 s for kill-leader. These times are medians.")
                        && advice.get(1)
                                .endsWith("The write stall was 0.10 times as long after a clean shutdown of the"
                                        + " leader as after a kill."),
                advice.get(1));
        assertTrue(
                advice.get(2)
                        .startsWith("Without idempotence, 1 run with acks=all produced 2 duplicates and 9 reordered"
                                + " records. With idempotence, 1 run with the same faults produced 0"
                                + " duplicates"),
                advice.get(2));
        adviceHasItsLimits();
    }

    @Test
    void whatAProgramTookForStoredIsNamedAndKept() throws Exception {
        MatrixCell own = new MatrixCell(MatrixCell.OWN, 2, false, MatrixCell.Fault.PAUSE_LEADER, "fast");
        Map<Measure, Long> counts =
                new EnumMap<>(MatrixRun.brokenOff(plan(own, 1), "", 0).measures());
        counts.putAll(Map.of(Measure.ACKNOWLEDGED, 1000L, Measure.SAID_LOST, 15L));
        MatrixRun run = new MatrixRun(plan(own, 1), counts, new MatrixRun.Outcome(Result.FAIL, 1, List.of()));
        MatrixRun read = MatrixRun.of(
                MatrixKind.PRODUCERS,
                JSON.std.mapFrom(JSON.std.asString(run.fields().asMap())));
        assertEquals(15, read.count(Measure.SAID_LOST));
        String advice =
                new MatrixTable(MatrixKind.PRODUCERS, List.of(read)).advice().toString();
        assertTrue(
                advice.contains("the log was missing 15 records that the producer had reported as stored. This"
                        + " happened in 1 of 1 run."),
                advice);
    }

    private static void adviceHasItsLimits() {
        MatrixCell.Fault kill = MatrixCell.Fault.KILL_LEADER, pause = MatrixCell.Fault.PAUSE_LEADER;
        // Idempotence is compared only where nothing else differs. The effect of --fault-duration is reported.
        // A killed controller under acks=1 that lost nothing is no promise either.
        List<String> other = new MatrixTable(
                        MatrixKind.PRODUCERS,
                        List.of(
                                ran("all", 2, true, kill, "fast", 1, 3000L, 0, 0, 0),
                                ran("all", 2, false, pause, "fast", 1, 3000L, 0, 2, 9),
                                ran("all", 2, true, MatrixCell.Fault.TWO_OF_THREE, "fast", 1, 9000L, 0, 0, 0),
                                ran("1", 1, false, MatrixCell.Fault.KILL_CONTROLLER, "fast", 1, 3000L, 0, 0, 0)))
                .advice();
        assertEquals(2, other.size(), other.toString());
        assertTrue(
                other.get(0)
                                .contains(
                                        "No acknowledged records were lost in the kill-controller test with acks=1 and"
                                                + " min ISR 1 (1 run)")
                        && other.get(1).contains("two-of-three, the fault was reverted 2.0 s after it took effect"),
                other.toString());
        // A safe setting that lost a record is not recommended.
        assertTrue(new MatrixTable(MatrixKind.PRODUCERS, List.of(ran("all", 2, true, kill, "fast", 1, 1L, 1, 0, 0)))
                .advice()
                .get(0)
                .contains("At least one run failed the check even with"));
        assertTrue(
                new MatrixTable(
                                MatrixKind.PRODUCERS,
                                List.of(
                                        ran("all", 2, true, kill, "fast", 1, 1000L, 0, 0, 0),
                                        ran("all", 2, true, kill, "default", 1, 3000L, 0, 0, 0)))
                        .advice()
                        .get(1)
                        .contains("3.0 times"),
                "timeouts");
        assertEquals(List.of(), new MatrixTable(MatrixKind.PRODUCERS, List.of()).advice());
    }

    // ---- What a run proves: the delivery check's verdict on planted ledgers and logs ----

    private static final MatrixCell PAUSED = new MatrixCell("1", 1, false, MatrixCell.Fault.PAUSE_LEADER, "fast");
    private static final MatrixCell UNCONFIRMED = new MatrixCell("0", 1, false, MatrixCell.Fault.KILL_LEADER, "fast");
    private static final SendSummary SENT = new SendSummary(
            10,
            10,
            0,
            0,
            0,
            0,
            Map.of(
                    0, new Stall(0, Instant.EPOCH, Duration.ofMillis(5400), true),
                    -1, new Stall(-1, Instant.EPOCH, Duration.ofMillis(20), true)));

    /** Returns a run of ten acknowledged records, with these in the log, which was read up to an offset. */
    private static MatrixRun checked(MatrixCell cell, int number, long readTo, Integer... inTheLog) {
        return checked(new DeliveryChecker(), cell, number, readTo, inTheLog);
    }

    private static MatrixRun checked(
            DeliveryChecker checker, MatrixCell cell, int number, long readTo, Integer... inTheLog) {
        ProducerLedger ledger = new ProducerLedger("t", "run", "p", cell.is(Setting.IDEMPOTENT));
        checker.add(ledger);
        for (int seq = 1; seq <= 10; seq++)
            if (cell.acks().equals("0")) ledger.indeterminate(seq);
            else ledger.acknowledged(seq, 0, seq - 1, 0);
        for (int seq : inTheLog) checker.record(0, seq - 1, ("run/p/" + seq).getBytes(UTF_8), 1, 5, 0);
        checker.reached(0, readTo);
        return MatrixTrial.result(plan(cell, number), MatrixLoad.measured(SENT), checker.verdict(), 1);
    }

    private static String cell(MatrixTable table, String column) {
        List<List<String>> rows = table.markdown()
                .lines()
                .filter(l -> l.startsWith("| "))
                .map(l -> List.of(l.split(" *\\| *")))
                .toList();
        return rows.get(1).get(rows.get(0).indexOf(column));
    }

    @Test
    void aLossThatIsThereIsInTableAndSentenceAndOneThatIsNotIsNot() {
        MatrixRun whole = checked(PAUSED, 1, 10, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10),
                holed = checked(PAUSED, 2, 10, 1, 2, 3, 7, 8, 9, 10);
        assertEquals(
                List.of("pass", 0L, 5400L, 20L),
                List.of(
                        whole.verdict(),
                        whole.count(Measure.LOST),
                        whole.measures().get(Measure.LONGEST_GAP),
                        whole.measures().get(Measure.ALL_SILENT)));
        assertEquals(
                List.of("fail", 3L, 0L),
                List.of(holed.verdict(), holed.count(Measure.LOST), holed.count(Measure.OTHER)));
        MatrixTable without = new MatrixTable(MatrixKind.PRODUCERS, List.of(whole)),
                with = new MatrixTable(MatrixKind.PRODUCERS, List.of(whole, holed));
        assertEquals(List.of("0", "3 in 1 of 2"), List.of(cell(without, "lost"), cell(with, "lost")));
        assertTrue(
                without.advice()
                        .get(0)
                        .contains("No acknowledged records were lost in the pause-leader test with acks=1 and min ISR"
                                + " 1 (1 run). Another run could still lose records"),
                without.advice().toString());
        assertTrue(
                with.advice()
                                .get(0)
                                .contains("pause-leader test with acks=1 and min ISR 1 lost 3 acknowledged records"
                                        + " in 1 of 2 runs")
                        && !with.advice().get(0).contains("No acknowledged records were lost"),
                with.advice().toString());
        assertEquals(List.of(), with.notes());
    }

    @Test
    void aRunThatWasNotReadToItsEndIsCountedAndNamedAndIsNoPass() {
        MatrixRun unread = checked(PAUSED, 1, 6, 1, 2, 3, 4, 5, 6),
                whole = checked(PAUSED, 2, 10, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10);
        assertEquals(List.of(Proof.UNFINISHED, 4L), List.of(unread.proof(), unread.count(Measure.UNSEEN)));
        MatrixTable table = new MatrixTable(MatrixKind.PRODUCERS, List.of(unread, whole));
        assertEquals(
                List.of("2", "1 of 2", "0", "4 in 1 of 2"),
                Stream.of("runs", "incomplete", "lost", "unseen")
                        .map(c -> cell(table, c))
                        .toList());
        assertTrue(
                table.notes()
                                .get(0)
                                .contains("pause-leader test with acks=1 and min ISR 1 wasn't fully checked in 1"
                                        + " of 2 runs")
                        && table.notes().get(0).contains("4 unseen records"),
                table.notes().toString());
        assertTrue(
                table.text(TerminalWidth.NO_LIMIT).contains(table.notes().get(0))
                        && table.markdown().contains("- " + table.notes().get(0)),
                table.text(TerminalWidth.NO_LIMIT));
        assertTrue(
                table.advice()
                        .get(0)
                        .contains("No acknowledged records were lost in the pause-leader test with acks=1"
                                + " and min ISR 1 (1 run)"),
                table.advice().toString());
        MatrixTable alone = new MatrixTable(MatrixKind.PRODUCERS, List.of(unread));
        assertEquals(
                List.of("-", List.of()),
                List.of(cell(alone, "lost"), alone.advice()),
                "nothing is said of a loss that nobody could look for");
        MatrixCell safe = new MatrixCell("all", 2, true, MatrixCell.Fault.KILL_LEADER, "fast");
        String advice = new MatrixTable(
                        MatrixKind.PRODUCERS,
                        List.of(
                                checked(safe, 1, 6, 1, 2, 3, 4, 5, 6),
                                checked(safe, 2, 10, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10)))
                .advice()
                .get(0);
        assertTrue(advice.contains("No records were lost, duplicated or reordered in 1 run with"), advice);
        assertTrue(advice.contains("The check was incomplete in 1 other run."), advice);
    }

    /** With every replica in sync, a log that ends below acknowledged offsets is a loss, not a run to leave out. */
    @Test
    void aTruncatedTailIsLost() {
        DeliveryChecker ended = new DeliveryChecker();
        ended.ended(0);
        MatrixRun cut = checked(ended, PAUSED, 1, 6, 1, 2, 3, 4, 5, 6);
        assertEquals(
                List.of("fail", Proof.CHECKED, 4L, 0L),
                List.of(cut.verdict(), cut.proof(), cut.count(Measure.LOST), cut.count(Measure.UNSEEN)));
        MatrixTable table = new MatrixTable(MatrixKind.PRODUCERS, List.of(cut));
        assertEquals(
                List.of("0", "4", List.of()), List.of(cell(table, "incomplete"), cell(table, "lost"), table.notes()));
        assertTrue(
                table.advice()
                        .get(0)
                        .contains("pause-leader test with acks=1 and min ISR 1 lost 4 acknowledged"
                                + " records in 1 of 1 run."),
                table.advice().toString());
    }

    /**
     * Five records are lost with the tail; three others are at other offsets than acknowledged, which the loss does not
     * explain.
     */
    @Test
    void recordsAtOtherOffsetsAreNotHiddenByALossElsewhere() {
        DeliveryChecker ended = new DeliveryChecker(), overwritten = new DeliveryChecker();
        ended.ended(0);
        int[] log = {2, 3, 1, 4, 5};
        MatrixRun run = checkedAt(ended, log);
        assertEquals(
                List.of("fail", 5L, 3L), List.of(run.verdict(), run.count(Measure.LOST), run.count(Measure.OTHER)));
        run = checkedAt(overwritten, 1, 2, 3, 4, 5, 0, 0, 0, 0, 0);
        assertEquals(
                List.of("fail", 5L, 0L),
                List.of(run.verdict(), run.count(Measure.LOST), run.count(Measure.OTHER)),
                "what others wrote over the lost tail is nothing more");
    }

    /**
     * Returns a run of ten acknowledged records and the sequence numbers at offsets from 0 on; 0 is a record of another
     * run.
     */
    private static MatrixRun checkedAt(DeliveryChecker checker, int... log) {
        ProducerLedger ledger = new ProducerLedger("t", "run", "p", false);
        checker.add(ledger);
        for (int seq = 1; seq <= 10; seq++) ledger.acknowledged(seq, 0, seq - 1, 0);
        for (int offset = 0; offset < log.length; offset++)
            checker.record(
                    0, offset, (log[offset] == 0 ? "other/p/1" : "run/p/" + log[offset]).getBytes(UTF_8), 1, 5, 0);
        checker.reached(0, log.length);
        return MatrixTrial.result(plan(PAUSED, 1), MatrixLoad.measured(SENT), checker.verdict(), 1);
    }

    @Test
    void whereNothingWasAcknowledgedNothingIsProved() {
        MatrixRun run = checked(UNCONFIRMED, 1, 10, 1, 2, 3, 4, 5, 6, 7);
        assertEquals(
                List.of("incomplete", Proof.NOTHING_PROMISED, 0L, 3L, 7L),
                List.of(
                        run.verdict(),
                        run.proof(),
                        run.count(Measure.ACKNOWLEDGED),
                        run.count(Measure.ABSENT),
                        run.count(Measure.LANDED)));
        MatrixTable table = new MatrixTable(MatrixKind.PRODUCERS, List.of(run));
        assertEquals(
                List.of("1", "1 of 1", "-", "3", "7"),
                Stream.of("runs", "incomplete", "lost", "indeterminate, not in log", "indeterminate, in log")
                        .map(c -> cell(table, c))
                        .toList());
        assertTrue(
                table.notes()
                        .get(0)
                        .contains("received no acknowledgements in 1 of 1 run. Without acknowledgements, the check for"
                                + " lost records is inconclusive"),
                table.notes().toString());
        assertTrue(
                table.advice().get(0).contains("the log was missing 3 records. The producer reported no errors"),
                table.advice().toString());
    }

    @Test
    void aFailureThatWasNotReadToItsEndSaysThatThereMayBeMore() {
        MatrixRun run = checked(PAUSED, 1, 8, 1, 2, 3, 7, 8);
        assertEquals(
                List.of("fail", 3L, 2L), List.of(run.verdict(), run.count(Measure.LOST), run.count(Measure.UNSEEN)));
        assertTrue(
                new MatrixTable(MatrixKind.PRODUCERS, List.of(run))
                        .notes()
                        .get(0)
                        .contains("more records may have been lost than the table shows. Details: 2 unseen records"),
                "notes");
    }

    /**
     * Only runs that were not read to the end or broke off are repeated, not those that passed or that prove nothing;
     * the new line replaces the old one.
     */
    @Test
    void whatIsDoneIsReadBack() throws Exception {
        FailoverMatrix script = new FailoverMatrix();
        script.common.configure(
                script, TestCluster.quiet(), event -> {}, List.of("--out", folder.toString(), "--repeat", "2"));
        List<MatrixRun> runs = List.of(
                checked(PAUSED, 1, 10, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10),
                checked(PAUSED, 2, 6, 1, 2, 3, 4, 5, 6),
                checked(UNCONFIRMED, 1, 10, 1),
                MatrixRun.brokenOff(plan(UNCONFIRMED, 2), "Partition 1 took nothing", 9),
                checked(PAUSED, 2, 10, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10));
        StringBuilder lines = new StringBuilder();
        for (MatrixRun run : runs) {
            Map<String, Object> line = run.fields().asMap(), event = new HashMap<>(line);
            event.putAll(Map.of("ts", Cli.timestamp(), "source", "failover-matrix", "type", "matrix-run"));
            EventSchema.validate(event);
            lines.append(JSON.std.asString(line)).append('\n');
        }
        Files.writeString(folder.resolve("matrix.jsonl"), lines);
        assertEquals(
                List.of(runs.get(0), runs.get(2), runs.get(3), runs.get(4)),
                script.readFolder().runs());
        List<MatrixRun.Plan> missing = script.readFolder().missing(List.of(PAUSED, UNCONFIRMED), 2, 2000, 2000);
        assertEquals(List.of(plan(UNCONFIRMED, 2)), missing);
        // A line of an earlier version has neither "reasons" nor "unseen", and has the verdict "pass".
        Files.writeString(
                folder.resolve("matrix.jsonl"),
                lines.toString()
                                .lines()
                                .skip(2)
                                .findFirst()
                                .orElseThrow()
                                .replaceFirst(",\"unseen\".*", "}")
                                .replace("incomplete", "pass")
                        + "\n");
        assertEquals(Proof.NOTHING_PROMISED, script.readFolder().runs().get(0).proof());
    }

    private int exitCodeOf(MatrixRun... runs) {
        MatrixFolder results = new MatrixFolder(folder, MatrixKind.PRODUCERS);
        List.of(runs).forEach(results::add);
        return results.exitCode();
    }

    private static MatrixRun losing(String acks, long lost) {
        return ran(acks, 2, false, MatrixCell.Fault.KILL_LEADER, "fast", 1, 1000L, lost, 0, 0);
    }

    private static MatrixRun asProgram(MatrixRun run) {
        ProgramReport program = new ProgramReport("app {topic}", List.of(), Optional.empty());
        return new MatrixRun(run.plan(), run.measures(), run.result(), program);
    }

    @Test
    void aLossOfTheUsersProgramFailsTheCommand() {
        MatrixRun aborted = MatrixRun.brokenOff(plan(UNCONFIRMED, 2), "no fault", 1);

        assertEquals(Cli.OK, exitCodeOf(asProgram(losing("1", 0))));
        assertEquals(Cli.ANOMALY, exitCodeOf(asProgram(losing("1", 5))));
        assertEquals(Cli.ANOMALY, exitCodeOf(asProgram(losing("1", 5)), aborted));
        assertEquals(Cli.INCOMPLETE, exitCodeOf(asProgram(losing("1", 0)), aborted));
    }

    @Test
    void aProgramWithoutAcknowledgementsDoesNotPass() {
        MatrixRun unacknowledged = checked(UNCONFIRMED, 1, 10, 1);

        assertEquals(Cli.OK, exitCodeOf(unacknowledged));
        assertEquals(Cli.INCOMPLETE, exitCodeOf(asProgram(unacknowledged)));
    }

    @Test
    void theBuiltInProducerFailsOnlyWithSafeSettings() {
        assertEquals(Cli.OK, exitCodeOf(losing("1", 5), losing("all", 0)));
        assertEquals(Cli.ANOMALY, exitCodeOf(losing("all", 5)));
    }
}
