package scripts.lib.experiments.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import scripts.lib.checks.delivery.Anomaly;
import scripts.lib.checks.delivery.ConsumerAnomaly;
import scripts.lib.checks.delivery.ConsumerVerdict;
import scripts.lib.checks.delivery.PlantedVerdicts;
import scripts.lib.checks.delivery.PowerLoss;
import scripts.lib.checks.reported.ReportedAnomaly;
import scripts.lib.checks.reported.ReportedVerdict;
import scripts.lib.checks.verdict.Findings;
import scripts.lib.checks.verdict.JUnitReport;
import scripts.lib.checks.verdict.Result;
import scripts.lib.checks.verdict.Verdict;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.cluster.runtime.FoundCluster;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.cli.TerminalWidth;
import scripts.lib.core.writes.Stall;
import scripts.lib.experiments.engine.Engine;
import scripts.lib.experiments.engine.Experiment;
import scripts.lib.experiments.engine.LabAlarm;
import scripts.lib.experiments.engine.LabFolder;
import scripts.lib.experiments.engine.LabJournal;
import scripts.lib.experiments.engine.Rig;
import scripts.lib.experiments.engine.ScenarioExpectations;
import scripts.lib.experiments.engine.ScenarioFailure;
import scripts.lib.experiments.workload.ProgramCommand;
import scripts.lib.experiments.workload.ProgramReport;
import scripts.lib.experiments.workload.UserGroup;
import scripts.lib.options.checks.JUnitOption;
import scripts.lib.steps.resilientproducer.SendSummary;

/** Tests how the lab combines its checks into one verdict. No check may hide the result of another. */
class LabVerdictTest {
    private static final Messages EN = LabRun.messages("en");
    private static final Instant GAP_START = Instant.parse("2026-12-21T08:00:00Z");

    @TempDir
    Path directory;

    private final Cli.Common common = new Cli.Common();
    private final LabVerdict verdict = new LabVerdict();
    private LabJournal journal;
    private Rig rig;
    private LabChecks checks;

    @BeforeEach
    void setUp() {
        common.out = ExperimentCluster.quiet();
        common.err = ExperimentCluster.quiet();
        journal = new LabJournal(common, EN, Writer.nullWriter(), e -> {});
        journal.begin("Check", "check");

        var settings = new ExperimentCluster.Settings(null, Optional.empty(), directory, null, null, directory);
        ExperimentCluster cluster = new FoundCluster(settings, common, EN);
        rig = new Rig(cluster, null, null, journal, new LabAlarm());
        checks = new LabChecks(rig, new LabFolder(directory, LabRun.FILES), verdict, null, null);

        var gap = new Stall(-1, GAP_START, Duration.ofMillis(4250), true);
        verdict.sent = new SendSummary(10, 10, 0, 0, 0, 0, Map.of(-1, gap));
    }

    private void runChecks(List<Experiment.Check> checks) throws Exception {
        Engine.runChecks(rig, checks, verdict::hasFailed);
    }

    @Test
    void endingCoversEveryFailure() {
        verdict.delivery = deliveryWithLoss("critical_data", 3);
        verdict.group = new LabGroupResult(
                List.of(allDelivered(), reportedAsProcessedExcept(4), PlantedVerdicts.lost("output", 5)));
        verdict.expectations = List.of(new ScenarioExpectations.Result("epoch changed", false, "It is 7.", "Why."));

        assertEquals(8, verdict.totalLost());
        assertTrue(finalLine().startsWith("FAIL: 8 acknowledged records were lost."), finalLine());
        for (String part : List.of("/ledger.jsonl", "/consumers.jsonl", "'epoch changed' wasn't met. It is 7. Why.")) {
            assertTrue(finalLine().contains(part), finalLine());
        }
    }

    @Test
    void omitsPermittedDuplicatesFromTheFailure() {
        verdict.delivery = deliveryWithLoss("critical_data", 3);
        verdict.delivery.worst().outcome().findings().count(Anomaly.DUPLICATE, 2);

        assertEquals(
                "3 of 10 records lost in critical_data; The log contains 2 duplicate records, which the producer's"
                        + " settings permit",
                counts());
    }

    @Test
    void dataLossTakesPrecedenceOverInconclusiveCheck() throws Exception {
        Experiment.Check findsLoss = () -> verdict.delivery = deliveryWithLoss("critical_data", 3);
        Experiment.Check inconclusive = () -> {
            throw new Cli.Exit(Cli.INCOMPLETE, "Nothing was sent, and no group committed.");
        };

        runChecks(List.of(findsLoss, inconclusive));

        assertEquals(Cli.ANOMALY, verdict.exitCode());
        assertEquals(
                "FAIL: 3 acknowledged records were lost. Run `./jbang check-delivery "
                        + directory.resolve("ledger.jsonl") + "` to see the affected partitions and offsets.",
                finalLine());
        assertEquals("3 of 10 records lost in critical_data", counts());
        assertEquals("Producer: max stall 4.25 s", LabSummary.describeLongestStall(EN, verdict.sent));
        assertEquals("fail", verdictJson("classic").get("verdict"));
    }

    @Test
    void runsRemainingChecksAndThrowsFirstError() {
        Experiment.Check throwsFirst = () -> {
            throw new Cli.Exit(Cli.INCOMPLETE, "first");
        };
        Experiment.Check passes = () -> verdict.delivery = deliveryWithLoss("critical_data", 0);
        Experiment.Check throwsSecond = () -> {
            throw new IllegalStateException("second");
        };

        Cli.Exit thrown = assertThrows(Cli.Exit.class, () -> runChecks(List.of(throwsFirst, passes, throwsSecond)));

        assertEquals("first", thrown.getMessage());
        assertNotNull(verdict.delivery);
    }

    @Test
    void interruptSkipsRemainingChecks() {
        Experiment.Check interrupted = () -> {
            throw new InterruptedException();
        };
        Experiment.Check next = () -> fail("no check may run after an interrupt");

        assertThrows(InterruptedException.class, () -> runChecks(List.of(interrupted, next)));
    }

    @Test
    void groupWithoutCommitsIsInconclusive() throws Exception {
        Path ledger = Files.writeString(
                directory.resolve("consumers.jsonl"),
                "{\"ledger\":3,\"run\":\"r\",\"consumer\":1,\"client\":\"c\"}\n{\"end\":true,\"consumers\":1}\n");
        ProgramCommand command = new ProgramCommand("--consumer-command", "cat");
        var group = new UserGroup(null, command, "critical_data", "lab", ledger, directory.resolve("consumers.log"));
        verdict.group = new LabGroupResult(group.check(common, PowerLoss.HARMLESS));
        verdict.load = PlantedVerdicts.load("test_topic");

        verdict.delivery = deliveryWithLoss("critical_data", 3);
        assertEquals(Cli.ANOMALY, verdict.exitCode());

        verdict.delivery = deliveryWithLoss("critical_data", 0);
        assertEquals(Cli.INCOMPLETE, verdict.exitCode());
        assertEquals(
                "INCOMPLETE: the consumer check was inconclusive. Group lab, topic critical_data: the group committed"
                        + " no offsets, so the check can't detect skipped records. No lost records were found.",
                finalLine());
    }

    /** Every record was delivered, so only the program's output reveals that it commits before processing. */
    @Test
    void failsIfCommittedRecordsWereNotReportedAsProcessed() {
        verdict.delivery = deliveryWithLoss("critical_data", 0);
        verdict.load = PlantedVerdicts.load("test_topic");

        verdict.group = new LabGroupResult(List.of(allDelivered(), reportedAsProcessedExcept(0)));
        assertEquals(List.of("said", Cli.OK), List.of(verdict.group.explanationKey(), verdict.exitCode()), finalLine());

        verdict.group = new LabGroupResult(List.of(allDelivered(), reportedAsProcessedExcept(4)));
        assertEquals(List.of("unsaid", Cli.ANOMALY), List.of(verdict.group.explanationKey(), verdict.exitCode()));
        assertEquals(
                "FAIL: the consumer group committed offsets for 4 records that the program didn't report as processed."
                        + " Commit a record only after processing it.",
                finalLine());
    }

    @Test
    void finalLineStartsWithLossAndNamesEachLedgerWithLosses() {
        verdict.delivery = deliveryWithLoss("critical_data", 1);

        verdict.load = PlantedVerdicts.load("test_topic", 20_000, 1_000_000);
        String expectedEnd =
                " 20,000 acknowledged records were lost. With acks=1, the leader acknowledges a record without waiting"
                        + " for it to be replicated. Set acks=all."
                        + advice("ledger.jsonl") + advice("load-ledger.jsonl");
        assertTrue(finalLine().startsWith("FAIL: 20,001 acknowledged records were lost."), finalLine());
        assertTrue(finalLine().endsWith(expectedEnd), finalLine());

        verdict.load = PlantedVerdicts.load("test_topic");
        assertTrue(finalLine().startsWith("FAIL: 1 acknowledged record was lost."), finalLine());
        assertTrue(finalLine().endsWith("/ledger.jsonl` to see the affected partitions and offsets."), finalLine());
    }

    /** A power cut destroys records of both the producer and the load test. */
    @Test
    void explainsSharedCauseOnlyOnce() throws Exception {
        verdict.delivery = new LabDelivery(List.of(PlantedVerdicts.afterPowerCut("critical_data", 3, 10)));
        verdict.load = PlantedVerdicts.load("test_topic", 20_000, 1_000_000, true);

        String expectedEnd =
                " The data was lost in a power cut. Most likely, all the required replicas lost power before they"
                        + " flushed it to disk. With acks=all, the leader waits for replication but not for a flush, so"
                        + " this setting doesn't protect against a simultaneous power loss. Set flush.messages=1 on the"
                        + " topic, or use independent power supplies."
                        + advice("ledger.jsonl") + advice("load-ledger.jsonl");
        assertTrue(finalLine().endsWith(expectedEnd), finalLine());
        assertEquals(1, Pattern.compile("20,003").matcher(finalLine()).results().count(), finalLine());

        Map<?, ?> load = (Map<?, ?>) verdictJson("power-cut-all").get("load");
        assertEquals("power-cut", firstReason(load).get("cause"));
    }

    @Test
    void attributesCauseToTopicThatLostRecords() throws Exception {
        verdict.delivery = deliveryWithLossInAuditTopic();
        verdict.load = PlantedVerdicts.load("test_topic", 20_000, 1_000_000);
        verdict.program = Optional.of(new ProgramReport("app", List.of(), Optional.empty()));

        String reason = "990 acknowledged records were lost. With acks=1, the leader acknowledges a record without"
                + " waiting for it to be replicated.";
        String expectedCounts =
                "990 of 1,000 records lost in audit; 1,000 of 1,000 records found in critical_data; Load";
        String expectedEnd = " audit: " + reason + " Set acks=all. test_topic: " + reason.replace("990", "20,000")
                + " Set acks=all." + advice("ledger.jsonl") + advice("load-ledger.jsonl");
        assertTrue(counts().contains(expectedCounts), counts());
        assertTrue(finalLine().endsWith(expectedEnd), finalLine());
        assertFalse(
                finalLine().contains("acknowledged with acks=all"),
                "the client with acks=all lost no records: " + finalLine());

        Map<String, Object> json = verdictJson("classic");
        assertEquals(
                List.of("audit", "1", 990),
                List.of(json.get("topic"), json.get("acks"), json.get("lost")),
                "the top-level fields are part of the released format");

        List<?> topics = (List<?>) json.get("topics");
        Map<?, ?> audit = (Map<?, ?>) topics.get(0);
        Map<?, ?> diagnosis = firstReason(audit);
        assertEquals(
                List.of("fail", "leader-alone", 990, reason, "Set acks=all."),
                List.of(
                        audit.get("verdict"),
                        diagnosis.get("cause"),
                        diagnosis.get("records"),
                        diagnosis.get("reason"),
                        diagnosis.get("advice")));

        Map<?, ?> intact = (Map<?, ?>) topics.get(1);
        assertEquals(
                List.of("critical_data", "pass", 0, List.of()),
                List.of(intact.get("topic"), intact.get("verdict"), intact.get("lost"), intact.get("reasons")));
    }

    @Test
    void failsIfUserProducerAlsoConsumesAndSkipsRecords() throws Exception {
        verdict.delivery = deliveryWithLoss("critical_data", 0);
        verdict.readers = new LabGroupResult(List.of(PlantedVerdicts.skipped("billing", "critical_data", 105)));

        assertEquals(Cli.ANOMALY, verdict.exitCode());
        assertTrue(finalLine().startsWith("FAIL: the consumers skipped 105 records."), finalLine());
    }

    @Test
    void explainsLossOfRecordsThatUserConsumersProduced() {
        verdict.group = new LabGroupResult(
                List.of(PlantedVerdicts.load("any"), PlantedVerdicts.witnessed("output", Map.of("1", 5L))));

        String expectedEnd = " 5 acknowledged records were lost. The producer used acks=1, so the leader acknowledged"
                + " each record without waiting for it to be replicated. Set acks=all.";
        assertTrue(finalLine().contains(expectedEnd + " Run `./jbang check-delivery "), finalLine());
    }

    @Test
    void suggestsNoCheckIfTheClusterIsAboutToStop() throws Exception {
        verdict.delivery = deliveryWithLossInAuditTopic();
        verdict.checkAdvice = CheckAdvice.OMITTED;

        assertFalse((finalLine() + checks.meaning(verdict.delivery)).contains("check-delivery"), finalLine());
    }

    @Test
    void notebookGivesSameCauseAsFinalLine() throws Exception {
        String explanation = checks.meaning(deliveryWithLossInAuditTopic());

        assertEquals(
                "audit: 990 acknowledged records were lost. With acks=1, the leader acknowledges a record without"
                        + " waiting for it to be replicated. Set acks=all. For details, run `./jbang check-delivery"
                        + " ledger.jsonl`. That file is in the run's directory.",
                explanation);
    }

    @Test
    void failedScenarioStepPreventsPassAndReportsTheChecks() throws Exception {
        verdict.delivery = deliveryWithLoss("critical_data", 0);
        verdict.group = LabGroupResult.of(PlantedLabResult.passingGroupVerdict(10));
        verdict.load = PlantedVerdicts.load("test_topic", 0, 100);
        assertEquals(Cli.OK, verdict.exitCode());

        verdict.scenarioFailure = Optional.of(new ScenarioFailure(8, "Stop node 2", "It timed out."));

        assertEquals("incomplete", verdictJson("mine").get("verdict"));
        assertTrue(
                finalLine()
                        .startsWith("INCOMPLETE: step 8 (Stop node 2) didn't finish. It timed out. The lab then"
                                + " recovered the cluster and ran the checks."),
                finalLine());
    }

    @Test
    void lossAfterFailedScenarioStepFailsTheRun() {
        verdict.scenarioFailure = Optional.of(new ScenarioFailure(8, "Stop node 2", "It timed out."));
        verdict.delivery = deliveryWithLoss("critical_data", 3);

        assertEquals(Cli.ANOMALY, verdict.exitCode());
        assertTrue(finalLine().startsWith("FAIL: 3 acknowledged records were lost"), finalLine());
        assertTrue(finalLine().endsWith("The scenario stopped early, in step 8: It timed out."), finalLine());
    }

    @Test
    void doesNotRecommendAcksAllIfRecordsWereLostDespiteIt() {
        verdict.delivery =
                new LabDelivery(List.of(PlantedVerdicts.witnessed("critical_data", Map.of("all", 5L, "1", 7L))));

        assertTrue(finalLine().contains("were lost. With acks=1, the leader"), finalLine());
        assertFalse(finalLine().contains("Set acks=all"), finalLine());
    }

    @Test
    void noOutputRecommendsAcksAllIfAnotherTopicLostRecordsDespiteIt() throws Exception {
        verdict.delivery = new LabDelivery(List.of(
                PlantedVerdicts.witnessed("audit", Map.of("1", 7L)),
                PlantedVerdicts.witnessed("critical_data", Map.of("all", 5L))));
        verdict.load = PlantedVerdicts.load("test_topic", 20, 100);

        for (String output : List.of(finalLine(), checks.meaning(verdict.delivery), "" + verdictJson("classic"))) {
            assertTrue(output.contains("were lost. With acks=1, the leader"), output);
            assertTrue(output.contains("Check the topic's min.insync.replicas"), output);
            assertFalse(output.contains("Set acks=all"), output);
        }
        assertEquals(
                "", firstReason((Map<?, ?>) verdictJson("classic").get("load")).get("advice"));
    }

    /** With --keep, the lab starts the stopped nodes after it has printed the verdict. */
    @Test
    void verdictRemainsTheLastLineOfStdout() throws Exception {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        common.out = new PrintWriter(out, true);
        common.err = new PrintWriter(err, true);
        Files.writeString(directory.resolve("events.jsonl"), "");
        String lastLine = EN.text("ended.interrupted", 1);
        LabNotebook.Run run = new LabNotebook.Run("A run", "lab", false, 3);

        new LabReport(common, journal, new LabFolder(directory, LabRun.FILES), verdict, run, TerminalWidth.NO_LIMIT)
                .write(new LabVerdict.End("classic", lastLine, Duration.ZERO));
        journal.say("done.start", "kafka02");

        assertTrue(out.toString().strip().endsWith(lastLine), out.toString());
        assertTrue(err.toString().contains("Started kafka02."), err.toString());
    }

    /** CI servers compare the test cases of consecutive builds. */
    @Test
    void junitReportHasSameTestCasesForEveryOutcome() throws Exception {
        verdict.hasBrokenOff = true;
        List<String> abortedCases = junitTestCases("broken-off.xml");

        verdict.hasBrokenOff = false;
        verdict.delivery = deliveryWithLoss("critical_data", 3);
        List<String> lossCases = junitTestCases("lost.xml");
        assertEquals(abortedCases, lossCases);
        assertTrue(lossCases.contains("classname=\"producer.critical_data\" name=\"lost\""), lossCases.toString());
        assertTrue(
                lossCases.contains("classname=\"check-replicas\" name=\"all replicas are the same\""),
                lossCases.toString());

        verdict.delivery = deliveryWithLossInAuditTopic();
        List<String> twoTopicCases = junitTestCases("two.xml");
        assertTrue(twoTopicCases.containsAll(lossCases), twoTopicCases.toString());
        assertTrue(twoTopicCases.contains("classname=\"producer.audit\" name=\"lost\""), twoTopicCases.toString());
    }

    /** The HTML report uses this sentence, and shows the outcome with a color instead. */
    @Test
    void sentenceOmitsOutcomePrefix() {
        Map<String, String> sentencesByFinalLine = Map.of(
                "FAIL: 3 acknowledged records are lost (a: b).",
                "3 acknowledged records are lost (a: b).",
                EN.text("ended.incomplete", 3, "Load test") + "\nkafka02 ended.",
                "Step 3 (Load test) didn't finish.",
                EN.text("ended.interrupted", 3),
                "Interrupted during step 3. None of the checks finished, so the run is inconclusive.");

        sentencesByFinalLine.forEach((finalLine, sentence) ->
                assertEquals(sentence, new LabVerdict.End("classic", finalLine, Duration.ZERO).sentence()));
    }

    /** The user's producer may write to other topics, and the verdict describes the worst one. */
    @Test
    void namesCheckedTopicIfItIsNotTheLabTopic() throws Exception {
        verdict.delivery = deliveryWithLoss("audit", 3);
        verdict.load = PlantedVerdicts.load("test_topic");

        assertTrue(counts().startsWith("3 of 10 records lost in audit"), counts());
        Map<String, Object> json = verdictJson("classic");
        assertEquals(List.of("audit", 3), List.of(json.get("topic"), json.get("totalLost")));
    }

    /** If one leader is isolated, the other partitions keep working, so the topic's stall understates the impact. */
    @Test
    void reportsLongestPartitionStallSeparately() {
        var topicGap = new Stall(-1, GAP_START, Duration.ofMillis(4140), true);
        var partitionGap = new Stall(3, GAP_START, Duration.ofMillis(70_190), true);
        verdict.sent = new SendSummary(10, 10, 0, 0, 0, 0, Map.of(-1, topicGap, 3, partitionGap));

        assertEquals(
                "Producer: max stall 4.14 s (70.19 s on one partition)",
                LabSummary.describeLongestStall(EN, verdict.sent));

        // Without the second figure, this line would seem to contradict the tables above it.
        var slightlyLonger = new Stall(3, GAP_START, Duration.ofMillis(4600), true);
        verdict.sent = new SendSummary(10, 10, 0, 0, 0, 0, Map.of(-1, topicGap, 3, slightlyLonger));
        assertEquals(
                "Producer: max stall 4.14 s (4.60 s on one partition)",
                LabSummary.describeLongestStall(EN, verdict.sent));
    }

    @Test
    void missingCheckPreventsPass() {
        verdict.delivery = deliveryWithLoss("critical_data", 0);

        assertEquals("INCOMPLETE: at least one check was inconclusive.", finalLine());
    }

    @Test
    void unmetExpectationFailsEvenIfNoCheckRan() {
        verdict.expectations = List.of(new ScenarioExpectations.Result("epoch changed", false, "It is 7.", "Why."));

        assertEquals("FAIL: the expectation 'epoch changed' wasn't met. It is 7. Why.", finalLine());
    }

    @Test
    void listsFailureIfTheLastLineIsAboutSomethingElse() {
        verdict.readers = new LabGroupResult(List.of(PlantedVerdicts.skipped("billing", "critical_data", 105)));

        assertEquals(
                List.of("The consumers skipped 105 records"),
                verdict.headline(EN).linesAbove("Interrupted."));
    }

    private static LabDelivery deliveryWithLoss(String topic, long lostRecords) {
        return new LabDelivery(List.of(PlantedVerdicts.lost(topic, lostRecords)));
    }

    /** A client with acks=1 lost records in "audit", while "critical_data" was written with acks=all and is intact. */
    private static LabDelivery deliveryWithLossInAuditTopic() {
        return new LabDelivery(List.of(
                PlantedVerdicts.witnessed("audit", new TreeMap<>(Map.of("0", 0L, "1", 990L))),
                PlantedVerdicts.witnessed("critical_data", Map.of("all", 0L))));
    }

    private static ConsumerVerdict allDelivered() {
        Findings<ConsumerAnomaly> noFindings = new Findings<>(EnumSet.allOf(ConsumerAnomaly.class));
        var pass = new Verdict.Outcome<>(Result.PASS, noFindings, Set.<ConsumerAnomaly>of(), List.of(), false);
        return new ConsumerVerdict(pass, "lab", "critical_data", List.of(), 90, 90);
    }

    private static ReportedVerdict reportedAsProcessedExcept(int missing) {
        Findings<ReportedAnomaly> findings = new Findings<>(EnumSet.of(ReportedAnomaly.NOT_PROCESSED));
        findings.count(ReportedAnomaly.NOT_PROCESSED, missing);

        Set<ReportedAnomaly> failed = missing == 0 ? Set.of() : Set.of(ReportedAnomaly.NOT_PROCESSED);
        Result result = Result.of(missing > 0, true);
        var outcome = new Verdict.Outcome<>(result, findings, failed, List.of(), false);
        return new ReportedVerdict(outcome, "critical_data", "lab", 90 - missing);
    }

    private String finalLine() {
        return end("classic").text();
    }

    private LabVerdict.End end(String scenario) {
        return new LabVerdict.End(
                scenario, verdict.sentence(EN, new LabFolder(directory, LabRun.FILES)), Duration.ZERO);
    }

    private String counts() {
        return String.join("; ", verdict.headline(EN).linesAbove(end("classic").sentence()));
    }

    private String advice(String ledger) {
        return " Run `./jbang check-delivery " + directory.resolve(ledger)
                + "` to see the affected partitions and offsets.";
    }

    private Map<String, Object> verdictJson(String scenario) throws Exception {
        return JSON.std.mapFrom(verdict.json(end(scenario), journal));
    }

    private static Map<?, ?> firstReason(Map<?, ?> topic) {
        List<?> reasons = (List<?>) topic.get("reasons");
        return (Map<?, ?>) reasons.get(0);
    }

    /** Writes the JUnit report, and returns the sorted class and name attributes of its test cases. */
    private List<String> junitTestCases(String fileName) throws Exception {
        Path file = directory.resolve(fileName);
        JUnitReport junit = new JUnitOption();
        new CommandLine(CommandLine.Model.CommandSpec.forAnnotatedObject(junit)).parseArgs("--junit", "" + file);
        verdict.addTo(junit, "ended");
        junit.write("lab");

        return Pattern.compile("classname=\"[^\"]*\" name=\"[^\"]*\"")
                .matcher(Files.readString(file))
                .results()
                .map(MatchResult::group)
                .sorted()
                .toList();
    }
}
