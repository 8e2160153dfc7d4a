package scripts.lib.faults.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.jr.ob.JSON;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import scripts.lib.core.cli.Cli;
import scripts.lib.faults.timeline.FaultTimeline;
import scripts.lib.faults.timeline.InjectedFault;
import support.AvoidsDefaultPorts;
import support.FinishedLab;
import support.ParsedEvents;
import support.TestCluster;
import support.TestOrder;

/** Shows that one class and its messages are enough to add a fault. */
@Tag("lab")
@AvoidsDefaultPorts
@Order(TestOrder.BEFORE_SHARED_CLUSTER)
class NewFaultTest {
    private static final String SCENARIO = """
        hang follower:critical_data-0 as victim
        await out-of-isr
        start victim
        await in-sync
        await writes
        """;

    @Tag("nightly")
    @Test
    @SuppressWarnings("try") // The resource only limits how long the catalog has the fault.
    void aNewFaultAppearsInEveryViewOfTheRun() throws Exception {
        Path scenario = Files.writeString(TestCluster.HOME.resolve("hang.txt"), SCENARIO);

        try (AutoCloseable registration = FaultCatalog.add(new HangFault())) {
            FinishedLab lab =
                    FinishedLab.run("--scenario", scenario.toString(), "--timeouts", "fast", "--records", "1000");
            lab.run().exits(Cli.OK);

            FaultTimeline timeline = new FaultTimeline();
            // The events are read without the documented schema, which lists only the built-in faults.
            for (String line : Files.readAllLines(lab.out().resolve("events.jsonl"))) {
                timeline.accept(ParsedEvents.of(JSON.std.mapFrom(line)));
            }
            assertEquals(1, timeline.nodeFaults().size());
            InjectedFault hang = timeline.nodeFaults().get(0);
            assertTrue(hang.has(Fault.Effect.UNRESPONSIVE));
            assertEquals(List.of(hang), timeline.activeAt(hang.at() + 1));
            assertEquals(List.of(), timeline.activeAt(FaultTimeline.NEVER - 1));

            String outage = "hang of node " + hang.node();
            assertContains(lab.run().out(), outage, "s after the hang began");
            assertContains(
                    lab.notebook(),
                    "Make a follower of critical_data-0 hang",
                    "Does the cluster notice a hanging node?",
                    "has been hanging since",
                    "A hanging node keeps its connections open.",
                    outage);
            assertContains(
                    Files.readString(lab.out().resolve("report.html")),
                    "left hanging",
                    "1 of 3 nodes was unresponsive");
        }
    }

    @Tag("nightly")
    @Test
    @SuppressWarnings("try") // The resource only limits how long the catalog has the fault.
    void aNodeWhoseProcessANewFaultEndsIsStartedAgain() throws Exception {
        Path scenario = Files.writeString(TestCluster.HOME.resolve("vanish.txt"), """
            vanish follower:critical_data-0 as victim
            await out-of-isr
            await writes
            start victim
            """);

        try (AutoCloseable registration = FaultCatalog.add(new VanishFault())) {
            FinishedLab lab =
                    FinishedLab.run("--scenario", scenario.toString(), "--timeouts", "fast", "--records", "1000");

            lab.run().exits(Cli.OK);
            assertContains(
                    Files.readString(lab.out().resolve("events.jsonl")),
                    "\"mode\":\"vanish\"",
                    "\"type\":\"restored\"");

            // The scenario ends with the start, so the lab itself must wait before it checks the replicas.
            assertContains(lab.notebook(), "Wait until the cluster has recovered");
        }
    }

    private static void assertContains(String text, String... parts) {
        for (String part : parts) {
            assertTrue(text.toLowerCase(Locale.ROOT).contains(part.toLowerCase(Locale.ROOT)), "missing: " + part);
        }
    }
}
