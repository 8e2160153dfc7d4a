package scripts.lib.checks.processing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.*;

import java.io.*;
import java.nio.file.*;
import java.util.*;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.*;
import scripts.lib.checks.verdict.Result;
import scripts.lib.clients.group.MemberLedger;
import scripts.lib.clients.group.ProcessingMode;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.TerminalWidth;
import support.Repository;

/**
 * Tests the check of what a group processed, without a cluster: each anomaly of docs/reference/checks.md alone is
 * found.
 */
public class ProcessingCheckTest {
    /** Does one thing wrong with the records 10 to 14; what comes before and after them is as it should be. */
    private static final Map<ProcessingAnomaly, Consumer<PlantedGroup>> PLANTED = Map.ofEntries(
            Map.entry(ProcessingAnomaly.SKIPPED, g -> {
                g.committed("m-1", 15);
                g.output("m-1", 10, 14);
            }),
            Map.entry(ProcessingAnomaly.TWICE, g -> {
                g.processed("m-1", 10, 14);
                g.assigned("m-2");
                g.work(10, 14);
            }),
            Map.entry(ProcessingAnomaly.COMMITTED_EARLY, g -> {
                g.committed("m-1", 15);
                g.processed("m-1", 10, 14);
                g.output("m-1", 10, 14);
            }),
            Map.entry(
                    ProcessingAnomaly.OUT_OF_ORDER,
                    g -> g.committing(14, () -> {
                        g.processed("m-1", 11, 14);
                        g.processed("m-1", 10, 10);
                        g.output("m-1", 10, 14);
                    })),
            Map.entry(ProcessingAnomaly.BACKWARDS, g -> {
                g.work(10, 14);
                g.committed("m-1", 10);
            }),
            Map.entry(ProcessingAnomaly.TWO_OWNERS, g -> {
                g.assigned("m-2");
                g.committing(14, () -> {
                    g.processed("m-1", 10, 14);
                    g.output("m-1", 10, 14);
                });
            }),
            Map.entry(
                    ProcessingAnomaly.PHANTOM,
                    g -> g.committing(14, () -> {
                        g.processed("m-1", 10, 14, 4711);
                        g.output("m-1", 10, 14);
                    })),
            Map.entry(ProcessingAnomaly.LOST_SINCE, g -> {
                g.work(10, 14);
                g.lose(10);
                g.work(10, 14);
            }),
            Map.entry(ProcessingAnomaly.WITHOUT_OUTPUT, g -> g.committing(14, () -> g.processed("m-1", 10, 14))),
            Map.entry(ProcessingAnomaly.OUTPUT_TWICE, g -> {
                g.output("m-1", 10, 14);
                g.work(10, 14);
            }),
            Map.entry(ProcessingAnomaly.ABORTED_OUTPUT, g -> {
                g.processed("m-1", 10, 14);
                g.output("m-1", 10, 14);
                g.outcome("m-1", "aborted");
                g.line("{'by':'m-1','sought':{'0':10}}");
                g.committing(14, () -> g.processed("m-1", 10, 14));
            }));

    /** What is known of the first record of each. */
    private static final Map<ProcessingAnomaly, String> FIRST = Map.ofEntries(
            Map.entry(ProcessingAnomaly.SKIPPED, "10 key-10 "),
            Map.entry(ProcessingAnomaly.TWICE, "10 key-10 m-1, then m-2"),
            Map.entry(ProcessingAnomaly.COMMITTED_EARLY, "10 key-10 m-1"),
            Map.entry(ProcessingAnomaly.OUT_OF_ORDER, "10  m-1"),
            Map.entry(ProcessingAnomaly.BACKWARDS, "10  after 15"),
            Map.entry(ProcessingAnomaly.TWO_OWNERS, "10  m-1 while m-2 owned it"),
            Map.entry(ProcessingAnomaly.PHANTOM, "10  m-1"),
            Map.entry(ProcessingAnomaly.LOST_SINCE, "10  m-1"),
            Map.entry(ProcessingAnomaly.WITHOUT_OUTPUT, "10 key-10 "),
            Map.entry(ProcessingAnomaly.OUTPUT_TWICE, "10 key-10 "),
            Map.entry(ProcessingAnomaly.ABORTED_OUTPUT, "10  m-1:3"));

    /** Ledgers of earlier releases have no leader epoch. */
    static final int NOT_NOTED = -1;

    @TempDir
    Path folder;

    // ---- The table of docs/reference/checks.md ----

    private static final String TABLE_HEADER =
            "| Finding | Meaning | at-least-once | at-most-once | exactly-once | copy | auto-commit |";
    private static final int FIRST_MODE_COLUMN = 2;

    /** Returns each cell of the table mode x anomaly that says something. */
    static Stream<Arguments> promises() throws IOException {
        List<String> lines = Files.readAllLines(Repository.ROOT.resolve("docs/reference/checks.md"));
        int head = lines.indexOf(TABLE_HEADER);
        List<String> modes = cells(lines.get(head));
        List<Arguments> promises = new ArrayList<>();
        for (ProcessingAnomaly anomaly : ProcessingAnomaly.values()) {
            List<String> row = cells(lines.get(head + 2 + anomaly.ordinal()));
            assertTrue(anomaly.words().contains(row.get(0)), "rows are in the order of " + anomaly.words());
            for (int i = FIRST_MODE_COLUMN; i < modes.size(); i++) {
                if (!row.get(i).isEmpty()) promises.add(Arguments.of(modes.get(i), anomaly, row.get(i)));
            }
        }
        return promises.stream();
    }

    private static List<String> cells(String row) {
        return Stream.of(row.substring(1).split("\\|")).map(String::trim).toList();
    }

    public static ProcessingMode mode(String name) {
        return ProcessingMode.valueOf(name.toUpperCase(Locale.ROOT).replace('-', '_'));
    }

    @ParameterizedTest(name = "{0}: {1} {2}")
    @MethodSource("promises")
    void anAnomalyIsFoundAloneAndJudgedAsDocumented(String mode, ProcessingAnomaly anomaly, String promise)
            throws Exception {
        for (int epoch : anomaly == ProcessingAnomaly.LOST_SINCE ? List.of(3) : List.of(3, NOT_NOTED)) {
            assertFoundAlone(mode, anomaly, promise, epoch);
        }
    }

    private static void assertFoundAlone(String mode, ProcessingAnomaly anomaly, String promise, int epoch)
            throws Exception {
        PlantedGroup group = new PlantedGroup(mode(mode));
        group.epoch = epoch;
        group.work(0, 9);
        PLANTED.get(anomaly).accept(group);
        group.work(15, 29);
        ProcessingVerdict verdict = group.check();

        boolean isIntended = promise.equals("intended");
        assertEquals(isIntended ? List.of() : List.of(anomaly), found(verdict), "anomalies found");
        assertEquals(promise.equals("fails"), verdict.outcome().result() == Result.FAIL, verdict.sentence());
        if (!isIntended) {
            Map<String, Object> first = verdict.outcome().findings().examples().get(0);
            assertEquals(FIRST.get(anomaly), first.get("offset") + " " + first.get("key") + " " + first.get("members"));
            boolean isOne = anomaly == ProcessingAnomaly.BACKWARDS || anomaly == ProcessingAnomaly.OUT_OF_ORDER;
            assertEquals(isOne ? 1 : 5, verdict.count(anomaly));
        }
    }

    static List<ProcessingAnomaly> found(ProcessingVerdict verdict) {
        return Stream.of(ProcessingAnomaly.values())
                .filter(anomaly -> verdict.count(anomaly) > 0)
                .toList();
    }

    // ---- What is no anomaly ----

    @ParameterizedTest
    @EnumSource(ProcessingMode.class)
    void aGroupWithoutAFaultPassesUnlessItsModePromisesNothing(ProcessingMode mode) throws Exception {
        PlantedGroup group = new PlantedGroup(mode);
        group.work(0, 29);
        ProcessingVerdict verdict = group.check();
        assertEquals(List.of(), found(verdict));
        assertEquals(mode == ProcessingMode.AUTO_COMMIT ? 14 : 0, verdict.exitCode(), verdict.sentence());
    }

    @Test
    void aKilledMembersHalfLineIsNoDamageAlsoAfterTheGroupWasStartedAgain() throws Exception {
        PlantedGroup group = new PlantedGroup(ProcessingMode.AT_LEAST_ONCE);
        group.work(0, 9);
        group.line("{'by':'m-1','processed':0,'first':10,'la");
        group.head();
        group.assigned("m-1");
        group.work(10, 29);
        group.ended("m-1");
        pass(group.check());
    }

    @Test
    void filesOfOneGroupThatWorkedAtTheSameTimeAreReadInTheOrderOfTime() throws Exception {
        PlantedGroup whole = new PlantedGroup(ProcessingMode.AT_LEAST_ONCE);
        whole.work(0, 9);
        whole.assigned("m-2");
        whole.work(10, 19);
        whole.assigned("m-1");
        whole.work(20, 29);
        Path one = folder.resolve("one.jsonl");
        whole.write(one);
        List<String> lines = Files.readAllLines(one);
        Path other = folder.resolve("other.jsonl");
        // In the other file the member has the same name, as on another machine.
        Files.write(
                other,
                lines.stream()
                        .filter(line -> !line.contains("m-1"))
                        .map(line -> line.replace("m-2", "m-1"))
                        .toList());
        Files.write(one, lines.stream().filter(line -> !line.contains("m-2")).toList());
        pass(whole.check(one, other));
        pass(whole.check(other, one));
    }

    static void pass(ProcessingVerdict verdict) {
        assertEquals(Result.PASS, verdict.outcome().result(), verdict.sentence());
        assertEquals(List.of(), found(verdict));
    }

    // ---- What is incomplete ----

    @Test
    void aGroupThatIsBehindSaysHowFar() throws Exception {
        PlantedGroup group = new PlantedGroup(ProcessingMode.AT_LEAST_ONCE);
        group.work(0, 19);
        group.committed = 20;
        incomplete(group, "the group has not caught up and still has to commit 10 records");
    }

    @Test
    void whatExpiredIsNamed() throws Exception {
        PlantedGroup group = new PlantedGroup(ProcessingMode.AT_LEAST_ONCE);
        group.work(0, 29);
        group.logStart = 7;
        incomplete(group, "offsets 0 to 6 of partition 0 expired before they were checked");
    }

    /** The log's start moves before the first record is read. */
    @Test
    void whatExpiresWhileItIsReadIsNamed() throws Exception {
        PlantedGroup group = new PlantedGroup(ProcessingMode.AT_LEAST_ONCE);
        group.work(0, 29);
        group.expiresTo = 7;
        incomplete(group, "offsets 0 to 6 of partition 0 expired during the check");
    }

    @Test
    void aGroupWhoseOffsetsAreGoneHasNotGoneBackwards() throws Exception {
        PlantedGroup group = new PlantedGroup(ProcessingMode.AT_LEAST_ONCE);
        group.work(0, 29);
        group.committed = -1;
        incomplete(
                group,
                "the group's offset for partition 0 has expired or was deleted",
                "the group has not caught up and still has to commit 30 records");
    }

    @Test
    void anOffsetThatIsLowerThanTheOneConfirmedIsNamed() throws Exception {
        PlantedGroup group = new PlantedGroup(ProcessingMode.AT_LEAST_ONCE);
        group.work(0, 29);
        group.committed = 20;
        incomplete(
                group,
                "the group's offset for partition 0 is 20 despite a confirmed commit of offset 30, so either the"
                        + " offset was reset or a commit was lost",
                "the group has not caught up and still has to commit 10 records");
    }

    /** The other machine's clock is behind, so that its commits seem to come before what they cover. */
    @Test
    void clocksThatDifferAreNoAnomaly() throws Exception {
        PlantedGroup group = new PlantedGroup(ProcessingMode.AT_LEAST_ONCE);
        group.work(0, 14);
        Path one = folder.resolve("one.jsonl");
        group.write(one);
        PlantedGroup other = new PlantedGroup(ProcessingMode.AT_LEAST_ONCE);
        other.work(15, 29);
        Path behind = folder.resolve("behind.jsonl");
        other.write(behind);
        ProcessingVerdict verdict = group.check(one, behind);
        assertEquals(List.of(14, 0L), List.of(verdict.exitCode(), verdict.count(ProcessingAnomaly.COMMITTED_EARLY)));
        assertEquals(
                List.of("the order of some events depends on the clocks of the machines that wrote the ledgers"),
                verdict.incomplete());
    }

    /** Its offsets are asked for before the ledger is read, which then has later commits. */
    @Test
    void aGroupThatStillWorksHasNotGoneBackwards() throws Exception {
        PlantedGroup group = new PlantedGroup(ProcessingMode.AT_LEAST_ONCE);
        group.work(0, 29);
        group.committed = 20;
        group.meanwhile = checker -> checker.later(Map.of(new TopicPartition("t", 0), 30L), false);
        incomplete(group, "the group has not caught up and still has to commit 10 records");
    }

    @Test
    void whatACompactedTopicLacksIsNoPhantom() throws Exception {
        PlantedGroup group = new PlantedGroup(ProcessingMode.AT_LEAST_ONCE);
        group.processed("m-1", 0, 29, 1);
        group.committed("m-1", 30);
        group.meanwhile = checker -> checker.later(Map.of(new TopicPartition("t", 0), 30L), true);
        incomplete(group, "some processed records are missing, but compaction may have removed them");
    }

    @Test
    void anOpenTransactionIsNamed() throws Exception {
        PlantedGroup group = new PlantedGroup(ProcessingMode.AT_LEAST_ONCE);
        group.work(0, 29);
        group.meanwhile = checker -> checker.open(0, 30);
        incomplete(group, "partition 0 has an open transaction that starts at offset 30");
    }

    @Test
    void damagedLinesAreCountedAndEndNothing() throws Exception {
        PlantedGroup group = new PlantedGroup(ProcessingMode.AT_LEAST_ONCE);
        group.work(0, 29);
        group.line("no JSON");
        group.line("{'by':'m-1','processed':0}");
        group.line("{'by':'m-1','committed':{'first':5}}");
        group.line("{'by':'m-1','assigned':['0']}");
        group.line("{'by':17}");
        incomplete(group, "the ledger contains 5 malformed lines");
    }

    @Test
    void aPartitionThatTheTopicLacksIsNamed() throws Exception {
        PlantedGroup group = new PlantedGroup(ProcessingMode.AT_LEAST_ONCE);
        group.work(0, 29);
        group.line("{'by':'m-1','processed':7,'first':0,'last':4,'hash':1}");
        incomplete(group, "partition 7 appears in the ledger but could not be read");
    }

    @Test
    void aGroupThatDidNothingProvesNothing() throws Exception {
        PlantedGroup group = new PlantedGroup(ProcessingMode.AT_LEAST_ONCE);
        group.committed = 0;
        incomplete(
                group,
                "no record was processed, so there is nothing to check",
                "the group has not caught up and still has to commit 30 records");
    }

    static void incomplete(PlantedGroup group, String... reasons) throws Exception {
        ProcessingVerdict verdict = group.check();
        assertEquals(List.of(reasons), verdict.incomplete());
        assertEquals(List.of(14, List.of()), List.of(verdict.exitCode(), found(verdict)));
    }

    // ---- What is no ledger of a group ----

    @Test
    void whatIsNoLedgerOfThisGroupIsRefusedInOneSentence() throws Exception {
        PlantedGroup group = new PlantedGroup(ProcessingMode.AT_LEAST_ONCE);
        Path ledger = folder.resolve("ledger.jsonl");
        group.write(ledger);
        String ours = Files.readString(ledger);
        refused("{\"ledger\":2,\"run\":\"R\",\"producer\":\"p\"}", "it doesn't start with the expected header.");
        refused("", "it doesn't start with the expected header.");
        refused("\u0000\u0001\u0002", "it doesn't start with the expected header.");
        refused(
                ours.replace("at-least-once", "at-\\u001b[31m"),
                "uses the mode 'at-\\u001b[31m', which this release doesn't support");
        refused(ours.replace("\"topic\"", "\"tipoc\""), "is malformed, because its header has no 'topic' field.");
        refused(
                ours + ours.replace("\"g\"", "\"h\""),
                "contains entries for a different group, topic or mode. Check one group, topic and mode at a time.");
        assertRefused(folder, "Cannot read the ledger " + folder + ": ");
        assertRefused(folder.resolve("none"), "Cannot read the ledger " + folder.resolve("none") + ": ");
    }

    @Test
    void ledgersOfSeveralGroupsOrTopicsAreCheckedByThemselves() throws Exception {
        Path ledger = folder.resolve("a.jsonl");
        new PlantedGroup(ProcessingMode.AT_LEAST_ONCE).write(ledger);
        Path other = Files.writeString(
                folder.resolve("b.jsonl"), Files.readString(ledger).replace("\"topic\":\"t\"", "\"topic\":\"u\""));
        List<File> files = List.of(ledger.toFile(), other.toFile(), ledger.toFile());
        assertEquals(
                List.of(List.of(files.get(0), files.get(0)), List.of(files.get(1))),
                List.copyOf(ProcessingChecker.byGroup(files)));
    }

    private void refused(String content, String reason) throws Exception {
        assertRefused(Files.writeString(folder.resolve("other"), content), reason);
    }

    private static void assertRefused(Path file, String reason) {
        StringWriter err = new StringWriter();
        Cli.Exit exit = assertThrows(Cli.Exit.class, () -> GroupLedger.read(List.of(file.toFile()), ""));
        new PrintWriter(err, true).println(Cli.printable(exit.getMessage()));
        assertEquals(2, exit.code);
        assertTrue(err.toString().contains(reason), err.toString());
        assertEquals(1, err.toString().lines().count(), err.toString());
    }

    @Test
    void controlCharactersOfKeysAndNamesAreEscaped() throws Exception {
        PlantedGroup group = new PlantedGroup(ProcessingMode.AT_LEAST_ONCE);
        group.keyOf10 = "\u001b[2J\nPASS: all is well.\u202e";
        group.work(0, 9);
        group.committed("m-1", 15);
        group.assigned("m\\u001b[31m\\nPASS");
        group.work(15, 24);
        group.assigned("m-1");
        group.processed("m\\u001b[31m\\nPASS", 25, 29);
        group.committed("m-1", 30);
        StringWriter out = new StringWriter();
        group.check().longForm(TerminalWidth.NO_LIMIT).forEach(new PrintWriter(out, true)::println);
        assertTrue(out.toString().contains("\\u001b[2J\\u000aPASS: all is well.\\u202e"), out.toString());
        assertTrue(out.toString().contains("m\\u001b[31m\\u000aPASS while m-1 owned it"), out.toString());
        assertEquals("", out.toString().replaceAll("[^\\p{Cc}\\p{Cf}]|\n", ""), out.toString());
        assertEquals(
                0,
                out.toString().lines().filter(line -> line.startsWith("PASS")).count());
    }

    // ---- Memory ----

    @Tag("soak") // The input has a million records.
    @Test
    void aMillionRecordsThatWereNotedOneByOneTake64Megabytes() throws Exception {
        Process child = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx64m",
                        "-XX:+UseSerialGC",
                        "-cp",
                        System.getProperty("java.class.path"),
                        ProcessingCheckTest.class.getName(),
                        folder.resolve("million.jsonl").toString())
                .redirectErrorStream(true)
                .start();
        String out = new String(child.getInputStream().readAllBytes(), UTF_8);
        assertTrue(child.waitFor(2, TimeUnit.MINUTES));
        assertEquals(
                "PASS: group g committed 1000000 records of t in at-least-once mode; it processed each record once and"
                        + " in order",
                out.trim());
    }

    /** Checks a million records of eight partitions, each noted by itself. */
    public static void main(String... args) throws Exception {
        int partitions = 8;
        int perPartition = 125_000;
        File file = new File(args[0]);
        try (PrintWriter out = new PrintWriter(file, UTF_8)) {
            out.println("{\"processing\":1,\"group\":\"g\",\"topic\":\"t\",\"mode\":\"at-least-once\","
                    + "\"isolation\":\"read_committed\",\"startOffsets\":[0,0,0,0,0,0,0,0]}");
            for (int first = 0; first < perPartition; first += 10) {
                for (int p = 0; p < partitions; p++) range(out, p, first);
            }
        }
        Map<TopicPartition, Long> ends = new HashMap<>();
        Map<TopicPartition, Long> starts = new HashMap<>();
        for (int p = 0; p < partitions; p++) {
            ends.put(new TopicPartition("t", p), (long) perPartition);
            starts.put(new TopicPartition("t", p), 0L);
        }
        ProcessingChecker checker = new ProcessingChecker(GroupLedger.read(List.of(file), ""), ends, null);
        checker.begins(null, starts, ends);
        for (int offset = 0; offset < perPartition; offset++) {
            for (int p = 0; p < partitions; p++) checker.record(p, offset, -1, key(p, offset), offset);
        }
        for (int p = 0; p < partitions; p++) checker.reached(p, perPartition);
        ProcessingVerdict verdict = checker.verdict();
        System.out.println(verdict.outcome().result() + ": " + verdict.sentence());
    }

    private static void range(PrintWriter out, int partition, int first) {
        for (int offset = first; offset < first + 10; offset++) {
            long hash = MemberLedger.hash(0, key(partition, offset), offset);
            out.printf(
                    "{\"by\":\"m-1\",\"processed\":%d,\"first\":%d,\"last\":%d,\"hash\":%d,\"from\":%d,\"at\":%d}%n",
                    partition, offset, offset, hash, offset, offset);
        }
        out.printf(
                "{\"by\":\"m-1\",\"committed\":{\"%d\":%d},\"from\":%d,\"at\":%d}%n",
                partition, first + 10, first + 9, first + 10);
    }

    private static byte[] key(int partition, int offset) {
        return ("run/p/" + partition + "/" + offset).getBytes(UTF_8);
    }
}
