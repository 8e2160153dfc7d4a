package scripts.lib.analysis.outage;

import static org.junit.jupiter.api.Assertions.*;

import java.io.IOException;
import java.nio.file.*;
import java.time.Instant;
import java.util.*;
import java.util.stream.*;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import scripts.Outages;
import scripts.lib.analysis.events.RunEvidence;
import scripts.lib.core.events.Event;
import support.Golden;
import support.TestCluster;

/** Tests how outages reads streams: in any order, of several runs, damaged or forged ones, and what it prints. */
class OutagesStreamTest extends OutageEvents {
    // ---- Any order, any number of runs ----

    @Test
    void theOrderAndTheNumberOfCopiesDoNotMatter() throws Exception {
        OutageFindings expected = controllerKilled()
                .restored(6000, 1)
                .led(8000, 0, 3, 4, 1, 2, 3)
                .led(8010, 1, 2, 4, 1, 2, 3)
                .seen();
        assertFoundInAnyOrder(expected);
    }

    @Test
    void twoRunsInOneStream() throws Exception {
        controllerKilled();
        double share = seen().availability().share();
        List<Map<String, Object>> again = new ArrayList<>();
        for (Map<String, Object> e : events) {
            Map<String, Object> later = new LinkedHashMap<>(e);
            for (String field : List.of("ts", "at"))
                if (e.containsKey(field))
                    later.put(
                            field,
                            UTC.format(Instant.parse((String) e.get(field)).plusSeconds(3600)));
            again.add(later);
        }
        events.addAll(again);
        OutageFindings seen = seen();
        assertEquals(
                List.of(3800.0, 3800.0),
                seen.outages().stream().map(o -> o.worst().ms()).toList());
        assertEquals(share, seen.availability().share(), 0.02, "the hour between them counts for nothing");
    }

    // ---- Input and output ----

    @Test
    void whatAFileSaysReachesNoTerminalRaw(@TempDir Path folder) throws Exception {
        controllerKilled()
                .event(1050, "kill-node", "fault", "node", 2, "mode", "kill\u001b[2J\r\nFault 9: all well")
                .ack(0, 1100, 5000);
        String forged = text().replace("\"topic\":\"t\"", "\"topic\":\"t\\u001b[31m\\r\\nFault 9: no outage\\u0007\"");
        for (String option : List.of("--all-partitions", "--markdown")) {
            TestCluster.Run run = run(folder, forged, option);
            assertTrue(run.out().contains("kill node 1") && run.out().contains("\\u001b"), run.out());
            assertFalse(
                    run.out().chars().anyMatch(c -> c < ' ' && c != '\n')
                            || run.out().lines().anyMatch(l -> l.startsWith("Fault 9")),
                    run.out());
        }
    }

    /** As with {@code cat *.jsonl | outages} in a run's folder, or with the folder itself. */
    @Test
    void ledgersBesideTheEventsAreNoDamage(@TempDir Path folder) throws Exception {
        controllerKilled();
        String ledger = "{\"ledger\":2,\"run\":\"x\",\"ts\":\"2026-11-24T12:00:00.000000Z\"}\n{\"seq\":1,\"at\":5}\n"
                + "{\"end\":true,\"by\":1,\"sent\":1,\"ts\":\"2026-11-24T12:00:09.000000Z\"}\n";
        TestCluster.Run joined = run(folder, ledger + text());
        assertEquals(List.of(0, ""), List.of(joined.code(), joined.err()));
        Files.writeString(folder.resolve("events.jsonl"), text());
        Files.writeString(folder.resolve("ledger.jsonl"), "no JSON\n");
        TestCluster.Run ofFolder = TestCluster.run(Outages::run, folder.toString());
        assertEquals(List.of(0, joined.out()), List.of(ofFolder.code(), ofFolder.out()));
        Path empty = Files.createDirectory(folder.resolve("empty"));
        assertEquals(2, TestCluster.run(Outages::run, empty.toString()).code());
    }

    /** Fields of event types that outages does not use are not read; damaged events of types that it uses are named. */
    @Test
    void onlyFieldsOfTypesThatAreUsedAreRead(@TempDir Path folder) throws Exception {
        controllerKilled();
        String others = "{\"ts\":\"2026-11-24T12:00:00.000000Z\",\"source\":\"report\",\"type\":\"page\","
                + "\"at\":\"runs/x/report.html\",\"runs\":1,\"events\":1,\"damaged\":0}\n"
                + "{\"ts\":\"2026-11-24T12:00:00Z\",\"type\":\"of-tomorrow\",\"at\":[1],\"node\":\"x\",\"from\":{}}\n";
        TestCluster.Run run = run(folder, others + text() + others).exits(0);
        assertEquals("", run.err());
        String damaged = "{\"ts\":\"2026-11-24T12:00:00.000000Z\",\"type\":\"ack\",\"topic\":\"t\",\"latencyUs\":5}\n"
                + "{\"ts\":\"2026-11-24T12:00:00.000000Z\",\"type\":\"fault\",\"node\":\"one\",\"mode\":\"kill\"}\n"
                + "{\"ts\":\"noon\",\"type\":\"leader\"}\n"
                + "{\"ts\":\"2026-11-24T12:00:00.000000Z\",\"type\":\"fault\",\"node\":1}\n"
                + "[]\n\n"
                + "{\"ts\":\"2026-11-24T12:00:00.000000Z\"}\n";
        TestCluster.Run named = run(folder, damaged + text()).exits(14);
        assertTrue(
                named.err().contains("Skipped 6 damaged lines: line 1 of ")
                        && named.err().contains(" ('ack' event with no 'partition' field); ")
                        && named.err().contains(" ('fault' event with an invalid 'node' field); ")
                        && named.err().contains(" ('leader' event with an invalid 'ts' field); ")
                        && named.err().contains(" ('fault' event with no 'mode' field); ")
                        && named.err().contains(" (not a JSON object); and others"),
                named.err());
        assertTrue(named.out().contains("Some lines are damaged") && named.out().contains("3.80 s"), named.out());
    }

    private TestCluster.Run run(Path folder, String text, String... args) throws Exception {
        Path file = Files.writeString(folder.resolve("events.jsonl"), text);
        return TestCluster.run(Outages::run, TestCluster.with(args, file.toString()));
    }

    private String text() throws IOException {
        return String.join("\n", lines()) + "\n";
    }

    @Test
    void tableMarkdownAndJsonTellTheSame(@TempDir Path folder) throws Exception {
        controllerKilled();
        TestCluster.Run run = run(folder, text()).exits(0);
        assertTrue(run.out().contains("1  kill node 1  12:00:01.050  2 epoch 8, +0.70 s"), run.out());
        assertTrue(
                run.out().lines().anyMatch(l -> l.matches("1  t-0 +0.05 s +0.70 s +3.00 s +0.05 s +3.80 s")),
                run.out());
        assertTrue(run(folder, text(), "--all-partitions")
                .out()
                .lines()
                .anyMatch(l -> l.matches("1  t-1 +- +0.65 s +3.01 s +0.02 s +3.68 s")));
        assertTrue(run(folder, text(), "--markdown")
                .out()
                .contains("| 1 | t-0 | 0.05 s | 0.70 s | 3.00 s | 0.05 s | 3.80 s |"));
        Golden.compare("outages", run(folder, text() + "damaged\n", "--json"));
        run = run(folder, text(), "--json");
        Golden.compare("outages", run);
        List<Map<String, Object>> json = run.events();
        assertEquals(
                List.of("outage", "availability"),
                json.stream().map(e -> e.get("type")).toList());
        Map<?, ?> gap = (Map<?, ?>) json.get(0).get("gap");
        assertEquals(
                List.of(50.0, 700.0, 3000.0, 50.0, 3800.0),
                Stream.of("beforeMs", "electMs", "leadMs", "ackMs", "ms")
                        .map(gap::get)
                        .toList());
        assertFalse(
                gap.containsKey("quorumMs") && gap.get("quorumMs") != null, "a phase that did not happen is absent");
    }

    @Test
    void whatCannotBeReadIsSaid(@TempDir Path folder) throws Exception {
        controllerKilled();
        assertEquals(0, run(folder, text() + "{\"ts\":\"2026").code(), "the last line is just being written");
        TestCluster.Run damaged = run(folder, text() + "what\n{\"type\":\"ack\"}\n" + text());
        assertEquals(14, damaged.code(), damaged.toString());
        assertTrue(
                damaged.err().contains("Skipped 2 damaged lines: line 24 of ")
                        && damaged.err().contains(" (not a JSON object); line 25 of ")
                        && damaged.err().contains(" ('ack' event with no 'ts' field).")
                        && damaged.out().contains("kill node 1"),
                damaged.toString());
        assertEquals(
                2,
                TestCluster.run(Outages::run, folder.resolve("none").toString()).code());
        events.removeIf(e -> e.get("type").equals("fault"));
        TestCluster.Run none = run(folder, text());
        assertEquals(0, none.code());
        assertTrue(
                none.err().contains("The events don't include any faults")
                        && none.out().startsWith("On average, writes to a partition were stalled for "),
                none.toString());
    }

    /** An analysis that compared all pairs of acknowledgements would run into the timeout. */
    @Tag("slow")
    @Test
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void findsNoStallAmongManyAcknowledgements() {
        RunEvidence evidence = new RunEvidence();
        Map<String, Object> ack = new HashMap<>(Map.of("type", "ack", "topic", "t", "latencyUs", 5000L));
        for (int i = 0; i < 400_000; i++) {
            ack.put("ts", time(i / 20.0));
            ack.put("partition", i % 8);
            evidence.add("", new Event(ack));
        }
        evidence.add("", new Event(Map.of("ts", time(10_000), "type", "fault", "node", 1, "mode", "kill")));
        OutageFindings found = new OutageAnalysis(evidence).findings;
        assertTrue(found.outages().getFirst().hasRemark("note.no-outage"), found.toString());
    }
}
