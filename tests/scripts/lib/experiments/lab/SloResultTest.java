package scripts.lib.experiments.lab;

import static org.junit.jupiter.api.Assertions.*;

import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.*;
import java.util.OptionalInt;
import java.util.function.DoubleUnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import scripts.lib.analysis.outage.OutageAnalysis;
import scripts.lib.analysis.outage.OutageObjective;
import scripts.lib.checks.delivery.PlantedVerdicts;
import scripts.lib.checks.verdict.Result;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.TerminalWidth;
import scripts.lib.experiments.drill.SloResult;
import scripts.lib.experiments.engine.ClientSettings;
import scripts.lib.experiments.engine.LabFolder;
import scripts.lib.experiments.engine.LabJournal;
import scripts.lib.options.checks.JUnitOption;
import support.PlantedRun;

/** Tests the verdict, the rows and the advice of lab --slo on planted runs, in which a fault begins at 4 s. */
class SloResultTest {
    private static final double FAULT_AT = 4;
    private static final int END_AT = 50;

    @TempDir
    Path directory;

    private final LabJournal journal = journal("en");

    private static LabJournal journal(String language) {
        var journal = new LabJournal(new Cli.Common(), LabRun.messages(language), Writer.nullWriter(), e -> {});
        journal.brokerSettings = Map.of("num.partitions", "8");
        journal.clientSettings = new ClientSettings(Optional.of(Map.of()), Optional.of(Map.of()));
        return journal;
    }

    /** Node 1 leads the only partition. The times say how long after the fault each part has recovered. */
    private static PlantedRun failover(String mode, double leader, double writes, double reads) {
        PlantedRun run = clients(writes, reads).fault(FAULT_AT, 1, mode);
        return run.led(FAULT_AT + leader, 0, 2, 4, 2, 3).restored(45, 1).led(46, 0, 2, 4, 1, 2, 3);
    }

    private static PlantedRun clients(double writes, double reads) {
        return clients(writes, _ -> FAULT_AT + reads);
    }

    private static PlantedRun clients(double writes, DoubleUnaryOperator earliestProcessing) {
        PlantedRun run = new PlantedRun().experiment("failover", "run", "r1");
        run.controller(0, 2, 7).led(1, 0, 1, 3, 1, 2, 3).producer(1, "start", "p");
        run.member(1, "m-1", "member", "state", "start").assignment(1.1, "m-1", "assigned", 0);

        for (int offset = 0; offset < 10 * (END_AT - 2); offset++) {
            double sent = 2.05 + offset / 10.0;
            double acknowledged = Math.max(sent + 0.01, sent < FAULT_AT ? 0 : FAULT_AT + writes);
            double processed =
                    Math.max(acknowledged + 0.01, sent < FAULT_AT ? 0 : earliestProcessing.applyAsDouble(sent));
            run.ack(0, sent, acknowledged).with("offset", offset);
            run.processed(processed + 0.1, sent, 0, 1).with("offset", offset);
        }
        return run.producer(END_AT + 1, "end", "p").member(END_AT + 2, "m-1", "member", "state", "end");
    }

    private SloResult judge(PlantedRun run, String objectives) throws Exception {
        return judge(run, objectives, journal);
    }

    private SloResult judge(PlantedRun run, String objectives, LabJournal target) throws Exception {
        List<OutageObjective> parsed = Stream.of(objectives.split(","))
                .map(new OutageObjective.Parser()::convert)
                .toList();
        return new SloResult(OutageAnalysis.of(run.inOrder().write(directory).toFile()), parsed, target);
    }

    private static List<String> settingsIn(SloResult result) {
        return result.details().stream()
                .filter(paragraph -> paragraph.contains("governed by the "))
                .map(paragraph -> paragraph.replaceFirst(".*governed by the (.*?)\\. .*", "$1"))
                .toList();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        kill  | 9 | 9.2 | 9.3  | nodes' broker.session.timeout.ms=9000
        pause | 2 | 30  | 30.1 | producer's request.timeout.ms=30000
        pause | 2 | 2.2 | 30   | consumers' request.timeout.ms=30000
        pause | 9 | 9.2 | 30   | consumers' request.timeout.ms=30000; nodes' broker.session.timeout.ms=9000
        kill  | 2 | 2.2 | 30   | ""
        stop  | 9 | 9.2 | 9.3  | ""
        """)
    void aMissNamesOnlyTheSettingsThatTookTheTime(
            String mode, double leader, double writes, double reads, String expected) throws Exception {
        SloResult result = judge(failover(mode, leader, writes, reads), "stall=5s");

        assertEquals(Result.FAIL, result.result());
        assertEquals(expected, String.join("; ", settingsIn(result)), result.message());
        assertFalse(result.details().isEmpty());
    }

    /** A member gives up each commit to a silent coordinator after 10 s, processes a batch, and commits again. */
    @Test
    void repeatedStallsDuringAFaultAreNotBetweenTheFaults() throws Exception {
        PlantedRun run = clients(2.2, sent -> sent > 34 ? 0 : FAULT_AT + 10 * Math.ceil((sent - FAULT_AT) / 10));
        run.fault(FAULT_AT, 1, "pause").led(6, 0, 2, 4, 2, 3).restored(45, 1).led(46, 0, 2, 4, 1, 2, 3);

        SloResult result = judge(run, "stall=5s");

        assertEquals(Result.FAIL, result.result());
        assertFalse(result.table.markdown().contains("between"), result.table.markdown());
    }

    @Test
    void aTimeoutThatIsAlreadyShortIsNotBlamed() throws Exception {
        Optional<Map<String, String>> tuned = Optional.of(Map.of("request.timeout.ms", "1000"));
        journal.clientSettings = new ClientSettings(tuned, tuned);

        assertEquals(List.of(), settingsIn(judge(failover("pause", 2, 20, 40), "stall=5s")));
    }

    @Test
    void theConnectionTimeoutIsBlamedOnlyIfConnectionsHung() throws Exception {
        Optional<Map<String, String>> tuned = Optional.of(Map.of("request.timeout.ms", "1000"));
        journal.clientSettings = new ClientSettings(tuned, tuned);
        assertEquals(List.of(), settingsIn(judge(failover("pause", 2, 2.2, 12), "stall=5s")));

        journal.hasSilentHost = true;
        assertEquals(
                List.of("consumers' socket.connection.setup.timeout.ms=10000"),
                settingsIn(judge(failover("pause", 2, 2.2, 12), "stall=5s")));
    }

    @Test
    void theSessionTimeoutOfDedicatedControllersIsTheirOwn() throws Exception {
        journal.brokerSettings = Map.of("broker.session.timeout.ms", "2000");
        journal.controllerSettings = Optional.of(Map.of());

        SloResult result = judge(failover("kill", 9, 9.2, 9.3), "stall=5s");

        assertEquals(List.of("nodes' broker.session.timeout.ms=9000"), settingsIn(result));
        assertTrue(result.message().contains("the file of --controller-config"), result.message());
    }

    @Test
    void anUnexplainedMissListsTheChangedSettingsOfItsSide() throws Exception {
        journal.chosenNodeSettings = Map.of(
                "controlled.shutdown.enable",
                "false",
                "log.retention.hours",
                "1",
                "num.io.threads",
                "8",
                "ssl.key.password",
                "x");
        journal.clientSettings = new ClientSettings(
                Optional.of(Map.of("linger.ms", "5000")), Optional.of(Map.of("max.poll.records", "7")));

        assertEquals(
                "These settings differ from Kafka's defaults, and one of them may be the cause. The producer has"
                    + " linger.ms=5000 (default 5). The nodes have controlled.shutdown.enable=false (default true).",
                judge(failover("stop", 9, 9.2, 9.3), "stall=5s").details().getLast());
        assertFalse(judge(failover("kill", 9, 9.2, 9.3), "stall=5s").message().contains("linger.ms"));
    }

    /** The node returns 41 s after the fault. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        2 | 3 | 42  | 42.1 | default.replication.factor=2, min.insync.replicas=2
        3 | 1 | 2.2 | 42   | offsets.topic.replication.factor=1
        3 | 3 | 42  | 42.1 | ''
        2 | 1 | 9.2 | 9.3  | ''
        """)
    void tooFewReplicasAreBlamedIfTheStallLastsUntilTheNodeReturns(
            int replicas, String offsetReplicas, double writes, double reads, String expected) throws Exception {
        journal.topicReplicas = OptionalInt.of(replicas);
        journal.brokerSettings = Map.of("min.insync.replicas", "2", "offsets.topic.replication.factor", offsetReplicas);

        String message = judge(failover("kill", 2, writes, reads), "stall=5s").message();

        assertEquals(
                expected,
                Pattern.compile("With (.*?), the loss of one broker")
                        .matcher(message)
                        .results()
                        .map(found -> found.group(1))
                        .collect(Collectors.joining("; ")),
                message);
    }

    private static PlantedRun withFailedSend(String source, String error, String message) {
        return failover("kill", 2, 2.2, 2.3)
                .event(FAULT_AT + 1.5, source, "send-error", "seq", 99_999, "attempt", 1, "outcome", "failed")
                .with(
                        "topic",
                        "critical_data",
                        "partition",
                        0,
                        "latencyUs",
                        1_000_000,
                        "error",
                        error,
                        "message",
                        message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        delivery.timeout.ms | 1500 | TimeoutException             | Expiring 1 | delivery.timeout.ms=1500 expired
        retries             | 0    | NotLeaderOrFollowerException | No leader  | With retries=0
        max.request.size    | 10   | RecordTooLargeException      | Too large  | max.request.size=10 (default
        """)
    void aRecordThatTheProducerGivesUpOnMissesTheObjective(
            String name, String value, String error, String message, String advice) throws Exception {
        journal.clientSettings = new ClientSettings(Optional.of(Map.of(name, value)), Optional.of(Map.of()));

        SloResult result = judge(withFailedSend("resilient-producer", error, message), "stall=20s,all-writable=20s");

        assertEquals(Result.FAIL, result.result());
        assertTrue(result.message().contains("gave up on 1 record. "), result.message());
        assertTrue(result.message().contains(advice), result.message());
        String table = result.table.text(TerminalWidth.NO_LIMIT);
        assertTrue(table.matches("(?s).*GIVEN UP +SLO\n1 .* 1 +missed\n.*"), table);
    }

    @Test
    void aSendThatIsRepeatedIsNotGivenUp() throws Exception {
        PlantedRun repeated = withFailedSend("resilient-producer", "TimeoutException", "Expiring");
        repeated.ack(0, 10, 10.01).with("seq", 99_999, "offset", 0);

        assertEquals(Result.PASS, judge(repeated, "stall=20s").result());
        assertEquals(
                Result.PASS,
                judge(withFailedSend("witness", "NOT_LEADER", ""), "stall=20s").result());
    }

    @Test
    void theStartOfTheGroupDoesNotCountUntilItHasSettled() throws Exception {
        PlantedRun run = clients(0.1, _ -> 12).fault(20, 1, "stop").led(20.1, 0, 2, 4, 2, 3);
        run.restored(45, 1).led(46, 0, 2, 4, 1, 2, 3);
        assertEquals(Result.FAIL, judge(run, "stall=5s").result());

        run.event(13, "lab", "group-settled", "group", "lab");
        assertEquals(Result.PASS, judge(run, "stall=5s,slowest-record=5s").result());
    }

    @Test
    void aGroupThatCouldNotCommitMissesTheObjectiveEvenIfItKeptReading() throws Exception {
        journal.topicReplicas = OptionalInt.of(3);
        journal.brokerSettings = Map.of("offsets.topic.replication.factor", "1");
        journal.hasAbandonedWait = true;

        SloResult result = judge(failover("kill", 2, 2.2, 2.3), "stall=20s");

        assertEquals(Result.FAIL, result.result());
        assertTrue(
                result.message().matches("(?s)FAIL: the run missed stall=20s.*replication.factor=1,.*"),
                result.message());
    }

    @Test
    void noTimeoutIsBlamedBeforeTheRequestCanHaveExpired() throws Exception {
        journal.hasSilentHost = true;

        assertEquals(List.of(), settingsIn(judge(failover("pause", 2, 9, 9.1), "stall=5s")));
    }

    @Test
    void aCutThatEndsLongBeforeTheLagTimeIsNotBlamedOnIt() throws Exception {
        PlantedRun run = clients(9.2, 9.3).links(FAULT_AT, "cut", 0, "3->1").led(FAULT_AT + 9, 0, 1, 3, 1, 2);

        assertEquals(List.of("nodes' broker.session.timeout.ms=9000"), settingsIn(judge(run, "stall=5s")));
    }

    @Test
    void theValueOfAnExternalClustersSettingIsNotInvented() throws Exception {
        journal.brokerSettings = Map.of();

        assertEquals(
                List.of("nodes' broker.session.timeout.ms, whose value the lab can't see (9000 by default)"),
                settingsIn(judge(failover("kill", 9, 9.2, 9.3), "stall=5s")));
    }

    @Test
    void aFailedMemberIsAFaultToo() throws Exception {
        PlantedRun run = clients(0, 40).member(FAULT_AT, "m-2", "member", "state", "killed");

        assertEquals(Result.PASS, judge(run, "stall=60s").result());
        assertEquals(List.of("consumers' session.timeout.ms=45000"), settingsIn(judge(run, "stall=5s")));
        assertEquals(Result.INCOMPLETE, judge(run, "controller=60s").result());
        assertEquals(Result.INCOMPLETE, judge(clients(0, 0), "stall=60s").result());
    }

    @Test
    void theTableAndJUnitSeparateTheProducerFromTheConsumers() throws Exception {
        SloResult result = judge(failover("pause", 2, 2.25, 30.05), "stall=5s");
        JUnitOption junit = new JUnitOption();
        new CommandLine(junit).parseArgs("--junit=" + directory.resolve("junit.xml"));
        result.addTo(junit);
        junit.write("lab");

        String table = result.table.text(TerminalWidth.NO_LIMIT);
        assertTrue(table.matches("(?s).*PRODUCER +CONSUMERS +SLO\n1 .* 2\\.20 s +29\\.98 s +missed\n.*"), table);
        String xml = Files.readString(directory.resolve("junit.xml"));
        assertTrue(xml.matches("(?s).*name=\"stall=5s, producer [^\"]*\"(/>|></).*"), xml);
        assertTrue(
                xml.matches("(?s).*name=\"stall=5s, consumers [^\"]*\"><failure [^>]*request\\.timeout\\.ms=30000.*"),
                xml);
    }

    @ParameterizedTest
    @CsvSource({"stall=20s, 0, 0", "stall=5s, 0, 15", "stall=5s, 3, 13"})
    void aLossOutweighsAMiss(String objective, int lost, int exitCode) throws Exception {
        LabVerdict verdict = checkedVerdict(lost);
        verdict.objectives = List.of(new OutageObjective.Parser().convert(objective));
        assertEquals(lost > 0 ? Cli.ANOMALY : Cli.INCOMPLETE, verdict.exitCode(), "The SLO hasn't been checked yet.");

        verdict.slo = Optional.of(judge(failover("kill", 9, 9.2, 9.3), objective));
        String message = verdict.sentence(journal.words, new LabFolder(directory, LabRun.FILES));

        assertEquals(exitCode, verdict.exitCode());
        assertTrue(message.startsWith(verdict.result() + ": "), message);
        assertEquals(objective.equals("stall=5s"), message.contains("broker.session.timeout.ms=9000"), message);
    }

    @Test
    void aStallThatTheEventsDoNotLimitIsInconclusive() throws Exception {
        PlantedRun run = failover("kill", 9, 9.2, 9.3);
        run.events.removeIf(event ->
                event.get("type").equals("producer") && event.get("state").equals("end"));
        LabVerdict verdict = checkedVerdict(0);
        verdict.slo = Optional.of(judge(run, "stall=20s"));

        assertEquals(Cli.INCOMPLETE, verdict.exitCode());
        assertTrue(verdict.sentence(journal.words, null).startsWith("INCOMPLETE: the events can't prove stall=20s"));
    }

    private static LabVerdict checkedVerdict(int lost) {
        LabVerdict verdict = PlantedLabResult.uncheckedVerdict(100);
        verdict.hasLoadTest = false;
        verdict.delivery = new LabDelivery(List.of(PlantedVerdicts.lost("critical_data", lost, 100)));
        verdict.group = LabGroupResult.of(PlantedLabResult.passingGroupVerdict(100));
        return verdict;
    }

    @Test
    void aRunInRussianGetsItsAdviceInRussian() throws Exception {
        String message = judge(failover("pause", 9, 9.2, 30), "stall=5s,in-sync=1s", journal("ru"))
                .message();

        assertTrue(message.contains("request.timeout.ms=30000"), message);
        assertFalse(message.contains(" the "), message);
    }
}
