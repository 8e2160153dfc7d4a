package scripts.lib.checks.delivery;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.*;

import java.io.*;
import java.nio.file.*;
import java.util.*;
import java.util.stream.LongStream;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import scripts.CheckDelivery;
import scripts.lib.checks.log.ModelledTopic;
import scripts.lib.checks.verdict.VerdictRule;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.util.ExitCodes.Exit;
import scripts.lib.steps.perftest.RangeLedger;
import scripts.lib.steps.perftest.ResultFiles;
import support.TestCluster;

/**
 * Checks perf's ledger of acknowledged offsets, and check-delivery's verdict on it: written by the producers'
 * callbacks, read back, compared with a planted log.
 */
class LoadLedgerTest {
    @TempDir
    Path folder;

    private RangeLedger perf(boolean transactional) throws IOException {
        Properties producer = new Properties();
        if (transactional) producer.put("transactional.id", "x");
        return new RangeLedger(folder.resolve("load.jsonl"), 1, "t", "id", producer);
    }

    private LoadChecker written(RangeLedger ledger) throws Exception {
        ledger.finish(new RangeLedger.End(0, 0, 1000));
        return read().values().iterator().next();
    }

    private Map<String, LoadChecker> read() throws Exception {
        Map<String, LoadChecker> topics = new LinkedHashMap<>();
        for (File part :
                JoinedLedgers.separate(List.of(folder.resolve("load.jsonl").toFile()))) {
            LoadLedger.read(part, topics);
        }
        return topics;
    }

    /** What the earlier topic had would be lost in the one that is there now. */
    @Test
    void ledgersFromBeforeAndAfterATopicWasMadeAgainAreNotCheckedTogether() throws Exception {
        Map<String, LoadChecker> topics = new LinkedHashMap<>();
        for (String id : List.of("\"topicId\":\"before\",", "", "\"topicId\":\"before\",")) {
            LoadLedger.read(head(id), topics); // earlier releases did not note it
        }
        assertEquals("before", topics.get("t").topicId);
        Cli.Exit exit = assertThrows(Cli.Exit.class, () -> LoadLedger.read(head("\"topicId\":\"after\","), topics));
        assertEquals(
                "Topic t was deleted and recreated between the runs that wrote these ledgers. Check each run"
                        + " separately.",
                exit.getMessage());
    }

    @Test
    void anEmptyLineMayComeFirst() throws Exception {
        File ledger = head("");
        Files.writeString(ledger.toPath(), "\r\n\n" + Files.readString(ledger.toPath()));
        assertEquals(LedgerKind.LOAD, LedgerKind.of(ledger));
        Map<String, LoadChecker> topics = new HashMap<>();
        LoadLedger.read(ledger, topics);
        assertEquals(Set.of("t"), topics.keySet());
    }

    private File head(String topicId) throws IOException {
        String head = "{\"ranges\":1," + topicId + "\"run\":\"R\",\"topics\":[\"t\"]}\n";
        return Files.writeString(folder.resolve("head.jsonl"), head).toFile();
    }

    private String text() throws Exception {
        return Files.readString(folder.resolve("load.jsonl"));
    }

    /** Plants partition 0's log from offset 0: one record at each of these offsets, none elsewhere. */
    private static void log(LoadChecker ranges, long end, long... offsets) {
        ranges.reached(0, 0);
        for (long offset : offsets) ranges.record(0, offset, 500);
        ranges.reached(0, end);
    }

    private static void expect(LoadChecker ranges, String verdict, long acknowledged, long found, Object... anomalies) {
        LoadVerdict v = ranges.verdict();
        Map<Anomaly, Long> wanted = new EnumMap<>(Anomaly.class);
        for (Anomaly a : List.of(Anomaly.LOST, Anomaly.UNSEEN, Anomaly.EXPIRED, Anomaly.INCONSISTENT))
            wanted.put(a, 0L);
        for (int i = 0; i < anomalies.length; i += 2)
            wanted.put(Anomaly.valueOf((String) anomalies[i]), (long) (int) anomalies[i + 1]);
        assertEquals(wanted, v.outcome().findings().counts());
        assertEquals(
                List.of(verdict, acknowledged, found),
                List.of(v.verdict(), v.counts().acknowledged(), v.counts().found()),
                v.toString());
        assertEquals(Map.of("pass", 0, "fail", 13, "incomplete", 14).get(verdict), v.exitCode());
    }

    private LoadChecker ranges(long... firstAndLast) {
        LoadChecker ranges = new LoadChecker("t");
        for (int i = 0; i < firstAndLast.length; i += 2) ranges.add(0, firstAndLast[i], firstAndLast[i + 1]);
        return ranges;
    }

    // ---- Written ----

    @Test
    void offsetsThatAdjoinAreOneRangeWhoeverWroteThem() throws Exception {
        RangeLedger ledger = perf(false);
        RangeLedger.Part a = ledger.part(), b = ledger.part();
        for (long offset = 0; offset < 30; offset++)
            (offset / 5 % 2 == 0 ? a : b).acknowledged(2, offset); // batches in turn
        for (long offset : new long[] {105, 106, 100, 101, 102, 103, 104, 200})
            a.acknowledged(0, offset); // sent again, out of order
        Map<String, LoadChecker> topics = Map.of("t", written(ledger));
        assertTrue(text().contains("{\"topic\":\"t\",\"partition\":2,\"first\":0,\"last\":29,\"count\":30}\n"), text());
        assertTrue(
                text().contains("{\"topic\":\"t\",\"partition\":0,\"first\":100,\"last\":106,\"count\":7}\n"
                        + "{\"topic\":\"t\",\"partition\":0,\"first\":200,\"last\":200,\"count\":1}\n"),
                text());
        assertTrue(text().contains("\"acknowledged\":38"), text());
        assertEquals(
                List.of(0L, 29L),
                List.of(topics.get("t").startOf(2), topics.get("t").highestOf(2)));
    }

    @Test
    void twoSimultaneousRunsBothKeepTheirLedgers() throws Exception {
        RangeLedger first = perf(false);
        RangeLedger second = new RangeLedger(folder.resolve("load.jsonl"), 2, "t", "id", new Properties());
        first.checkpoint();
        first.checkpoint();
        second.part().acknowledged(0, 7);
        second.finish(new RangeLedger.End(0, 0, 1000));

        first.finish(new RangeLedger.End(0, 0, 1000));

        assertTrue(Files.readString(folder.resolve("load.jsonl.before-2")).contains("\"first\":7"));
        assertTrue(text().contains("\"acknowledged\":0"), text());
    }

    /** As by cat, of which the second may lack its end. */
    @Test
    void ledgersInOneFileAreReadAsTheyWere() throws Exception {
        String both = "";
        for (long first : new long[] {0, 10}) {
            RangeLedger ledger = perf(false);
            RangeLedger.Part part = ledger.part();
            for (long offset = first; offset < first + 10; offset++) part.acknowledged(0, offset);
            written(ledger);
            both += text();
        }
        Files.writeString(folder.resolve("load.jsonl"), both);
        LoadChecker ranges = read().get("t");
        log(ranges, 20, LongStream.range(0, 20).toArray());
        expect(ranges, "pass", 20, 20);
        Files.writeString(folder.resolve("load.jsonl"), both.substring(0, both.lastIndexOf("{\"end\"")));
        ranges = read().get("t");
        log(ranges, 20, LongStream.range(0, 20).toArray());
        expect(ranges, "incomplete", 20, 20);
    }

    @Test
    void inATransactionNothingIsAcknowledgedBeforeItIsCommitted() throws Exception {
        RangeLedger ledger = perf(true);
        RangeLedger.Part part = ledger.part();
        for (long offset = 0; offset < 10; offset++) part.acknowledged(0, offset);
        part.committed();
        for (long offset = 11; offset < 20; offset++) part.acknowledged(0, offset);
        part.committed();
        for (long offset = 21; offset < 25; offset++) part.acknowledged(0, offset);
        LoadChecker ranges = written(ledger);
        log(ranges, 26, 0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 11, 12, 13, 14, 15, 16, 17, 18, 19);
        expect(ranges, "pass", 19, 19);
    }

    @Test
    void whileTheRunGoesOnItIsKnownHowFarItWas() throws Exception {
        RangeLedger ledger = perf(false);
        RangeLedger.Part part = ledger.part();
        for (long offset = 0; offset < 10; offset++) part.acknowledged(0, offset);
        ledger.checkpoint();
        assertTrue(text().contains("\"last\":9,") && !text().contains("\"end\""), text());
        for (long offset = 10; offset < 20; offset++) part.acknowledged(0, offset);
        ledger.checkpoint();
        LoadChecker ranges = read().get("t");
        assertFalse(ranges.producersEnded());
        log(ranges, 30, LongStream.range(0, 20).toArray());
        expect(ranges, "incomplete", 20, 20);
    }

    @Test
    void aFileThatIsNoLedgerOfPerfIsLeftAsItIs() throws Exception {
        Path file = Files.writeString(folder.resolve("load.jsonl"), "{\"ledger\":2}\n");
        assertEquals(2, assertThrows(Exit.class, () -> requireReplaceable(file)).code);
        assertEquals("{\"ledger\":2}\n", Files.readString(file));
        Files.delete(file);
        requireReplaceable(file);
        perf(false).checkpoint();
        assertTrue(text().startsWith("{\"ranges\":1,"), text());
        requireReplaceable(file);
    }

    private static void requireReplaceable(Path file) throws IOException {
        ResultFiles.requireReplaceable(file, RangeLedger.BEGINNING, "--ledger");
    }

    // ---- Compared ----

    @Test
    void whatHasARecordIsFoundAndWhatHasNoneIsLost() {
        LoadChecker ranges = ranges(0, 4, 6, 9);
        log(ranges, 12, 0, 1, 4, 5, 6, 7, 8, 11);
        expect(ranges, "fail", 9, 6, "LOST", 3);
    }

    @Test
    void beyondWhatWasReachedIsUnseenOrLostIfTheLogEndsThere() {
        LoadChecker ranges = ranges(0, 9);
        log(ranges, 4, 0, 1, 2, 3);
        expect(ranges, "incomplete", 10, 4, "UNSEEN", 6);
        ranges = ranges(0, 9);
        log(ranges, 4, 0, 1, 2, 3);
        ranges.ended(0);
        expect(ranges, "fail", 10, 4, "LOST", 6);
    }

    @Test
    void beforeTheLogsStartIsExpiredAlsoWhenItMovesOnMeanwhile() {
        LoadChecker ranges = ranges(0, 9);
        ranges.expired(0, 0, 2);
        ranges.reached(0, 2);
        ranges.record(0, 2, 500);
        ranges.reached(0, 3);
        ranges.expired(0, 4, 7); // 3 had been read past
        ranges.reached(0, 7);
        for (long offset = 7; offset < 10; offset++) ranges.record(0, offset, 500);
        ranges.reached(0, 10);
        expect(ranges, "fail", 10, 4, "LOST", 1, "EXPIRED", 5);
    }

    @Test
    void whatIsLaterThanTheRunHasTakenThePlaceOfWhatIsLost() throws Exception {
        RangeLedger ledger = perf(false);
        RangeLedger.Part part = ledger.part();
        for (long offset = 0; offset < 4; offset++) part.acknowledged(0, offset);
        LoadChecker ranges = written(ledger); // up to 1000
        log(ranges, 2, 0, 1);
        ranges.record(0, 2, 1001);
        ranges.record(0, 3, 999);
        assertEquals(1, ranges.verdict().lost());
        // The report adds these two counts, so a record must be in only one of them.
        expect(ranges, "fail", 4, 3, "LOST", 1, "INCONSISTENT", 0);
    }

    @Test
    void inACompactedTopicWhatIsGoneProvesNothing() {
        LoadChecker ranges = ranges(0, 4);
        ranges.compacted(Optional.of(true));
        log(ranges, 5, 0, 4);
        expect(ranges, "incomplete", 5, 2);
        assertEquals(3, ranges.verdict().counts().gaps());
        String why = String.join("; ", ranges.verdict().incomplete());
        assertEquals(
                "the topic has no record at 3 acknowledged offsets, starting with offset 1 of partition 0, but it is"
                        + " compacted and may have kept only a later record with the same key",
                why);
    }

    @Test
    void compactionMovesNeitherTheStartNorTheEndOfALog() {
        LoadChecker ranges = ranges(0, 9);
        ranges.compacted(Optional.of(true));
        ranges.expired(0, 0, 1);
        ranges.reached(0, 1);
        ranges.record(0, 3, 500);
        ranges.reached(0, 4);
        ranges.ended(0);
        expect(ranges, "fail", 10, 1, "EXPIRED", 1, "LOST", 6);
        assertEquals(2, ranges.verdict().counts().gaps());
    }

    /** Returns a client of a cluster with this cleanup policy for the topic, or one that refuses to return it. */
    @Test
    void whereItMayNotBeAskedWhetherATopicIsCompactedAGapIsNoLoss() throws Exception {
        Map<String, Object[]> expected = new HashMap<>(
                Map.of("delete", new Object[] {"fail", "LOST", 3}, "compact,delete", new Object[] {"incomplete"}));
        expected.put(null, new Object[] {"incomplete"});
        for (var policy : expected.entrySet()) {
            LoadChecker ranges = ranges(0, 4);
            ranges.begins(ModelledTopic.admin("t", policy.getKey()), Map.of(), Map.of());
            log(ranges, 5, 0, 4);
            Object[] wanted = policy.getValue();
            expect(ranges, (String) wanted[0], 5, 2, Arrays.copyOfRange(wanted, 1, wanted.length));
            assertEquals(
                    policy.getKey() == null,
                    ranges.verdict().incomplete().toString().contains("without reading the topic's configuration"),
                    ranges.verdict().toString());
        }
        LoadChecker whole = ranges(0, 1);
        whole.begins(ModelledTopic.admin("t", null), Map.of(), Map.of());
        log(whole, 2, 0, 1);
        expect(whole, "pass", 2, 2);
    }

    @Test
    void withoutAnAcknowledgementNothingIsProved() throws Exception {
        LoadChecker ranges = written(perf(false)); // acks=0
        log(ranges, 3, 0, 1, 2);
        expect(ranges, "incomplete", 0, 0);
    }

    @Test
    void twoRunsThatWereToldTheSameOffsetAreInconsistent() {
        LoadChecker ranges = ranges(0, 4, 3, 5);
        log(ranges, 6, 0, 1, 2, 3, 4, 5);
        expect(ranges, "fail", 8, 6, "INCONSISTENT", 2);
    }

    /**
     * With acks=1 the leader has 1000 records that no follower fetched, and comes back with 500; the run goes on at
     * offset 500. Every offset has a record, and 500 records are lost.
     */
    @Test
    void anOffsetThatOneRunWasToldTwiceIsOfALostRecord() throws Exception {
        RangeLedger ledger = perf(false);
        RangeLedger.Part part = ledger.part(), other = ledger.part();
        for (long offset = 0; offset < 1000; offset++) part.acknowledged(0, offset);
        for (long offset = 500; offset < 1200; offset++) part.acknowledged(0, offset);
        ledger.checkpoint();
        LoadChecker interim = read().get("t");
        for (long offset = 1200; offset < 1500; offset++) other.acknowledged(0, offset);
        LoadChecker ranges = written(ledger);
        assertTrue(text().contains("\"acknowledged\":2000,\"twice\":500,"), text());
        for (LoadChecker each : List.of(interim, ranges))
            log(each, 1500, LongStream.range(0, 1500).toArray());
        expect(interim, "fail", 1700, 1200, "INCONSISTENT", 500);
        expect(ranges, "fail", 2000, 1500, "INCONSISTENT", 500);
        LoadVerdict v = ranges.verdict();
        assertEquals(
                List.of(2000L, 500L),
                List.of(
                        v.outcome().findings().partitions().get(0).get("acknowledged"),
                        v.outcome().findings().partitions().get(0).get("inconsistent")));
        assertEquals(500L, v.outcome().findings().examples().get(0).get("offset"));
        assertEquals(List.of(), v.incomplete(), "all that the ledger says it has is there");
    }

    @Test
    void whatSeveralRangesHaveInCommonWithANewOneIsCountedOfEach() throws Exception {
        RangeLedger ledger = perf(false);
        RangeLedger.Part part = ledger.part();
        for (long offset : new long[] {0, 1, 2, 5, 6, 9, 1, 2, 3, 4, 5, 6, 6, 20}) part.acknowledged(0, offset);
        LoadChecker ranges = written(ledger);
        assertTrue(text().contains("\"acknowledged\":14,\"twice\":5,"), text());
        log(ranges, 21, 0, 1, 2, 3, 4, 5, 6, 9, 20);
        expect(ranges, "fail", 14, 9, "INCONSISTENT", 5);
    }

    @Test
    void aDamagedOrShortenedLedgerIsIncomplete() throws Exception {
        RangeLedger ledger = perf(false);
        RangeLedger.Part part = ledger.part();
        for (long offset : new long[] {0, 1, 3}) part.acknowledged(0, offset);
        written(ledger);
        String whole = text(), range = "{\"topic\":\"t\",\"partition\":0,\"first\":3,\"last\":3,\"count\":1}\n";
        for (String lacks : List.of(
                whole.replace(range, ""),
                whole.replace(range, range.substring(0, 30) + "\n"),
                whole.replace(range, range.replace("\"count\":1", "\"count\":2")),
                whole.substring(0, whole.indexOf("{\"end\"")))) {
            Files.writeString(folder.resolve("load.jsonl"), lacks);
            LoadChecker ranges = read().get("t");
            log(ranges, 4, 0, 1, 3);
            assertEquals("incomplete", ranges.verdict().verdict(), lacks);
        }
        Files.writeString(folder.resolve("load.jsonl"), whole.replace("\"ranges\":1", "\"ranges\":2"));
        assertEquals(2, assertThrows(Cli.Exit.class, this::read).code);
        assertEquals(
                2,
                TestCluster.run(CheckDelivery::run, folder.resolve("none.jsonl").toString())
                        .code());
    }

    // ---- In the lab ----

    private static DeliveryVerdict producer(boolean isThere, boolean acknowledged) {
        DeliveryChecker checker = new DeliveryChecker();
        ProducerLedger ledger = new ProducerLedger("t", "run", "p", true);
        checker.add(ledger);
        if (acknowledged) ledger.acknowledged(1, 0, 0, 0);
        if (isThere) checker.record(0, 0, "run/p/1".getBytes(UTF_8), 1, 0, 0);
        checker.reached(0, 1);
        return checker.verdict();
    }

    @Test
    void theLabsVerdictIsOfProducerAndLoad() {
        LoadChecker whole = ranges(0, 0), lost = ranges(0, 0), unseen = ranges(0, 0);
        log(whole, 1, 0);
        log(lost, 1);
        LoadVerdict pass = whole.verdict(), fail = lost.verdict(), incomplete = unseen.verdict();
        assertEquals(List.of(0, 13, 14), List.of(pass.exitCode(), fail.exitCode(), incomplete.exitCode()));
        assertEquals(0, VerdictRule.of(List.of(producer(true, true), pass)).exitCode());
        assertEquals(
                13, VerdictRule.of(List.of(producer(true, true), fail)).exitCode(), "the load's loss fails the lab");
        assertEquals(
                13, VerdictRule.of(List.of(producer(false, true), incomplete)).exitCode());
        assertEquals(
                14, VerdictRule.of(List.of(producer(true, true), incomplete)).exitCode());
        assertEquals(
                14,
                VerdictRule.of(List.of(producer(false, false), pass)).exitCode(),
                "nothing was acknowledged to the producer");
        assertEquals(13, VerdictRule.of(List.of(producer(false, false), fail)).exitCode());
    }

    @Test
    void aMalformedLinePreventsAPassEvenIfTheCountsMatch() throws Exception {
        for (String line : List.of("garbage", "{'topic':'t','partition':0,'first':1,'last':1,'count':2}")) {
            String ledger = LedgerFixture.loadRun("r", "t", 0, 1) + "\n" + line;
            Files.writeString(folder.resolve("load.jsonl"), ledger.replace('\'', '"'));
            LoadChecker ranges = read().get("t");

            log(ranges, 1, 0);

            LoadVerdict verdict = ranges.verdict();
            assertEquals("incomplete", verdict.verdict(), line);
            assertTrue(verdict.sentence().contains("contains 1 malformed line"), verdict.sentence());
        }
    }

    @Test
    void compactionDoesNotExcuseAnOffsetThatWasReusedAfterTheRun() {
        LoadChecker ranges = ranges(0, 0);
        ranges.compacted(Optional.of(true));
        ranges.ends(0, 0, 1000);

        ranges.record(0, 0, 1001);
        ranges.reached(0, 1);

        expect(ranges, "fail", 1, 0, "LOST", 1);
    }
}
