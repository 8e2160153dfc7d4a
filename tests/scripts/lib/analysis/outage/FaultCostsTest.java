package scripts.lib.analysis.outage;

import static org.junit.jupiter.api.Assertions.*;

import java.nio.file.Path;
import java.util.*;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.analysis.report.ReportTest;

/**
 * Tests faults that clients do not notice, and that the page says of each fault what outages says, though it does not
 * keep acknowledgements.
 */
class FaultCostsTest extends OutageEvents {
    @TempDir
    Path folder;

    private List<?> page() throws Exception {
        Path events = write(folder);
        assertEquals(0, ReportTest.report(events.getParent()).code());
        return ReportTest.list(
                ReportTest.data(events.resolveSibling("report.html")).get("outages"));
    }

    /** Returns what outages finds, and proves that the page has the same moments. */
    private List<Outage> agreed() throws Exception {
        List<Outage> outages = seen().outages();
        List<?> page = page();
        assertEquals(outages.size(), page.size());
        for (int i = 0; i < page.size(); i++) {
            Outage outage = outages.get(i);
            Map<?, ?> shown = ReportTest.map(page.get(i));
            Outage.Moments moments = outage.moments();
            Map<String, Double> expected = new TreeMap<>();
            expected.put("restored", outage.since(moments.restored()));
            expected.put(
                    "elected",
                    moments.elected() == null
                            ? null
                            : outage.since(moments.elected().at()));
            expected.put("firstAck", outage.since(moments.firstAck()));
            expected.put("allAck", outage.since(moments.lastAck()));
            expected.put("inSync", outage.since(moments.inSync()));
            double at = ((Number) shown.get("at")).doubleValue();
            expected.forEach((moment, ms) -> {
                Number seconds = (Number) shown.get(moment);
                assertEquals(ms == null, seconds == null, moment + " of " + shown + " and " + outage);
                if (ms != null) assertEquals(ms / 1000, seconds.doubleValue() - at, 0.01, moment + " of " + shown);
            });
        }
        return outages;
    }

    private static void assertUnnoticed(Outage outage) {
        assertEquals(
                Arrays.asList(null, null, null),
                Arrays.asList(outage.moments().firstAck(), outage.moments().lastAck(), outage.worst()),
                outage.toString());
        noted(outage, "This fault didn't cause an outage. No partition stalled for 200 ms or longer.");
    }

    /** Both partitions go on; at 9.5 s, something else takes a second and a half. */
    private void hiccup() {
        flow(0, 1000, 9500, 100).flow(1, 1050, 9500, 100);
        ack(0, 9500, 11_000).ack(1, 9550, 11_010);
        stall(0, 9500, 11_000).stall(1, 9550, 11_010).stall(-1, 9460, 11_000);
        flow(0, 11_100, 20_000, 100).flow(1, 11_150, 20_000, 100);
    }

    @Test
    void nobodyWaitsForADedicatedController() throws Exception {
        dedicated(0, 11, 12, 13).controller(0, 11, 7);
        led(0, 0, 1, 3, 1, 2, 3).led(0, 1, 2, 3, 1, 2, 3);
        flow(0, 100, 1000, 100).flow(1, 150, 1000, 100);
        fault(1020, 11, "kill").controller(1030, -1, 7).controller(2000, 12, 8);
        hiccup();
        Outage outage = agreed().get(0);
        assertUnnoticed(outage);
        assertEquals(980.0, outage.since(outage.moments().elected().at()));
        assertFalse(outage.fault().hasReplicas());
        assertEquals(2, seen().unattributed().size(), "the hiccup is of no fault");
        events.removeIf(event -> event.get("type").equals("leader"));
        assertUnnoticed(agreed().get(0));
    }

    @Test
    void aPartitionDoesNotWaitForABrokerThatItDoesNotNeed() throws Exception {
        healthy().fault(1020, 4, "kill");
        hiccup();
        assertUnnoticed(agreed().get(0));
    }

    /** The broker is out of the ISRs 60 ms after its shutdown began, which is no outage. */
    @Test
    void whatComesAfterTheOthersLeadIsNotItsCost() throws Exception {
        healthy().fault(1020, 2, "stop").led(1080, 0, 1, 3, 1, 3).led(1080, 1, 3, 4, 1, 3);
        hiccup();
        assertNull(seen().outages().get(0).moments().firstAck());
        assertEquals(2, seen().unattributed().size());
    }

    /** The quorum is lost, which nobody notices until a broker dies as well. */
    @Test
    void aBrokersDeathWithoutAQuorumIsTheBrokersCost() throws Exception {
        dedicated(0, 11, 12).controller(0, 11, 7);
        led(0, 0, 1, 3, 1, 2, 3).led(0, 1, 2, 3, 1, 2, 3);
        flow(0, 100, 8000, 100).flow(1, 150, 8000, 100);
        fault(4020, 11, "kill").controller(4030, -1, 7);
        fault(8020, 2, "kill").restored(15_000, 11).controller(16_000, 12, 8);
        ack(0, 8000, 19_000).ack(1, 8050, 19_020);
        stall(0, 8000, 19_000).stall(1, 8050, 19_020).stall(-1, 7955, 19_000);
        led(18_900, 0, 1, 3, 1, 3).led(18_910, 1, 3, 4, 1, 3);
        flow(0, 19_100, 30_000, 100).flow(1, 19_150, 30_000, 100);
        List<Outage> outages = agreed();
        assertUnnoticed(outages.get(0));
        assertEquals(
                List.of(11_980.0, 7980.0),
                outages.stream()
                        .map(outage -> outage.since(outage.moments().elected().at()))
                        .toList(),
                "the first is not without a successor");
        assertEquals(10_980.0, outages.get(1).since(outages.get(1).moments().firstAck()));
    }

    /** The controller dies in the middle of a broker's outage, which then lasts longer. */
    @Test
    void aFaultDuringAnothersOutageSharesItsGap() throws Exception {
        dedicated(0, 11, 12, 13).controller(0, 11, 7);
        led(0, 0, 1, 3, 1, 2, 3).led(0, 1, 2, 3, 1, 2, 3);
        flow(0, 100, 1000, 100).flow(1, 150, 1000, 100);
        fault(1020, 2, "kill").fault(5000, 11, "kill").controller(5010, -1, 7).controller(6000, 12, 8);
        ack(0, 1000, 12_000).ack(1, 1050, 12_020);
        stall(0, 1000, 12_000).stall(1, 1050, 12_020).stall(-1, 955, 12_000);
        led(11_900, 0, 1, 3, 1, 3).led(11_910, 1, 3, 4, 1, 3);
        flow(0, 12_100, 20_000, 100).flow(1, 12_150, 20_000, 100);
        List<Outage> outages = agreed();
        assertEquals(1, outages.get(1).fault().during());
        assertEquals(
                List.of(10_980.0, 7000.0),
                outages.stream()
                        .map(outage -> outage.since(outage.moments().firstAck()))
                        .toList());
    }

    /** A power cut takes both within 50 ms, before the next message to the second partition is sent. */
    @Test
    void nodesThatFailAtOnceHaveOneOutage() throws Exception {
        healthy()
                .fault(1020, 2, "kill")
                .fault(1070, 3, "kill")
                .restored(2000, 2)
                .restored(2010, 3);
        ack(0, 1060, 8000).ack(1, 1100, 7000);
        stall(0, 1060, 8000).stall(1, 1100, 7000).stall(-1, 905, 7000);
        led(6900, 0, 1, 3, 1, 2)
                .led(6900, 1, 2, 4, 1, 2)
                .flow(0, 8100, 10_000, 100)
                .flow(1, 7050, 10_000, 100);
        assertEquals(
                List.of("5980.0 6980.0", "5930.0 6930.0"),
                agreed().stream()
                        .map(outage -> outage.since(outage.moments().firstAck()) + " "
                                + outage.since(outage.moments().lastAck()))
                        .toList());
    }

    @Test
    void cutAndSlowLinksAreOnThePageAsWell() throws Exception {
        String[] ofNode2 = {"1->2", "2->1", "2->3", "3->2"};
        healthy().links(1050, "cut", null, ofNode2).links(20_000, "up", null, ofNode2);
        hiccup();
        links(30_000, "slow", 200, "1->3", "3->1");
        assertEquals(1.5, agreed().get(0).worst().ms() / 1000);
        List<String> shown = new ArrayList<>();
        for (Object fault : page()) {
            Map<?, ?> fields = ReportTest.map(fault);
            shown.add(fields.get("mode") + ": " + fields.get("name") + " (" + fields.get("node") + ")");
        }
        assertEquals(List.of("cut off: node 2 cut off (2)", "slow: link 1-3 slowed by 200 ms (1-3)"), shown);
    }

    @Test
    void aWaitFromWhenTheNodeIsBackIsNoLateFirstAcknowledgement() throws Exception {
        healthy().fault(1020, 2, "stop").led(1080, 0, 1, 3, 1, 3).led(1080, 1, 3, 4, 1, 3);
        flow(0, 1000, 100_000, 100).flow(1, 1050, 105_000, 100).restored(99_000, 2);
        ack(0, 100_000, 104_000).stall(0, 100_000, 104_000);
        led(104_000, 0, 1, 3, 1, 2, 3).led(104_010, 1, 3, 4, 1, 2, 3).flow(0, 104_100, 105_000, 100);
        Outage outage = agreed().get(0);
        assertEquals(4000.0, outage.worst().ms());
        noted(
                outage,
                "Writes stalled only after node 2 came back. While it was down, there were no write stalls of 200 ms"
                        + " or longer.");
    }

    /** Partition 1 waits for longer when the node is back than it did because of its death. */
    @Test
    void allIsWritableWhenTheFirstWaitsAreOverAndNotALaterOne() throws Exception {
        controllerKilled().flow(0, 5100, 20_000, 100).flow(1, 5150, 10_500, 100).restored(10_000, 1);
        ack(1, 10_500, 16_000).stall(1, 10_500, 16_000).flow(1, 16_100, 20_000, 100);
        led(16_000, 0, 3, 4, 1, 2, 3).led(16_010, 1, 2, 4, 1, 2, 3);
        Outage outage = only();
        assertEquals(3730.0, outage.since(outage.moments().firstAck()));
        assertEquals(3750.0, outage.since(outage.moments().lastAck()));
    }

    // ---- Several nodes ----

    private void step(double ms, String name) {
        event(ms, "lab", "phase", "phase", name, "state", "start");
    }

    /** Kills a majority, node after node, in one step, and another node in the next one. */
    @Test
    void whatAStepDoesIsOneFault() throws Exception {
        step(1040, "Kill two nodes");
        controllerKilled().fault(3050, 2, "kill").stall(0, 1000, 4800).stall(1, 1100, 4780);
        step(9000, "Kill the last one");
        fault(9050, 3, "kill").restored(12_000, 1).restored(13_000, 2);
        List<Outage> outages = agreed();
        assertEquals(
                List.of("kill nodes 1, 2", "kill node 3"),
                outages.stream().map(o -> o.fault().in(Outage.ENGLISH)).toList());
        Outage first = outages.get(0);
        assertEquals(List.of(1, 2), first.fields().asMap().get("nodes"));
        assertEquals(3800.0, first.worst().ms(), "of the node that clients waited for longest");
        assertEquals(11_950.0, first.since(first.moments().restored()), "when both are back");
        assertEquals(List.of(1, 2), outages.stream().map(Outage::number).toList());
    }

    @Test
    void aPowerCutIsOneFaultAndNoKill() throws Exception {
        controllerKilled().stall(0, 1000, 4800).stall(1, 1100, 4780);
        fault(1060, 2, "kill").fault(1070, 3, "kill");
        for (int node = 1; node <= 3; node++) {
            event(4000 + node, "power-off", "power-cut", "node", node, "name", name(node));
            with("partitions", 2, "records", 5);
        }
        Outage outage = agreed().get(0);
        assertEquals("power cut of nodes 1, 2, 3", outage.fault().in(Outage.ENGLISH));
        assertEquals("power-off", outage.fields().asMap().get("mode"));
        assertEquals("power cut", ReportTest.map(page().get(0)).get("mode"));
        assertEquals(
                outage.fault().in(Outage.ENGLISH), ReportTest.map(page().get(0)).get("name"));
    }

    // ---- Streams that do not show everything ----

    /** Somebody started node 1 again without an event, as cluster up does. */
    @Test
    void aNodeThatWasKilledTwiceWasNotBroughtBackAfterTheSecondTime() throws Exception {
        healthy()
                .fault(1020, 1, "kill")
                .fault(60_000, 1, "kill")
                .with("confirmed", true)
                .restored(70_000, 1);
        hiccup();
        List<Outage> outages = agreed();
        assertNull(outages.get(0).moments().restored());
        assertEquals(10_000.0, outages.get(1).since(outages.get(1).moments().restored()));
    }

    @Test
    void aSecondKillOfADeadNodeIsOnlyARemark() throws Exception {
        healthy().fault(1020, 1, "kill").fault(60_000, 1, "kill").restored(70_000, 1);
        hiccup();
        List<Outage> outages = agreed();
        assertEquals(1, outages.size());
        assertTrue(outages.get(0).hasRemark("note.repeated"));
    }

    @Test
    void aStreamThatEndsWithTheFaultDoesNotSayWhatItCost() throws Exception {
        healthy().fault(1020, 2, "stop").ack(0, 1100, 1105).ack(1, 1200, 1205);
        noted(only(), "The writes didn't cover the whole of this fault");
    }

    /** A dashboard that starts when the quorum is lost has never seen the controller that was killed. */
    @Test
    void whoWasTheControllerIsNotKnownWhereNobodySawIt() throws Exception {
        fault(1000, 1, "kill").fault(5000, 2, "kill").controller(60_000, -1, -1).isr(60_000, 0, 1, 2, 3);
        for (Object shown : page()) {
            List<?> notes = ReportTest.list(ReportTest.map(shown).get("notes"));
            assertTrue(notes.contains("note.controller-unknown"), notes.toString());
            assertFalse(notes.contains("note.no-election"), notes.toString());
        }
    }
}
