package scripts;

import static org.junit.jupiter.api.Assertions.*;

import com.fasterxml.jackson.jr.ob.JSON;
import java.net.*;
import java.nio.file.*;
import java.time.*;
import java.util.*;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.*;
import java.util.stream.*;
import org.junit.jupiter.api.*;
import scripts.lib.analysis.outage.Gap;
import scripts.lib.analysis.outage.GroupOutage;
import scripts.lib.analysis.outage.Outage;
import scripts.lib.analysis.outage.OutageAnalysis;
import scripts.lib.analysis.report.DashboardTest;
import scripts.lib.analysis.report.ReportTest;
import scripts.lib.cluster.embedded.LocalNode;
import scripts.lib.cluster.embedded.NodeSpec;
import scripts.lib.experiments.lab.LabChartsTest;
import support.Golden;
import support.TestCluster;

/** Runs the whole experiment. Ordered last, because it takes the ports of the shared cluster. */
@Order(90)
@Tag("lab")
public class LabTest {
    private final Path data = TestCluster.HOME.resolve("lab"), out = TestCluster.HOME.resolve("run");
    private final String[] args = {
        "--timeouts",
        "fast",
        "--records",
        "2000",
        "--rate",
        "50",
        "--wait-duration",
        "1s",
        "--out",
        out.toString(),
        "--data-dir",
        data.toString()
    };

    @BeforeEach
    void portsAreFree() throws Exception {
        TestCluster.down();
    }

    @AfterEach
    void runIsOver() throws Exception {
        if (Files.exists(out)) Files.move(out, TestCluster.HOME.resolve("run" + System.nanoTime()));
    }

    @Test
    @Order(1)
    void theLabEndsWithATrueVerdict() throws Exception {
        TestCluster.Run run = TestCluster.run(Lab::run, args).exits(0);
        String verdictLine = run.out().lines().reduce((a, b) -> b).orElse("");
        assertTrue(verdictLine.startsWith("PASS: "), run.out());
        assertTrue(run.out().matches("(?s).* Killed kafka0\\d \\(SIGKILL\\) at \\d{4}-\\S+\\.\n.*"), run.out());

        Map<String, Object> verdict = assertFilesAndVerdict();
        assertLoad((Map<?, ?>) verdict.get("load"), verdictLine);
        assertNotebook(run, verdictLine);
        assertEvents(verdict);
        latestSeen(); // Fails unless the events show every election and ISR change in the survivor's log.
        List<Outage> outages =
                OutageAnalysis.of(out.resolve("events.jsonl").toFile()).outages();
        assertOutages(outages);
        nothingIsLeft();
        assertPage(outages);
        Golden.compare("lab-classic", run.code(), out);
    }

    private Map<String, Object> assertFilesAndVerdict() throws Exception {
        for (String file :
                List.of("events.jsonl", "ledger.jsonl", "perf.hlog", "verdict.json", "notebook.md", "report.html"))
            assertTrue(Files.size(out.resolve(file)) > 0, file);
        Map<String, Object> verdict =
                JSON.std.mapFrom(out.resolve("verdict.json").toFile());
        assertEquals(
                List.of("pass", 0, 0),
                List.of(verdict.get("verdict"), verdict.get("lost"), verdict.get("duplicates")),
                verdict.toString());
        assertEquals(verdict.get("acknowledged"), verdict.get("sent"), "no send failed: " + verdict);
        assertTrue((int) verdict.get("acknowledged") > 0, verdict.toString());
        assertEquals(19, ((List<?>) verdict.get("steps")).size());
        return verdict;
    }

    private void assertLoad(Map<?, ?> load, String verdictLine) throws Exception {
        Map<?, ?> loadVerdict = TestCluster.ofType(
                        TestCluster.events(Files.readAllLines(out.resolve("events.jsonl"))), "load-verdict")
                .get(0);
        assertEquals(
                Arrays.asList("pass", load.get("acknowledged"), 0),
                Arrays.asList(load.get("verdict"), load.get("found"), load.get("lost")),
                load.toString());
        assertEquals(
                List.of(load.get("found"), "test_topic"), List.of(loadVerdict.get("found"), loadVerdict.get("topic")));
        assertTrue(
                verdictLine.contains(
                        "load test: " + String.format(Locale.US, "%,d of %<,d", (int) load.get("acknowledged"))),
                verdictLine);
    }

    private void assertNotebook(TestCluster.Run run, String verdictLine) throws Exception {
        String notebook = Files.readString(out.resolve("notebook.md"));
        assertEquals(
                22,
                notebook.lines().filter(l -> l.startsWith("## ")).count(),
                "nineteen steps, the outages, the charts, and the conclusion");
        assertFalse(
                Pattern.compile("\\p{IsCyrillic}").matcher(notebook + run.out()).find(), notebook);
        assertEquals(
                2,
                LabChartsTest.blocks(notebook).stream()
                        .filter(c -> LabChartsTest.check(c) > 1)
                        .count(),
                notebook);
        for (int step = 1; step <= 19; step++) assertTrue(notebook.contains("\n## " + step + ". "), "step " + step);
        assertTrue(notebook.contains(verdictLine), "the verdict stands in the notebook");
        assertFalse(notebook.contains("didn't complete") || notebook.contains("didn't finish"));
        assertTrue(
                notebook.contains("## Impact of each fault by recovery phase")
                        && notebook.contains("| 1 | kill node ")
                        && notebook.contains("| 2 | kill node "),
                notebook);
        assertTrue(run.out().lines().anyMatch(l -> l.matches("#  FAULT +AT +CONTROLLER +LEADERS, ISR .*")), run.out());
        for (String said : List.of(
                "but the response is stale (\"frozen metadata\"",
                "but consumers can read only offsets below the high watermark",
                "on any node: metadata quorum, ")) assertTrue(notebook.contains(said), said + " in " + notebook);
    }

    private void assertEvents(Map<String, Object> verdict) throws Exception {
        List<Map<String, Object>> events = TestCluster.events(Files.readAllLines(out.resolve("events.jsonl")));
        assertEquals(2, TestCluster.ofType(events, "fault").size());
        assertEquals(2, TestCluster.ofType(events, "restored").size());
        assertEquals(38, TestCluster.ofType(events, "phase").size(), "nineteen steps begin and end");
        assertEquals(
                List.of("start", "end"),
                TestCluster.ofType(events, "producer").stream()
                        .map(e -> e.get("state"))
                        .toList());
        assertProbes(TestCluster.ofType(events, "probe"));
        assertEquals(
                verdict.get("acknowledged"), TestCluster.ofType(events, "ack").size());
        assertTrue(
                TestCluster.ofType(events, "isr").stream().anyMatch(e -> e.get("frozenSince") != null),
                "the watcher saw the quorum lost");
        Map<String, Object> last =
                TestCluster.ofType(events, "isr").stream().reduce((a, b) -> b).orElseThrow();
        assertEquals(List.of(48, 48), List.of(last.get("inSync"), last.get("replicas")));
        assertEquals(0, TestCluster.ofType(events, "send-error").size());
        assertEquals(2, TestCluster.ofType(events, "outage").size());
        assertEquals(1, TestCluster.ofType(events, "availability").size());
    }

    private static void assertProbes(List<Map<String, Object>> probes) {
        assertEquals(
                3,
                probes.stream()
                        .filter(e -> e.get("question").equals("metadata quorum"))
                        .count(),
                "healthy, one node down, no quorum");
        assertEquals(
                List.of("ok", "ok", "hangs"),
                probes.stream()
                        .filter(e -> e.get("question").equals("metadata quorum"))
                        .map(e -> e.get("outcome"))
                        .toList());
        assertTrue(probes.stream().anyMatch(e -> Boolean.FALSE.equals(e.get("visible"))), probes.toString());
    }

    private static void assertOutages(List<Outage> outages) {
        for (Outage o : outages) {
            assertNotNull(o.moments().elected(), o.toString());
            for (Gap g : o.partitions())
                assertEquals(g.measuredMs(), g.phases().sum(), 50, "the phases' sum and the producer's own gap: " + g);
            assertConsumers(o.consumers());
        }
        assertFalse(
                outages.get(0).worst().phases().ms().containsKey(Gap.Phase.QUORUM),
                outages.get(0).toString());
        assertTrue(
                outages.get(1).worst().phases().ms().get(Gap.Phase.QUORUM) > 1000,
                "the second kill took the quorum: " + outages.get(1));
    }

    private static void assertConsumers(List<GroupOutage> groups) {
        assertEquals(1, groups.size());
        for (Gap stall : groups.get(0).partitions()) {
            assertEquals(stall.ms(), stall.phases().sum(), 0.01, "phases of " + stall);
            GroupOutage.Lag lag = groups.get(0).lags().get(stall.of());
            assertTrue(stall.ended() && (!lag.behind() || lag.drained() != null), stall + ", " + lag);
        }
    }

    /** Checks that the page shows the same for each fault as the notebook's table. */
    private void assertPage(List<Outage> outages) throws Exception {
        Map<?, ?> page = ReportTest.data(out.resolve("report.html"));
        for (Outage o : outages) {
            Map<?, ?> fault = (Map<?, ?>) ((List<?>) page.get("outages")).get(o.number() - 1);
            double at = ((Number) fault.get("at")).doubleValue();
            assertEquals(
                    List.of(o.fault().node(), o.fault().mode(), o.worst().ms()),
                    List.of(
                            fault.get("node"),
                            fault.get("mode"),
                            ((Number) ((Map<?, ?>) fault.get("gap")).get("ms")).doubleValue()));
            Map<String, Double> said = new HashMap<>(Map.of(
                    "elected",
                    o.since(o.moments().elected().at()),
                    "firstAck",
                    o.since(o.moments().firstAck()),
                    "allAck",
                    o.since(o.moments().lastAck()),
                    "inSync",
                    o.since(o.moments().inSync())));
            said.forEach((key, ms) -> assertEquals(
                    ms / 1000,
                    ((Number) fault.get(key)).doubleValue() - at,
                    0.0021,
                    key + " of " + fault + " and " + o));
        }
        assertEquals("pass", ((Map<?, ?>) page.get("verdict")).get("verdict"));
    }

    /** Checks that each paragraph, list item and heading outside of code has Cyrillic letters. */
    public static void isRussian(String notebook) {
        String prose = notebook.replaceAll("(?ms)^```.*?^```\n", "\n").replaceAll("(?m)^\\|.*\n", "");
        List<String> paragraphs = Stream.of(prose.split("\n\\s*\n|\n(?=- )"))
                .map(String::strip)
                .filter(p -> !p.isEmpty())
                .toList();
        assertTrue(paragraphs.size() > 30, paragraphs.toString());
        for (String p : paragraphs)
            assertTrue(Pattern.compile("\\p{IsCyrillic}").matcher(p).find(), p);
        for (String head : notebook.lines().filter(l -> l.startsWith("| # |")).toList())
            assertFalse(head.replace("ISR", "").matches(".*[A-Za-z]{2}.*"), head);
    }

    @Test
    @Order(0)
    void aTakenPortOfTheDashboardIsOneSentenceBeforeAnythingIsMade() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            TestCluster.Run run =
                    TestCluster.run(Lab::run, TestCluster.with(args, "--dashboard=" + taken.getLocalPort()));
            assertEquals(1, run.code(), run.toString());
            assertEquals(
                    "Port " + taken.getLocalPort()
                            + " is already in use. Choose another port with --dashboard=PORT, or use 0 for any free"
                            + " port.\n",
                    run.err());
        }
        assertEquals(
                2,
                TestCluster.run(Lab::run, TestCluster.with(args, "--dashboard", "70000"))
                        .code());
        assertEquals(List.of(false, false), List.of(Files.exists(out), Files.exists(data)), "nothing was made");
    }

    /** A group works beside the producer: no run may report what did not happen. KRAFT_LAB_SOAK_RUNS: how many. */
    @Tag("soak") // Repeats the lab 100 times by default.
    @Test
    @Order(3)
    @Timeout(value = 5, unit = TimeUnit.HOURS)
    void manyRunsRaiseNoFalseAlarm() throws Exception {
        int runs = Integer.parseInt(System.getenv().getOrDefault("KRAFT_LAB_SOAK_RUNS", "100"));
        List<String> alarms = new ArrayList<>();
        for (int i = 1; i <= runs; i++) {
            Path folder = TestCluster.HOME.resolve("soak" + i);
            String[] lab = {"--timeouts", "fast", "--records", "1000", "--out", "" + folder, "--data-dir", "" + data};
            TestCluster.Run run = TestCluster.run(Lab::run, lab);
            if (run.code() != 0) alarms.add(i + ": " + run);
        }
        assertEquals(List.of(), alarms, alarms.size() + " of " + runs);
    }

    /** What a survivor logged, as the notebook tells it, beside what was seen from outside every 250 ms. */
    @Tag("soak") // Repeats the classic lab.
    @Test
    @Order(4)
    void theSurvivorsLogAgreesWithTheStream() throws Exception {
        TestCluster.run(Lab::run, args).exits(0);

        // Every logged change must have an event. The delay depends on the machine, so it is only printed.
        long delayMs = latestSeen();
        System.out.println("Latest change seen after the survivor's log, ms: " + delayMs);
    }

    private static final Pattern ELECTED = Pattern.compile("Node (\\d+) became the active controller, epoch (\\d+)\\."),
            IN_SYNC = Pattern.compile("The in-sync replicas of .* changed from ([\\d, ]+) to ([\\d, ]+)\\.");

    /** Returns the longest time between a sentence on an election or in-sync replicas and the event that shows it. */
    private long latestSeen() throws Exception {
        List<Map<String, Object>> events = TestCluster.events(Files.readAllLines(out.resolve("events.jsonl")));
        String notebook = Files.readString(out.resolve("notebook.md"));
        Map<String, Integer> kinds = new TreeMap<>();
        long latest = 0;
        for (String line : notebook.lines()
                .filter(l -> l.matches("\\d\\d:\\d\\d:\\d\\d\\.\\d{3} .*"))
                .toList()) {
            Matcher elected = ELECTED.matcher(line);
            Matcher inSync = IN_SYNC.matcher(line);
            Predicate<Map<String, Object>> shows;
            if (elected.find()) {
                kinds.merge("elected", 1, Integer::sum);
                shows = e -> elected.group(1).equals("" + e.get("controller"))
                        && elected.group(2).equals("" + e.get("epoch"));
            } else if (inSync.find()) {
                Set<String> now = Set.of(inSync.group(2).split(", ?"));
                boolean grows = now.size() > inSync.group(1).split(", ?").length;
                kinds.merge(grows ? "grown" : "shrunk", 1, Integer::sum);
                shows = e -> e.get("isr") instanceof List<?> isr
                        && isr.stream()
                                .map(String::valueOf)
                                .collect(Collectors.toSet())
                                .equals(now);
            } else {
                kinds.merge(line.contains(" was fenced.") ? "fenced" : "other", 1, Integer::sum);
                continue;
            }
            latest = Math.max(latest, nearest(events, shows, line));
        }
        assertTrue(kinds.getOrDefault("elected", 0) >= 2 && kinds.getOrDefault("fenced", 0) >= 2, notebook);
        assertTrue(kinds.containsKey("grown") && kinds.containsKey("shrunk"), notebook);
        return latest;
    }

    private static long nearest(List<Map<String, Object>> events, Predicate<Map<String, Object>> shows, String line) {
        LocalTime logged = LocalTime.parse(line.substring(0, 12));
        return events.stream()
                .filter(shows)
                .map(e -> LocalTime.parse(e.get("ts").toString().substring(11, 26)))
                .mapToLong(seen -> Duration.between(logged, seen).abs().toMillis())
                .min()
                .orElseThrow(() -> new AssertionError("nothing in the stream shows: " + line));
    }

    @Test
    @Order(2)
    void ctrlCInTheMiddleLeavesNoProcessAndANotebook() throws Exception {
        TestCluster.Child child = TestCluster.child(Lab.class, TestCluster.with(args, "--dashboard=0"));
        Path events = out.resolve("events.jsonl");
        TestCluster.await("the page's address", () -> child.text().contains("Dashboard: http://127.0.0.1:"));
        String address = child.text()
                .lines()
                .filter(l -> l.startsWith("Dashboard: "))
                .findFirst()
                .orElseThrow()
                .substring(11);
        TestCluster.await(
                "the first kill",
                () -> !child.process().isAlive()
                        || Files.exists(events) && Files.readString(events).contains("\"type\":\"fault\""));
        assertTrue(child.process().isAlive(), child.text());
        TestCluster.await(
                "the fault, on the page",
                () -> ((List<?>) DashboardTest.data(address).get("faults")).size() == 1);
        assertEquals(out.getFileName().toString(), DashboardTest.data(address).get("name"));
        assertEquals(130, child.interrupt(), child.text());
        assertThrows(java.io.IOException.class, () -> DashboardTest.data(address), "it ends with the lab");
        assertEquals(
                1,
                ((List<?>) ReportTest.data(out.resolve("report.html")).get("faults")).size(),
                "the page of what there was");
        String notebook = Files.readString(out.resolve("notebook.md"));
        assertTrue(notebook.contains("INTERRUPTED"), notebook);
        assertTrue(notebook.contains("This step didn't complete."), notebook);
        assertEquals(
                "incomplete",
                JSON.std.mapFrom(out.resolve("verdict.json").toFile()).get("verdict"));
        TestCluster.events(Files.readAllLines(events));
        nothingIsLeft();
    }

    @Test
    @Order(5)
    void aSecondCtrlCEndsAtOnceAndSaysWhatIsLeft() throws Exception {
        TestCluster.Child child = TestCluster.child(Lab.class, args);
        Path events = out.resolve("events.jsonl");
        TestCluster.await(
                "the first kill",
                () -> !child.process().isAlive()
                        || Files.exists(events) && Files.readString(events).contains("\"type\":\"fault\""));
        do {
            new ProcessBuilder("kill", "-INT", "" + child.process().pid())
                    .start()
                    .waitFor();
        } while (!child.process().waitFor(300, TimeUnit.MILLISECONDS));
        String said = child.text();
        String missing = "verdict.json, notebook.md, notebook.ipynb, report.html";
        assertTrue(said.contains("stopped before it could write " + missing + " to " + out + "."), said);
        assertTrue(said.contains("Stop them with `./jbang cluster down --data-dir " + data + "`."), said);
        String[] again = args.clone();
        again[List.of(args).indexOf("--out") + 1] = out + "next";
        TestCluster.Run next = TestCluster.run(Lab::run, again).exits(0);
        assertTrue(next.out().contains(" left over from an earlier run (" + out + ")."), next.out());
        nothingIsLeft();
    }

    private void nothingIsLeft() throws Exception {
        assertEquals(List.of(), TestCluster.processesOf(data));
        for (int id : NodeSpec.IDS)
            assertFalse(LocalNode.isOpen(NodeSpec.clientPort(id)), "node " + id + " still serves");
        try (Stream<Path> files = Files.exists(data) ? Files.list(data) : Stream.empty()) {
            assertEquals(List.of(), files.filter(f -> Files.isDirectory(f)).toList(), "the data is deleted");
        }
    }
}
