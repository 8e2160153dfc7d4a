package scripts.crashtest.checks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.crashtest.faults.badrecords.FedBadRecord;
import scripts.crashtest.faults.badrecords.UnblockedGroup;
import scripts.crashtest.faults.dependencies.DependencyUse;
import scripts.crashtest.faults.eachcall.CallFault;
import scripts.crashtest.faults.eachcall.PlannedTable;
import scripts.crashtest.faults.eachcall.PointLimit;
import scripts.crashtest.faults.eachcall.TestedCell;
import scripts.crashtest.faults.eachcall.TestedPoint;
import scripts.crashtest.faults.process.WriteHold;
import scripts.crashtest.history.Compare;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.Evidence;
import scripts.crashtest.history.HistoryFile;
import scripts.crashtest.run.Families;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Secrets;
import scripts.lib.core.events.Event;
import support.CrashCells;

/** Covers the histories that CrashTestSimulationTest doesn't generate. */
class JudgementTest {
    private static PlantedHistory ids(String... destinations) {
        return new PlantedHistory(Compare.IDS, destinations);
    }

    private static List<Long> byPeriod(Event verdict, String field) {
        return verdict.objects("faults").stream().map(row -> row.whole(field)).toList();
    }

    private static void assertSays(Event verdict, String field, String text) {
        assertTrue(String.valueOf(verdict.value(field)).contains(text), verdict.toString());
    }

    @Test
    void aLossBelongsToItsInputAndADuplicateToItsAppearance() {
        Event verdict = ids("out").periods(2, "a b other", "d", "a a e f").judge();

        assertEquals(List.of(0L, 1L, 0L), byPeriod(verdict, "lost"));
        assertEquals(List.of(0L, 0L, 2L), byPeriod(verdict, "duplicated"));
        assertEquals(List.of("c"), verdict.list("firstLost"));
        assertSays(verdict, "causes", "Fault 1: ID c was lost (offset 2 of in-0).");
    }

    @Test
    void lateOutputAndInputThatNeverDrainedAreNotLost() {
        Event verdict = ids("out").periods(2, "a b", "c", "d e f").feed(2).judge(Entry.Ending.ABORTED);

        assertEquals("incomplete", verdict.text("verdict"));
        assertEquals(0, verdict.whole("lost"));
    }

    @Test
    void onlyAnAcknowledgedInputMustAppear() {
        Event verdict = ids("out")
                .periods(1, "a")
                .feed(3)
                .add(new Entry.Input(1, "b", "other", 0, -1, 0, Entry.Outcome.INDETERMINATE))
                .add(new Entry.Input(2, "c", "other", 0, -1, 0, Entry.Outcome.FAILED))
                .write("out", "d")
                .drain()
                .judge();

        assertSays(verdict, "text", "PASS: All 2 input records");
    }

    @Test
    void inputThatKafkaTruncatedIsNotBlamedOnTheApplication() {
        Event verdict = ids("out")
                .periods(1, "a")
                .feed(2)
                .add(new Entry.Input(2, "c", "in", 0, 1, 0, Entry.Outcome.ACKNOWLEDGED))
                .write("out", "c")
                .drain()
                .judge();

        assertSays(verdict, "text", "INCOMPLETE: Kafka lost 1 acknowledged input record");
    }

    @Test
    void recordsThatRetentionDeletedStillCount() {
        PlantedHistory history = ids("out").periods(1, "a", "b");

        assertSays(history.add(new Entry.Reread(Map.of("out-0", 2L))).judge(), "text", "PASS");
    }

    @Test
    void aLossWithoutAFaultFailsOnlyIfTheUserChoseToCompareIds() {
        Entry.Ending early = Entry.Ending.ABORTED;

        assertSays(ids("out").periods(2, "a").judge(early), "text", "--compare ids makes that a FAIL");
        assertSays(new PlantedHistory(Compare.IDS, true, "out").periods(2, "a").judge(early), "text", "FAIL: 1 of 2");
        assertSays(
                new PlantedHistory(Compare.IDS, true, "out").periods(2, "xyz").judge(early), "text", "INCOMPLETE");
    }

    @Test
    void aTombstoneIsOutputOnlyIfTheApplicationWritesThemWithoutAFault() {
        assertSays(ids("out").periods(1, "a", "b=").judge(), "causes", "only a tombstone");
        assertSays(ids("out").periods(1, "a=", "b=").judge(), "text", "2 records is only a tombstone.");
    }

    @Test
    void idsThatVanishFromARunningSinkAreReportedAsSuch() {
        Event verdict = ids("sink")
                .feed(2)
                .sink("a", "a", "b")
                .drain()
                .feed(1)
                .sink("a", "c")
                .drain()
                .judge();

        assertSays(verdict, "text", "FAIL: 1 of 3 input records vanished from the sink");
        assertEquals(List.of(0L, 1L), byPeriod(verdict, "lost"));
        assertEquals(0, verdict.whole("duplicated"));
        assertEquals(1, verdict.list("causes").size());
    }

    @ParameterizedTest
    @CsvSource({
        "out, orders.DLT, orders.DLT, INCOMPLETE",
        "orders-dlq, out, orders-dlq, INCOMPLETE",
        "out, other, other, INCOMPLETE",
        "bad-orders, out, bad-orders, INCOMPLETE",
        "cache-invalidations, dlq, dlq, INCOMPLETE",
        "orders-dlq, out, out, PASS"
    })
    void theMainOutputMustGetRecords(String first, String second, String used, String result) {
        Event verdict = ids(first, second)
                .feed(1)
                .write(used, "a")
                .drain()
                .feed(1)
                .write(used, "b")
                .drain()
                .judge();

        assertSays(verdict, "text", result + ": ");
        assertEquals(2, verdict.object("outputs").orElseThrow().whole(used));
    }

    @Test
    void deadLettersDuringAFaultAreShownInItsRow() {
        Event verdict = ids("out", "dlq")
                .periods(1, "a")
                .feed(1)
                .write("dlq", "b")
                .drain()
                .judge();

        assertEquals("1 to dlq", verdict.objects("faults").get(1).text("note"));
    }

    @Test
    void theAdviceForAcksZeroIsAcksAll() {
        Entry write = new Entry.Write(1, "out", 0, 0, Entry.WriteState.SENT_WITHOUT_ACKS, List.of(1));

        assertSays(ids("out").periods(1, "a").feed(1).add(write).drain().judge(), "causes", "Use acks=all");
    }

    @Test
    void aPassNamesItsRestartsAndItsGaps() {
        Event verdict = ids("out")
                .periods(1, "a")
                .add(new Entry.StartsAtLatest())
                .add(new Entry.ReducedRate(200, 50))
                .feed(1)
                .add(new Entry.Instance(1, Entry.Instance.UNRESPONSIVE, Optional.empty(), Instant.EPOCH))
                .add(new WriteHold(35_000, false, 60_000))
                .write("out", "b")
                .drain()
                .judge();

        assertSays(verdict, "text", "needed a restart.");
        assertEquals(
                "needed a restart, no commit during the hold",
                verdict.objects("faults").get(1).text("note"));
        assertSays(verdict, "notes", "auto.offset.reset=latest");
        Stream.of("--compare records", "--instances 2", "--rate", "--max-stall", "every 60 s")
                .forEach(option -> assertSays(verdict, "untested", option));
    }

    @Test
    void anUnmetExpectationFails() {
        Entry unmet = new Entry.Expectation("epoch unchanged", false);

        assertSays(ids("out").periods(1, "a", "b").add(unmet).judge(), "text", "FAIL: The scenario's expectation");
    }

    @ParameterizedTest
    @CsvSource({
        "1, FAIL: The application is in a crash loop at offset 1 of in-0 (ID b).",
        "2, It never handled a record."
    })
    void aCrashLoopFailsOnceARecordWasHandled(int unhandled, String text) {
        Entry loop = new Entry.Stall(Entry.StallKind.CRASH_LOOP, 10_000, 2 - unhandled, unhandled, true);

        PlantedHistory history = ids("out").feed(2).write("out", unhandled == 1 ? "a" : "other");

        assertSays(history.add(loop).judge(Entry.Ending.ABORTED), "text", text);
    }

    /** The run feeds further records after it has noticed the stall, and those aren't among the unhandled ones. */
    @Test
    void aStallBeforeAnyRecordWasHandledIsIncomplete() {
        Entry stall = new Entry.Stall(Entry.StallKind.STUCK, 75_000, 0, 2, true);

        assertSays(ids("out").feed(9).add(stall).judge(Entry.Ending.ABORTED), "text", "INCOMPLETE: ");
    }

    @ParameterizedTest
    @CsvSource({"true, add --output prices", "false, pass --input prices"})
    void anIncompleteRunSaysWhatTheTrafficShows(boolean askedForInput, String advice) {
        Entry symptoms = new Evidence.Symptoms(
                List.of("prices"),
                askedForInput,
                List.of("db"),
                true,
                askedForInput ? List.of(9092) : List.of(),
                List.of(5432),
                false);

        Event verdict = ids("out").add(symptoms).judge(Entry.Ending.ABORTED);

        for (String text :
                List.of(advice, "--create-topic prices", "Pass {db}", "--listen 9092", "port 5432 refused")) {
            assertSays(verdict, "causes", text);
        }
        assertEquals(
                List.of(), ids("out").periods(1, "a", "b").add(symptoms).judge().list("causes"));
    }

    /** The record that seemed lost has arrived after all. */
    @Test
    void aTableThatFailFastHasCutShortCannotPass() {
        Event verdict = ids("out")
                .periods(1, "a")
                .feed(1)
                .add(new PlannedTable(List.of("db: COMMIT"), List.of(1), List.of("crash", "error"), false))
                .add(new TestedPoint("db", "COMMIT", 1, true))
                .write("out", "b")
                .drain()
                .judge();

        assertSays(verdict, "text", "INCOMPLETE: --fail-fast ended the table");
    }

    @ParameterizedTest
    @CsvSource({"FAILED, never succeeded", "DONE, left out call 2"})
    void aCallThatFailsUntilTheCommitIsNotLeftOut(Evidence.CallResult last, String conclusion) {
        Entry delivery = new Evidence.Delivery(1, "in", 0, 1, 1);
        PlantedHistory history = ids("out").periods(1, "a").feed(1);
        Stream.of(
                        new PlannedTable(List.of("api: POST"), List.of(2), List.of("stop"), false),
                        new Evidence.UsualCall(1, "api: GET", false, false, Optional.empty(), List.of()),
                        new Evidence.UsualCall(2, "api: POST", false, false, Optional.empty(), List.of()),
                        new Evidence.Focus(1),
                        delivery,
                        new Evidence.RecordCall(1, 1, "api: POST", Evidence.CallResult.HIT, Optional.empty()),
                        delivery,
                        new Evidence.RecordCall(
                                1,
                                1,
                                last == Evidence.CallResult.DONE ? "api: GET" : "api: POST",
                                last,
                                Optional.empty()),
                        new Entry.Commit(1, "g", Map.of("in-0", 2L), Instant.EPOCH),
                        new TestedCell(2, CallFault.STOP, Optional.of(1), Optional.empty()))
                .forEach(history::add);

        assertSays(history.drain().judge(), "causes", conclusion);
    }

    @Test
    void aFailedCallIsNotCalledIgnoredIfItsRecordWentToARetryTopic() {
        PlantedHistory history =
                ids("out").add(new Entry.Reads("retry")).periods(1, "a").feed(1);
        Stream.of(
                        new PlannedTable(List.of("api: POST"), List.of(1), List.of("error"), false),
                        new Evidence.UsualCall(1, "api: POST", false, false, Optional.empty(), List.of()),
                        new Evidence.Focus(1),
                        new Evidence.RecordCall(1, 1, "api: POST", Evidence.CallResult.HIT, Optional.empty()),
                        new Entry.Write(1, "retry", 0, -1, Entry.WriteState.ACKNOWLEDGED, List.of(1)),
                        new Entry.Commit(1, "g", Map.of("in-0", 2L), Instant.EPOCH),
                        new TestedCell(1, CallFault.ERROR, Optional.of(1), Optional.empty()))
                .forEach(history::add);

        assertSays(history.drain().judge(), "causes", "wrote the record to retry, which it also reads");
    }

    @Test
    void aRecordOfAnUnfinishedRowHasArrivedIfItIsInTheOutput() {
        Event verdict = ids("out").periods(1, "a").feed(3).write("out", "b c").judge(Entry.Ending.ABORTED);

        assertEquals(
                Map.of("arrived", 3L, "lost", 0L, "unfinished", 1L),
                Stream.of("arrived", "lost", "unfinished")
                        .collect(Collectors.toMap(
                                name -> name, verdict.object("records").orElseThrow()::whole)));
    }

    @Test
    void anInterruptedRunKeepsTheCountsOfItsFinishedRows() {
        Event verdict = ids("out").periods(2, "a b", "d").feed(2).judge(Entry.Ending.INTERRUPTED);

        assertSays(verdict, "text", "INTERRUPTED: ");
        assertEquals("incomplete", verdict.text("verdict"));
        assertEquals(1, verdict.objects("faults").get(1).whole("lost"));
        assertFalse(verdict.objects("faults").get(2).has("lost"));
    }

    @ParameterizedTest
    @CsvSource({"c, true", "d, false"})
    void lateOutputIsSuggestedOnlyIfNoLaterRecordHasArrived(String arrived, boolean isSuggested) {
        Event verdict = ids("out").periods(2, "a b", arrived).judge();

        assertEquals(isSuggested, verdict.list("notes").toString().contains("--output-delay"), verdict.toString());
    }

    @Test
    void recordsAreComparedWithTheReferenceInEachPeriod() {
        Event verdict = new PlantedHistory(Compare.RECORDS, "out")
                .periods(1, "k=1 k=1", "k=2 late=1", "k=4 k=1 k=9")
                .against(new PlantedHistory(Compare.RECORDS, "out").periods(1, "k=1 k=1 late=1", "k=2 k=3", "k=4"))
                .judge();

        assertEquals(List.of(0L, 1L, 0L), byPeriod(verdict, "lost"));
        assertEquals(List.of(0L, 0L, 1L), byPeriod(verdict, "duplicated"));
        assertEquals(List.of("out: k = 9"), verdict.list("firstWrong"));
    }

    @Test
    void longRecordsThatDifferOnlyAtTheEndAreDifferent() {
        String common = "k=" + "x".repeat(1_000);
        PlantedHistory reference = new PlantedHistory(Compare.RECORDS, "out").periods(1, common + "b");

        assertEquals(
                1,
                new PlantedHistory(Compare.RECORDS, "out")
                        .periods(1, common + "a")
                        .against(reference)
                        .judge()
                        .whole("lost"));
    }

    @Test
    void aWrongCountIsAttributedToThePeriodsThatChangedItsError() {
        Event verdict = new PlantedHistory(Compare.FINAL_VALUES, "out")
                .periods(1, "n=5 ok=1", "n=12 ok=9", "n=17", "n=23 ok=3")
                .against(new PlantedHistory(Compare.FINAL_VALUES, "out")
                        .periods(1, "n=5 ok=1", "n=10 ok=2", "n=15", "n=20 ok=3"))
                .judge();

        assertEquals(List.of(0L, 1L, 0L, 1L), byPeriod(verdict, "wrong"));
        assertEquals(List.of("out: n is 23 instead of 20"), verdict.list("firstWrong"));
    }

    @Test
    void finalValuesRefuseASinkWithRepeatedKeys() {
        Event verdict = new PlantedHistory(Compare.FINAL_VALUES, "sink")
                .feed(1)
                .sink("user:1|5", "user:2|6")
                .drain()
                .judge();

        assertSays(verdict, "text", "INCOMPLETE: Several lines of the output command have the key 'user'");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        f e h g | PASS |
        e f g e g h | PASS |
        g e f h g | FAIL: 1 of 8 records first appeared after | ID e first appeared in out-0 after the later ID g.
        e f g h f | FAIL: 1 of 2 keys ended with an old record | key-1 ends with ID f, although ID h is newer.
        """)
    void theOrderWithinAKeyAllowsOnlyRepeatedRuns(String output, String result, String cause) {
        Event verdict = ids("out").withKeys(2).periods(4, "a b c d", output).judge();

        assertSays(verdict, "text", result);
        assertSays(verdict, "causes", Objects.requireNonNullElse(cause, "[]"));
    }

    @Test
    void theOrderOfASinkIsThatOfItsLines() {
        PlantedHistory history = ids("sink")
                .withKeys(1)
                .feed(1)
                .sink("a")
                .drain()
                .feed(2)
                .sink("a", "c", "b")
                .drain();

        assertSays(
                history.add(new Entry.SinkOrder(List.of(0, 2, 1))).judge(),
                "causes",
                "ID b first appeared in the sink");
    }

    @ParameterizedTest
    @CsvSource({"out, b, passed on", "dlq, b, dead-lettered to dlq", "out, no-id, passed on", "out, a, skipped"})
    void aBadRecordMayGoAnywhere(String topic, String output, String note) {
        Event verdict = ids("out", "dlq")
                .periods(1, "a")
                .feed(2)
                .add(new FedBadRecord(1, Optional.empty()))
                .write(topic, output)
                .write("out", "c")
                .drain()
                .judge();

        assertSays(verdict, "text", "PASS: All 2 valid input records");
        assertEquals(note, verdict.objects("faults").get(1).text("note"));
    }

    @Test
    void aStopAtABadRecordExcusesOnlyTheRecordsThatCrashTestSkipped() {
        Event verdict = ids("out")
                .periods(1, "a")
                .feed(4)
                .add(new FedBadRecord(2, Optional.empty()))
                .add(new UnblockedGroup(2, List.of(1)))
                .write("out", "e")
                .drain()
                .judge();

        assertEquals(List.of("d"), verdict.list("firstLost"));
        assertSays(verdict, "text", "stopped at 1 bad record.");
    }

    @Test
    void aStopAtABadRecordIsMentionedBeforeARestart() {
        Event verdict = ids("out")
                .periods(1, "a")
                .feed(2)
                .add(new FedBadRecord(1, Optional.empty()))
                .add(new UnblockedGroup(1, List.of()))
                .add(new Entry.Instance(1, Entry.Instance.UNRESPONSIVE, Optional.empty(), Instant.EPOCH))
                .write("out", "c")
                .drain()
                .judge();

        assertSays(verdict, "text", "stopped at 1 bad record. The application stopped working without exiting");
    }

    @Test
    void aRunThatNeededARescueIsIncompleteUnlessThatIsAllowed() {
        Entry hang = new Entry.Instance(1, Entry.Instance.UNRESPONSIVE, Optional.empty(), Instant.EPOCH);
        for (Entry rescue : List.of(hang, new UnblockedGroup(1, List.of()))) {
            Event verdict = afterBadRecord(ids("out").unattended(), rescue);

            assertSays(verdict, "verdict", "incomplete");
            assertSays(verdict, "text", "add --allow-rescue");
            assertSays(afterBadRecord(ids("out"), rescue), "verdict", "pass");
        }

        Entry exit = new Entry.Instance(1, "exited", Optional.of(1), Instant.EPOCH);
        assertSays(afterBadRecord(ids("out").unattended(), exit), "verdict", "pass");
    }

    private static Event afterBadRecord(PlantedHistory history, Entry reaction) {
        return history.periods(1, "a")
                .feed(2)
                .add(new FedBadRecord(1, Optional.empty()))
                .add(reaction)
                .write("out", "c")
                .drain()
                .judge();
    }

    @Test
    void anEventThatWasFedTwiceMayAppearTwice() {
        Entry copy = new FedBadRecord(2, Optional.of(1));

        assertEquals(
                1,
                ids("out")
                        .periods(1, "a")
                        .feed(2)
                        .add(copy)
                        .write("out", "b b b")
                        .drain()
                        .judge()
                        .whole("duplicated"));
    }

    @Test
    void crashPointsShowTheGapInWhichARecordIsLost() {
        Event verdict = ids("out")
                .periods(1, "a")
                .feed(4)
                .add(new TestedPoint("db", "COMMIT", 1, true))
                .add(new TestedPoint("Kafka", "write to out", 2, true))
                .add(new TestedPoint("Kafka", "commit", 3, true))
                .add(new TestedPoint("db", "DELETE", 4, false))
                .add(new PointLimit(4, 30))
                .write("out", "b d d e")
                .drain()
                .judge();

        assertEquals(
                List.of("once", "lost", "duplicated", "not-reached"),
                CrashCells.of(verdict).stream()
                        .map(point -> point.text("result"))
                        .toList());
        assertSays(verdict, "causes", "ID c was lost by a crash before call 2 (Kafka: write to out).");
        assertSays(verdict, "notes", "only 4 of 30 calls");
    }

    @Test
    void anUnusedDependencyIsIncomplete() {
        Event verdict = ids("out")
                .periods(1, "a", "b")
                .add(new DependencyUse("db", "127.0.0.1:5432", false))
                .judge();

        assertSays(verdict, "text", "INCOMPLETE: The application never connected to the proxy of the dependency db");
    }

    @Test
    void differingReferenceRunsNameTheFieldToIgnore() {
        Function<Integer, PlantedHistory> run = time -> new PlantedHistory(Compare.RECORDS, "out")
                .periods(1, "a={\"text\":\"" + "x".repeat(100) + "\",\"meta\":{\"time\":" + time + "}}");

        Event verdict = run.apply(1).against(run.apply(2), run.apply(3)).judge();

        assertSays(verdict, "text", "INCOMPLETE: Two runs without faults produced different output");
        assertSays(verdict, "text", "the field 'meta.time' was 2 in one and 3 in the other");
        assertSays(verdict, "text", "--ignore-field meta.time");
    }

    @Test
    void differingNumbersInReferenceRunsAreBlamedOnTiming() {
        Function<Integer, PlantedHistory> run = total -> new PlantedHistory(Compare.FINAL_VALUES, "sink")
                .feed(1)
                .sink("account-1|" + total)
                .drain();

        Event verdict = run.apply(20).against(run.apply(7), run.apply(14)).judge();

        assertSays(verdict, "text", "the key 'account-1' ended as 7 in one and as 14 in the other");
        assertSays(verdict, "text", "depends on timing");
        assertFalse(verdict.text("text").contains("--ignore-field"), verdict.toString());
    }

    @Test
    void aCutOffHistoryIsIncompleteAndADamagedOneIsRefused(@TempDir Path directory) throws Exception {
        try (HistoryFile file = new HistoryFile(directory, Families.CODEC, new Secrets())) {
            ids("out").periods(1, "a", "b").entries.forEach(file);
        }
        Path path = directory.resolve(HistoryFile.NAME);
        String whole = Files.readString(path);

        Files.writeString(path, whole + "{\"op\":\"en");
        assertTrue(Families.judge(HistoryFile.read(directory, Families.CODEC))
                .lastLine()
                .startsWith("INCOMPLETE: The history has no end"));

        Files.writeString(path, whole.replaceFirst("\"index\":0", "\"index\":null"));
        assertTrue(assertThrows(Cli.Exit.class, () -> HistoryFile.read(directory, Families.CODEC))
                .getMessage()
                .contains("line 3"));
    }

    @Test
    void aDependencyThatIsAlsoReachedDirectlyIsNotTested() {
        Event verdict = ids("out")
                .periods(1, "a")
                .add(new DependencyUse("db", "127.0.0.1:5432", true))
                .add(new Entry.Connections(true, List.of("127.0.0.1:5432"), Optional.empty()))
                .judge();

        assertTrue(
                verdict.text("text")
                        .startsWith("INCOMPLETE: The application also connected directly to the dependency db"),
                verdict.toString());
    }

    @Test
    void aPassAccountsForTheRecordsThatWereSkippedWithABadOne() {
        Event verdict = ids("out")
                .periods(1, "a")
                .feed(3)
                .add(new FedBadRecord(2, Optional.empty()))
                .add(new UnblockedGroup(2, List.of(1)))
                .write("out", "d")
                .drain()
                .judge();

        assertSays(verdict, "text", "PASS: 2 of 3 valid input records reached out");
        assertEquals(
                "{arrived=2, lost=0, bad=1, skipped=1}",
                verdict.object("records").orElseThrow().fields().toString());
        assertSays(verdict, "notes", "1 because crash-test skipped the record");
    }

    @Test
    void aCellIsNotBlamedForTheDuplicateOfALaterOne() {
        Entry delivery = new Evidence.Delivery(1, "in", 0, 1, 1);
        PlantedHistory history = ids("out")
                .exactlyOnce()
                .periods(1, "a")
                .feed(2)
                .add(new PlannedTable(List.of("api: POST"), List.of(1), List.of("error", "stop"), false))
                .add(new Evidence.UsualCall(1, "api: POST", false, false, Optional.empty(), List.of()))
                .add(new Evidence.Focus(1))
                .add(delivery)
                .add(new Evidence.RecordCall(1, 1, "api: POST", Evidence.CallResult.HIT, Optional.empty()))
                .add(new TestedCell(1, CallFault.ERROR, Optional.of(1), Optional.empty()))
                .write("out", "b")
                .add(new Evidence.RecordCall(2, 1, "api: POST", Evidence.CallResult.HIT, Optional.empty()))
                .add(new TestedCell(1, CallFault.STOP, Optional.of(2), Optional.empty()))
                .add(delivery)
                .write("out", "b c");

        Event verdict = history.drain().judge();

        assertSays(verdict, "calls", "repeated-later");
        assertSays(verdict, "causes", "ID b was repeated after its own cell had ended.");
        assertSays(verdict, "stories", "The record appeared in out again.");
    }
}
