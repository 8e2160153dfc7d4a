package scripts.lib.analysis.outage;

import static org.junit.jupiter.api.Assertions.*;

import java.nio.file.*;
import java.util.*;
import java.util.Collections;
import java.util.Comparator;
import java.util.stream.*;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import scripts.Outages;
import scripts.lib.analysis.events.RunEvidence;
import scripts.lib.core.events.Event;
import support.Golden;
import support.TestCluster;

/** Tests what outages finds that faults cost consumers, with streams whose stalls and rebalances are planted. */
class OutageConsumersTest extends OutageEvents {
    private final Map<Integer, Integer> offsets = new HashMap<>();

    private OutageConsumersTest member(double ms, String member, String type, Object... fields) {
        event(ms, "resilient-consumer", type, fields).with("group", "g", "member", member);
        return this;
    }

    private OutageConsumersTest assigned(double ms, String member, Integer... partitions) {
        String change = partitions.length == 0 ? "revoked" : "assigned";
        return member(ms, member, "assignment", "change", change, "partitions", List.of(partitions));
    }

    /** Adds an acknowledged record; returns its offset. */
    private int written(int partition, double sent, double acked) {
        int offset = offsets.merge(partition, 1, Integer::sum) - 1;
        ack(partition, sent, acked).with("offset", offset);
        return offset;
    }

    private OutageConsumersTest processed(String member, int partition, int offset, double sent, double at) {
        return member(
                at + 5,
                member,
                "processed",
                "topic",
                "t",
                "partition",
                partition,
                "offset",
                offset,
                "records",
                1,
                "from",
                time(at),
                "sent",
                time(sent));
    }

    /** Adds a record that is acknowledged just before it is processed. */
    private OutageConsumersTest record(String member, int partition, double sent, double at) {
        return processed(member, partition, written(partition, sent, at - 5), sent, at);
    }

    private OutageConsumersTest commit(double ms, String member, double took, String outcome) {
        return member(ms, member, "commit", "ms", took, "outcome", outcome);
    }

    /** Adds members m-0 and m-1, which own the partitions 0 and 1, and a record every 100 ms until 1 s. */
    private OutageConsumersTest atWork() {
        controller(0, 1, 7).led(0, 0, 1, 3, 1, 2, 3).led(0, 1, 2, 3, 1, 2, 3);
        member(10, "m-0", "member", "state", "start").member(11, "m-1", "member", "state", "start");
        assigned(20, "m-0", 0).assigned(21, "m-1", 1);
        flow(100, 1000);
        return this;
    }

    private void flow(int from, int to) {
        for (int ms = from; ms < to; ms += 100) record("m-" + ms / 100 % 2, ms / 100 % 2, ms, ms + 10);
    }

    /** Kills node 1 at 1050; partition 0 is led again at 4750, partition 1 at 4760. */
    private OutageConsumersTest killed() {
        atWork().fault(1050, 1, "kill").controller(1750, 2, 8);
        led(4750, 0, 3, 4, 2, 3).led(4760, 1, 2, 4, 2, 3);
        return this;
    }

    private GroupOutage cost() throws Exception {
        List<GroupOutage> groups = only().consumers();
        assertEquals(1, groups.size());
        return groups.get(0);
    }

    static Gap worst(GroupOutage group) {
        return Collections.max(group.partitions(), Comparator.comparing(Gap::ms));
    }

    /** Returns the phases before/lead/commit/owner/record/open in milliseconds; - is an absent one. */
    static String phases(Gap stall) {
        return phases(stall, Gap.Phase.OF_CONSUMERS);
    }

    /** Returns when the group had recovered, in milliseconds after the fault. */
    private List<Object> moments(GroupOutage group) throws Exception {
        Map<String, Object> fields = group.fields(only().fault().applied()).asMap();
        return Stream.of("committedMs", "stableMs", "firstProcessedMs", "lastProcessedMs")
                .map(fields::get)
                .toList();
    }

    private static Object drainedMs(GroupOutage group, Gap stall, Outage outage) {
        return outage.since(group.lags().get(stall.of()).drained());
    }

    // ---- Phases ----

    @Test
    void aLeadersDeath() throws Exception {
        killed().record("m-0", 0, 1000, 4850).record("m-0", 0, 1200, 4860).record("m-1", 1, 1100, 4830);
        flow(4900, 5300);
        GroupOutage group = cost();
        assertEquals("50 3700 - - 100 -", phases(group.partitions().get(0)));
        assertEquals("- 3660 - - 70 -", phases(group.partitions().get(1)), "this record was sent after the fault");
        assertEquals("50 3710 - - 70 -", phases(group.all()), "partition 1 was the first to be processed");
        assertEquals(3850, worst(group).ms());
        assertEquals(Arrays.asList(null, null, 3780.0, 3800.0), moments(group), "nobody lost a partition");
        assertEquals(3815.0, drainedMs(group, group.all(), only()), "the record sent at 1200 was the last one behind");
        assertEquals(3785.0, drainedMs(group, group.partitions().get(1), only()));
    }

    @Test
    void groupRecoversAfterItsLastStallEvenIfAnEarlierOneWasLonger() throws Exception {
        killed().record("m-0", 0, 1000, 3500).record("m-0", 0, 3600, 4850);
        record("m-1", 1, 1100, 3550).record("m-1", 1, 3700, 4830);
        flow(4900, 5300);

        assertEquals(Arrays.asList(null, null, 3780.0, 3800.0), moments(cost()));
    }

    @Test
    void aMemberDiesAndTheCoordinatorIsLost() throws Exception {
        killed().member(1060, "m-1", "member", "state", "killed").commit(5000, "m-0", 3900, "confirmed");
        record("m-0", 0, 1000, 5020).assigned(11_900, "m-0").assigned(12_000, "m-0", 0, 1);
        record("m-0", 1, 1100, 12_050).record("m-0", 0, 12_100, 12_110).record("m-0", 1, 12_200, 12_210);
        GroupOutage group = cost();
        assertEquals("50 3700 250 - 20 -", phases(group.partitions().get(0)));
        assertEquals("- 3660 - 7240 50 -", phases(group.partitions().get(1)), "m-0 did not own it then");
        assertEquals(List.of(3950.0, 10_950.0, 3970.0, 11_000.0), moments(group));
    }

    /** Where two nodes fail at once, what waits from then on waits for both. */
    @Test
    void aStallOfTwoFaultsIsTheCostOfBoth() throws Exception {
        atWork().fault(1050, 1, "kill")
                .fault(1100, 2, "kill")
                .led(4750, 0, 3, 4, 3)
                .led(4760, 1, 3, 4, 3);
        record("m-0", 0, 1200, 4850).record("m-1", 1, 1300, 4860);
        for (Outage outage : seen().outages())
            assertEquals(3650.0, worst(outage.consumers().get(0)).ms());
    }

    @Test
    void aCommitWithoutAnAnswerWaitsUntilTheNextThatHasOne() throws Exception {
        killed().commit(11_100, "m-0", 10_000, "unknown").commit(11_200, "m-0", 5, "confirmed");
        record("m-0", 0, 1000, 11_300).record("m-1", 1, 1100, 4830);
        assertEquals("50 3700 6450 - 100 -", phases(cost().partitions().get(0)));
        assertEquals(10_150.0, moments(cost()).get(0));
    }

    /** A member gives its partitions away only when it has committed. */
    @Test
    void aLateCommitHoldsUpARebalance() throws Exception {
        killed().commit(6000, "m-1", 4940, "confirmed").assigned(6010, "m-1").assigned(6500, "m-0", 0, 1);
        record("m-0", 1, 1100, 6600).record("m-0", 0, 1000, 4850).commit(6900, "m-1", 250, "confirmed");
        assertEquals("- 3660 1240 500 100 -", phases(worst(cost())));
        assertEquals(List.of(4950.0, 5450.0), moments(cost()).subList(0, 2));
    }

    @Test
    void aRecordThatIsProcessedAgainEndsNoStall() throws Exception {
        killed().processed("m-0", 0, 0, 200, 4800).record("m-0", 0, 1000, 5800);
        assertEquals("50 3700 - - 1050 -", phases(worst(cost())), "the record of 1000 waited all the time");
    }

    // ---- The end of the stream ----

    @Test
    void aStallThatHasNotEnded() throws Exception {
        killed();
        for (int ms = 1100; ms < 9000; ms += 100) written(ms / 100 % 2, ms, Math.max(4800, ms + 5));
        GroupOutage group = cost();
        assertEquals("- 3550 - - - 4155", phases(group.partitions().get(0)), "Nothing sent since 1200 is processed.");
        assertFalse(group.all().ended());
        assertEquals(Arrays.asList(null, null, null, null), moments(group));
        assertTrue(
                group.lags().get(Gap.ALL).behind() && group.lags().get(Gap.ALL).drained() == null);
        assertTrue(new OutageTable(seen(), OutageTable.Gaps.LONGEST).text().contains("not drained"));
        assertTrue(new OutageSummary(seen(), 79).text().contains("never caught up"));
    }

    @Test
    void aGroupThatHasLeftDoesNotStall() throws Exception {
        atWork().member(1020, "m-0", "member", "state", "end").member(1021, "m-1", "member", "state", "end");
        for (int ms = 1100; ms < 9000; ms += 100) written(ms / 100 % 2, ms, ms + 5);
        fault(1050, 1, "kill");
        assertEquals(List.of(), only().consumers());
    }

    @Test
    void theLastRecordsAreDrainedAsWell() throws Exception {
        killed().record("m-0", 0, 1000, 4850).record("m-1", 1, 1100, 4830);
        assertEquals(3805.0, drainedMs(cost(), cost().all(), only()), "no record follows, and none is left");
    }

    // ---- Streams ----

    @Test
    void theOrderAndTheNumberOfCopiesDoNotMatter() throws Exception {
        aMemberDiesAndTheCoordinatorIsLost();
        restored(13_000, 1).led(14_000, 0, 3, 4, 1, 2, 3).led(14_010, 1, 2, 4, 1, 2, 3);
        OutageFindings expected = seen();
        assertFoundInAnyOrder(expected);
    }

    @Test
    void theLastRecordOfABatchHasTheHighestOffsetInAnyOrder() {
        RunEvidence evidence = new RunEvidence();
        for (int offset : new int[] {4, 5, 4}) {
            ack(0, 95, 100).with("offset", offset);
        }
        events.forEach(event -> evidence.add("", new Event(event)));
        assertEquals(5, evidence.written.get(new TopicPartition("t", 0)).offset());

        ack(0, 96, 101).with("offset", 0);
        evidence.add("", new Event(events.getLast()));
        assertEquals(0, evidence.written.get(new TopicPartition("t", 0)).offset(), "The topic was created again.");
    }

    /** The topic is made anew between two runs, and its offsets begin at 0 again. */
    @Test
    void twoRunsInOneStream() throws Exception {
        atWork().member(1020, "m-0", "member", "state", "end").member(1021, "m-1", "member", "state", "end");
        offsets.clear();
        member(60_010, "m-0", "member", "state", "start").assigned(60_020, "m-0", 0, 1);
        flow(60_100, 61_000);
        fault(61_050, 2, "kill").led(64_000, 0, 1, 4, 1, 3).led(64_000, 1, 3, 4, 1, 3);
        record("m-0", 0, 61_100, 64_100);
        flow(64_200, 64_500);
        assertEquals("- 2900 - - 100 -", phases(worst(cost())));
        assertEquals(List.of(), seen().stalls(), "nobody waited between the runs");
    }

    @Test
    void aStallWithoutAFaultIsNamedApart(@TempDir Path folder) throws Exception {
        atWork().record("m-0", 0, 1000, 9000);
        TestCluster.Run run = run(folder);
        assertTrue(
                run.out()
                        .contains("1 consumer stall of at least 1 s can't be attributed to a node fault. "
                                + "The stall (g: t-0) lasted 8.00 s, starting at 12:00:01.000 UTC."),
                run.toString());
        Map<String, Object> wait = run(folder, "--json").events().stream()
                .filter(e -> "g".equals(e.get("group")))
                .findFirst()
                .orElseThrow();
        assertEquals(List.of("wait", 8000.0), List.of(wait.get("type"), wait.get("ms")));
    }

    /** What waits before every partition has an owner is no stall; what waits then is one. */
    @Test
    void aGroupIsAtWorkWhenItIsComplete() throws Exception {
        assigned(2000, "m-0", 0)
                .assigned(3000, "m-1", 1)
                .record("m-0", 0, 1000, 7000)
                .record("m-1", 1, 1000, 3100);
        assertEquals(
                List.of(4000.0), seen().stalls().stream().map(s -> s.gap().ms()).toList());
    }

    /** A frozen member reports what it had begun only when it wakes up. */
    @Test
    void aFrozenMembersRecordsHideNoStall() throws Exception {
        atWork().record("m-0", 0, 1000, 1010).assigned(11_000, "m-1", 0, 1);
        events.stream().filter(e -> time(1010).equals(e.get("from"))).forEach(e -> e.put("ts", time(20_000)));
        record("m-1", 0, 1200, 11_100);
        assertEquals(
                List.of(9900.0), seen().stalls().stream().map(s -> s.gap().ms()).toList());
    }

    @Test
    void theTableOfConsumersIsThereOnlyWithConsumers(@TempDir Path folder) throws Exception {
        aLeadersDeath();
        String title = "How each fault affected the consumer groups:";
        String text = run(folder).out();
        assertTrue(text.contains(title), text);
        assertTrue(text.lines().anyMatch(l -> l.matches("1  g: t-0 +0.05 s +3.70 s +0.10 s +3.85 s +\\+3.82 s")), text);
        String markdown = run(folder, "--markdown").out();
        assertTrue(markdown.contains("| 1 | g: t-0 | 0.05 s | 3.70 s | 0.10 s | 3.85 s | +3.82 s |"), markdown);
        TestCluster.Run json = run(folder, "--json");
        Golden.compare("outages-of-consumers", json);
        Map<?, ?> group = (Map<?, ?>) ((List<?>) json.events().get(0).get("consumers")).get(0);
        assertEquals(3700.0, ((Map<?, ?>) group.get("stall")).get("leadMs"));
        events.removeIf(e -> e.get("source").equals("resilient-consumer"));
        assertFalse(run(folder).out().contains("consumer"));
        assertFalse(run(folder, "--json").events().get(0).containsKey("consumers"));
        assertEquals(text.substring(0, text.indexOf(title)), run(folder).out().substring(0, text.indexOf(title)));
    }

    private TestCluster.Run run(Path folder, String... args) throws Exception {
        return TestCluster.run(
                Outages::run, TestCluster.with(args, write(folder).toString()));
    }
}
