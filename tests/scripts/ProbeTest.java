package scripts;

import static org.junit.jupiter.api.Assertions.*;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.*;
import java.util.HashSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.*;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.common.connection.QuorumLossTest;
import scripts.lib.cluster.probe.Probe;
import scripts.lib.cluster.probe.ProbeAnswer;
import scripts.lib.cluster.probe.ProbeTable;
import scripts.lib.core.cli.Cli;
import support.TestCluster;
import support.TestOrder;
import toolkit.EventSchema;

/** Tests probe on real nodes, healthy and with a node killed; nothing of it is left, also of what hung. */
@Tag("faults")
@Order(TestOrder.NEEDS_UNUSED_CLUSTER)
public class ProbeTest {
    public static final String TOPIC = "probed";
    public static final Instant LONG_AGO = Instant.now().minus(Duration.ofHours(2));

    /** All that a probe could leave. */
    public record State(
            Set<String> topics,
            Set<String> groups,
            Set<String> transactionalIds,
            Map<String, Map<String, String>> configs,
            Map<TopicPartition, Long> ends) {
        /** The client retries a request for the offsets of a deleted topic until this timeout expires. */
        private static final int LIST_OFFSETS_TIMEOUT_MS = 5_000;

        /** Starts over if a topic is deleted between two requests, which causes an error or a timeout. */
        public static State now() throws Exception {
            long deadlineNanos = System.nanoTime() + TestCluster.PATIENCE.toNanos();
            while (true) {
                try {
                    return look();
                } catch (ExecutionException e) {
                    boolean mayBeDeleted = e.getCause() instanceof UnknownTopicOrPartitionException
                            || e.getCause() instanceof TimeoutException;
                    if (!mayBeDeleted || System.nanoTime() - deadlineNanos > 0) {
                        throw e;
                    }
                }
            }
        }

        private static State look() throws Exception {
            try (Admin admin = TestCluster.admin()) {
                Set<String> topics = new TreeSet<>(admin.listTopics(new ListTopicsOptions().listInternal(true))
                        .names()
                        .get());
                topics.remove(QuorumLossTest.NOT_YET_CREATED);
                Map<String, Map<String, String>> configs = new TreeMap<>();
                List<ConfigResource> resources = Stream.concat(
                                topics.stream().map(t -> new ConfigResource(ConfigResource.Type.TOPIC, t)),
                                Stream.of(new ConfigResource(ConfigResource.Type.BROKER, "")))
                        .toList();
                admin.describeConfigs(resources)
                        .all()
                        .get()
                        .forEach((r, c) -> configs.put(
                                r.toString(),
                                c.entries().stream()
                                        .filter(e -> e.source().name().startsWith("DYNAMIC"))
                                        .collect(Collectors.toMap(
                                                ConfigEntry::name,
                                                e -> String.valueOf(e.value()),
                                                (a, b) -> b,
                                                TreeMap::new))));
                Map<TopicPartition, OffsetSpec> ask = new HashMap<>();
                for (TopicDescription t : admin.describeTopics(
                                topics.stream().filter(t -> !t.startsWith("__")).toList())
                        .allTopicNames()
                        .get()
                        .values())
                    t.partitions()
                            .forEach(p -> ask.put(new TopicPartition(t.name(), p.partition()), OffsetSpec.latest()));
                Map<TopicPartition, Long> ends = new HashMap<>();
                ListOffsetsOptions options = new ListOffsetsOptions().timeoutMs(LIST_OFFSETS_TIMEOUT_MS);
                admin.listOffsets(ask, options).all().get().forEach((p, o) -> ends.put(p, o.offset()));
                return new State(
                        topics,
                        admin.listGroups().all().get().stream()
                                .map(GroupListing::groupId)
                                .collect(Collectors.toCollection(TreeSet::new)),
                        admin.listTransactions().all().get().stream()
                                .map(TransactionListing::transactionalId)
                                .collect(Collectors.toCollection(TreeSet::new)),
                        configs,
                        ends);
            }
        }
    }

    /** A probe's answers. */
    public record Asked(List<ProbeAnswer> answers) {
        public static Asked probe(String own, String... args) throws Exception {
            ProbeCluster script = new ProbeCluster();
            script.common.configure(
                    script,
                    TestCluster.quiet(),
                    event -> {},
                    List.of(TestCluster.with(args, "-b", Cli.Common.LAB_NODES)));
            script.common.listener = event -> assertDoesNotThrow(() -> EventSchema.validate(event));
            Probe probe = script.probe();
            if (own != null) probe.own = own;
            return new Asked(assertTimeout(TestCluster.BELOW_DEFAULT_TIMEOUT, () -> probe.run()));
        }

        /** The outcomes of a question by node. */
        public Map<Integer, String> of(String question) {
            return answers.stream()
                    .filter(a -> a.question().equals(question))
                    .collect(
                            Collectors.toMap(ProbeAnswer::node, a -> a.outcome().toString()));
        }

        public ProbeAnswer of(String question, int node) {
            return answers.stream()
                    .filter(a -> a.question().equals(question) && a.node() == node)
                    .findFirst()
                    .orElseThrow(() -> new AssertionError(question + " of " + node + " in " + this));
        }

        @Override
        public String toString() {
            return String.join("\n", ProbeTable.lines(answers));
        }
    }

    private static void nothingIsLeft(State before) throws Exception {
        TestCluster.await("nothing left of the probe", () -> State.now().equals(before));
    }

    @Test
    @Order(1)
    void healthyAllOfItWorksAndNothingIsLeft() throws Exception {
        probeAll();
        State before = State.now();
        assertTrue(
                before.topics.containsAll(List.of("__consumer_offsets", "__transaction_state", TOPIC))
                        && before.groups.isEmpty(),
                before.toString());
        TestCluster.Run run = TestCluster.run(ProbeCluster::run, "--json").exits(0);
        nothingIsLeft(before);
        List<Map<String, Object>> events = run.events();
        assertEquals(
                List.of("ok"),
                events.stream().map(e -> e.get("outcome")).distinct().toList(),
                run.toString());
        assertEquals(
                Set.of(
                        "describe cluster",
                        "describe topics",
                        "metadata quorum",
                        "produce acks=0",
                        "produce acks=1",
                        "produce acks=all",
                        "read committed",
                        "create topic",
                        "alter config",
                        "group join",
                        "txn coordinator"),
                events.stream().map(e -> e.get("question")).collect(Collectors.toSet()));
        for (String each : List.of("produce acks=0", "produce acks=1", "produce acks=all", "read committed"))
            assertEquals(
                    List.of(1, 2, 3),
                    events.stream()
                            .filter(e -> e.get("question").equals(each))
                            .map(e -> e.get("node"))
                            .toList(),
                    each);
        for (Map<String, Object> read : events.stream()
                .filter(e -> e.get("question").equals("read committed"))
                .toList()) assertEquals(true, read.get("visible"), read.toString());

        TestCluster.Run table = TestCluster.run(ProbeCluster::run, "--topic", TOPIC);
        assertEquals(0, table.code(), table.toString());
        assertTrue(table.out().lines().anyMatch(l -> l.matches("produce acks=all +1,2,3 +ok +\\d+")), table.out());
        onlyMarkedRecordsCame(before);
    }

    /** Gives a healthy cluster the topic, and what a probe leaves. */
    public static void probeAll() throws Exception {
        TestCluster.healthy();
        // coordinatedBy needs every broker to coordinate some groups, even if an earlier test restarted it.
        try (Admin admin = TestCluster.admin()) {
            admin.electLeaders(ElectionType.PREFERRED, null).partitions().get();
        }
        TestCluster.createTopic(TOPIC, "--partitions", "3", "--if-not-exists");
        Set<String> expectedIds = new HashSet<>(State.now().transactionalIds);
        expectedIds.add(Probe.MARK);
        // What --all leaves, as its description says: the transactional id, and the internal topics, which the
        // comparison from here on has.
        Asked all = Asked.probe(null, "--all");
        assertEquals(Map.of(ProbeAnswer.NO_NODE, "ok"), all.of("transaction"), all.toString());
        TestCluster.await("the ID of the real transaction, and the deletion of the probe's topic", () -> {
            State state = State.now();
            return state.transactionalIds.equals(expectedIds)
                    && state.topics.stream().noneMatch(topic -> topic.startsWith(Probe.OWN));
        });
    }

    /** The records of a named topic stay, and can be told. */
    public static void onlyMarkedRecordsCame(State before) throws Exception {
        TestCluster.await("only records in " + TOPIC, () -> {
            State s = State.now();
            return s.topics.equals(before.topics)
                    && s.groups.isEmpty()
                    && s.transactionalIds.equals(before.transactionalIds)
                    && s.configs.equals(before.configs);
        });
        State now = State.now();
        Map<TopicPartition, Long> came = new HashMap<>();
        now.ends.forEach((p, end) -> {
            if (end > before.ends.get(p)) came.put(p, before.ends.get(p));
        });
        assertFalse(came.isEmpty(), now.toString());
        assertTrue(came.keySet().stream().allMatch(p -> p.topic().equals(TOPIC)), came.toString());
        try (var consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", Cli.Common.LAB_NODES),
                new StringDeserializer(),
                new StringDeserializer())) {
            consumer.assign(came.keySet());
            came.forEach(consumer::seek);
            while (came.keySet().stream().anyMatch(p -> consumer.position(p) < now.ends.get(p)))
                for (var r : consumer.poll(Duration.ofMillis(200)))
                    assertNotNull(r.headers().lastHeader(Probe.MARK), "not marked: " + r);
        }
    }

    @Tag("nightly")
    @Test
    @Order(2)
    void withOneNodeKilledTheOthersDoIt() throws Exception {
        probeAll();
        State before = State.now();
        int dead = TestCluster.follower();
        assertEquals(0, TestCluster.killNode("" + dead).code());
        // At once: a join hangs until the dead node is fenced, and is completed then, when the probe would have gone.
        Asked early = Asked.probe(coordinatedBy(TestCluster.controller(), Instant.now()), "--check-timeout", "1s");
        assertEquals(Map.of(ProbeAnswer.NO_NODE, "hangs"), early.of("group join"), early.toString());
        nothingIsLeft(before);
        assertEquals(
                0,
                TestCluster.run(WatchIsr::run, "--topic", TOPIC, "--until", "under-replicated", "--timeout", "30s")
                        .code());
        nothingIsLeft(before);
        Asked asked = Asked.probe(null);
        assertEquals(
                Set.of("ok"),
                asked.answers.stream().map(a -> a.outcome().toString()).collect(Collectors.toSet()),
                asked.toString());
        Map<Integer, String> living =
                Stream.of(1, 2, 3).filter(id -> id != dead).collect(Collectors.toMap(id -> id, id -> "ok"));
        for (String each : List.of("produce acks=1", "produce acks=all", "read committed"))
            assertEquals(living, asked.of(each), asked.toString());
        nothingIsLeft(before);
        assertEquals(0, TestCluster.startNode("" + dead).code());
    }

    /** The partitions that have leaders can be written all the same. */
    @Tag("nightly")
    @Test
    @Order(2)
    void partitionsWithoutALeaderAreNamed() throws Exception {
        TestCluster.healthy();
        String topic = "one-copy";
        TestCluster.createTopic(topic, "--partitions", "3", "--replication-factor", "1");
        int dead = TestCluster.follower();
        int lost = partitionsLedBy(topic, dead).get(0);
        assertEquals(0, TestCluster.killNode("" + dead, "--force").code());
        TestCluster.await("no leader", () -> partitionsLedBy(topic, dead).isEmpty());
        TestCluster.Run run = TestCluster.run(ProbeCluster::run, "--topic", topic, "--check-timeout", "5s")
                .exits(15);
        assertTrue(run.out().matches("(?s).*produce acks=all +\\d,\\d +ok .*"), run.toString());
        assertTrue(
                run.out().matches("(?s).*find leaders +- +fails .* no leader for partitions " + lost + "\n.*"),
                "" + run);
        assertEquals(
                "Topic one-copy has no leader for partition " + lost
                        + ", so producers can't write there. Run './jbang health' for suggested fixes.\n",
                run.err());
        assertEquals(0, TestCluster.startNode("" + dead).code());
        String explained = TestCluster.run(ProbeCluster::run, "--topic", topic, "--lang", "en")
                .exits(0)
                .out();
        assertTrue(explained.contains("The metadata lists brokers "), explained);
        TestCluster.deleteTopics(List.of(topic));
    }

    private static List<Integer> partitionsLedBy(String topic, int broker) throws Exception {
        try (Admin admin = TestCluster.admin()) {
            return admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic).partitions().stream()
                    .filter(partition ->
                            partition.leader() != null && partition.leader().id() == broker)
                    .map(TopicPartitionInfo::partition)
                    .toList();
        }
    }

    /** A name of the probe's own, made up then, whose coordinator as a group is a broker. */
    public static String coordinatedBy(int broker, Instant then) throws Exception {
        try (Admin admin = TestCluster.admin()) {
            var partitions = admin.describeTopics(List.of("__consumer_offsets"))
                    .allTopicNames()
                    .get()
                    .get("__consumer_offsets")
                    .partitions();
            return Stream.generate(() -> Probe.name(then))
                    .limit(1000)
                    .filter(name -> partitions
                                    .get(Utils.abs(name.hashCode()) % partitions.size())
                                    .leader()
                                    .id()
                            == broker)
                    .findFirst()
                    .orElseThrow();
        }
    }

    @Tag("nightly")
    @Test
    @Order(4)
    void whatAKilledProbeLeftTheNextOneDeletes() throws Exception {
        TestCluster.healthy();
        State before = State.now();
        String old = Probe.name(LONG_AGO);
        TestCluster.createTopic(old, "--partitions", "1");
        try (var consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", Cli.Common.LAB_NODES, "group.id", old),
                new StringDeserializer(),
                new StringDeserializer())) {
            consumer.assign(List.of(new TopicPartition(TOPIC, 0)));
            consumer.commitSync(Map.of(new TopicPartition(TOPIC, 0), new OffsetAndMetadata(0)));
        }
        TestCluster.Run run = TestCluster.run(ProbeCluster::run).exits(0);
        assertTrue(
                run.err()
                        .endsWith("Deleted the temporary topics and groups that an earlier probe left behind: " + old
                                + ".\n"),
                run.err());
        nothingIsLeft(before);
    }

    /** Else "produce ok" is read as of all topics. */
    @Test
    @Order(5)
    void aTopicThatCannotBeWrittenIsNotCoveredByATemporaryOne() throws Exception {
        TestCluster.healthy();
        State before = State.now();
        TestCluster.createTopic("unwritable", "--partitions", "1", "--config", "max.message.bytes=1");
        TestCluster.Run of = TestCluster.run(ProbeCluster::run);
        assertTrue(of.out().matches("(?s).*produce acks=all +[123,]+ +ok .*"), of.toString());
        assertEquals(
                "The test records go to a temporary topic. To test writes to an existing topic, pass --topic TOPIC.\n",
                of.err());
        TestCluster.Run named = TestCluster.run(ProbeCluster::run, "--topic", "unwritable");
        assertTrue(named.out().matches("(?s).*produce acks=all +[123] +fails .*"), named.toString());
        assertTrue(named.exits(Cli.MISSED).err().startsWith("Writes to unwritable don't work: "), named.err());
        TestCluster.deleteTopics(List.of("unwritable"));
        nothingIsLeft(before);
    }

    @Test
    void onlyNamesThatAProbeMadeUpLongAgoAreOld() {
        assertTrue(Probe.isOld(Probe.name(LONG_AGO)));
        assertTrue(Probe.isOld("kraft-lab-probe-tp0000"), "of an earlier release");
        for (String other : List.of("orders", "target", "topic1", "tables", "of-mine", "t9zzzz-orders", "")) {
            assertFalse(Probe.isOld(Probe.OWN + other), other);
        }
        assertFalse(Probe.isOld(Probe.name(Instant.now())));
        assertFalse(Probe.isOld("x" + Probe.name(LONG_AGO)));
    }

    /** A broker that hangs, and then goes on, while a client describes topics and creates one. */
    private static Admin hangingAtFirst(Admin admin, Set<String> hanging) {
        return (Admin) Proxy.newProxyInstance(
                Admin.class.getClassLoader(), new Class<?>[] {Admin.class}, (proxy, method, args) -> {
                    if (hanging.remove(method.getName())) throw new TimeoutException("no answer");
                    try {
                        return method.invoke(admin, args);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    @Tag("nightly")
    @ParameterizedTest
    @ValueSource(strings = {"describeTopics", "describeTopics createTopics", "listTopics createTopics"})
    @Order(3)
    void aTopicOfTheUsersIsNeverDeletedWhateverHadNoAnswer(String hanging) throws Exception {
        TestCluster.healthy();
        TestCluster.createTopic(TOPIC, "--partitions", "3", "--if-not-exists");
        State before = State.now();
        Set<String> first = ConcurrentHashMap.newKeySet();
        first.addAll(List.of(hanging.split(" ")));
        TestCluster.Run run = TestCluster.run(
                (out, err, args) -> {
                    ProbeCluster script = new ProbeCluster() {
                        @Override
                        Probe probe() {
                            return new Probe(common, common, TOPIC, Duration.ofSeconds(4), false) {
                                @Override
                                protected Admin admin(Properties properties) {
                                    return hangingAtFirst(super.admin(properties), first);
                                }
                            };
                        }
                    };
                    return script.common.run(script, out, err, args);
                },
                "--topic",
                TOPIC);
        assertEquals(Set.of(), first, "has hung");
        assertTrue(State.now().topics.contains(TOPIC), run.toString());
        assertEquals(Cli.INCOMPLETE, run.code(), run.toString());
        assertFalse(run.out().contains("This check would create"), run.out());
        String reason = ", because the cluster did not describe its topics.\n";
        assertEquals("Using a temporary topic" + reason + "Writes to " + TOPIC + " weren't tested" + reason, run.err());
        nothingIsLeft(before);
    }

    @Test
    @Order(3)
    void aTopicThatDoesNotExistIsNotCreated() throws Exception {
        TestCluster.healthy();
        State before = State.now();
        TestCluster.Run run = TestCluster.run(ProbeCluster::run, "--topic", "nowhere");
        assertEquals(Cli.MISSED, run.code(), run.toString());
        assertEquals(
                "Using a temporary topic, because there is no topic nowhere.\n"
                        + "Writes to nowhere weren't tested, because there is no topic nowhere.\n",
                run.err());
        nothingIsLeft(before);
    }

    @Test
    @Order(5)
    void ctrlCLeavesNothing() throws Exception {
        TestCluster.healthy();
        State before = State.now();
        TestCluster.Child child = TestCluster.child(ProbeCluster.class, "-b", Cli.Common.LAB_NODES);
        try (Admin admin = TestCluster.admin()) {
            TestCluster.await(
                    "the probe's topic",
                    () -> !child.process().isAlive()
                            || admin.listTopics().names().get().stream().anyMatch(t -> t.startsWith(Probe.OWN)));
        }
        assertEquals(130, child.interrupt(), child.text());
        // Its topic is there a moment before the sentence about it.
        assertTrue(child.text().endsWith("Interrupted.\n"), child.text());
        nothingIsLeft(before);
    }

    @Test
    void theCheckTimeoutHasALowerLimit() {
        TestCluster.Run run = TestCluster.run(ProbeCluster::run, "--check-timeout", "50ms");

        assertTrue(run.exits(Cli.USAGE).err().contains("--check-timeout must be at least 100ms."), run.toString());
    }

    @Test
    void anUnknownLanguageIsRejectedBeforeAnyCheck() {
        TestCluster.Run run = TestCluster.run(ProbeCluster::run, "--lang", "xx", "-b", "localhost:1");

        assertTrue(run.exits(Cli.USAGE).err().contains("Use --lang en or ru."), run.err());
    }
}
