package scripts.lib.analysis.outage;

import static org.junit.jupiter.api.Assertions.*;

import java.util.*;
import org.junit.jupiter.api.*;

/** Tests that cut and slow links are faults like those of nodes, with what they cost. */
@Order(14)
class LinkFaultsTest extends OutageEvents {
    private static final String[] OF_NODE_2 = {"1->2", "2->1", "2->3", "3->2"};

    private static List<String> names(OutageFindings seen) {
        return seen.outages().stream()
                .map(outage -> outage.fault().in(Outage.ENGLISH))
                .toList();
    }

    /** Node 2 is cut off at 1050 and heard again from 20 s on. */
    private OutageEvents cutOff() {
        healthy().links(1050, "cut", null, OF_NODE_2);
        led(4050, 0, 1, 3, 1, 3).led(4060, 1, 3, 4, 1, 3);
        ack(0, 1000, 4070).ack(1, 1100, 4090);
        flow(0, 4200, 30_000, 100).flow(1, 4250, 30_000, 100);
        links(20_000, "up", null, OF_NODE_2);
        led(21_000, 0, 1, 3, 1, 2, 3).led(21_010, 1, 3, 4, 1, 2, 3);
        return this;
    }

    @Test
    void aNodeThatIsCutOffIsOneFault() throws Exception {
        OutageFindings seen = cutOff().seen();
        assertEquals(List.of("node 2 cut off"), names(seen));
        assertEquals(List.of(), seen.unattributed());
        Outage cut = seen.outages().get(0);
        assertEquals("50 - - 3000 20 -", phases(cut.partitions().get(0)));
        assertEquals("- - - 2960 30 -", phases(cut.partitions().get(1)));
        assertEquals(
                List.of(18_953.0, 19_960.0, 1),
                List.of(
                        cut.since(cut.moments().restored()),
                        cut.since(cut.moments().inSync()),
                        cut.fault().moved()));
        assertEquals(List.of("Node 2 was not the active controller: no election."), cut.notes());
        Map<String, Object> event = cut.fields().asMap();
        assertEquals(
                Arrays.asList(2, "cut-off", null),
                Arrays.asList(event.get("node"), event.get("mode"), event.get("links")));
    }

    /** Somebody asks how the cluster is, and the streams of two scripts are read together. */
    @Test
    void whatIsOnlySeenAgainIsNoOtherFault() throws Exception {
        cutOff().links(10_000, "cut", null, OF_NODE_2);
        events.addAll(List.copyOf(events));
        assertEquals(List.of("node 2 cut off"), names(seen()));
    }

    /** Node 3 no longer reads from node 1, which leads partition 0. Partition 1 is led by node 2. */
    @Test
    void aLinkThatIsCutInOneDirectionCostsWhatIsReadOverIt() throws Exception {
        controller(0, 2, 7).led(0, 0, 1, 3, 1, 2, 3).led(0, 1, 2, 3, 1, 2, 3);
        flow(0, 100, 1000, 100).flow(1, 150, 30_000, 100).links(1050, "cut", null, "3->1");
        led(8050, 0, 1, 3, 1, 2).ack(0, 1000, 8060).flow(0, 8100, 30_000, 100);
        ack(1, 30_000, 31_000).flow(1, 31_100, 32_000, 100);
        OutageFindings seen =
                links(20_000, "up", null, "3->1").led(20_500, 0, 1, 3, 1, 2, 3).seen();
        assertEquals(List.of("link 3->1 cut"), names(seen));
        Outage cut = seen.outages().get(0);
        assertEquals("50 - - 7000 10 -", phases(cut.worst()));
        assertEquals(List.of("The active controller stayed: no election."), cut.notes());
        assertEquals("3->1", cut.fields().asMap().get("links"));
        assertEquals(
                List.of("t-1"), seen.unattributed().stream().map(Gap::name).toList(), "it goes not over that link");
    }

    /** One message a second, and each that goes over the link has to wait for 250 ms. */
    @Test
    void allThatASlowLinkDelaysIsItsCost() throws Exception {
        controller(0, 2, 7).led(0, 0, 1, 3, 1, 2, 3).flow(0, 100, 1000, 100);
        links(1050, "slow", 200, "1->3", "3->1").links(60_000, "up", null, "1->3", "3->1");
        for (int sent = 2000; sent < 60_000; sent += 1000) {
            ack(0, sent, sent + 250);
        }
        flow(0, 60_100, 70_000, 100).ack(0, 70_000, 70_250).flow(0, 70_300, 71_000, 100);
        OutageFindings seen = seen();
        assertEquals(List.of("link 1-3 slowed by 200 ms"), names(seen));
        assertEquals("- - - - 250 -", phases(seen.outages().get(0).worst()));
        assertEquals(1, seen.unattributed().size(), "after the link was whole again: " + seen.unattributed());
    }

    /** As two steps of a scenario: the second leaves no link between any two nodes. */
    @Test
    void whatIsCutLaterIsAFaultOfItsOwn() throws Exception {
        healthy().flow(0, 1000, 1100, 100).links(1050, "cut", null, OF_NODE_2);
        controller(1100, -1, 7).links(5000, "cut", null, "1->3", "3->1").links(15_000, "up", null, "1->3", "3->1");
        controller(16_000, 3, 8).led(17_000, 0, 3, 4, 1, 3).led(17_000, 1, 3, 4, 1, 3);
        ack(0, 1100, 17_100).ack(1, 1150, 17_100).flow(0, 17_200, 20_000, 100).flow(1, 17_200, 20_000, 100);
        OutageFindings seen = seen();
        assertEquals(List.of("node 2 cut off", "link 1-3 cut"), names(seen));
        assertEquals(List.of(), seen.unattributed());
        assertEquals(1, seen.outages().get(1).fault().during());
        noted(seen.outages().get(1), "no quorum until", "The outage of fault 1", "No replica was seen");
    }
}
