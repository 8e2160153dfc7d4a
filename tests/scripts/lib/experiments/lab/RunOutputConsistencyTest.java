package scripts.lib.experiments.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import scripts.Outages;
import scripts.Report;
import scripts.lib.analysis.outage.Outage;
import scripts.lib.analysis.outage.OutageAnalysis;
import scripts.lib.analysis.outage.OutageObjective;
import scripts.lib.analysis.report.Incident;
import scripts.lib.analysis.report.ReportRun;
import scripts.lib.analysis.report.ReportTest;
import scripts.lib.checks.delivery.DeliveryVerdict;
import scripts.lib.checks.delivery.PlantedVerdicts;
import scripts.lib.checks.reported.ReportedAnomaly;
import scripts.lib.checks.reported.ReportedVerdict;
import scripts.lib.checks.verdict.Findings;
import scripts.lib.checks.verdict.JUnitReport;
import scripts.lib.checks.verdict.Result;
import scripts.lib.checks.verdict.Verdict;
import scripts.lib.clients.group.GroupHistory;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.cli.TerminalWidth;
import scripts.lib.core.events.Event;
import scripts.lib.core.parsed.GroupEvent;
import scripts.lib.experiments.drill.SloResult;
import scripts.lib.experiments.engine.LabFolder;
import scripts.lib.experiments.engine.LabJournal;
import scripts.lib.experiments.scenario.LabScenario;
import scripts.lib.options.checks.JUnitOption;
import support.PlantedRun;
import support.TestCluster;

/**
 * Checks that all outputs of a run agree with each other and with the synthetic input. The outputs are the terminal
 * summary, the notebook, verdict.json, the JUnit XML, the HTML report and the {@code outages} command.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS) // The tests share the generated runs.
class RunOutputConsistencyTest {
    private static final int ACKNOWLEDGED_RECORDS = 400;
    private static final int LOAD_RECORDS = 1_000_000;

    /**
     * The input of a synthetic run, and its expected results.
     *
     * @param abortMessage the final line of an aborted run, or an empty string if the run completed
     * @param totalLost the number of lost records of the producer and the load test together
     * @param advice text that every output must contain if records were lost
     */
    record Fixture(PlantedRun run, LabVerdict verdict, String abortMessage, long totalLost, String advice) {
        boolean isCompleted() {
            return abortMessage.isEmpty();
        }
    }

    private final Map<String, Outputs> outputsByRun = new LinkedHashMap<>();

    @BeforeAll
    void generateOutputs(@TempDir Path directory) throws Exception {
        for (Map.Entry<String, Fixture> fixture : fixtures().entrySet()) {
            outputsByRun.put(fixture.getKey(), new Outputs(directory, fixture.getKey(), fixture.getValue()));
        }
    }

    @Test
    void allOutputsShowSameVerdict() throws Exception {
        for (Outputs outputs : outputsByRun.values()) {
            String verdict = (String) outputs.verdictJson().get("verdict");
            String finalLine = outputs.finalLine();
            Map<String, String> texts = outputs.normalizedTexts();

            boolean isInterrupted = finalLine.startsWith("INTERRUPTED");
            assertTrue(isInterrupted || finalLine.startsWith(verdict.toUpperCase(Locale.ROOT) + ": "), finalLine);
            assertTrue(texts.get("notebook").contains(normalize(finalLine)), finalLine);
            assertTrue(outputs.read("report.html").contains("class=\"verdict " + verdict + "\""), outputs.reportText());
            assertEquals(!verdict.equals("fail"), outputs.read("junit.xml").contains(" failures=\"0\""), finalLine);

            if (verdict.equals("incomplete")) {
                String sentence = normalize("" + outputs.verdictJson().get("sentence"));
                assertTrue(texts.get("report").contains(sentence), outputs.reportText());
            }
        }
    }

    @Test
    void terminalAndReportUseTheSameWords() throws Exception {
        for (Outputs outputs : outputsByRun.values()) {
            if (!outputs.fixture.isCompleted()) {
                continue;
            }

            String html = outputs.read("report.html");
            List<String> terminal = outputs.stdout.toString().lines().toList();
            String lastSentence = new LabVerdict.End("", outputs.finalLine(), Duration.ZERO).sentence();
            assertEquals(List.of(lastSentence), findAll("<h1>([^<]*)</h1>", html));

            // Without a cause, the report describes the stalls, which the terminal shows as a table or chart.
            if (outputs.fixture.totalLost > 0) {
                assertTrue(terminal.containsAll(findAll("</h1><p>([^<]+)</p>", html)), outputs.stdout.toString());
            }

            List<String> checks =
                    outputs.fixture.verdict.headline(outputs.messages).linesAbove(lastSentence);
            List<String> reportLines = findAll("<li class=\"\\w+\">([^<]*)</li>", html);
            assertTrue(checks.size() >= 2 && terminal.containsAll(checks), outputs.stdout.toString());
            assertEquals(checks, reportLines.subList(0, checks.size()));
        }

        assertEquals(
                "PASS: the late abort had no effect on the next transaction.",
                outputsByRun.get("known failure").finalLine());
        assertEquals(
                "PASS: no acknowledged record was lost, but some traffic wasn't checked.",
                outputsByRun.get("unchecked").finalLine());
    }

    private static List<String> findAll(String regex, String html) {
        return Pattern.compile(regex)
                .matcher(html)
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    @Test
    void allOutputsShowLostRecordsAndAdvice() throws Exception {
        for (Outputs outputs : outputsByRun.values()) {
            Fixture fixture = outputs.fixture;
            if (fixture.isCompleted()) {
                assertEquals(fixture.totalLost, ((Number) outputs.verdictJson().get("totalLost")).longValue());
            }

            for (Map.Entry<String, String> text : outputs.normalizedTexts().entrySet()) {
                // The JUnit report has one test case per topic, so it doesn't show the total.
                boolean isPerTopic = text.getKey().equals("JUnit");
                boolean showsTotal = text.getValue().contains("" + fixture.totalLost);
                assertTrue(fixture.totalLost == 0 || isPerTopic || showsTotal, text.toString());

                if (fixture.totalLost > 0) {
                    assertTrue(text.getValue().contains(fixture.advice), text.toString());
                } else {
                    assertFalse(text.getValue().contains("Set acks=all"), text.toString());
                }
            }
        }
    }

    /** No acknowledged record was lost, but the program reported records as stored that aren't in the log. */
    @Test
    void allOutputsShowRecordsWronglyReportedAsStored() throws Exception {
        Map<String, String> texts = outputsByRun.get("program's word").normalizedTexts();

        assertTrue(texts.get("terminal").contains("the log is missing 7 records that the program reported as stored"));
        assertTrue(texts.get("notebook").contains("the log is missing 7 records that the program reported as stored"));
        assertTrue(texts.get("report").contains("The log is missing 7 records that the program reported as stored."));
        assertTrue(texts.get("JUnit").contains("7 reported IDs aren't in critical_data"));
    }

    @Test
    void allOutputsShowSameNameAndStallForEachFault() throws Exception {
        for (Outputs outputs : outputsByRun.values()) {
            List<Outage> outages = outputs.outages();
            Map<String, String> texts = outputs.normalizedTexts();
            String table = TestCluster.run(Outages::run, "" + outputs.directory).out();
            List<?> reportOutages = ReportTest.list(outputs.reportData().get("outages"));
            assertEquals(outages.size(), reportOutages.size());

            for (int i = 0; i < outages.size(); i++) {
                Outage outage = outages.get(i);
                String name = outage.fault().in(outputs.messages);
                String stall =
                        outputs.messages.text("outages.seconds", outage.worst().ms() / 1e3);

                for (String output : List.of("terminal", "notebook")) {
                    assertTrue(texts.get(output).contains(name), texts.get(output));
                    assertTrue(texts.get(output).contains(stall), texts.get(output));
                }
                assertTrue(table.contains(outage.fault().in(LabRun.messages("en"))), table);

                Map<?, ?> reportOutage = ReportTest.map(reportOutages.get(i));
                double reportStallMs =
                        (Double) ReportTest.map(reportOutage.get("gap")).get("ms");
                double reportRecoverySeconds = (Double) reportOutage.get("allAck") - (Double) reportOutage.get("at");
                assertEquals(name, reportOutage.get("name"));
                assertTrue(texts.get("report").contains(name), texts.get("report"));
                assertEquals(outage.worst().ms(), reportStallMs, 0.01);
                assertEquals(outage.since(outage.moments().lastAck()) / 1e3, reportRecoverySeconds, 0.01);
            }
        }

        assertEquals(1, outputsByRun.get("power cut").outages().size());
    }

    /** The bars also cover consumer faults, and an unexplained stall that is longer than any fault's stall. */
    @Test
    void terminalAndReportShowSameStallBars() throws Exception {
        for (Outputs outputs : outputsByRun.values()) {
            long terminalBars = outputs.terminalSummary
                    .lines()
                    .filter(line -> line.matches("  [\\d?] .*"))
                    .count();
            List<?> reportBars = ReportTest.list(outputs.reportData().get("waits"));
            assertEquals(reportBars.size(), terminalBars, outputs.terminalSummary);
        }

        Outputs memberKilled = outputsByRun.get("member killed");
        assertTrue(normalize(memberKilled.terminalSummary).contains("1 kill m-1 11.30 s"));

        Outputs stuck = outputsByRun.get("stuck later");
        assertTrue(
                normalize(stuck.terminalSummary).contains("? critical_data-0, with no known cause 40.00 s"),
                stuck.terminalSummary);
        assertTrue(stuck.reportText().contains("and for up to 40.0 s with no known cause."), stuck.reportText());
    }

    /** The killed member's partition moves to a second member, which is also killed before it processes a record. */
    @Test
    void doesNotAttributeWholeStallToBothFaults(@TempDir Path directory) throws Exception {
        PlantedRun run = new PlantedRun().assignment(1, "m-1", "assigned", 0).processed(9, 8.9, 0, 5);
        run.member(10, "m-1", "member", "state", "killed").assignment(19.9, "m-2", "assigned", 0);
        run.member(20, "m-2", "member", "state", "killed").assignment(29.9, "m-3", "assigned", 0);
        run.processed(30.1, 10, 0, 200);

        List<Incident> faults = run.writeAndRead(directory).incidents();

        assertEquals(
                List.of(10L, 20L),
                faults.stream().map(fault -> Math.round(fault.seconds())).toList());
        assertEquals("when 2 consumers were killed", faults.get(1).state());
    }

    @Test
    void countsBothNodesThatOneStepKills(@TempDir Path directory) throws Exception {
        PlantedRun run = new PlantedRun().experiment("majority").phase(3, "Kill the majority", "start");
        run.controller(1, 1, 7).fault(4, 1, "kill").controller(6, 2, 8).fault(7, 2, "kill");

        Incident incident = run.writeAndRead(directory).incidents().get(0);

        assertEquals("when 2 of 3 nodes were down", incident.state());
    }

    @Test
    void reportShowsCombinedLossAndRunDuration() throws Exception {
        String report = outputsByRun.get("power cut").normalizedTexts().get("report");

        assertTrue(
                report.contains("1000003 acknowledged records were lost. The data was lost in a power cut."), report);
        assertTrue(report.contains("1 min 44 s"), "the duration must match verdict.json: " + report);
    }

    /** The lab has seen every acknowledgement when it writes its report, but a later report has only the files. */
    @Test
    void regeneratedReportMatchesOriginal(@TempDir Path directory) throws Exception {
        for (Outputs outputs : outputsByRun.values()) {
            Path regenerated = directory.resolve(outputs.directory.getFileName() + ".html");

            TestCluster.run(Report::run, "" + outputs.directory, "--out", "" + regenerated)
                    .exits(0);

            assertEquals(
                    outputs.reportData().get("outages"),
                    ReportTest.data(regenerated).get("outages"));
            assertEquals(outputs.reportText(), staticText(regenerated));
        }
    }

    /** The lab and resilient-consumer both print their group statistics from GroupHistory. */
    @Test
    void groupHistoryMatchesReportAndOutagesCommand() throws Exception {
        for (String state : List.of("killed", "paused")) {
            Outputs outputs = outputsByRun.get("member " + state);
            Map<?, ?> report = outputs.reportData();
            GroupHistory history = new GroupHistory();
            for (Map<String, Object> event : outputs.fixture.run.events) {
                GroupEvent.of(new Event(event)).ifPresent(history::accept);
            }

            double longestStallSeconds = history.stalls.longestMicros() / 1e6;
            assertEquals(11.3, longestStallSeconds, 0.001);
            assertEquals(longestStallSeconds, report.get("longestStall"));
            assertEquals(longestStallSeconds, longestGroupStallMs(outputs.directory) / 1e3, 0.001);

            List<Double> unassignedSeconds = history.unassignedPeriods().stream()
                    .filter(period -> !period.isStartup())
                    .map(period -> period.durationMicros() / 1e6)
                    .toList();
            List<Double> reportRebalanceSeconds = ReportTest.list(report.get("rebalances")).stream()
                    .map(span -> ReportTest.list(span))
                    .map(span -> (Double) span.get(1) - (Double) span.get(0))
                    .toList();
            assertEquals(List.of(state.equals("killed") ? 11.0 : 0.5), unassignedSeconds);
            assertEquals(unassignedSeconds, reportRebalanceSeconds);
        }
    }

    private static double longestGroupStallMs(Path runDirectory) throws Exception {
        return TestCluster.run(Outages::run, "" + runDirectory, "--json").events().stream()
                .filter(event -> event.containsKey("group"))
                .mapToDouble(event -> (Double) event.get("ms"))
                .max()
                .orElseThrow();
    }

    /** Removes differences in formatting, namely Markdown escapes, line breaks and thousands separators. */
    private static String normalize(String text) {
        return text.replace("\\", "").replaceAll("\\s+", " ").replaceAll("(?<=\\d)[,\u00a0\u202f ](?=\\d{3})", "");
    }

    /** Returns the text of an HTML report without its tags, up to the embedded JSON data. */
    private static String staticText(Path report) throws IOException {
        String html = Files.readString(report);
        return html.substring(0, html.indexOf("<script type=\"application/json\""))
                .replaceAll("<[^>]+>", " ")
                .replace("&#39;", "'");
    }

    private static Map<String, Fixture> fixtures() {
        Map<String, Fixture> fixtures = new LinkedHashMap<>();
        fixtures.put("pass", completed(nodeKilled("en"), 0, 0, ""));

        String russianAdvice = "\u0423\u043a\u0430\u0436\u0438\u0442\u0435 acks=all.";
        fixtures.put("Russian", completed(nodeKilled("ru"), 0, 20_000, russianAdvice));
        fixtures.put("loss by acks=1", completed(nodeKilled("en"), 0, 20_000, "Set acks=all."));
        fixtures.put(
                "power cut",
                completed(
                        startedRun("en").cutPower(14).start(1, 2, 3).writes(9),
                        PlantedVerdicts.afterPowerCut("critical_data", 3, ACKNOWLEDGED_RECORDS),
                        3,
                        LOAD_RECORDS,
                        "With acks=all, the leader waits for replication but not for a flush, so this setting doesn't"
                                + " protect against a simultaneous power loss. Set flush.messages=1"));

        fixtures.put("member killed", completed(memberFault("killed"), 0, 0, ""));
        fixtures.put("member paused", completed(memberFault("paused"), 0, 0, ""));

        DeliveryVerdict userProducer = PlantedVerdicts.witnessed("critical_data", Map.of("1", 5L));
        fixtures.put("own client", completed(nodeKilled("en"), userProducer, 5, 0, "Set acks=all."));

        Fixture wronglyReported = completed(nodeKilled("en"), 0, 0, "");
        wronglyReported.verdict.word = reportedButNotStored(7);
        fixtures.put("program's word", wronglyReported);

        Fixture knownFailure = completed(nodeKilled("en"), 0, 0, "");
        knownFailure.run.event(100, "lab", "experiment", "scenario", "late-abort", "nodes", 3, "controllers", 0);
        knownFailure.verdict.scenarioName = "late-abort";
        fixtures.put("known failure", knownFailure);

        Fixture unchecked = completed(nodeKilled("en"), 0, 0, "");
        unchecked.run.event(100, "check", "unchecked", "text", "A share group wasn't checked.");
        unchecked.verdict.unchecked.add("A share group wasn't checked.");
        fixtures.put("unchecked", unchecked);

        fixtures.put("stuck later", completed(nodeKilled("en").ack(0, 80, 120), 0, 0, ""));
        fixtures.put("interrupted", aborted("ended.interrupted", 3));
        fixtures.put("died", aborted("ended.incomplete", 3, "Load test", "kafka02 ended by itself."));
        return fixtures;
    }

    private static PlantedRun startedRun(String language) {
        return new PlantedRun(language).boot("default", "all", 0).writes(10);
    }

    private static PlantedRun nodeKilled(String language) {
        return startedRun(language).kill(1, 11).writes(15).start(1).writes(6);
    }

    /** Kills or pauses one of two members. After the session timeout, the other member takes over its partition. */
    private static PlantedRun memberFault(String state) {
        PlantedRun run = startedRun("en").writes(25);
        run.member(9, "m-1", "member", "state", "start").member(9, "m-2", "member", "state", "start");
        run.assignment(9.1, "m-1", "assigned", 0).assignment(9.2, "m-2", "assigned", 1, 2, 3, 4, 5);
        for (double at = 10; at < 14; at += 0.5) {
            run.processed(at, at - 0.2, 0, 5);
            processOtherPartitions(run, at, at - 0.2);
        }

        run.member(14, "m-1", "member", "state", state).assignment(24.5, "m-2", "revoked");
        run.assignment(25, "m-2", "assigned", 0, 1, 2, 3, 4, 5);
        for (double at = 25.5; at < 30; at += 0.5) {
            boolean isBacklog = at == 25.5;
            run.processed(at, isBacklog ? 14.1 : at - 0.2, 0, 5);
            processOtherPartitions(run, at, isBacklog ? 24.6 : at - 0.2);
        }

        if (state.equals("paused")) {
            run.assignment(30, "m-1", "lost").member(30.1, "m-1", "member", "state", "end");
        }
        return run.assignment(31, "m-2", "revoked").member(31.1, "m-2", "member", "state", "end");
    }

    private static void processOtherPartitions(PlantedRun run, double at, double sentAt) {
        IntStream.rangeClosed(1, 5).forEach(partition -> run.processed(at, sentAt, partition, 5));
    }

    /** @param run has its own producer, and loses no record */
    static Fixture drill(PlantedRun run, String objective) {
        Fixture fixture = completed(run, 0, 0, "");
        run.events.removeIf(event -> "p1".equals(event.get("producer")));
        fixture.verdict.scenarioName = LabScenario.FAILOVER;
        fixture.verdict.objectives = List.of(new OutageObjective.Parser().convert(objective));
        return fixture;
    }

    private static Fixture completed(PlantedRun run, long producerLost, long loadLost, String advice) {
        DeliveryVerdict producer = PlantedVerdicts.lost("critical_data", producerLost, ACKNOWLEDGED_RECORDS);
        return completed(run, producer, producerLost, loadLost, advice);
    }

    private static Fixture completed(
            PlantedRun run, DeliveryVerdict producer, long producerLost, long loadLost, String advice) {
        boolean isPowerCut = advice.contains("flush.messages=1");
        LabVerdict verdict = PlantedLabResult.uncheckedVerdict(ACKNOWLEDGED_RECORDS);
        verdict.delivery = new LabDelivery(List.of(producer));
        verdict.load = PlantedVerdicts.load("test_topic", loadLost, LOAD_RECORDS, isPowerCut);
        verdict.group = LabGroupResult.of(PlantedLabResult.passingGroupVerdict(ACKNOWLEDGED_RECORDS));

        run.finishWithChecks(0, 0);
        return new Fixture(run, verdict, "", producerLost + loadLost, advice);
    }

    private static Fixture aborted(String messageKey, Object... arguments) {
        LabVerdict verdict = PlantedLabResult.uncheckedVerdict(ACKNOWLEDGED_RECORDS);
        verdict.hasBrokenOff = true;

        String abortMessage = LabRun.messages("en").text(messageKey, arguments);
        return new Fixture(startedRun("en").kill(1, 11).writes(2), verdict, abortMessage, 0, "");
    }

    private static ReportedVerdict reportedButNotStored(int records) {
        Findings<ReportedAnomaly> findings =
                new Findings<>(EnumSet.of(ReportedAnomaly.NOT_STORED, ReportedAnomaly.MORE_OFTEN));
        findings.count(ReportedAnomaly.NOT_STORED, records);

        Set<ReportedAnomaly> failed = Set.of(ReportedAnomaly.NOT_STORED);
        return new ReportedVerdict(
                new Verdict.Outcome<>(Result.FAIL, findings, failed, List.of(), false),
                "critical_data",
                null,
                ACKNOWLEDGED_RECORDS + records);
    }

    /** Generates and reads the files and the console output of one fixture. */
    static final class Outputs {
        private final Fixture fixture;
        final Path directory;
        private final Messages messages;

        /** The output that the lab prints to a pipe. */
        private final StringWriter stdout = new StringWriter();

        /** The summary that the lab shows in a terminal with 80 columns. */
        private String terminalSummary;

        Outputs(Path parent, String name, Fixture fixture) throws Exception {
            this.fixture = fixture;
            directory = Files.createDirectory(parent.resolve(name));
            messages = LabRun.messages(name.equals("Russian") ? "ru" : "en");

            writeEvents();
            finishRun();
        }

        private void writeEvents() throws Exception {
            fixture.run.events.removeIf(event -> ("" + event.get("type")).matches("outage|.*verdict"));

            if (fixture.isCompleted()) {
                for (Verdict<?> verdict : fixture.verdict.delivery.verdicts()) {
                    addVerdictEvent("verdict", verdict);
                }
                if (fixture.verdict.word != null) {
                    addVerdictEvent("said-verdict", fixture.verdict.word);
                }
                addVerdictEvent("load-verdict", fixture.verdict.load);
                for (Verdict<?> verdict : fixture.verdict.group.verdicts()) {
                    addVerdictEvent("processing-verdict", verdict);
                }
            }

            fixture.run.inOrder().write(directory);
        }

        private void addVerdictEvent(String type, Verdict<?> verdict) {
            fixture.run.event(100, "check", type, verdict.storedFields().toArray());
        }

        /** Writes all outputs with the same code that a real lab uses at the end of a run. */
        private void finishRun() throws Exception {
            LabFolder files = new LabFolder(directory, LabRun.FILES);
            Cli.Common common = new Cli.Common();
            common.out = new PrintWriter(stdout, true);
            common.err = ExperimentCluster.quiet();
            String finalLine;

            Writer eventWriter = Files.newBufferedWriter(directory.resolve("events.jsonl"), StandardOpenOption.APPEND);
            try (LabJournal journal = new LabJournal(common, messages, eventWriter, e -> fail(e))) {
                judgeObjectives(journal);
                finalLine = fixture.isCompleted() ? fixture.verdict.sentence(messages, files) : fixture.abortMessage;
                LabNotebook.Run notebook = new LabNotebook.Run("A run", "lab", false, 3);
                LabReport report =
                        new LabReport(common, journal, files, fixture.verdict, notebook, TerminalWidth.NO_LIMIT);
                report.write(new LabVerdict.End("classic", finalLine, Duration.ofSeconds(104)));
                report.writePage();
            }

            ReportRun storedRun = ReportRun.ofEnded(directory);
            storedRun.readNew();
            terminalSummary = new LabSummary(messages, 80, storedRun.incidents()).text(List.of()) + finalLine;

            JUnitReport junit = new JUnitOption();
            new CommandLine(CommandLine.Model.CommandSpec.forAnnotatedObject(junit))
                    .parseArgs("--junit", "" + directory.resolve("junit.xml"));
            fixture.verdict.addTo(junit, finalLine);
            junit.write("lab");
        }

        private void judgeObjectives(LabJournal journal) {
            if (!fixture.verdict.objectives.isEmpty()) {
                var outages =
                        OutageAnalysis.of(directory.resolve("events.jsonl").toFile());
                SloResult slo = new SloResult(outages, fixture.verdict.objectives, journal);
                fixture.verdict.slo = Optional.of(slo);
                Evidence.emit(slo.table, journal);
                slo.emitObjectives();
            }
        }

        private String read(String fileName) throws IOException {
            return Files.readString(directory.resolve(fileName));
        }

        private String finalLine() {
            List<String> lines = stdout.toString().lines().toList();
            return lines.get(lines.size() - 1);
        }

        private Map<String, Object> verdictJson() throws IOException {
            return JSON.std.mapFrom(read("verdict.json"));
        }

        private String reportText() throws IOException {
            return staticText(directory.resolve("report.html"));
        }

        Map<?, ?> reportData() throws Exception {
            return ReportTest.data(directory.resolve("report.html"));
        }

        private List<Outage> outages() {
            return OutageAnalysis.of(directory.resolve("events.jsonl").toFile()).outages();
        }

        /** Returns the normalized text of each output, by the output's name. */
        Map<String, String> normalizedTexts() throws IOException {
            return Map.of(
                    "terminal", normalize(stdout.toString()),
                    "notebook", normalize(read("notebook.md")),
                    "report", normalize(reportText()),
                    "verdict.json", normalize(read("verdict.json")),
                    "JUnit", normalize(read("junit.xml")));
        }
    }
}
