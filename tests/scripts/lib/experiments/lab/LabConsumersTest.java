package scripts.lib.experiments.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.checks.delivery.PowerLoss;
import scripts.lib.checks.processing.ProcessingChecker;
import scripts.lib.checks.stored.ResultWriter;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.cluster.runtime.FoundCluster;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Connection;
import scripts.lib.core.cli.Messages;
import scripts.lib.experiments.engine.LabAlarm;
import scripts.lib.experiments.engine.LabJournal;
import scripts.lib.experiments.engine.Rig;
import scripts.lib.experiments.workload.ProgramCommand;
import scripts.lib.steps.killnode.RuntimeKind;
import support.ChildArchive;
import support.TestCluster;

/** Runs the consumer groups of several consecutive labs on one cluster that is already running. */
@Tag("records")
@Tag("nightly")
class LabConsumersTest {
    private static final Messages EN = LabRun.messages("en");
    private static final String TOPIC = "several-labs";

    @TempDir
    Path directory;

    private final ExecutorService background = Executors.newCachedThreadPool();
    private ExperimentCluster cluster;

    @BeforeEach
    void connectToCluster() throws Exception {
        TestCluster.healthy();
        TestCluster.createTopic(TOPIC, "--partitions", "2", "--if-not-exists");

        Path dataDir = Path.of(TestCluster.DATA);
        var settings =
                new ExperimentCluster.Settings(RuntimeKind.EMBEDDED, Optional.empty(), dataDir, null, null, directory);
        cluster = new FoundCluster(settings, connection(), EN);
    }

    @AfterEach
    void stopBackgroundTasks() {
        background.shutdownNow();
    }

    @Test
    void eachLabReusesGroupIdAndCountsOnlyItsOwnRecords() throws Exception {
        for (int records : List.of(60, 40)) {
            Map<String, Object> verdict = runAndCheckBuiltInGroup(records);
            assertEquals(
                    List.of("pass", "lab", (long) records, (long) records),
                    List.of(
                            verdict.get("verdict"),
                            verdict.get("group"),
                            verdict.get("committed"),
                            verdict.get("processed")),
                    verdict.toString());
        }

        Map<String, Object> verdict = runAndCheckUserGroup(20);
        assertEquals(
                List.of("pass", "lab", 20L),
                List.of(verdict.get("verdict"), verdict.get("group"), verdict.get("committed")),
                verdict.toString());
    }

    @Test
    void namesAShareGroupAndCreatesNoConsumerGroupInItsPlace() throws Exception {
        String commandLine = String.join(" ", ChildArchive.java())
                + " scripts.ResilientConsumer --topic {topic} -b {bootstrap} --protocol share --group {group}";
        try (Admin admin = TestCluster.admin()) {
            admin.deleteConsumerGroups(List.of("lab"))
                    .all()
                    .toCompletionStage()
                    .exceptionally(absent -> null)
                    .toCompletableFuture()
                    .join();

            Cli.Exit exit = assertThrows(
                    Cli.Exit.class,
                    () -> runGroup(
                            directory.resolve("share.jsonl"),
                            2,
                            new ProgramCommand("--consumer-command", commandLine)));

            assertEquals(Cli.INCOMPLETE, exit.code);
            assertTrue(exit.getMessage().contains("share group lab, which wasn't checked"), exit.getMessage());
            assertEquals(
                    List.of(),
                    admin.listGroups(ListGroupsOptions.forConsumerGroups()).all().get().stream()
                            .filter(group -> group.groupId().equals("lab"))
                            .toList());
        }
    }

    private Map<String, Object> runAndCheckBuiltInGroup(int records) throws Exception {
        Path ledger = directory.resolve(records + ".jsonl");
        runGroup(ledger, records, null);

        return ProcessingChecker.check(ResultWriter.recordingIn(connection()), List.of(ledger.toFile()))
                .storedFields()
                .asMap();
    }

    private Map<String, Object> runAndCheckUserGroup(int records) throws Exception {
        String java = String.join(" ", ChildArchive.java());
        String commandLine = java + " scripts.ResilientConsumer --topic {topic} -b {bootstrap} --group lab";
        ProgramCommand command = new ProgramCommand("--consumer-command", commandLine);
        LabConsumers consumers = runGroup(directory.resolve("own.jsonl"), records, command);

        var verdicts = consumers.own().orElseThrow().check(connection(), PowerLoss.HARMLESS);
        return verdicts.get(0).storedFields().asMap();
    }

    /** Runs one lab's consumer group while records are produced. A null program selects the built-in group. */
    private LabConsumers runGroup(Path ledger, int records, ProgramCommand program) throws Exception {
        LabJournal journal = new LabJournal(connection(), EN, Writer.nullWriter(), e -> {});
        Rig rig = new Rig(cluster, null, null, journal, new LabAlarm());
        LabConsumers consumers = new LabConsumers(rig, TOPIC, program, ledger, background);
        try {
            consumers.leaveOutEarlierRecords();

            // In a real lab, the producer also starts before the group.
            produce(records / 2);
            consumers.start();
            produce(records - records / 2);

            assertEquals("lab", consumers.name());
            TestCluster.killNode("coordinator:lab", "--dry-run").exits(0);

            consumers.end();
            return consumers;
        } finally {
            consumers.abort();
        }
    }

    private static void produce(int records) {
        Map<String, Object> properties = Map.of("bootstrap.servers", Cli.Common.LAB_NODES);
        try (var producer = new KafkaProducer<>(properties, new ByteArraySerializer(), new ByteArraySerializer())) {
            for (int i = 0; i < records; i++) {
                byte[] key = ("key-" + i).getBytes(StandardCharsets.UTF_8);
                producer.send(new ProducerRecord<>(TOPIC, i % 2, key, new byte[10]));
            }
        }
    }

    private static Cli.Common connection() {
        Cli.Common common = Connection.of("lab", TestCluster.quiet(), event -> {}, List.of());
        common.out = TestCluster.quiet();
        return common;
    }
}
