package scripts.lib.steps.resilientproducer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.MockProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.ResilientProducer;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.OutputQueue;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.observer.StallDiagnosis;
import scripts.lib.core.writes.Coverage;
import scripts.lib.core.writes.Stall;
import support.PlantedBrokers;
import support.TestCluster;

/** Tests the engine of resilient-producer. Each run sends two records to a producer with scripted responses. */
class ResilientSenderTest {
    private static final SendListener QUIET = new SendListener() {};

    private enum Response {
        AT_ONCE,
        AT_CLOSE,
        NEVER,
        BUFFER_FULL
    }

    @TempDir
    Path directory;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private PlantedBrokers brokers;
    private Clients clients;

    @BeforeEach
    void startBrokers() throws Exception {
        brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0);
        clients = brokers.clients();
    }

    @AfterEach
    void stopBrokers() throws Exception {
        brokers.close();
    }

    @Test
    void offersARecordAgainWithoutCountingAnotherAttempt() throws Exception {
        SendSummary summary = produce(SendSettings.Mode.RESILIENT, QUIET, Response.BUFFER_FULL, Response.BUFFER_FULL);

        assertEquals(List.of(2L, 2L, 0L), List.of(summary.sent(), summary.acknowledged(), summary.errors()));
    }

    @Test
    void writesEveryOutcomeToTheLedger() throws Exception {
        produce(SendSettings.Mode.RESILIENT, QUIET, Response.AT_ONCE, Response.NEVER);

        String ledger = Files.readString(directory.resolve("ledger")).replace("\"", "");
        assertEquals("""
            {ledger:2,run:r,producer:p,topic:t,topicId,acks:all,idempotent:true,mode:resilient,startOffsets,ts}
            {seq:1,partition:0,offset:0,at,latencyUs}
            {seq:2,attempt:1,outcome:indeterminate,partition:1,at,latencyUs,by:1,error:KafkaException: \
            unresolved at exit}
            {end:true,by:1,sent:2,acknowledged:1,failed:0,indeterminate:1,ts}
            """, ledger.replaceAll("\\b(topicId|startOffsets|ts|at|latencyUs):(\\[.*]|[^,}]+)", "$1"));
    }

    /** Neither the extra attempts (3) nor the attempts without a response count as known duplicates. */
    @Test
    void reportsOnlyAcknowledgedCopiesAsDuplicates() throws Exception {
        SendReport report = report();

        SendSummary summary =
                produce(SendSettings.Mode.NAIVE, report, Response.BUFFER_FULL, Response.NEVER, Response.AT_CLOSE);
        report.conclude(summary);

        assertEquals(new SendSummary(2, 3, 1, 1, 2, 1, summary.gaps()), summary);
        assertTrue(err.toString().contains("The acknowledged attempts include 1 duplicate from"), err.toString());
    }

    @Test
    void printsOneLineForAStallAndOneForItsEnd() throws Exception {
        SendReport report = report();

        report.onCoverage(stalled(2_100, false, 1), 3);
        TestCluster.await("the notice", () -> err.toString().contains("health"));
        report.onCoverage(stalled(2_600, false, 1, 2), 3);
        report.onCoverage(stalled(3_300, true, 1, 2), 3);

        assertEquals(
                List.of(
                        "Writes stalled: partition 1 of t acknowledged no record for at least 2.10 s, starting at TIME."
                                + " No cause was found. Run './jbang health' to check the cluster.",
                        "The stall has ended. The longest wait was 3.30 s. It affected partitions 1, 2 of t."),
                notices().lines().toList());
    }

    /** Returns an interval in which these partitions have stalled since the same time. */
    private static Coverage stalled(long ms, boolean hasEnded, Integer... partitions) {
        Instant from = Instant.parse("2027-01-05T00:00:00Z");
        Duration length = Duration.ofMillis(ms);
        List<Stall> stalls = Stream.of(partitions)
                .map(partition -> new Stall(partition, from, length, hasEnded))
                .toList();
        return new Coverage(
                1,
                false,
                from,
                length,
                length,
                List.of(),
                hasEnded ? stalls : List.of(),
                0,
                hasEnded ? List.of() : stalls);
    }

    @Test
    void throwsAListenersFailureAfterEndingTheLedger() throws Exception {
        var failure = new IllegalArgumentException();
        SendListener failing = new SendListener() {
            @Override
            public void onResult(SendResult result) {
                throw failure;
            }
        };

        assertSame(failure, assertThrows(Exception.class, () -> produce(SendSettings.Mode.RESILIENT, failing)));
        assertTrue(Files.readString(directory.resolve("ledger")).contains("\"end\":true"));
    }

    @ParameterizedTest
    @CsvSource({
        "-1, linger.ms, 1, all, true",
        "all, acks, 1, 1, false",
        "1, acks, ' -1', all, true",
        "all, enable.idempotence, 'FALSE ', all, false",
        "all, retries, 0, all, false"
    })
    void readsTheSettingsAsKafkaDoes(String option, String name, String value, String acks, boolean isIdempotent)
            throws Exception {
        Path ledger = directory.resolve("ledger");

        TestCluster.run(
                        ResilientProducer::run,
                        "-b",
                        brokers.address(),
                        "--topic=t",
                        "--count=0",
                        "--ledger=" + ledger,
                        "--acks",
                        option,
                        "--command-property",
                        name + "=" + value)
                .exits(Cli.OK);

        Map<String, Object> header = JSON.std.mapFrom(Files.readAllLines(ledger).get(0));
        assertEquals(List.of(acks, isIdempotent), List.of(header.get("acks"), header.get("idempotent")));
    }

    @ParameterizedTest
    @CsvSource({
        "acks=1, --rate=1, 1, false",
        "enable.idempotence=false, --rate=1, all, false",
        "acks=1, --acks=all, all, true",
        "enable.idempotence=true, --acks=1, 1, false",
        "enable.idempotence=true, --mode=naive, all, false"
    })
    void theFileOverridesADefaultButNotAnOption(String line, String option, String acks, boolean isIdempotent)
            throws Exception {
        runWithFile(line, option).exits(Cli.OK);

        Map<String, Object> header =
                JSON.std.mapFrom(Files.readAllLines(directory.resolve("ledger")).get(0));
        assertEquals(List.of(acks, isIdempotent), List.of(header.get("acks"), header.get("idempotent")));
    }

    @Test
    void refusesATransactionalId() throws Exception {
        TestCluster.Run run = runWithFile("transactional.id=shop", "--rate=1").exits(Cli.USAGE);

        assertTrue(run.err().contains("Remove transactional.id"), run.err());
    }

    private TestCluster.Run runWithFile(String line, String option) throws Exception {
        return TestCluster.run(
                ResilientProducer::run,
                "--bootstrap-server=" + brokers.address(),
                "--topic=t",
                "--count=0",
                "--ledger=" + directory.resolve("ledger"),
                "--command-config=" + Files.writeString(directory.resolve("client.properties"), line),
                option);
    }

    @Test
    void namesTheCauseOfAStall() throws Exception {
        brokers.isr = List.of(1);

        report().onCoverage(stalled(2_100, false, 0, 2), 3);

        TestCluster.await("the notice", () -> err.toString().endsWith("\n"));
        assertEquals(
                "Writes stalled: partitions 0, 2 of t acknowledged no record for at least 2.10 s, starting at TIME."
                        + " t-0, t-1, t-2 are under min ISR, which blocks acks=all. The ISR lacks nodes 2, 3.\n",
                notices());
    }

    @Tag("slow")
    @Test
    void looksForTheCauseAgainAfterTheBrokerIsFenced() throws Exception {
        report().onCoverage(stalled(2_100, false, 0), 3);
        TestCluster.await("the notice", () -> err.toString().contains("Writes stalled"));

        brokers.isr = List.of(1);

        TestCluster.await(
                "the cause",
                () -> err.toString()
                        .contains("The stall continues in partition 0 of t. t-0, t-1, t-2 are under min ISR"));
    }

    @Test
    void anErrorReportsItsRecordsOwnWait() throws Exception {
        SendReport report = report();

        report.onResult(new SendResult("p", 3, 1, Outcome.ACKNOWLEDGED, 0, 0, 5, null));
        report.onResult(new SendResult("p", 2, 1, Outcome.INDETERMINATE, 1, -1, 8_000_000, new TimeoutException()));

        TestCluster.await("both lines", () -> out.toString().matches("(.*\n){2}"));
        assertEquals("Sent: 3\nError sending 2: no acknowledgement for 8.0 s\n", out.toString());
    }

    @Test
    void usesAPartitionThatWasAdded() throws Exception {
        Set<Integer> used = ConcurrentHashMap.newKeySet();
        SendListener untilAllAreUsed = new SendListener() {
            @Override
            public void onResult(SendResult result) {
                used.add(result.partition());
            }

            @Override
            public boolean onProgress(long acknowledged) {
                return used.size() < 4;
            }
        };
        var producer = new ScriptedProducer(new Response[0]) {
            @Override
            public List<PartitionInfo> partitionsFor(String topic) {
                return Collections.nCopies(4, new PartitionInfo(topic, 0, null, null, null));
            }
        };

        send(
                settings(
                        new SendSettings.Pace(100, Long.MAX_VALUE, TestCluster.PATIENCE, 1),
                        SendSettings.Mode.RESILIENT),
                untilAllAreUsed,
                producer);

        assertEquals(Set.of(0, 1, 2, 3), used);
    }

    @Test
    void sendsNothingWhileTheEventsAreBackedUpAndLosesNoEvent() throws Exception {
        SendSettings settings =
                settings(new SendSettings.Pace(1_000, 2, Duration.ofMillis(200), 1), SendSettings.Mode.RESILIENT);
        var disk = new CompletableFuture<Void>();
        var events = new SendEvents(settings, (type, fields) -> {}) {
            @Override
            public void onEnd(SendSummary summary) throws Exception {
                disk.complete(null);
                super.onEnd(summary);
            }
        };
        AtomicInteger written = new AtomicInteger();
        events.writeLater(disk::join);
        for (int i = 0; i < OutputQueue.CAPACITY; i++) {
            events.writeLater(written::incrementAndGet);
        }

        assertEquals(
                0, send(settings, events, new ScriptedProducer(new Response[0])).sent());
        assertEquals(OutputQueue.CAPACITY, written.get());
    }

    @Test
    void saysThatTheQuorumMayBeLostOrTheTopicIsGone() {
        brokers.isLeaderless = true;
        assertTrue(causeOfStall().endsWith("the quorum may be lost."));

        brokers.quorumError = Errors.CLUSTER_AUTHORIZATION_FAILED;
        assertTrue(causeOfStall().startsWith("No cause was found."));

        brokers.topics.clear();
        assertEquals("Topic t no longer exists.", causeOfStall());
    }

    private String causeOfStall() {
        return StallDiagnosis.explain(clients, List.of("t"), Optional.empty());
    }

    @ParameterizedTest
    @CsvSource({"1, NaN, has 1 partition instead of 3", "3, 250, throttled it for up to 250 ms"})
    void reportsWhatItsOwnClientShows(int partitions, double throttleMs, String expected) throws Exception {
        var finding = new CompletableFuture<Optional<String>>();
        SendListener untilFound = new SendListener() {
            @Override
            public void onClientFinding(Optional<String> found) {
                finding.complete(found);
            }

            @Override
            public boolean onProgress(long acknowledged) {
                return !finding.isDone();
            }
        };
        var producer = new ScriptedProducer(new Response[0]) {
            @Override
            public List<PartitionInfo> partitionsFor(String topic) {
                return Collections.nCopies(partitions, new PartitionInfo(topic, 0, null, null, null));
            }
        };
        try (Metrics metrics = new Metrics()) {
            metrics.addMetric(
                    metrics.metricName("produce-throttle-time-max", "producer-metrics"), (config, now) -> throttleMs);
            metrics.metrics().forEach(producer::setMockMetrics);
            send(
                    settings(
                            new SendSettings.Pace(10, Long.MAX_VALUE, TestCluster.PATIENCE, 1),
                            SendSettings.Mode.RESILIENT),
                    untilFound,
                    producer);
        }

        assertTrue(
                finding.join().orElseThrow().contains(expected), finding.join().toString());
    }

    private String notices() {
        return err.toString().replaceAll("\\d{4}-\\S+Z", "TIME");
    }

    private SendReport report() {
        ResilientProducerCommand command = new ResilientProducerCommand();
        command.topic = "t";
        command.output.out = new PrintWriter(out);
        command.output.err = new PrintWriter(err);
        return new SendReport(command.output, clients, command.settings());
    }

    private SendSummary produce(SendSettings.Mode mode, SendListener listener, Response... firstResponses)
            throws Exception {
        return send(
                settings(new SendSettings.Pace(1_000, 2, SendSettings.Pace.FOREVER, 1), mode),
                listener,
                new ScriptedProducer(firstResponses));
    }

    private SendSettings settings(SendSettings.Pace pace, SendSettings.Mode mode) {
        var delivery = new SendSettings.Delivery(mode, Duration.ofMillis(10), Map.of());
        return new SendSettings(
                "t", pace, delivery, new SendSettings.Identity("r", "p"), Optional.of(directory.resolve("ledger")));
    }

    private SendSummary send(SendSettings settings, SendListener listener, ScriptedProducer producer) throws Exception {
        return new Sender(clients, settings, listener) {
            @Override
            Producer<String, String> newProducer(Properties config) {
                return producer;
            }
        }.produce();
    }

    private static class ScriptedProducer extends MockProducer<String, String> {
        private final Response[] script;
        private final List<Runnable> atClose = new ArrayList<>();
        private int sends;

        ScriptedProducer(Response[] script) {
            this.script = script;
        }

        @Override
        public Future<RecordMetadata> send(ProducerRecord<String, String> record, Callback callback) {
            var metadata = new RecordMetadata(new TopicPartition("t", record.partition()), sends, 0, 0, 0, 0);
            var response = new CompletableFuture<RecordMetadata>();
            response.whenComplete((stored, error) -> callback.onCompletion(stored, (Exception) error));

            switch (sends < script.length ? script[sends] : Response.AT_ONCE) {
                case AT_ONCE -> response.complete(metadata);
                case AT_CLOSE -> atClose.add(() -> response.complete(metadata));
                case BUFFER_FULL -> response.completeExceptionally(new TimeoutException("The buffer is full."));
                case NEVER -> {}
            }
            sends++;
            return response;
        }

        @Override
        public void close(Duration timeout) {
            atClose.forEach(Runnable::run);
        }
    }
}
