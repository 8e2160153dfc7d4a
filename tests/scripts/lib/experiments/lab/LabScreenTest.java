package scripts.lib.experiments.lab;

import static org.junit.jupiter.api.Assertions.*;

import java.util.*;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.Test;
import scripts.lib.core.cli.Cli;
import support.ParsedEvents;
import support.TestCluster;

/** Tests the lines that the lab draws on a terminal, from planted events. */
class LabScreenTest {
    private static final int WIDTH = 100;

    private LabScreen screen = newScreen();

    private static LabScreen newScreen() {
        return LabScreen.below(new Cli.Common(), LabRun.messages("en"), 1_000);
    }

    private void member(String type, String member, Object... fields) {
        Map<String, Object> event = new HashMap<>(Map.of("type", type, "member", member));
        event.put("ts", Cli.timestamp());
        for (int i = 0; i < fields.length; i += 2) event.put((String) fields[i], fields[i + 1]);
        screen.seen(ParsedEvents.of(event));
    }

    private String line(String begin) {
        return screen.lines(WIDTH).stream()
                .filter(line -> line.startsWith(begin))
                .findFirst()
                .orElse("");
    }

    /** The counts are visible for only one second. If a busy machine misses it, the test starts over. */
    @Test
    void ratesOfThePreviousSecondAreAligned() throws Exception {
        TestCluster.await("the rates of the first second", () -> {
            screen = newScreen();
            screen.seen(ParsedEvents.of(Map.of("type", "ack")));
            member("processed", "m-1", "records", 40);
            TestCluster.await(
                    "the end of the first second", () -> !line("acks/s").matches("acks/s +- .*"));

            return line("processed/s").startsWith("processed/s    40 ")
                    && line("acks/s").startsWith("acks/s          1 ");
        });
    }

    @Test
    void whatIsProcessedIsBelowWhatIsAcknowledged() {
        screen.seen(ParsedEvents.of(Map.of("type", "ack")));
        assertEquals("", line("processed/s"), "nobody consumes");
        member("member", "m-1", "state", "start");
        member("member", "m-2", "state", "start");
        member("assignment", "m-1", "partitions", List.of(0, 1));
        member("processed", "m-1", "records", 40);
        assertTrue(line("processed/s").endsWith("| no partitions: m-2"), line("processed/s"));
        member("assignment", "m-2", "partitions", List.of(1));
        assertFalse(line("processed/s").contains("|"), line("processed/s"));
        member("member", "m-2", "state", "paused");
        assertFalse(line("processed/s").contains("|"), "a paused member owns what it owned");
        member("assignment", "m-1", "partitions", List.of());
        assertTrue(line("processed/s").endsWith("| no partitions: m-1"), line("processed/s"));
        member("member", "m-1", "state", "killed");
        assertFalse(line("processed/s").contains("|"), "a killed member is none");
    }

    /** A client may write in batches, with some time between them. */
    @Test
    void writesAreLateOnlyAfterSomethingWasBroken() throws Exception {
        String late = "No write acknowledged";
        screen.seen(ParsedEvents.of(Map.of("type", "ack", "records", 200)));
        TestCluster.await("two seconds of silence", () -> line("acks/s").matches(".*stalled for ([2-9]|\\d\\d+)\\..*"));
        assertEquals("", line(late));
        screen.seen(ParsedEvents.of(Map.of("type", "fault")));
        TestCluster.await("the alarm", () -> !line(late).isEmpty());
        screen.writesEnd();
        assertTrue(line("acks/s").matches("acks/s +- .*"), line("acks/s"));
        screen.seen(ParsedEvents.of(Map.of("type", "ack", "records", 200)));
        assertEquals("", line(late), "another client writes, and the producer was stopped");
    }

    @Test
    void onlyTheVerdictAtTheStartOfALineIsColored() {
        assertTrue(LabScreen.paintVerdict("PASS: all is there").startsWith("\033[1;32mPASS\033[m: "));
        assertTrue(LabScreen.paintVerdict("FAIL: 3 lost").startsWith("\033[1;31mFAIL\033[m: "));
        assertEquals("It will PASS: or not", LabScreen.paintVerdict("It will PASS: or not"));
    }

    @Test
    void linksAreShownWhileTheyAreCutOrSlow() {
        screen.seen(ParsedEvents.of(Map.of("type", "link", "from", 1, "to", 3, "state", "cut")));
        assertEquals("links: 1>3 cut", line("links"));
        screen.seen(ParsedEvents.of(Map.of("type", "link", "from", 3, "to", 1, "state", "cut")));
        screen.seen(ParsedEvents.of(Map.of("type", "link", "from", 2, "to", 3, "state", "slow", "delayMs", 200)));
        assertEquals("links: 1-3 cut, 2>3 +200 ms", line("links"));
        for (int[] link : new int[][] {{1, 3}, {3, 1}, {2, 3}}) {
            screen.seen(ParsedEvents.of(Map.of("type", "link", "from", link[0], "to", link[1], "state", "up")));
        }
        assertEquals("", line("links"));
    }

    // ---- Lines above it ----

    @Test
    void linesAreFoldedAtWordsAndRowsInTheirLastCell() {
        String command = "   $ perf --topic test_topic --num-records 1000 --throughput -1 --record-size 1000",
                prose = "   All 8 partitions acknowledge 13.08 s after the kill, which is a long time.";
        for (int width = 40; width < 90; width++) {
            for (String line : List.of(command, prose)) {
                List<String> rows = LabScreen.fold(line, width).lines().toList();
                for (String row : rows)
                    assertTrue(row.length() <= width && row.startsWith("   "), row + " at " + width);
                assertEquals(
                        line.strip(),
                        String.join(
                                " ",
                                rows.stream()
                                        .map(r -> r.strip().replaceAll(" \\\\$", ""))
                                        .toList()),
                        "no word is lost at " + width);
                if (line == command)
                    for (String row : rows.subList(0, rows.size() - 1)) assertTrue(row.endsWith(" \\"), row);
            }
            String cells = "   read committed    2       hangs          3308  ";
            List<String> row = LabScreen.fold(cells + "no answer to anything that was asked", width)
                    .lines()
                    .toList();
            for (String line : row) assertTrue(line.length() <= width, line + " at " + width);
            if (width < cells.length() + 20) {
                assertEquals(1, row.size(), "without room it is cut: " + row);
                continue;
            }
            assertEquals(
                    "no answer to anything that was asked",
                    row.stream().map(line -> line.substring(cells.length())).collect(Collectors.joining(" ")));
            for (String below : row.subList(1, row.size())) assertTrue(below.startsWith(" ".repeat(cells.length())));
        }
        assertEquals(prose, LabScreen.fold(prose, 200));
    }

    @Test
    void aCommandInBackticksStaysWhole() {
        String copied = "FAIL: one is lost; `./jbang check-delivery runs/a/ledger.jsonl` shows where.";
        for (int width = 50; width < copied.length(); width++) {
            String folded = LabScreen.fold(copied, width);
            assertTrue(folded.contains("`./jbang check-delivery runs/a/ledger.jsonl`"), folded);
        }
    }
}
