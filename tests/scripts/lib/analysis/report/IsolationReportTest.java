package scripts.lib.analysis.report;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import scripts.lib.cluster.embedded.LinkEvents;
import scripts.lib.cluster.network.Link;
import scripts.lib.cluster.network.LinkRouting;
import scripts.lib.cluster.network.LinkRules;
import scripts.lib.core.cli.EventRecords;
import scripts.lib.core.events.LinkEvent;
import support.PlantedRun;

/** Tests that the report draws the isolation of a node as one fault. */
class IsolationReportTest {
    @Test
    void drawsOneFaultEvenIfLinkEventsAreWrittenFarApart() throws Exception {
        PlantedRun planted = new PlantedRun().boot("fast", "all", 0).writes(10);
        LinkRules healthy = LinkRules.withoutFaults(
                LinkRouting.BY_ADDRESS, new TreeMap<>(Map.of(1, List.of(1001), 2, List.of(1002), 3, List.of(1003))));
        LinkRules isolated = healthy.cut(Link.between(2, List.of(1, 2, 3)));

        double writtenAt = 12;
        for (LinkEvent event : LinkEvents.ofChange(healthy, isolated, Instant.parse(planted.ts(12)))) {
            planted.event(writtenAt, "cluster", "link");
            EventRecords.fields(event).forEach((name, value) -> planted.with(name, value));
            writtenAt += 0.3;
        }
        ReportRun run = planted.validate().toLiveRun();

        assertEquals(
                List.of("node 2 cut off"),
                run.incidents().stream().map(Incident::title).toList());
        List<?> linkRows =
                (List<?>) run.forPage(ReportTranslator.ENGLISH).data().get("links");
        assertEquals(2, linkRows.size(), "both directions of a link share one row");
    }
}
