package scripts.lib.checks.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which fault an anomaly is attributed to at the edges of the faults' time windows. */
class FaultWindowTest extends LedgerFixture {
    private static String event(int second, String fields) {
        return "{'ts':'" + Instant.ofEpochSecond(second) + "'," + fields + "}";
    }

    private static String link(int second, int from, int to, String state) {
        return event(second, "'type':'link','from':" + from + ",'to':" + to + ",'state':'" + state + "'");
    }

    private List<FaultWindow> windows(String... events) throws Exception {
        return FaultWindow.Reader.read(ledger(events), unreadable -> assertEquals(0, unreadable));
    }

    @ParameterizedTest
    @CsvSource({"69999,", "70000, 1", "100000, 1", "105000, 2", "106000, 1", "110000,"})
    void prefersTheLatestActiveFaultAndLooksThirtySecondsAhead(long timeMs, Integer node) {
        List<FaultWindow> faults =
                List.of(new FaultWindow(1, "kill", 100_000, 110_000), new FaultWindow(2, "pause", 105_000, 106_000));

        FaultWindow fault = FaultWindow.around(timeMs, faults);

        assertEquals(node, fault == null ? null : fault.node());
    }

    @Test
    void mergesOverlappingCutsButNotConsecutiveOnes() throws Exception {
        assertEquals(
                List.of(new FaultWindow(3, "cut", 10_000, 40_000), new FaultWindow(1, "cut", 40_000, Long.MAX_VALUE)),
                windows(
                        link(10, 1, 3, "cut"),
                        link(20, 2, 3, "cut"),
                        link(30, 1, 3, "up"),
                        link(40, 2, 3, "up"),
                        link(40, 1, 2, "cut"),
                        link(40, 1, 4, "cut")));
    }

    @ParameterizedTest
    @CsvSource({"1, 5, 9, 2", "1, 5, 10, 1", "1, 20, 25, 1", "1, 21, 25, 2", "4, 10, 20, 2"})
    void aDisconnectReplacesOnlyTheCutsOfItsNodeAndTime(int node, int from, int until, int windows) throws Exception {
        List<FaultWindow> faults = windows(
                link(10, 1, 2, "cut"),
                link(10, 1, 3, "cut"),
                link(20, 1, 2, "up"),
                link(20, 1, 3, "up"),
                event(from, "'type':'fault','mode':'disconnect','node':" + node),
                event(until, "'type':'restored','node':" + node));

        assertEquals(windows, faults.size(), faults.toString());
    }
}
