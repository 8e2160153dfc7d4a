package scripts.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import scripts.lib.analysis.outage.Gap;
import scripts.lib.analysis.outage.GroupOutage;
import scripts.lib.analysis.outage.Outage;
import scripts.lib.analysis.outage.OutageAnalysis;
import scripts.lib.analysis.report.ReportTest;
import scripts.lib.core.events.Event;
import scripts.lib.experiments.lab.LabChartsTest;
import support.FinishedLab;
import support.Golden;
import support.TestCluster;

/** Inspects the classic lab that ReadmeTest runs too: its files, verdict, notebook, events and report. */
@Tag("readme")
class ClassicLabTest {
    private static final int STEPS = 19;
    private static final Pattern LOG_SENTENCE = Pattern.compile("\\d\\d:\\d\\d:\\d\\d\\.\\d{3} .*");
    private static final Pattern ELECTED = Pattern.compile("Node (\\d+) became the active controller, epoch (\\d+)\\.");
    private static final Pattern ISR_CHANGED =
            Pattern.compile("The in-sync replicas of .* changed from ([\\d, ]+) to ([\\d, ]+)\\.");

    private static FinishedLab lab;
    private static List<Map<String, Object>> events;
    private static List<Outage> outages;

    @BeforeAll
    static void runTheLab() throws Exception {
        lab = FinishedLab.classic();
        events = lab.events();
        outages = OutageAnalysis.of(lab.out().resolve("events.jsonl").toFile()).outages();
    }

    @Test
    void writesItsFilesAndATrueVerdict() throws Exception {
        for (String file :
                List.of("events.jsonl", "ledger.jsonl", "perf.hlog", "verdict.json", "notebook.md", "report.html")) {
            assertTrue(Files.size(lab.out().resolve(file)) > 0, file);
        }

        Map<String, Object> verdict = lab.verdict();
        assertEquals(
                List.of("pass", 0, 0),
                List.of(verdict.get("verdict"), verdict.get("lost"), verdict.get("duplicates")),
                verdict.toString());
        assertEquals(verdict.get("acknowledged"), verdict.get("sent"), "no send failed: " + verdict);
        assertEquals(STEPS, ((List<?>) verdict.get("steps")).size());
    }

    @Test
    void printsEachKillAndTheOutages() {
        String printed = lab.run().out();

        assertTrue(printed.matches("(?s).* Killed kafka0\\d \\(SIGKILL\\) at \\d{4}-\\S+\\.\n.*"), printed);
        assertTrue(
                printed.lines().anyMatch(line -> line.matches("#  FAULT +AT +CONTROLLER +LEADER AND ISR .*")), printed);
    }

    @Test
    void checksTheRecordsOfTheLoadTest() throws Exception {
        Map<?, ?> load = (Map<?, ?>) lab.verdict().get("load");
        Map<?, ?> event = eventsOf("load-verdict").get(0);

        assertEquals(
                Arrays.asList("pass", load.get("acknowledged"), 0),
                Arrays.asList(load.get("verdict"), load.get("found"), load.get("lost")),
                load.toString());
        assertEquals(List.of(load.get("found"), "test_topic"), List.of(event.get("found"), event.get("topic")));
        String counts = String.format(Locale.US, "%,d of %<,d", (int) load.get("acknowledged"));
        assertTrue(
                lab.run().out().contains("\nLoad test: " + counts + " records found in test_topic"),
                lab.run().out());
    }

    @Test
    void theNotebookHasEveryStepAndItsExplanations() throws Exception {
        String notebook = lab.notebook();

        assertEquals(
                STEPS + 3,
                notebook.lines().filter(line -> line.startsWith("## ")).count(),
                "the steps, the outages, the charts and the conclusion");
        for (int step = 1; step <= STEPS; step++) {
            assertTrue(notebook.contains("\n## " + step + ". "), "step " + step);
        }
        assertEquals(
                2,
                LabChartsTest.blocks(notebook).stream()
                        .filter(chart -> LabChartsTest.check(chart) > 1)
                        .count(),
                notebook);

        assertFalse(
                Pattern.compile("\\p{IsCyrillic}")
                        .matcher(notebook + lab.run().out())
                        .find(),
                notebook);
        assertFalse(notebook.contains("didn't complete") || notebook.contains("didn't finish"));
        for (String text : List.of(
                lab.lastLine(),
                "## Impact of each fault by recovery phase",
                "| 1 | kill node ",
                "| 2 | kill node ",
                "but the response is stale.",
                "The metadata lists brokers 1,2,3.",
                "but consumers can read only offsets below the high watermark",
                "on any node: metadata quorum, ")) {
            assertTrue(notebook.contains(text), text + " in " + notebook);
        }
        assertTrue(lab.run().out().contains("The metadata lists brokers "), "A pipe must get the probe's table.");
    }

    @Test
    void theEventsDescribeTheWholeRun() throws Exception {
        assertEquals(2, eventsOf("fault").size());
        assertEquals(2, eventsOf("restored").size());
        assertEquals(2, eventsOf("outage").size());
        assertEquals(1, eventsOf("availability").size());
        assertEquals(2 * STEPS, eventsOf("phase").size(), "every step begins and ends");

        assertEquals(
                List.of("start", "end"),
                eventsOf("producer").stream().map(event -> event.get("state")).toList());
        assertEquals(lab.verdict().get("acknowledged"), eventsOf("ack").size());
        assertEquals(0, eventsOf("send-error").size());

        List<Map<String, Object>> isr = eventsOf("isr");
        assertTrue(isr.stream().anyMatch(event -> event.get("frozenSince") != null), "the watcher saw the quorum lost");
        Map<String, Object> last = isr.get(isr.size() - 1);
        assertEquals(List.of(48, 48), List.of(last.get("inSync"), last.get("replicas")));
    }

    @Test
    void theProbesNoticeTheLostQuorum() {
        List<Map<String, Object>> probes = eventsOf("probe");

        assertEquals(
                List.of("ok", "ok", "hangs"),
                probes.stream()
                        .filter(probe -> probe.get("question").equals("metadata quorum"))
                        .map(probe -> probe.get("outcome"))
                        .toList(),
                "healthy, one node down, no quorum");
        assertTrue(probes.stream().anyMatch(probe -> Boolean.FALSE.equals(probe.get("visible"))), probes.toString());
    }

    @Test
    void theEventsShowEveryChangeInTheSurvivorsLog() throws Exception {
        String notebook = lab.notebook();
        Map<String, Integer> counts = new TreeMap<>();

        for (String line :
                notebook.lines().filter(LOG_SENTENCE.asMatchPredicate()).toList()) {
            Matcher elected = ELECTED.matcher(line);
            Matcher changed = ISR_CHANGED.matcher(line);
            if (elected.find()) {
                counts.merge("elected", 1, Integer::sum);
                assertTrue(hasElection(elected.group(1), elected.group(2)), "no event shows: " + line);
            } else if (changed.find()) {
                Set<String> isr = Set.of(changed.group(2).split(", ?"));
                counts.merge(isr.size() > changed.group(1).split(", ?").length ? "grown" : "shrunk", 1, Integer::sum);
                assertTrue(hasIsr(isr), "no event shows: " + line);
            } else if (line.contains(" was fenced.")) {
                counts.merge("fenced", 1, Integer::sum);
            }
        }

        assertTrue(counts.getOrDefault("elected", 0) >= 2 && counts.getOrDefault("fenced", 0) >= 2, notebook);
        assertTrue(counts.containsKey("grown") && counts.containsKey("shrunk"), notebook);
    }

    /** The producer must have reported the stall, and a record must have waited at least that long. */
    private static void assertProducerSaw(Gap gap) {
        List<Event> ofPartition = events.stream()
                .map(Event::new)
                .filter(event ->
                        event.type().matches("ack|stall") && event.partition().equals(gap.of()))
                .toList();

        assertTrue(
                ofPartition.stream()
                        .anyMatch(event -> event.has("ms")
                                && Math.abs(event.number("ms") - gap.phases().sum()) <= 50),
                "The producer reported no such stall: " + gap);
        assertTrue(
                ofPartition.stream().anyMatch(event -> event.whole("latencyUs", 0) / 1e3 >= gap.ms() - 50),
                "No record waited that long: " + gap);
    }

    @Test
    void thePhasesOfEachOutageAddUp() {
        for (Outage outage : outages) {
            assertNotNull(outage.moments().elected(), outage.toString());
            for (Gap gap : outage.partitions()) {
                assertEquals(gap.ms(), gap.phases().sum(), 1, gap.toString());
                assertProducerSaw(gap);
            }
            assertConsumersRecover(outage.consumers());
        }

        assertFalse(
                outages.get(0).worst().phases().ms().containsKey(Gap.Phase.QUORUM),
                outages.get(0).toString());
        assertTrue(
                outages.get(1).worst().phases().ms().get(Gap.Phase.QUORUM) > 1000,
                "the second kill took the quorum: " + outages.get(1));
    }

    @Test
    void theReportShowsTheSameOutagesAsTheNotebook() throws Exception {
        Map<?, ?> page = ReportTest.data(lab.out().resolve("report.html"));
        assertEquals("pass", ((Map<?, ?>) page.get("verdict")).get("verdict"));

        for (Outage outage : outages) {
            Map<?, ?> fault = (Map<?, ?>) ((List<?>) page.get("outages")).get(outage.number() - 1);
            assertEquals(
                    List.of(
                            outage.fault().node(),
                            outage.fault().mode(),
                            outage.worst().ms()),
                    List.of(fault.get("node"), fault.get("mode"), number((Map<?, ?>) fault.get("gap"), "ms")));

            Map<String, Double> delaysMs = Map.of(
                    "elected", outage.since(outage.moments().elected().at()),
                    "firstAck", outage.since(outage.moments().firstAck()),
                    "allAck", outage.since(outage.moments().lastAck()),
                    "inSync", outage.since(outage.moments().inSync()));
            delaysMs.forEach((key, ms) -> assertEquals(
                    ms / 1000,
                    number(fault, key) - number(fault, "at"),
                    0.0021,
                    key + " of " + fault + " and " + outage));
        }
    }

    @Test
    void leavesNoNodeAndNoData() throws Exception {
        assertEquals(List.of(), TestCluster.processesOf(lab.dataDir()));
        try (Stream<Path> files = Files.exists(lab.dataDir()) ? Files.list(lab.dataDir()) : Stream.empty()) {
            assertEquals(List.of(), files.filter(Files::isDirectory).toList());
        }
    }

    @Test
    void matchesItsGoldenFile() throws Exception {
        Golden.compare("lab-classic", lab.run().code(), lab.out());
    }

    private static List<Map<String, Object>> eventsOf(String type) {
        return TestCluster.ofType(events, type);
    }

    private static boolean hasElection(String controller, String epoch) {
        return events.stream()
                .anyMatch(event -> controller.equals(String.valueOf(event.get("controller")))
                        && epoch.equals(String.valueOf(event.get("epoch"))));
    }

    private static boolean hasIsr(Set<String> ids) {
        return events.stream()
                .anyMatch(event -> event.get("isr") instanceof List<?> isr
                        && isr.stream()
                                .map(String::valueOf)
                                .collect(Collectors.toSet())
                                .equals(ids));
    }

    private static void assertConsumersRecover(List<GroupOutage> groups) {
        assertEquals(1, groups.size());
        for (Gap stall : groups.get(0).partitions()) {
            assertEquals(stall.ms(), stall.phases().sum(), 0.01, "phases of " + stall);
            GroupOutage.Lag lag = groups.get(0).lags().get(stall.of());
            assertTrue(stall.ended() && (!lag.behind() || lag.drained() != null), stall + ", " + lag);
        }
    }

    private static double number(Map<?, ?> object, String field) {
        return ((Number) object.get(field)).doubleValue();
    }
}
