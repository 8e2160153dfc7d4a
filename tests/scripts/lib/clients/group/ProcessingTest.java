package scripts.lib.clients.group;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.*;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.File;
import java.nio.file.Files;
import java.util.*;
import java.util.concurrent.*;
import java.util.function.Function;
import java.util.stream.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.*;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.CheckProcessing;
import scripts.ResilientConsumer;
import scripts.lib.checks.processing.ProcessingAnomaly;
import scripts.lib.checks.processing.ProcessingCheckTest;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.events.EventFields;
import support.Golden;
import support.TestCluster;

/**
 * Runs groups on a real topic: members with a planted fault, each of which check-processing finds by its name, and
 * healthy ones of each mode, which pass. All read the same topic, which ends with the marker of a transaction.
 */
@Tag("records")
class ProcessingTest {
    private static final String TOPIC = "processing";
    private static final int PARTITIONS = 2;
    private static final int RECORDS = 100;
    private static final int BATCH = 10;
    private static int groups;

    private final String name = "planted-" + ++groups;
    private final File ledger = TestCluster.HOME.resolve(name + ".jsonl").toFile();
    private String output;
    private int maxPollIntervalMs = 300_000;
    private boolean commitsAutomatically;

    @BeforeAll
    static void topic() throws Exception {
        TestCluster.healthy();
        createTopic(TOPIC);
        Map<String, Object> properties = Map.of("bootstrap.servers", Cli.Common.LAB_NODES, "transactional.id", TOPIC);
        try (var producer = new KafkaProducer<>(properties, new ByteArraySerializer(), new ByteArraySerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            for (int i = 0; i < RECORDS; i++) {
                producer.send(new ProducerRecord<>(TOPIC, i % PARTITIONS, ("key-" + i).getBytes(UTF_8), new byte[10]));
            }
            producer.commitTransaction();
        }
    }

    private static void createTopic(String topic) {
        TestCluster.createTopic(topic, "--partitions", "" + PARTITIONS);
    }

    // ---- A group whose members are made here ----

    /** Ends a member as a crash does. */
    private static final class Crash extends RuntimeException {}

    private void begin(ProcessingMode mode) throws Exception {
        EventFields head = new EventFields()
                .with("processing", 1)
                .with("group", name)
                .with("topic", TOPIC)
                .with("mode", mode.toString())
                .with("protocol", "classic")
                .with("isolation", "read_committed")
                .with("startOffsets", Collections.nCopies(PARTITIONS, 0));
        if (mode.hasOutput()) {
            output = name + "-output";
            createTopic(output);
            head.with("outputTopic", output);
        }
        MemberLedger.begin(ledger, head);
    }

    private GroupMember member(String id, Function<GroupMember, GroupMember.Processing> processing) throws Exception {
        return new GroupMember(settings(), id, new GroupMember.Notes(ledger, (type, fields) -> {}), processing);
    }

    /** Returns a member that crashes instead of its first commit, and makes no other. */
    private GroupMember crashesBeforeCommit(Function<GroupMember, GroupMember.Processing> processing) throws Exception {
        return new GroupMember(settings(), "m-1", new GroupMember.Notes(ledger, (type, fields) -> {}), processing) {
            private boolean hasCrashed;

            @Override
            Commit commit(Map<TopicPartition, OffsetAndMetadata> offsets) throws Exception {
                if (hasCrashed) return Commit.REFUSED;
                hasCrashed = true;
                ledger.flush();
                throw new Crash();
            }
        };
    }

    private GroupMember.Settings settings() {
        Map<String, Object> consumer = Map.of(
                "bootstrap.servers",
                Cli.Common.LAB_NODES,
                "group.id",
                name,
                "isolation.level",
                "read_committed",
                "enable.auto.commit",
                commitsAutomatically,
                "auto.offset.reset",
                "earliest",
                "heartbeat.interval.ms",
                200, // A member learns of a rebalance from its next heartbeat.
                "fetch.max.wait.ms",
                50, // A member waits for its pending fetch when it leaves.
                "max.poll.records",
                BATCH,
                "max.poll.interval.ms",
                maxPollIntervalMs);
        Map<String, Object> producer = Map.of("bootstrap.servers", Cli.Common.LAB_NODES, "acks", "all");
        var clients = new GroupMember.Clients(consumer, producer);
        return new GroupMember.Settings(TOPIC, name, output, java.time.Duration.ZERO, clients);
    }

    private static void crash(GroupMember member) {
        IllegalStateException end = assertThrows(IllegalStateException.class, member::run);
        assertInstanceOf(Crash.class, end.getCause());
    }

    private static Thread start(GroupMember member) {
        Thread thread = new Thread(member, member.id);
        thread.start();
        return thread;
    }

    /** Has healthy members finish the work, and leave. */
    private void finish(GroupMember... members) throws Exception {
        List<Thread> threads = Stream.of(members).map(ProcessingTest::start).toList();
        awaitCaughtUp();
        for (GroupMember member : members) member.leave();
        for (Thread thread : threads) thread.join();
    }

    private void awaitCaughtUp() throws Exception {
        try (Admin admin = TestCluster.admin()) {
            GroupOffsets offsets = new GroupOffsets(admin, name, TOPIC, false);
            TestCluster.await("the group has caught up", () -> offsets.lag() == 0);
        }
    }

    // ---- What the check finds ----

    private Map<String, Object> verdict(int code) throws Exception {
        TestCluster.Run run = TestCluster.run(CheckProcessing::run, ledger.toString(), "--json");
        assertEquals(code, run.code(), run.toString());
        Golden.compare("check-processing", run);
        return run.event("processing-verdict");
    }

    /**
     * Checks the ledger.
     *
     * @param found the counts of all anomalies
     * @param records where they are; null: there are more than the verdict has examples
     */
    private Map<String, Object> check(int code, Map<String, Object> found, Set<String> records) throws Exception {
        Map<String, Object> verdict = verdict(code);
        Map<String, Object> counts = new TreeMap<>();
        for (ProcessingAnomaly anomaly : ProcessingAnomaly.values()) {
            if (!verdict.get(anomaly.field()).equals(0)) counts.put(anomaly.field(), verdict.get(anomaly.field()));
        }
        assertEquals(new TreeMap<>(found), counts, verdict.toString());
        Set<String> examples = ((List<?>) verdict.get("examples"))
                .stream()
                        .map(example -> (Map<?, ?>) example)
                        .filter(example -> !"twoOwners".equals(example.get("anomaly")))
                        .map(example -> example.get("partition") + ":" + example.get("offset"))
                        .collect(Collectors.toCollection(TreeSet::new));
        if (records != null) assertEquals(new TreeSet<>(records), examples, verdict.toString());
        return verdict;
    }

    private static String members(Map<String, Object> verdict) {
        return ((List<?>) verdict.get("examples"))
                .stream()
                        .map(example -> "" + ((Map<?, ?>) example).get("members"))
                        .distinct()
                        .collect(Collectors.joining("; "));
    }

    /** Returns the records as partition:offset. */
    private static Set<String> names(ConsumerRecords<byte[], byte[]> records) {
        Set<String> names = new TreeSet<>();
        records.forEach(record -> names.add(record.partition() + ":" + record.offset()));
        return names;
    }

    // ---- Planted ----

    @Test
    void aMemberThatDiesBetweenCommitAndProcessingSkipsRecords() throws Exception {
        begin(ProcessingMode.AT_LEAST_ONCE);
        Set<String> planted = new TreeSet<>();
        crash(member("m-1", member -> records -> {
            planted.addAll(names(records));
            member.commit(records.nextOffsets());
            throw new Crash();
        }));
        finish(member("m-2", MemberModes.ProcessThenCommit::new));
        check(13, Map.of("skipped", BATCH), planted);
    }

    @Test
    void aMemberThatDiesBetweenProcessingAndCommitHasRecordsProcessedTwice() throws Exception {
        begin(ProcessingMode.AT_LEAST_ONCE);
        Set<String> planted = new TreeSet<>();
        crash(crashesBeforeCommit(member -> new MemberModes.ProcessThenCommit(member) {
            @Override
            public void accept(ConsumerRecords<byte[], byte[]> records) throws Exception {
                planted.addAll(names(records));
                super.accept(records);
            }
        }));
        finish(member("m-2", MemberModes.ProcessThenCommit::new));
        assertEquals("m-1, then m-2", members(check(0, Map.of("processedTwice", BATCH), planted)));
    }

    @Test
    void aCopierWithoutTransactionsHasOutputTwice() throws Exception {
        begin(ProcessingMode.EXACTLY_ONCE);
        crash(crashesBeforeCommit(MemberModes.Copy::new));
        finish(member("m-2", MemberModes.Copy::new));
        check(13, Map.of("processedTwice", BATCH, "outputTwice", BATCH), firstOfPartition());
    }

    /** Returns the records of the first poll, which has them of one partition. */
    private Set<String> firstOfPartition() throws Exception {
        for (String line : Files.readAllLines(ledger.toPath())) {
            if (line.contains("\"polled\"")) {
                Map<String, Object> polled = JSON.std.mapFrom(line);
                return IntStream.rangeClosed((int) polled.get("first"), (int) polled.get("last"))
                        .mapToObj(offset -> polled.get("polled") + ":" + offset)
                        .collect(Collectors.toSet());
            }
        }
        return fail("nothing was polled");
    }

    @Test
    void aZombieWithoutTransactionsHasOutputTwice() throws Exception {
        begin(ProcessingMode.EXACTLY_ONCE);
        CountDownLatch polled = new CountDownLatch(1);
        CountDownLatch othersAreDone = new CountDownLatch(1);
        Set<String> planted = new TreeSet<>();
        maxPollIntervalMs = 1000; // then it is out of the group
        GroupMember zombie = member("m-1", member -> records -> {
            planted.addAll(names(records));
            polled.countDown();
            othersAreDone.await();
            copyPlainly(member, records);
            assertEquals(GroupMember.Commit.REFUSED, member.commit(records.nextOffsets()));
            member.leave();
        });
        Thread sleeping = start(zombie);
        polled.await();
        finish(member("m-2", TransactionalCopy::new));
        othersAreDone.countDown();
        sleeping.join();
        Map<String, Object> found = Map.of("processedTwice", BATCH, "twoOwners", BATCH, "outputTwice", BATCH);
        String members = members(check(13, found, planted));
        assertTrue(members.contains("m-1 while m-2 owned it") && members.contains("m-2, then m-1"), members);
    }

    private static void copyPlainly(GroupMember member, ConsumerRecords<byte[], byte[]> records) throws Exception {
        Map<String, Object> properties = member.settings.clients().producer();
        try (var plain = new KafkaProducer<>(properties, new ByteArraySerializer(), new ByteArraySerializer())) {
            for (ConsumerRecord<byte[], byte[]> record : records) {
                member.process(record);
                plain.send(MemberModes.output(member, record, 1));
            }
        }
    }

    /** Commits only after a rebalance, before which it forgot to. */
    private static final class Forgetful extends MemberModes.ProcessThenCommit {
        private final CountDownLatch allProcessed;
        private boolean hasRebalanced;

        Forgetful(GroupMember member, CountDownLatch allProcessed) {
            super(member);
            this.allProcessed = allProcessed;
        }

        @Override
        public void accept(ConsumerRecords<byte[], byte[]> records) throws Exception {
            super.accept(records);
            member.ledger.flush();
            records.forEach(record -> allProcessed.countDown());
        }

        @Override
        void commit() throws Exception {
            if (hasRebalanced) super.commit();
        }

        @Override
        public void revoked(Collection<TopicPartition> partitions) throws Exception {
            super.revoked(partitions);
            hasRebalanced = true;
        }
    }

    @Test
    void aListenerThatForgetsToCommitHasRecordsProcessedTwice() throws Exception {
        begin(ProcessingMode.AT_LEAST_ONCE);
        CountDownLatch allProcessed = new CountDownLatch(RECORDS);
        GroupMember forgetful = member("m-1", member -> new Forgetful(member, allProcessed));
        Thread running = start(forgetful);
        allProcessed.await();
        finish(member("m-2", MemberModes.ProcessThenCommit::new));
        forgetful.leave();
        running.join();
        String members = members(check(0, Map.of("processedTwice", RECORDS), null));
        assertTrue(members.startsWith("m-1, then m-"), members);
    }

    @Test
    void aResetToTheLatestOffsetSkipsRecords() throws Exception {
        begin(ProcessingMode.AT_LEAST_ONCE);
        member("m-1", member -> new MemberModes.ProcessThenCommit(member) {
                    @Override
                    public void accept(ConsumerRecords<byte[], byte[]> records) throws Exception {
                        super.accept(records);
                        member.leave();
                    }
                })
                .run();
        try (Admin admin = TestCluster.admin()) {
            Map<TopicPartition, OffsetAndMetadata> latest = new HashMap<>();
            new GroupOffsets(admin, name, TOPIC, false)
                    .ends(OffsetSpec.latest())
                    .forEach((p, end) -> latest.put(p, new OffsetAndMetadata(end)));
            admin.alterConsumerGroupOffsets(name, latest).all().get();
        }
        check(13, Map.of("skipped", RECORDS - BATCH), null);
    }

    @Test
    void aPollWhoseRecordsAreIgnoredSkipsThem() throws Exception {
        begin(ProcessingMode.AT_LEAST_ONCE);
        Set<String> planted = new TreeSet<>();
        finish(member("m-1", member -> new MemberModes.ProcessThenCommit(member) {
            private int polls;

            @Override
            public void accept(ConsumerRecords<byte[], byte[]> records) throws Exception {
                if (++polls == 2) {
                    planted.addAll(names(records));
                } else {
                    super.accept(records);
                }
            }
        }));
        check(13, Map.of("skipped", BATCH), planted);
    }

    // ---- Healthy ----

    /** After a pause, a member can get the response to an automatic commit that later commits have overtaken. */
    @Test
    void aLateResponseToAnAutomaticCommitMovesNothingBackwards() throws Exception {
        begin(ProcessingMode.AT_LEAST_ONCE);
        commitsAutomatically = true;
        GroupMember member = member("m-1", MemberModes::atLeastOnce);
        Thread running = start(member);
        awaitCaughtUp();
        TestCluster.await("a commit", () -> Files.readString(ledger.toPath()).contains("\"committed\""));

        var witness = new GroupMember.CommitWitness();
        witness.configure(member.consumerProperties());
        witness.onCommit(Map.of(new TopicPartition(TOPIC, 0), new OffsetAndMetadata(1)));
        member.leave();
        running.join();

        assertEquals(RECORDS, check(0, Map.of(), Set.of()).get("processed"));
    }

    @Tag("nightly")
    @ParameterizedTest(name = "{0}, {1}")
    @CsvSource({
        "at-least-once, classic, 0",
        "at-least-once, consumer, 0",
        "at-least-once, share, 0",
        "at-most-once, classic, 0",
        "at-most-once, consumer, 0",
        "exactly-once, classic, 0",
        "exactly-once, consumer, 0",
        "copy, classic, 0",
        "auto-commit, classic, 14"
    })
    void aHealthyGroupPassesUnlessItsModePromisesNothing(String mode, String protocol, int code) throws Exception {
        List<String> args = new ArrayList<>(consume("--mode", mode, "--protocol", protocol, "--work", "1ms"));
        if (ProcessingCheckTest.mode(mode).hasOutput()) {
            createTopic(name);
            args.addAll(List.of("--output-topic", name));
        }
        if (mode.equals("auto-commit")) args.addAll(List.of("--command-property", "auto.commit.interval.ms=100"));
        TestCluster.Run run = TestCluster.run(ResilientConsumer::run, args.toArray(String[]::new));
        assertEquals(0, run.code(), run.toString());
        assertTrue(
                run.err().matches("(?s).*Processed 100 records \\(100 distinct\\) in [0-9.]+ s\\..*"), run.toString());
        assertTrue(run.err().contains("The group's lag is 0."), run.toString());
        // How much is committed early with auto-commit depends on the machine.
        Map<String, Object> verdict = mode.equals("auto-commit") ? verdict(code) : check(code, Map.of(), Set.of());
        assertEquals(
                List.of(RECORDS, RECORDS, 0),
                List.of(verdict.get("committed"), verdict.get("processed"), verdict.get("behind")));
    }

    private List<String> consume(String... options) {
        List<String> args = new ArrayList<>(List.of("--topic", TOPIC, "--group", name, "--members", "2"));
        args.addAll(List.of("--until-caught-up", "--duration", "60s", "--ledger", ledger.toString()));
        args.addAll(List.of(options));
        return args;
    }

    /** Sends SIGINT to the parent and to its members, as a terminal does. */
    @Test
    void ctrlCHasMembersInProcessesFinishWhatTheyPolled() throws Exception {
        String[] slow = consume("--processes", "--work", "50ms").toArray(String[]::new);
        Map<String, String> chatty = Map.of("JDK_JAVA_OPTIONS", "-Xlog:gc+init"); // on stdout, as the JVM's warnings
        TestCluster.Child child = TestCluster.child(chatty, ResilientConsumer.class, slow);
        TestCluster.await("a record", () -> child.text().contains("Processed: "));
        for (ProcessHandle member : child.process().children().toList()) {
            assertEquals(
                    0,
                    new ProcessBuilder("kill", "-INT", "" + member.pid())
                            .start()
                            .waitFor());
        }
        assertEquals(130, child.interrupt(), child.text());
        assertTrue(child.text().contains(" distinct) in "), child.text());
        TestCluster.Run rest = TestCluster.run(ResilientConsumer::run, consume().toArray(String[]::new));
        assertEquals(0, rest.code(), rest.toString());
        check(0, Map.of(), Set.of());
    }

    /** Has kcat read the topic as a group of its own, and compares its records with what the members noted. */
    @Test
    void aForeignConsumerSeesTheSameRecords() throws Exception {
        assumeTrue(has("kcat"), "There is no kcat (apt-get install kcat).");
        TestCluster.Run run = TestCluster.run(ResilientConsumer::run, consume().toArray(String[]::new));
        assertEquals(0, run.code(), run.toString());
        Process kcat = new ProcessBuilder(
                        "kcat",
                        "-b",
                        Cli.Common.LAB_NODES,
                        "-q",
                        "-X",
                        "auto.offset.reset=earliest",
                        "-c",
                        "" + RECORDS,
                        "-f",
                        "%p:%o\n",
                        "-G",
                        name + "-kcat",
                        TOPIC)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        Set<String> seen = new String(kcat.getInputStream().readAllBytes(), UTF_8)
                .lines()
                .collect(Collectors.toCollection(TreeSet::new));
        Set<String> processed = new TreeSet<>();
        for (String line : Files.readAllLines(ledger.toPath())) {
            Map<String, Object> entry = line.isEmpty() ? Map.of() : JSON.std.mapFrom(line);
            if (entry.containsKey("processed")) {
                IntStream.rangeClosed((int) entry.get("first"), (int) entry.get("last"))
                        .forEach(offset -> processed.add(entry.get("processed") + ":" + offset));
            }
        }
        assertEquals(processed, seen);
        assertEquals(seen.size(), check(0, Map.of(), Set.of()).get("committed"));
    }

    private static boolean has(String command) throws Exception {
        return new ProcessBuilder("sh", "-c", "command -v " + command).start().waitFor() == 0;
    }
}
