package scripts.lib.experiments.lab;

import static org.junit.jupiter.api.Assertions.*;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.*;
import java.nio.file.*;
import java.time.Duration;
import java.util.*;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import scripts.Outages;
import scripts.Report;
import scripts.lib.analysis.outage.Outage;
import scripts.lib.analysis.outage.OutageAnalysis;
import scripts.lib.analysis.report.Incident;
import scripts.lib.analysis.report.ReportRun;
import scripts.lib.analysis.report.ReportTest;
import scripts.lib.checks.delivery.DeliveryVerdict;
import scripts.lib.checks.delivery.PlantedVerdicts;
import scripts.lib.checks.reported.ReportedAnomaly;
import scripts.lib.checks.reported.ReportedVerdict;
import scripts.lib.checks.verdict.Findings;
import scripts.lib.checks.verdict.JUnitReport;
import scripts.lib.checks.verdict.Verdict;
import scripts.lib.clients.group.GroupEvent;
import scripts.lib.clients.group.GroupHistory;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.cli.TerminalWidth;
import scripts.lib.core.events.Event;
import support.PlantedRun;
import support.TestCluster;

/**
 * Holds all that is said of a run against each other: in the terminal, the notebook, verdict.json, JUnit's XML, on the
 * page and by outages. Nothing is expected but that they say the same, and that it is what was planted.
 */
@Order(20)
@TestInstance(TestInstance.Lifecycle.PER_CLASS) // all of them read the same runs
class OneAccountTest {
    private static final int ACKNOWLEDGED = 400, LOADED = 1_000_000;

    /** What a run was planted with. @param lost of all records @param cause why, as advice has it; empty: nothing is */
    private record Planted(PlantedRun events, LabVerdict verdict, String ended, long lost, String cause) {}

    // ---- The runs ----

    private static PlantedRun begin(String language) {
        return new PlantedRun(language).begin("default", "all", 0).writes(10);
    }

    private static PlantedRun nodeKilled(String language) {
        return begin(language).kill(1, 11).writes(15).start(1).writes(6);
    }

    /** Kills a member of two, or pauses it: 10 s later the other one gets its partition. */
    private static PlantedRun member(String state) {
        PlantedRun run = begin("en").writes(25);
        run.member(9, "m-1", "member", "state", "start").member(9, "m-2", "member", "state", "start");
        run.assignment(9.1, "m-1", "assigned", 0).assignment(9.2, "m-2", "assigned", 1);
        for (double at = 10; at < 14; at += 0.5) {
            run.processed(at, at - 0.2, 0, 5).processed(at, at - 0.2, 1, 5);
        }
        run.member(14, "m-1", "member", "state", state).assignment(24.5, "m-2", "revoked");
        run.assignment(25, "m-2", "assigned", 0, 1);
        for (double at = 25.5; at < 30; at += 0.5) {
            run.processed(at, at == 25.5 ? 14.1 : at - 0.2, 0, 5).processed(at, at == 25.5 ? 24.6 : at - 0.2, 1, 5);
        }
        if (state.equals("paused")) {
            run.assignment(30, "m-1", "lost").member(30.1, "m-1", "member", "state", "end");
        }
        return run.assignment(31, "m-2", "revoked").member(31.1, "m-2", "member", "state", "end");
    }

    private static Planted checked(PlantedRun run, long lost, long lostOfLoad, String cause) {
        return checked(run, PlantedVerdicts.lost("critical_data", lost, ACKNOWLEDGED), lost, lostOfLoad, cause);
    }

    private static Planted checked(PlantedRun run, DeliveryVerdict producer, long lost, long lostOfLoad, String cause) {
        LabVerdict verdict = PlantedEnd.verdict(ACKNOWLEDGED);
        boolean isPowerCut = cause.contains("flush.messages=1");
        verdict.delivery = new LabDelivery(List.of(producer));
        verdict.load = PlantedVerdicts.load("test_topic", lostOfLoad, LOADED, isPowerCut);
        verdict.group = LabGroupResult.of(PlantedEnd.processed(ACKNOWLEDGED));
        run.checked(0, 0);
        return new Planted(run, verdict, "", lost + lostOfLoad, cause);
    }

    private static Planted brokenOff(String key, Object... arguments) {
        LabVerdict verdict = PlantedEnd.verdict(ACKNOWLEDGED);
        verdict.hasBrokenOff = true;
        String ended = LabJournal.messages("en").text(key, arguments);
        return new Planted(begin("en").kill(1, 11).writes(2), verdict, ended, 0, "");
    }

    private static Map<String, Planted> runs() {
        DeliveryVerdict ofClient = PlantedVerdicts.witnessed("critical_data", Map.of("1", 5L));
        Map<String, Planted> runs = new LinkedHashMap<>();
        runs.put("pass", checked(nodeKilled("en"), 0, 0, ""));
        runs.put(
                "Russian",
                checked(nodeKilled("ru"), 0, 20_000, "\u0423\u043a\u0430\u0436\u0438\u0442\u0435 acks=all."));
        runs.put("loss by acks=1", checked(nodeKilled("en"), 0, 20_000, "Set acks=all."));
        runs.put(
                "power cut",
                checked(
                        begin("en").cutPower(14).start(1, 2, 3).writes(9),
                        PlantedVerdicts.afterPowerCut("critical_data", 3, ACKNOWLEDGED),
                        3,
                        LOADED,
                        "acks=all does not help against that; flush.messages=1 does"));
        runs.put("member killed", checked(member("killed"), 0, 0, ""));
        runs.put("member paused", checked(member("paused"), 0, 0, ""));
        runs.put("own client", checked(nodeKilled("en"), ofClient, 5, 0, "Set acks=all."));
        runs.put("program's word", checked(nodeKilled("en"), 0, 0, ""));
        runs.get("program's word").verdict.word = saidButNotStored(7);
        PlantedRun stuck = nodeKilled("en");
        runs.put("stuck later", checked(stuck.ack(0, 80, 120), 0, 0, ""));
        runs.put("interrupted", brokenOff("ended.interrupted", 3));
        runs.put("died", brokenOff("ended.incomplete", 3, "Load test", "kafka02 ended by itself."));
        return runs;
    }

    private static ReportedVerdict saidButNotStored(int records) {
        Findings<ReportedAnomaly> findings =
                new Findings<>(EnumSet.of(ReportedAnomaly.NOT_STORED, ReportedAnomaly.MORE_OFTEN));
        findings.count(ReportedAnomaly.NOT_STORED, records);
        Set<ReportedAnomaly> failed = Set.of(ReportedAnomaly.NOT_STORED);
        return new ReportedVerdict(
                new Verdict.Outcome<>(Verdict.Result.FAIL, findings, failed, List.of(), false),
                "critical_data",
                null,
                ACKNOWLEDGED + records);
    }

    // ---- What is said of one ----

    /** Everything that a run leaves, and the terminal. */
    private static final class Accounts {
        private final Planted planted;
        private final Path run;
        private final StringWriter terminal = new StringWriter();
        /** What a terminal of 80 columns shows, and not a pipe. */
        private String screen;

        private final Messages words;

        Accounts(Path folder, String name, Planted planted) throws Exception {
            this.planted = planted;
            run = Files.createDirectory(folder.resolve(name));
            words = LabJournal.messages(name.equals("Russian") ? "ru" : "en");
            PlantedRun events = planted.events;
            events.events.removeIf(event -> ("" + event.get("type")).matches("outage|.*verdict"));
            if (planted.ended.isEmpty()) {
                for (Verdict<?> verdict : planted.verdict.delivery.verdicts()) {
                    found("verdict", verdict);
                }
                if (planted.verdict.word != null) {
                    found("said-verdict", planted.verdict.word);
                }
                found("load-verdict", planted.verdict.load);
                for (Verdict<?> verdict : planted.verdict.group.verdicts()) {
                    found("processing-verdict", verdict);
                }
            }
            events.inOrder().write(run);
            end();
        }

        private void found(String type, Verdict<?> verdict) {
            planted.events.event(100, "check", type, verdict.fields().toArray());
        }

        /** Ends the run as the lab does. */
        private void end() throws Exception {
            LabFolder files = new LabFolder(run);
            Cli.Common common = new Cli.Common();
            common.out = new PrintWriter(terminal, true);
            common.err = LabJournal.quiet();
            String ended = planted.ended.isEmpty() ? planted.verdict.sentence(words, files) : planted.ended;
            JUnitReport junit = new JUnitReport();
            new CommandLine(CommandLine.Model.CommandSpec.forAnnotatedObject(junit))
                    .parseArgs("--junit", "" + run.resolve("junit.xml"));
            Writer more = Files.newBufferedWriter(run.resolve("events.jsonl"), StandardOpenOption.APPEND);
            try (LabJournal journal = new LabJournal(common, words, more, e -> fail(e))) {
                LabNotebook.Run notebook = new LabNotebook.Run("A run", "lab", false, 3);
                LabReport report = new LabReport(common, journal, files, notebook, TerminalWidth.NO_LIMIT);
                report.write(planted.verdict, new LabVerdict.End("classic", ended, Duration.ofSeconds(104)));
                report.writePage();
            }
            ReportRun account = ReportRun.ofEnded(run);
            account.readNew();
            screen = new LabSummary(words, 80, account.incidents()).text(ended, List.of());
            planted.verdict.addTo(junit, ended);
            junit.write("lab");
        }

        private String read(String file) throws IOException {
            return Files.readString(run.resolve(file));
        }

        private Map<String, Object> verdict() throws IOException {
            return JSON.std.mapFrom(read("verdict.json"));
        }

        private String top() throws IOException {
            return top(run.resolve("report.html"));
        }

        private static String top(Path file) throws IOException {
            String page = Files.readString(file);
            return page.substring(0, page.indexOf("<script type=\"application/json\""))
                    .replaceAll("<[^>]+>", " ")
                    .replace("&#39;", "'");
        }

        private List<Outage> outages() {
            return OutageAnalysis.of(run.resolve("events.jsonl").toFile()).outages();
        }
    }

    private final Map<String, Accounts> accounts = new LinkedHashMap<>();

    @BeforeAll
    void endThemAll(@TempDir Path folder) throws Exception {
        for (Map.Entry<String, Planted> run : runs().entrySet()) {
            accounts.put(run.getKey(), new Accounts(folder, run.getKey(), run.getValue()));
        }
    }

    /** Returns a text without what only its form needs: Markdown's escapes, line breaks, and commas in numbers. */
    private static String plain(String text) {
        return text.replace("\\", "").replaceAll("\\s+", " ").replaceAll("(?<=\\d)[,\u00a0\u202f ](?=\\d{3})", "");
    }

    /** Returns each text that people read, by its name. */
    private static Map<String, String> texts(Accounts of) throws IOException {
        return Map.of(
                "terminal", plain(of.terminal.toString()),
                "notebook", plain(of.read("notebook.md")),
                "page", plain(of.top()),
                "verdict.json", plain(of.read("verdict.json")),
                "JUnit", plain(of.read("junit.xml")));
    }

    // ---- What has to agree ----

    @Test
    void theVerdictIsOne() throws Exception {
        for (Accounts of : accounts.values()) {
            String verdict = (String) of.verdict().get("verdict");
            String last =
                    of.terminal.toString().lines().reduce((one, next) -> next).orElseThrow();
            boolean isInterrupted = last.startsWith("INTERRUPTED");
            assertTrue(isInterrupted || last.startsWith(verdict.toUpperCase(Locale.ROOT) + ": "), last);
            assertTrue(texts(of).get("notebook").contains(plain(last)), last);
            assertTrue(of.read("report.html").contains("class=\"verdict " + verdict + "\""), of.top());
            assertEquals(!verdict.equals("fail"), of.read("junit.xml").contains(" failures=\"0\""), last);
            if (verdict.equals("incomplete")) {
                assertTrue(
                        texts(of).get("page").contains(plain("" + of.verdict().get("sentence"))), of.top());
            }
        }
    }

    @Test
    void whatIsLostIsSaidEverywhereAndWhy() throws Exception {
        for (Accounts of : accounts.values()) {
            Planted planted = of.planted;
            if (planted.ended.isEmpty()) {
                assertEquals(planted.lost, ((Number) of.verdict().get("totalLost")).longValue());
            }
            for (Map.Entry<String, String> text : texts(of).entrySet()) {
                boolean isOfEach = text.getKey().equals("JUnit"); // it has a case for each topic
                boolean isCounted = isOfEach || text.getValue().contains("" + planted.lost);
                assertTrue(planted.lost == 0 || isCounted, text.toString());
                if (planted.lost > 0) {
                    assertTrue(text.getValue().contains(planted.cause), text.toString());
                } else {
                    assertFalse(text.getValue().contains("Set acks=all"), text.toString());
                }
            }
        }
    }

    /** Nothing that was acknowledged is lost, and the program is wrong all the same. */
    @Test
    void theProgramsOwnWordIsAPartOfIt() throws Exception {
        Map<String, String> texts = texts(accounts.get("program's word"));
        assertTrue(texts.get("terminal").contains("says that 7 records are stored that are not in the log"));
        assertTrue(texts.get("notebook").contains("says that 7 records are stored that are not in the log"));
        assertTrue(texts.get("page").contains("7 records that the program says to be stored are not in the log."));
        assertTrue(texts.get("JUnit").contains("not in critical_data: 7"));
    }

    @Test
    void eachFaultHasOneNameAndOneCost() throws Exception {
        for (Accounts of : accounts.values()) {
            List<Outage> outages = of.outages();
            String table = TestCluster.run(Outages::run, "" + of.run).out();
            List<?> page = ReportTest.list(
                    ReportTest.data(of.run.resolve("report.html")).get("outages"));
            assertEquals(outages.size(), page.size());
            for (int i = 0; i < outages.size(); i++) {
                Outage outage = outages.get(i);
                String name = outage.fault().in(of.words);
                String cost = of.words.text("outages.seconds", outage.worst().ms() / 1e3);
                for (String text : List.of("terminal", "notebook")) {
                    assertTrue(texts(of).get(text).contains(name), texts(of).get(text));
                    assertTrue(texts(of).get(text).contains(cost), texts(of).get(text));
                }
                assertTrue(table.contains(outage.fault().in(LabJournal.messages("en"))), table);
                Map<?, ?> shown = ReportTest.map(page.get(i));
                assertEquals(name, shown.get("name"));
                assertTrue(texts(of).get("page").contains(name), texts(of).get("page"));
                assertEquals(
                        outage.worst().ms(),
                        (Double) ReportTest.map(shown.get("gap")).get("ms"),
                        0.01);
                assertEquals(
                        outage.since(outage.moments().lastAck()) / 1e3,
                        (Double) shown.get("allAck") - (Double) shown.get("at"),
                        0.01);
            }
        }
        assertEquals(1, accounts.get("power cut").outages().size());
    }

    /** Also what was done to consumers, and a wait that is longer than that of any fault. */
    @Test
    void theTerminalHasTheBarsOfThePage() throws Exception {
        for (Accounts of : accounts.values()) {
            long bars = of.screen
                    .lines()
                    .filter(line -> line.matches("  [\\d?] .*"))
                    .count();
            Object waits = ReportTest.data(of.run.resolve("report.html")).get("waits");
            assertEquals(ReportTest.list(waits).size(), bars, of.screen);
        }
        assertTrue(plain(accounts.get("member killed").screen).contains("1 kill m-1 11.30 s"));
        Accounts stuck = accounts.get("stuck later");
        assertTrue(plain(stuck.screen).contains("? critical_data-0, for no known reason 40.00 s"), stuck.screen);
        assertTrue(stuck.top().contains("and up to 40.0 s for no known reason."), stuck.top());
    }

    /** The partition of a killed member is given to one that is killed, too. */
    @Test
    void oneStallIsNotTheCostOfTwoFaults(@TempDir Path folder) throws Exception {
        PlantedRun run = new PlantedRun().assignment(1, "m-1", "assigned", 0).processed(9, 8.9, 0, 5);
        run.member(10, "m-1", "member", "state", "killed").assignment(19.9, "m-2", "assigned", 0);
        run.member(20, "m-2", "member", "state", "killed").assignment(29.9, "m-3", "assigned", 0);
        List<Incident> faults = run.processed(30.1, 10, 0, 200).in(folder).incidents();
        assertEquals(
                List.of(10L, 20L),
                faults.stream().map(fault -> Math.round(fault.seconds())).toList());
        assertEquals("when 2 consumers were killed", faults.get(1).state());
    }

    @Test
    void aStepThatKillsOneNodeAfterAnotherLeavesTwoDown(@TempDir Path folder) throws Exception {
        PlantedRun run = new PlantedRun().experiment("majority").phase(3, "Kill the majority", "start");
        run.controller(1, 1, 7).fault(4, 1, "kill").controller(6, 2, 8).fault(7, 2, "kill");
        assertEquals(
                "when 2 of 3 nodes were down", run.in(folder).incidents().get(0).state());
    }

    @Test
    void thePageTellsALossAndItsTimeOnce() throws Exception {
        String top = texts(accounts.get("power cut")).get("page");
        assertTrue(top.contains("1000003 acknowledged records are lost. Every node that had to have them"), top);
        assertTrue(top.contains("1 min 44 s"), "as long as verdict.json says: " + top);
    }

    /** At its end, the lab knows every acknowledgement; who reads its files later knows what it has written. */
    @Test
    void thePageOfAStoredRunSaysTheSame(@TempDir Path folder) throws Exception {
        for (Accounts of : accounts.values()) {
            Path later = folder.resolve(of.run.getFileName() + ".html");
            TestCluster.run(Report::run, "" + of.run, "--out", "" + later).exits(0);
            Path atTheEnd = of.run.resolve("report.html");
            assertEquals(
                    ReportTest.data(atTheEnd).get("outages"),
                    ReportTest.data(later).get("outages"));
            assertEquals(Accounts.top(atTheEnd), Accounts.top(later));
        }
    }

    /** The history is what the lab and resilient-consumer print. */
    @Test
    void whatAGroupDidIsOneStory() throws Exception {
        for (String state : List.of("killed", "paused")) {
            Accounts of = accounts.get("member " + state);
            GroupHistory history = new GroupHistory();
            for (Map<String, Object> event : of.planted.events.events) {
                GroupEvent.of(new Event(event)).ifPresent(history::accept);
            }
            Map<?, ?> page = ReportTest.data(of.run.resolve("report.html"));
            double longest = history.longestWait().length() / 1e6;
            assertEquals(11.3, longest, 0.001);
            assertEquals(longest, page.get("longestStall"));
            double found = TestCluster.run(Outages::run, "" + of.run, "--json").events().stream()
                    .filter(event -> event.containsKey("group"))
                    .filter(event -> (Boolean) event.get("ended")) // here, nobody reads four of the partitions
                    .mapToDouble(event -> (Double) event.get("ms"))
                    .max()
                    .orElseThrow();
            assertEquals(longest, found / 1e3, 0.001);
            List<Double> ownerless = history.ownerless().stream()
                    .filter(time -> !time.isStart())
                    .map(time -> time.length() / 1e6)
                    .toList();
            assertEquals(List.of(state.equals("killed") ? 11.0 : 0.5), ownerless);
            List<Double> drawn = ReportTest.list(page.get("rebalances")).stream()
                    .map(span -> ReportTest.list(span))
                    .map(span -> (Double) span.get(1) - (Double) span.get(0))
                    .toList();
            assertEquals(ownerless, drawn);
        }
    }
}
