package scripts.lib.faults.timeline;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.cli.Output;
import support.ParsedEvents;

class FaultTimelineTest {
    private static final long MICROS_PER_SECOND = 1_000_000;

    private final FaultTimeline timeline = new FaultTimeline();

    private void add(long second, String type, int node, String mode) {
        String time = Instant.ofEpochSecond(second).toString();
        timeline.accept(ParsedEvents.of(Map.of("ts", time, "type", type, "node", node, "mode", mode)));
    }

    private List<String> modesAt(long second) {
        return timeline.activeAt(second * MICROS_PER_SECOND).stream()
                .map(InjectedFault::mode)
                .toList();
    }

    @Test
    void acceptsEventsInAnyOrderAndIgnoresDuplicates() {
        add(30, "restored", 1, "");
        add(20, "fault", 2, "pause");
        add(10, "fault", 1, "kill");
        add(10, "fault", 1, "kill");

        assertEquals(2, timeline.nodeFaults().size());
        assertEquals(List.of(), modesAt(9));
        assertEquals(List.of("kill", "pause"), modesAt(29));
        assertEquals(List.of("pause"), modesAt(30));
    }

    @ParameterizedTest
    @CsvSource({"unrelated, 15, 1", "restored, 15, 2", "voter-back, 15, 2", "voter-back, 10, 1", "voter-back, 25, 1"})
    void aSecondKillCountsOnlyIfTheNodeHadReturned(String type, long second, int expectedFaults) {
        add(10, "fault", 1, "kill");
        add(20, "fault", 1, "kill");
        add(second, type, 1, "");

        assertEquals(expectedFaults, timeline.nodeFaults().size());
    }

    @ParameterizedTest
    @CsvSource({"hooks, true, 2", "hooks, false, 1", "embedded, , 2", "embedded, false, 1"})
    void aKillOfARunningNodeCountsAlthoughNoEventShowsTheRestart(String runtime, Boolean isConfirmed, int expected) {
        add(10, "fault", 1, "kill");
        String time = Instant.ofEpochSecond(20).toString();
        timeline.accept(ParsedEvents.of(Output.ordered(
                "ts", time, "type", "fault", "node", 1, "mode", "kill", "runtime", runtime, "confirmed", isConfirmed)));

        assertEquals(expected, timeline.nodeFaults().size());
    }

    @Test
    void powerCutReplacesItsKillUntilItIsUndone() {
        add(10, "fault", 1, "kill");
        add(11, "power-cut", 1, "");
        add(20, "power-cut-undone", 1, "");

        assertEquals(List.of(new InjectedFault(1, "power-off", 10 * MICROS_PER_SECOND, null)), timeline.nodeFaults());
        assertEquals(List.of("power-off"), modesAt(19));
        assertEquals(List.of("kill"), modesAt(20));
    }

    @Test
    void unknownModeIsKeptWithoutAnEffectOrWording() {
        add(10, "fault", 1, "from-a-later-release");

        InjectedFault fault = timeline.nodeFaults().get(0);
        assertEquals("from-a-later-release", fault.mode());
        assertEquals(Optional.empty(), fault.effect());
        assertEquals(Optional.empty(), fault.text(Messages.of("en"), "outage", "1", 1));
    }
}
