package scripts.lib.analysis.outage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests that the outage analysis reports cut and slow links as faults, and measures their impact. */
class LinkFaultsTest extends OutageEvents {
    private static final String[] NODE_2_LINKS = {"1->2", "2->1", "2->3", "3->2"};

    private static List<String> faultNames(OutageFindings findings) {
        return findings.outages().stream()
                .map(outage -> outage.fault().in(Outage.ENGLISH))
                .toList();
    }

    /** Isolates node 2 at 1,050 ms, and heals the network at 20 s. */
    private OutageEvents isolateNode2() {
        healthy().links(1050, "cut", null, NODE_2_LINKS);
        led(4050, 0, 1, 3, 1, 3).led(4060, 1, 3, 4, 1, 3);
        ack(0, 1000, 4070).ack(1, 1100, 4090);
        flow(0, 4200, 30_000, 100).flow(1, 4250, 30_000, 100);
        links(20_000, "up", null, NODE_2_LINKS);
        led(21_000, 0, 1, 3, 1, 2, 3).led(21_010, 1, 3, 4, 1, 2, 3);
        return this;
    }

    @Test
    void reportsIsolatedNodeAsOneFault() throws Exception {
        OutageFindings findings = isolateNode2().seen();

        assertEquals(List.of("node 2 cut off"), faultNames(findings));
        assertEquals(List.of(), findings.unattributed());

        Outage outage = findings.outages().get(0);
        assertEquals("50 - - 3000 20 -", phases(outage.partitions().get(0)));
        assertEquals("- - - 2960 30 -", phases(outage.partitions().get(1)));
        assertEquals(
                List.of(18_953.0, 19_960.0, 1),
                List.of(
                        outage.since(outage.moments().restored()),
                        outage.since(outage.moments().inSync()),
                        outage.fault().moved()));
        assertEquals(
                List.of("Node 2 wasn't the active controller, so there was no controller election."), outage.notes());

        Map<String, Object> event = outage.fields().asMap();
        assertEquals(
                Arrays.asList(2, "cut-off", null),
                Arrays.asList(event.get("node"), event.get("mode"), event.get("links")));
    }

    /** Before Kafka 4.0, a voter that returns with a higher epoch forces the controller to step down. */
    @Test
    void writesDoNotWaitForAnElectionThatOnlyTheHealingCauses() throws Exception {
        healthy().links(1050, "cut", null, NODE_2_LINKS).led(4050, 0, 1, 3, 1, 3);
        links(6000, "up", null, NODE_2_LINKS).controller(6200, -1, 7).controller(7000, 1, 15);
        ack(0, 1100, 7500).flow(0, 7600, 10_000, 100);

        Outage outage = seen().outages().get(0);

        assertEquals(15L, outage.moments().elected().epoch());
        assertEquals("- - - 2950 3450 -", phases(outage.partitions().get(0)));
    }

    /** A status query repeats the state of the links, and merging the events of two scripts duplicates them. */
    @Test
    void ignoresRepeatedLinkEvents() throws Exception {
        isolateNode2().links(10_000, "cut", null, NODE_2_LINKS);
        events.addAll(List.copyOf(events));

        assertEquals(List.of("node 2 cut off"), faultNames(seen()));
    }

    /** Node 3 can't fetch from node 1, which leads partition 0. Node 2 leads partition 1. */
    @Test
    void oneWayCutAffectsOnlyPartitionsThatReplicateOverTheLink() throws Exception {
        controller(0, 2, 7).led(0, 0, 1, 3, 1, 2, 3).led(0, 1, 2, 3, 1, 2, 3);
        flow(0, 100, 1000, 100).flow(1, 150, 30_000, 100).links(1050, "cut", null, "3->1");
        led(8050, 0, 1, 3, 1, 2).ack(0, 1000, 8060).flow(0, 8100, 30_000, 100);
        ack(1, 30_000, 31_000).flow(1, 31_100, 32_000, 100);
        links(20_000, "up", null, "3->1").led(20_500, 0, 1, 3, 1, 2, 3);

        OutageFindings findings = seen();

        assertEquals(List.of("link 3->1 cut"), faultNames(findings));

        Outage outage = findings.outages().get(0);
        assertEquals("50 - - 7000 10 -", phases(outage.worst()));
        assertEquals(
                List.of("The active controller didn't change, so there was no controller election."), outage.notes());
        assertEquals("3->1", outage.fields().asMap().get("links"));
        assertEquals(
                List.of("t-1"),
                findings.unattributed().stream().map(Gap::name).toList(),
                "partition 1 doesn't replicate over the cut link");
    }

    /** While the link is slow, the producer sends one record per second, and each record takes 250 ms. */
    @Test
    void attributesDelaysToSlowLinkUntilItHeals() throws Exception {
        controller(0, 2, 7).led(0, 0, 1, 3, 1, 2, 3).flow(0, 100, 1000, 100);
        links(1050, "slow", 200, "1->3", "3->1").links(60_000, "up", null, "1->3", "3->1");
        for (int sentMs = 2000; sentMs < 60_000; sentMs += 1000) {
            ack(0, sentMs, sentMs + 250);
        }
        flow(0, 60_100, 70_000, 100).ack(0, 70_000, 70_250).flow(0, 70_300, 71_000, 100);

        OutageFindings findings = seen();

        assertEquals(List.of("link 1-3 slowed by 200 ms"), faultNames(findings));
        assertEquals("- - - - 250 -", phases(findings.outages().get(0).worst()));
        assertEquals(
                1,
                findings.unattributed().size(),
                "expected one stall after the link healed: " + findings.unattributed());
    }

    /** This simulates two scenario steps. After the second step, all nodes are isolated from each other. */
    @Test
    void reportsLaterCutAsSeparateFault() throws Exception {
        healthy().flow(0, 1000, 1100, 100).links(1050, "cut", null, NODE_2_LINKS);
        controller(1100, -1, 7).links(5000, "cut", null, "1->3", "3->1").links(15_000, "up", null, "1->3", "3->1");
        controller(16_000, 3, 8).led(17_000, 0, 3, 4, 1, 3).led(17_000, 1, 3, 4, 1, 3);
        ack(0, 1100, 17_100).ack(1, 1150, 17_100).flow(0, 17_200, 20_000, 100).flow(1, 17_200, 20_000, 100);

        OutageFindings findings = seen();

        assertEquals(List.of("node 2 cut off", "link 1-3 cut"), faultNames(findings));
        assertEquals(List.of(), findings.unattributed());
        assertEquals(1, findings.outages().get(1).fault().during());
        noted(
                findings.outages().get(1),
                "The quorum was lost. It was restored",
                "during the outage caused by fault 1",
                "don't show any replica dropping out of an ISR");
    }
}
