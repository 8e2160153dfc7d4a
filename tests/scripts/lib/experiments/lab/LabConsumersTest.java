package scripts.lib.experiments.lab;

import static org.junit.jupiter.api.Assertions.*;

import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import scripts.KillNode;
import scripts.lib.checks.processing.ProcessingChecker;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.cluster.runtime.FoundCluster;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Connection;
import scripts.lib.core.cli.Messages;
import scripts.lib.experiments.workload.ProgramCommand;
import support.ChildArchive;
import support.TestCluster;

/** Runs the consumers of several labs, one after the other, on one cluster that was up before. */
@Tag("records")
@Order(64)
class LabConsumersTest {
    private static final Messages EN = LabJournal.messages("en");
    private static final String TOPIC = "several-labs";

    @TempDir
    Path folder;

    private final ExecutorService background = Executors.newCachedThreadPool();
    private ExperimentCluster cluster;

    @BeforeEach
    void cluster() throws Exception {
        TestCluster.healthy();
        TestCluster.createTopic(TOPIC, "--partitions", "2");
        Path data = Path.of(TestCluster.DATA);
        var settings = new ExperimentCluster.Settings(
                KillNode.RuntimeKind.EMBEDDED, Optional.empty(), data, null, null, folder);
        cluster = new FoundCluster(settings, connection(), EN);
    }

    @AfterEach
    void end() {
        background.shutdownNow();
    }

    private static Cli.Common connection() {
        Cli.Common common = Connection.of("lab", TestCluster.quiet(), event -> {}, List.of());
        common.out = TestCluster.quiet();
        return common;
    }

    /** Has the group of a lab work while records are written. */
    private LabConsumers lab(Path ledger, int records, ProgramCommand program) throws Exception {
        LabJournal journal = new LabJournal(connection(), EN, Writer.nullWriter(), e -> {});
        LabConsumers consumers = new LabConsumers(journal, TOPIC, program);
        try {
            consumers.leaveOutEarlierRecords(cluster);
            produce(records / 2); // as the lab's producer does, which begins before the group
            consumers.begin(cluster, ledger, background);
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

    private Map<String, Object> processed(int records) throws Exception {
        Path ledger = folder.resolve(records + ".jsonl");
        lab(ledger, records, null);
        return ProcessingChecker.check(connection(), List.of(ledger.toFile()))
                .fields()
                .asMap();
    }

    @Tag("soak") // GroupStartTest has where a group begins
    @Test
    void eachHasTheGroupLabAndCountsWhatItsOwnRunHasWritten() throws Exception {
        for (int records : List.of(60, 40)) {
            Map<String, Object> verdict = processed(records);
            assertEquals(
                    List.of("pass", "lab", (long) records, (long) records),
                    List.of(
                            verdict.get("verdict"),
                            verdict.get("group"),
                            verdict.get("committed"),
                            verdict.get("processed")),
                    verdict.toString());
        }
        String java = String.join(" ", ChildArchive.java());
        String command = java + " scripts.ResilientConsumer --topic {topic} -b {bootstrap} --group lab";
        LabConsumers own = lab(folder.resolve("own.jsonl"), 20, new ProgramCommand("--consumer-command", command));
        Map<String, Object> verdict = own.own()
                .orElseThrow()
                .check(connection(), false)
                .get(0)
                .fields()
                .asMap();
        assertEquals(
                List.of("pass", "lab", 20L),
                List.of(verdict.get("verdict"), verdict.get("group"), verdict.get("committed")),
                verdict.toString());
    }
}
