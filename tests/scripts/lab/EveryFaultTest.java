package scripts.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import scripts.lib.core.cli.Cli;
import scripts.lib.faults.wire.WireFault;
import scripts.lib.faults.wire.WireFaultParser;
import support.AvoidsDefaultPorts;
import support.FinishedLab;
import support.TestCluster;
import support.TestOrder;

/**
 * Injects every wire fault, link fault and fault of a group member, and a slow node, in one lab. The built-in clients
 * must survive all of them. FaultsTest, LinksTest and PowerOffTest inject the other faults of a node.
 */
@Tag("lab")
@AvoidsDefaultPorts
@Order(TestOrder.BEFORE_SHARED_CLUSTER)
class EveryFaultTest {
    private static final List<String> WIRE_FAULTS = List.of(
            "delay produce by 200ms once",
            "drop produce once",
            "drop produce after it is written once",
            "refuse produce with NOT_LEADER_OR_FOLLOWER once",
            "silence for 1s");

    /** The producer waits 30 seconds for a swallowed request, so the members get their faults in the meantime. */
    private static final String OTHER_FAULTS = """
        slow 1-2 by 100ms
        cut 2->3
        heal
        slow 3 for 2s
        await in-sync
        await writes
        swallow produce once
        add-member
        await caught-up
        pause-member m-1 for 1s
        kill-member m-1
        await caught-up
        add-member
        await caught-up
        stop-member
        await caught-up
        await writes
        """;

    private static List<Map<String, Object>> events;

    @BeforeAll
    static void runTheLab() throws Exception {
        String wireFaults =
                WIRE_FAULTS.stream().map(fault -> fault + "\nawait writes\n").collect(Collectors.joining());
        Path scenario = Files.writeString(TestCluster.HOME.resolve("every-fault.txt"), wireFaults + OTHER_FAULTS);

        FinishedLab lab = FinishedLab.run("--scenario", scenario.toString(), "--timeouts", "fast", "--records", "1000");

        lab.run().exits(Cli.OK);
        assertEquals(
                List.of(0, 0), List.of(lab.verdict().get("lost"), lab.verdict().get("duplicates")));
        events = lab.events();
    }

    @Test
    void everyKindOfWireFaultAffectsARequest() {
        Set<WireFault.Kind> injected = TestCluster.ofType(events, "wire-fault").stream()
                .filter(event -> (int) event.get("hits") > 0)
                .map(event -> WireFaultParser.parse((String) event.get("fault")).kind())
                .collect(Collectors.toSet());

        assertEquals(EnumSet.allOf(WireFault.Kind.class), injected);
    }

    @Test
    void linksAreSlowedCutAndHealed() {
        assertEquals(Set.of("slow", "cut", "up"), values("link", "state", event -> true));
    }

    @Test
    void theSlowNodeIsPausedAndRestored() {
        assertEquals(
                Set.of(3), values("fault", "node", event -> event.get("mode").equals("pause")));
        assertTrue(values("restored", "node", event -> true).contains(3));
    }

    @Test
    void membersArePausedKilledAndStopped() {
        assertEquals(
                Set.of("start", "paused", "resumed", "killed"),
                values("member", "state", event -> event.get("member").equals("m-1")));
        assertTrue(values("member", "state", event -> event.get("member").equals("m-2"))
                .contains("end"));
    }

    private static Set<Object> values(String type, String field, Predicate<Map<String, Object>> filter) {
        return TestCluster.ofType(events, type).stream()
                .filter(filter)
                .map(event -> event.get(field))
                .collect(Collectors.toSet());
    }
}
