package scripts.lib.experiments.lab;

import static org.junit.jupiter.api.Assertions.*;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.Writer;
import java.nio.file.*;
import java.time.*;
import java.util.*;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import scripts.ResilientProducer;
import scripts.lib.checks.delivery.ConsumerAnomaly;
import scripts.lib.checks.delivery.ConsumerVerdict;
import scripts.lib.checks.delivery.PlantedVerdicts;
import scripts.lib.checks.reported.ReportedAnomaly;
import scripts.lib.checks.reported.ReportedVerdict;
import scripts.lib.checks.reported.StoredOptions;
import scripts.lib.checks.verdict.Findings;
import scripts.lib.checks.verdict.JUnitReport;
import scripts.lib.checks.verdict.Verdict;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.cluster.runtime.FoundCluster;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.experiments.workload.ProgramCommand;
import scripts.lib.experiments.workload.ProgramReport;
import scripts.lib.experiments.workload.UserGroup;
import scripts.lib.faults.node.Faults;

/** Tests that each question of a lab is judged by itself, whatever became of the others. */
class LabVerdictTest {
    private static final Messages EN = LabJournal.messages("en");

    @TempDir
    Path folder;

    private final Cli.Common common = new Cli.Common();
    private final LabVerdict verdict = new LabVerdict("critical_data", "test_topic");
    private LabJournal journal;
    private LabChecks checks;

    @BeforeEach
    void prepare() {
        common.out = LabJournal.quiet();
        common.err = LabJournal.quiet();
        journal = new LabJournal(common, EN, Writer.nullWriter(), e -> {});
        journal.begin("Check", "check");
        var settings = new ExperimentCluster.Settings(null, Optional.empty(), folder, null, null, folder);
        ExperimentCluster cluster = new FoundCluster(settings, common, EN);
        checks = new LabChecks(
                cluster,
                new Faults(cluster, List.of()),
                journal,
                new LabFolder(folder),
                verdict,
                new ReportedStoredStep(new StoredOptions(), journal),
                new ReportedProcessedStep(new LabOptions(), new LabFolder(folder)));
        Instant from = Instant.parse("2026-12-21T08:00:00Z");
        verdict.sent = new ResilientProducer.Summary(
                10, 10, 0, 0, 0, Map.of(-1, new ResilientProducer.Gap(-1, from, Duration.ofMillis(4250))));
    }

    private static LabDelivery lost(String topic, long lost) {
        return new LabDelivery(List.of(PlantedVerdicts.lost(topic, lost)));
    }

    private String sentence() {
        return verdict.sentence(EN, new LabFolder(folder));
    }

    @Test
    void aLossWinsOverAQuestionWithoutAnAnswer() throws Exception {
        checks.run(List.of(() -> verdict.delivery = lost("critical_data", 3), () -> {
            throw new Cli.Exit(Cli.INCOMPLETE, "Nothing was sent, and no group committed.");
        }));
        assertEquals(Cli.ANOMALY, verdict.exitCode());
        assertEquals(
                "FAIL: 3 acknowledged records are lost (producer: 10 acknowledged, 3 lost, 0 duplicated, no ack for"
                        + " 4.25 s); `./jbang check-delivery "
                        + folder.resolve("ledger.jsonl") + "` shows where.",
                sentence());
        LabVerdict.End end = new LabVerdict.End("classic", sentence(), Duration.ZERO);
        assertEquals("fail", JSON.std.mapFrom(verdict.json(end, journal)).get("verdict"));
    }

    @Test
    void whatComesAfterACheckThatBrokeOffIsStillChecked() {
        Cli.Exit thrown = assertThrows(
                Cli.Exit.class,
                () -> checks.run(List.of(
                        () -> {
                            throw new Cli.Exit(Cli.INCOMPLETE, "first");
                        },
                        () -> verdict.delivery = lost("critical_data", 0),
                        () -> {
                            throw new IllegalStateException("second");
                        })));
        assertEquals("first", thrown.getMessage());
        assertNotNull(verdict.delivery);
    }

    /** Ctrl-C ends all of them. */
    @Test
    void anInterruptEndsTheChecks() {
        assertThrows(
                InterruptedException.class,
                () -> checks.run(List.of(
                        () -> {
                            throw new InterruptedException();
                        },
                        () -> fail("it goes on"))));
    }

    @Test
    void consumersThatCommitNothingAreNotJudged() throws Exception {
        Path ledger = Files.writeString(
                folder.resolve("consumers.jsonl"),
                "{\"ledger\":3,\"run\":\"r\",\"consumer\":1,\"client\":\"c\"}\n{\"end\":true,\"consumers\":1}\n");
        ProgramCommand command = new ProgramCommand("--consumer-command", "cat");
        var own = new UserGroup(null, command, "critical_data", "lab", ledger, folder.resolve("consumers.log"));
        verdict.group = new LabGroupResult("lab", own.check(common, false));
        verdict.delivery = lost("critical_data", 3);
        verdict.load = PlantedVerdicts.load("test_topic");
        assertEquals(Cli.ANOMALY, verdict.exitCode());
        verdict.delivery = lost("critical_data", 0);
        assertEquals(Cli.INCOMPLETE, verdict.exitCode());
        assertTrue(
                sentence().endsWith(" lab: it committed nothing, so that nothing shows what it would not read again."),
                sentence());
    }

    /** They were delivered everything: only what the program says shows that it commits first. */
    @Test
    void recordsThatAreCommittedFirstAndNeverProcessedFailTheGroup() {
        verdict.delivery = lost("critical_data", 0);
        verdict.load = PlantedVerdicts.load("test_topic");
        verdict.group = new LabGroupResult("lab", List.of(delivered(), processed(0)));
        assertEquals(List.of("said", Cli.OK), List.of(verdict.group.meaning(), verdict.exitCode()), sentence());
        verdict.group = new LabGroupResult("lab", List.of(delivered(), processed(4)));
        assertEquals(List.of("unsaid", Cli.ANOMALY), List.of(verdict.group.meaning(), verdict.exitCode()));
        String found = "FAIL: your consumers committed 4 records that they do not say to have processed (";
        assertTrue(sentence().startsWith(found), sentence());
    }

    private static ConsumerVerdict delivered() {
        Findings<ConsumerAnomaly> none = new Findings<>(EnumSet.allOf(ConsumerAnomaly.class));
        var pass = new Verdict.Outcome<>(Verdict.Result.PASS, none, Set.<ConsumerAnomaly>of(), List.of(), false);
        return new ConsumerVerdict(pass, "lab", "critical_data", List.of(), 90, 90);
    }

    private static ReportedVerdict processed(int missing) {
        Findings<ReportedAnomaly> findings = new Findings<>(EnumSet.of(ReportedAnomaly.NOT_PROCESSED));
        findings.count(ReportedAnomaly.NOT_PROCESSED, missing);
        Set<ReportedAnomaly> failed = missing == 0 ? Set.of() : Set.of(ReportedAnomaly.NOT_PROCESSED);
        Verdict.Result result = Verdict.Result.of(missing > 0, true);
        var outcome = new Verdict.Outcome<>(result, findings, failed, List.of(), false);
        return new ReportedVerdict(outcome, "critical_data", "lab", 90 - missing);
    }

    @Test
    void aLossIsSaidFirstWithTheLedgerThatHasIt() {
        verdict.delivery = lost("critical_data", 1);
        verdict.load = PlantedVerdicts.load("test_topic", 20_000, 1_000_000);
        assertTrue(sentence().startsWith("FAIL: 20,001 acknowledged records are lost ("), sentence());
        assertTrue(
                sentence()
                        .endsWith(
                                "load-ledger.jsonl` shows where. Acknowledged with acks=1, when only the leader had to"
                                        + " have them, and lost: 20,000. Set acks=all."),
                sentence());
        verdict.load = PlantedVerdicts.load("test_topic");
        assertTrue(sentence().startsWith("FAIL: an acknowledged record is lost ("), sentence());
        assertTrue(sentence().endsWith("/ledger.jsonl` shows where."), sentence());
    }

    /** A power cut takes what the producer wrote, and the load. */
    @Test
    void whatHasOneReasonIsSaidOnce() throws Exception {
        verdict.delivery = new LabDelivery(List.of(PlantedVerdicts.afterPowerCut("critical_data", 3, 10)));
        verdict.load = PlantedVerdicts.load("test_topic", 20_000, 1_000_000, true);
        assertTrue(
                sentence()
                        .endsWith(" shows where. Lost in a power cut: 20,003. Every node that had to have these records"
                                + " lost its power before they were on its disk. acks=all does not help against that;"
                                + " flush.messages=1 does, and so do power supplies that do not fail together."),
                sentence());
        LabVerdict.End end = new LabVerdict.End("power-cut-all", sentence(), Duration.ZERO);
        Map<?, ?> load =
                (Map<?, ?>) JSON.std.mapFrom(verdict.json(end, journal)).get("load");
        assertEquals("power-cut", ((Map<?, ?>) ((List<?>) load.get("reasons")).get(0)).get("cause"));
    }

    /** Plants orders with acks=all beside an audit topic, whose client with acks=1 has lost records. */
    private LabDelivery ordersAndAudit() {
        return new LabDelivery(List.of(
                PlantedVerdicts.witnessed("audit", new TreeMap<>(Map.of("0", 0L, "1", 990L))),
                PlantedVerdicts.witnessed("critical_data", Map.of("all", 0L))));
    }

    @Test
    void theReasonIsThatOfTheTopicThatLostRecords() throws Exception {
        verdict.delivery = ordersAndAudit();
        verdict.load = PlantedVerdicts.load("test_topic", 20_000, 1_000_000);
        verdict.program = Optional.of(new ProgramReport("app", List.of(), Optional.empty()));
        String reason = "Acknowledged with acks=1, when only the leader had to have them, and lost: 990.";
        assertTrue(
                sentence()
                        .contains("(producer (audit): 1000 acknowledged, 990 lost, 0 duplicated; producer"
                                + " (critical_data): 1000 acknowledged, 0 lost, 0 duplicated, no ack for 4.25 s; load"),
                sentence());
        assertTrue(
                sentence()
                        .endsWith("/ledger.jsonl` shows where. audit: " + reason + " Set acks=all. test_topic: "
                                + reason.replace("990", "20,000") + " Set acks=all."),
                sentence());
        assertFalse(sentence().contains("acks=all,"), "it is not to blame: " + sentence());
        Map<String, Object> json =
                JSON.std.mapFrom(verdict.json(new LabVerdict.End("classic", sentence(), Duration.ZERO), journal));
        assertEquals(
                List.of("audit", "1", 990), List.of(json.get("topic"), json.get("acks"), json.get("lost")), "released");
        List<?> topics = (List<?>) json.get("topics");
        Map<?, ?> audit = (Map<?, ?>) topics.get(0);
        Map<?, ?> why = (Map<?, ?>) ((List<?>) audit.get("reasons")).get(0);
        assertEquals(
                List.of("fail", "leader-alone", 990, reason, "Set acks=all."),
                List.of(
                        audit.get("verdict"),
                        why.get("cause"),
                        why.get("records"),
                        why.get("reason"),
                        why.get("advice")));
        Map<?, ?> orders = (Map<?, ?>) topics.get(1);
        assertEquals(
                List.of("critical_data", "pass", 0, List.of()),
                List.of(orders.get("topic"), orders.get("verdict"), orders.get("lost"), orders.get("reasons")));
    }

    /** A program that writes may consume as well. */
    @Test
    void aProducersOwnGroupThatSkipsFails() throws Exception {
        verdict.delivery = lost("critical_data", 0);
        verdict.readers =
                new LabGroupResult("billing", List.of(PlantedVerdicts.skipped("billing", "critical_data", 105)));
        assertEquals(Cli.ANOMALY, verdict.exitCode());
        assertTrue(sentence().startsWith("FAIL: your consumers failed their check ("), sentence());
        assertTrue(sentence().contains("105 skipped"), sentence());
    }

    /** A program that consumes may write as well. */
    @Test
    void whatConsumersWroteHasItsReason() {
        verdict.group = new LabGroupResult(
                "lab", List.of(PlantedVerdicts.load("any"), PlantedVerdicts.witnessed("output", Map.of("1", 5L))));
        assertTrue(sentence().endsWith(" lost: 5. Set acks=all."), sentence());
    }

    @Test
    void theNotebookHasTheSameReason() throws Exception {
        String meaning = checks.meaning(ordersAndAudit());
        assertEquals(
                "audit: Acknowledged with acks=1, when only the leader had to have them, and lost: 990. Set acks=all."
                        + " `check-delivery ledger.jsonl` shows the details.",
                meaning);
    }

    /** A build server compares the cases of one build with those of the last. */
    @Test
    void aBuildServerHasTheSameCasesWhateverHappened() throws Exception {
        verdict.hasBrokenOff = true;
        List<String> brokenOff = cases("broken-off.xml");
        verdict.hasBrokenOff = false;
        verdict.delivery = lost("critical_data", 3);
        List<String> lost = cases("lost.xml");
        assertEquals(brokenOff, lost);
        assertTrue(lost.contains("classname=\"producer.critical_data\" name=\"lost\""), lost.toString());
        assertTrue(lost.contains("classname=\"check-replicas\" name=\"all replicas are the same\""), lost.toString());
        verdict.delivery = ordersAndAudit();
        List<String> ofTwoTopics = cases("two.xml");
        assertTrue(ofTwoTopics.containsAll(lost), ofTwoTopics.toString());
        assertTrue(ofTwoTopics.contains("classname=\"producer.audit\" name=\"lost\""), ofTwoTopics.toString());
    }

    private List<String> cases(String file) throws Exception {
        JUnitReport junit = new JUnitReport();
        new CommandLine(CommandLine.Model.CommandSpec.forAnnotatedObject(junit))
                .parseArgs("--junit", "" + folder.resolve(file));
        verdict.addTo(junit, "ended");
        junit.write("lab");
        return Pattern.compile("classname=\"[^\"]*\" name=\"[^\"]*\"")
                .matcher(Files.readString(folder.resolve(file)))
                .results()
                .map(MatchResult::group)
                .sorted()
                .toList();
    }

    /** A page says the outcome by its colour. */
    @Test
    void theSentenceStandsWithoutItsOutcome() {
        Map<String, String> sentences = Map.of(
                "FAIL: 3 acknowledged records are lost (a: b).",
                "3 acknowledged records are lost (a: b).",
                EN.text("ended.incomplete", 3, "Load test", "kafka02 ended."),
                "Step 3 (Load test) did not end: kafka02 ended.",
                EN.text("ended.interrupted", 3),
                "Interrupted in step 3: nothing is proved.");
        sentences.forEach((text, sentence) ->
                assertEquals(sentence, new LabVerdict.End("classic", text, Duration.ZERO).sentence()));
    }

    /** A program may write to several topics; the worst of them is judged. */
    @Test
    void theTopicIsTheOneThatWasJudged() throws Exception {
        verdict.delivery = lost("audit", 3);
        verdict.load = PlantedVerdicts.load("test_topic");
        assertTrue(sentence().contains(" lost (producer (audit): 10 acknowledged, 3 lost"), sentence());
        LabVerdict.End end = new LabVerdict.End("classic", sentence(), Duration.ZERO);
        Map<String, Object> json = JSON.std.mapFrom(verdict.json(end, journal));
        assertEquals(List.of("audit", 3), List.of(json.get("topic"), json.get("totalLost")));
    }

    /** As with an isolated leader: other partitions go on, and the one that waits is somebody's order. */
    @Test
    void thePartitionThatWaitedLongestIsNamed() {
        Instant from = Instant.parse("2026-12-21T08:00:00Z");
        var all = new ResilientProducer.Gap(-1, from, Duration.ofMillis(4140));
        var worst = new ResilientProducer.Gap(3, from, Duration.ofMillis(70_190));
        verdict.sent = new ResilientProducer.Summary(10, 10, 0, 0, 0, Map.of(-1, all, 3, worst));
        verdict.delivery = lost("critical_data", 1);
        assertTrue(sentence().contains("no ack for 4.14 s (one partition: 70.19 s)"), sentence());
    }
}
