package scripts.lib.experiments.matrix;

import static org.junit.jupiter.api.Assertions.*;

import com.fasterxml.jackson.jr.ob.JSON;
import java.nio.charset.StandardCharsets;
import java.nio.file.*;
import java.util.*;
import java.util.stream.*;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.checks.processing.GroupLedger;
import scripts.lib.checks.processing.ProcessingAnomaly;
import scripts.lib.checks.processing.ProcessingVerdict;
import scripts.lib.checks.verdict.Findings;
import scripts.lib.checks.verdict.Result;
import scripts.lib.checks.verdict.Verdict;
import scripts.lib.clients.group.ProcessingMode;
import scripts.lib.core.cli.Cli;
import toolkit.EventSchema;

/** Checks, without a cluster, what a run of failover-matrix --consumers proves, and the table and advice of it. */
class ConsumerTableTest {
    private static final MatrixCell KILLED =
            new MatrixCell(ProcessingMode.AT_LEAST_ONCE, "classic", MatrixCell.Fault.KILL_MEMBER, "fast");
    private static final MatrixCell PAUSED =
            new MatrixCell(ProcessingMode.AT_LEAST_ONCE, "classic", MatrixCell.Fault.PAUSE_MEMBER, "fast");
    private static final MatrixCell NAIVE =
            new MatrixCell(ProcessingMode.AUTO_COMMIT, "classic", MatrixCell.Fault.KILL_MEMBER, "fast");
    private static final MatrixCell COPIED =
            new MatrixCell(ProcessingMode.EXACTLY_ONCE, "classic", MatrixCell.Fault.KILL_MEMBER, "fast");

    @TempDir
    Path folder;

    /** Returns a run of 1000 records with these anomalies, which a check would have found. */
    private static MatrixRun ran(
            MatrixCell cell, int number, long stallMs, Map<ProcessingAnomaly, Long> found, String... incomplete) {
        return ran(cell, number, stallMs, 10_000, found, incomplete);
    }

    private static MatrixRun ran(
            MatrixCell cell,
            int number,
            long stallMs,
            long sessionMs,
            Map<ProcessingAnomaly, Long> found,
            String... incomplete) {
        Findings<ProcessingAnomaly> findings = new Findings<>(EnumSet.allOf(ProcessingAnomaly.class));
        found.forEach(findings::count);
        Set<ProcessingAnomaly> failed = findings.found(anomaly -> anomaly.fails(cell.mode()));
        ProcessingVerdict verdict = new ProcessingVerdict(
                new Verdict.Outcome<>(
                        Result.of(!failed.isEmpty(), incomplete.length == 0),
                        findings,
                        failed,
                        List.of(incomplete),
                        false),
                new GroupLedger.Head("g", "t", cell.mode(), false, "read_uncommitted", null),
                List.of("m-1", "m-2"),
                new ProcessingVerdict.Counts(1000, 1000, 0));
        return MatrixTrial.result(
                new MatrixRun.Plan(cell, number, 2000, 2000),
                Map.of(
                        Measure.LONGEST_STALL,
                        stallMs,
                        Measure.NOT_ALL_OWNED,
                        stallMs - 1000,
                        Measure.SESSION,
                        sessionMs),
                verdict,
                1);
    }

    private static List<String> row(MatrixRun... runs) {
        String row = new MatrixTable(MatrixKind.CONSUMERS, List.of(runs))
                .markdown()
                .lines()
                .toList()
                .get(2);
        return Stream.of(row.split("\\|")).skip(1).map(String::strip).toList();
    }

    @Test
    void theRowHasTheSpreadAndInHowManyRunsThereWasAny() {
        assertEquals(
                List.of(
                        "at-least-once",
                        "classic",
                        "kill-member",
                        "fast",
                        "3",
                        "0",
                        "12.00 (11.00 to 14.00)",
                        "11.00 (10.00 to 13.00)",
                        "10",
                        "3000",
                        "0",
                        "95 in 2 of 3",
                        "-",
                        "0"),
                row(
                        ran(KILLED, 1, 11_000, Map.of(ProcessingAnomaly.TWICE, 90L)),
                        ran(KILLED, 2, 14_000, Map.of()),
                        ran(KILLED, 3, 12_000, Map.of(ProcessingAnomaly.TWICE, 5L))));
        List<String> copied = row(ran(COPIED, 1, 9000, Map.of(ProcessingAnomaly.TWICE, 4L)));
        assertEquals(List.of("0", "4", "0", "0"), copied.subList(10, 14), "processed twice, and once in the output");
    }

    @Test
    void whatAModeExcludesIsNamedAndWhatItPermitsIsCounted() {
        MatrixRun broken = ran(KILLED, 1, 9000, Map.of(ProcessingAnomaly.SKIPPED, 7L, ProcessingAnomaly.BACKWARDS, 2L));
        assertEquals(List.of("7", "0", "-", "2"), row(broken).subList(10, 14));
        MatrixRun naive = ran(
                NAIVE,
                1,
                9000,
                Map.of(ProcessingAnomaly.SKIPPED, 3L, ProcessingAnomaly.BACKWARDS, 2L),
                "auto-commit promises nothing");
        assertEquals(Proof.NOTHING_PROMISED, naive.proof());
        assertEquals(List.of("3", "0", "-", "0"), row(naive).subList(10, 14));
        assertEquals(
                "In 1 run, the at-least-once group skipped 7 records and processed 0 records twice. The group violated"
                        + " this mode's guarantee in 1 run. Investigate each violation. In 1 run, the auto-commit"
                        + " group skipped 3 records and processed 0 records twice.",
                new MatrixTable(MatrixKind.CONSUMERS, List.of(naive, broken))
                        .advice()
                        .get(0));
    }

    @Test
    void aRunThatWasNotCheckedToItsEndCountsOnlyWithItsTimes() {
        MatrixTable table = new MatrixTable(
                MatrixKind.CONSUMERS,
                List.of(
                        ran(
                                NAIVE,
                                1,
                                9000,
                                Map.of(ProcessingAnomaly.SKIPPED, 3L),
                                "auto-commit promises nothing",
                                "7 behind"),
                        MatrixRun.brokenOff(new MatrixRun.Plan(NAIVE, 2, 2000, 2000), "no coordinator", 1)));
        assertEquals(List.of(), table.advice());
        assertEquals("2 of 2", table.rows().get(0).get(5));
        assertEquals("9.00", table.rows().get(0).get(6));
        assertEquals("-", table.rows().get(0).get(10));
        assertEquals(
                List.of("The kill-member test with auto-commit mode and the classic protocol wasn't fully checked in 2"
                        + " of 2 runs. For incomplete runs, the table includes only the times. Details: auto-commit"
                        + " promises nothing; 7 behind; the run was aborted: no coordinator."),
                table.notes());
    }

    @Test
    void faultsAndProtocolsAreComparedWhereNothingElseDiffers() {
        MatrixRun killed = ran(KILLED, 1, 10_000, Map.of());
        MatrixRun other = ran(KILLED.with(Setting.PROTOCOL, "consumer"), 1, 15_000, Map.of());
        List<String> advice = new MatrixTable(
                        MatrixKind.CONSUMERS, List.of(ran(PAUSED, 1, 12_000, Map.of()), killed, other))
                .advice();
        assertEquals(
                List.of(
                        "In 3 runs, the at-least-once group skipped 0 records and processed 0 records twice.",
                        "With at-least-once mode and the classic protocol, the longest stall was 10.00 s for"
                                + " kill-member and 12.00 s for pause-member. These times are medians, measured with"
                                + " fast timeouts.",
                        "With the consumer protocol, the longest stall was 1.50 times as long as with the classic"
                                + " protocol (median of 1 combination, range 1.50 to 1.50)."),
                advice);
        MatrixRun otherSession = ran(KILLED.with(Setting.PROTOCOL, "consumer"), 1, 45_000, 45_000, Map.of());
        assertEquals(
                1,
                new MatrixTable(MatrixKind.CONSUMERS, List.of(killed, otherSession))
                        .advice()
                        .size(),
                "the sessions differ");
    }

    @Test
    void runsAreEventsAndTheMissingOnesAreDoneLater() throws Exception {
        List<MatrixRun> runs = List.of(
                ran(KILLED, 1, 10_000, Map.of(ProcessingAnomaly.TWICE, 5L)),
                ran(KILLED, 2, 10_000, Map.of(), "the group has not caught up: 9 records are not committed"),
                ran(NAIVE, 1, 10_000, Map.of(), "auto-commit promises nothing"),
                MatrixRun.brokenOff(new MatrixRun.Plan(NAIVE, 2, 2000, 2000), "no coordinator", 1));
        MatrixFolder written = new MatrixFolder(folder, MatrixKind.CONSUMERS);
        for (MatrixRun run : runs) {
            Map<String, Object> event = new HashMap<>(run.fields().asMap());
            event.putAll(Map.of("ts", Cli.timestamp(), "source", "failover-matrix", "type", "consumer-matrix-run"));
            EventSchema.validate(JSON.std.mapFrom(JSON.std.asString(event)));
            written.add(run);
        }
        MatrixFolder read = new MatrixFolder(folder, MatrixKind.CONSUMERS);
        assertEquals(0, read.readRuns());
        assertEquals(runs, read.runs());
        assertEquals(
                List.of(runs.get(1).plan(), runs.get(3).plan()), read.missing(List.of(KILLED, NAIVE), 2, 2000, 2000));
        assertReadAsSaved(folder.resolve("consumers.jsonl"), runs);
        MatrixFolder producers = new MatrixFolder(folder, MatrixKind.PRODUCERS);
        assertEquals(List.of(0, List.of()), List.of(producers.readRuns(), producers.runs()), "files of their own");
    }

    private void assertReadAsSaved(Path file, List<MatrixRun> runs) throws Exception {
        String text = Files.readString(file);
        Files.writeString(file, "\ufeff" + text.replace("\n", "\r\n"));
        MatrixFolder read = new MatrixFolder(folder, MatrixKind.CONSUMERS);
        assertEquals(List.of(0, runs), List.of(read.readRuns(), read.runs()));
        Files.writeString(file, text, StandardCharsets.UTF_16);
        Cli.Exit refusal = assertThrows(Cli.Exit.class, read::readRuns);
        assertEquals(file + " isn't valid UTF-8. Save the file as UTF-8.", refusal.getMessage());
    }
}
