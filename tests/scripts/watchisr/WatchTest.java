package scripts.watchisr;

import static org.junit.jupiter.api.Assertions.*;

import java.lang.reflect.Proxy;
import java.nio.file.*;
import java.util.*;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.common.internals.KafkaFutureImpl;
import org.junit.jupiter.api.*;
import scripts.CreateTopic;
import scripts.WatchIsr;
import scripts.lib.cluster.embedded.NodeSpec;
import scripts.lib.core.cli.Connection;
import scripts.lib.core.connection.ConnectedAdmin;
import scripts.lib.core.connection.Contact;
import scripts.lib.core.util.ExitCodes.Exit;
import scripts.lib.steps.createtopic.Creator;
import scripts.lib.steps.createtopic.ReadyTopic;
import scripts.lib.steps.createtopic.TopicLayout;
import support.TestCluster;

/** Tests create-topic and watch-isr, and what scripts print while the quorum is lost. */
@Tag("faults")
public class WatchTest {
    private static final Path EVENTS = TestCluster.HOME.resolve("watch.jsonl");

    @BeforeAll
    static void startWithoutTheDefaultTopic() throws Exception {
        TestCluster.healthy();
        try (Admin admin = TestCluster.admin()) {
            if (admin.listTopics().names().get().contains("test_topic")) {
                TestCluster.deleteTopics(List.of("test_topic"));
                TestCluster.await(
                        "every node to delete the topic",
                        () -> NodeSpec.IDS.stream()
                                .map(id -> Path.of(TestCluster.DATA, NodeSpec.name(id), "data", "test_topic-0"))
                                .noneMatch(Files::exists));
            }
        }
    }

    @Test
    @Order(1)
    void createTopicMakesTheLabsTopicAndPrintsItsLayout() throws Exception {
        TestCluster.Run run = TestCluster.run(CreateTopic::run).exits(0);
        assertTrue(run.err().startsWith("Created topic test_topic. All replicas were in sync after "), run.err());
        List<String> lines = run.out().lines().toList();
        assertTrue(lines.get(0).matches("PARTITION +LEADER +REPLICAS +ISR"), run.out());
        assertEquals(9, lines.size(), run.out());
        for (int p = 0; p < 8; p++)
            assertTrue(lines.get(p + 1).matches(p + " +[123] +[123],[123],[123] +[123],[123],[123] *"), run.out());
    }

    @Test
    @Order(2)
    void aTopicThatExistsIsAnErrorUnlessAcceptedAndTheSame() throws Exception {
        TestCluster.Run again = TestCluster.run(CreateTopic::run).exits(1);
        assertTrue(again.err().contains("already exists. Pass --if-not-exists"), again.err());
        TestCluster.Run accepted = TestCluster.run(CreateTopic::run, "--if-not-exists", "--json");
        assertEquals(0, accepted.code(), accepted.toString());
        assertEquals(false, accepted.event("topic").get("created"));
        for (String[] other : new String[][] {
            {"--partitions", "4", "the partition count is 8 instead of 4"},
            {"--replication-factor", "2", "the replication factor is 3 instead of 2"},
            {"--config", "min.insync.replicas=3", "min.insync.replicas is 2 instead of 3"}
        }) {
            TestCluster.Run run = TestCluster.run(CreateTopic::run, other[0], other[1], "--if-not-exists");
            assertEquals(1, run.code(), run.toString());
            assertTrue(run.err().contains(other[2]), run.err());
        }
        assertEquals(
                1,
                TestCluster.run(CreateTopic::run, "four", "--replication-factor", "4")
                        .code());
        assertEquals(
                2,
                TestCluster.run(CreateTopic::run, "bad", "--config", "no.such.config=1")
                        .code());
    }

    /** It may have been there before the attempt: then it is somebody's. */
    @Test
    @Order(2)
    void aTopicWhoseCreationWasNotAcknowledgedIsNotCalledCreated() throws Exception {
        AtomicInteger attempts = new AtomicInteger();
        var clients =
                Connection.of("create-topic", TestCluster.quiet(), event -> {}).clients();
        try (Admin admin = TestCluster.admin()) {
            Admin forgetful = (Admin) Proxy.newProxyInstance(
                    WatchTest.class.getClassLoader(), new Class<?>[] {Admin.class}, (proxy, method, arguments) -> {
                        Object answer = method.invoke(admin, arguments);
                        boolean isLost = answer instanceof CreateTopicsResult && attempts.incrementAndGet() == 1;
                        return isLost ? withoutAnswer((CreateTopicsResult) answer) : answer;
                    });
            var layout = new TopicLayout(Optional.of(1), Optional.of((short) 1), List.of(), Map.of());
            var settings = new Creator.Settings(List.of("unanswered"), layout, false, TestCluster.PATIENCE);
            var contact = Contact.withBroker(clients);
            contact.close();
            var connected = new ConnectedAdmin(forgetful, contact);
            var ready = new Creator(connected, clients, settings, topic -> {}).create();
            assertEquals(2, attempts.get());
            assertEquals(ReadyTopic.Origin.UNKNOWN, ready.get(0).origin());

            // This request would have created eight partitions, so the topic can't be its result.
            attempts.set(0);
            var defaults = new TopicLayout(Optional.empty(), Optional.empty(), List.of(), Map.of());
            var again = new Creator.Settings(List.of("unanswered"), defaults, false, TestCluster.PATIENCE);
            var creator = new Creator(connected, clients, again, topic -> {});
            String refusal = assertThrows(Exit.class, creator::create).getMessage();
            assertTrue(refusal.contains("the partition count is 1 instead of 8"), refusal);
            TestCluster.deleteTopics(List.of("unanswered"));
        }
    }

    private static CreateTopicsResult withoutAnswer(CreateTopicsResult created) throws Exception {
        created.all()
                .toCompletionStage()
                .exceptionally(exists -> null)
                .toCompletableFuture()
                .get();
        KafkaFutureImpl<CreateTopicsResult.TopicMetadataAndConfig> none = new KafkaFutureImpl<>();
        none.completeExceptionally(new org.apache.kafka.common.errors.TimeoutException("lost"));
        return new CreateTopicsResult(Map.of("unanswered", none)) {};
    }

    @Test
    @Order(3)
    void watchIsrCountsTheReplicas() throws Exception {
        TestCluster.Run once = TestCluster.run(WatchIsr::run, "--once", "--json", "--topic", "test_topic");
        assertEquals(0, once.code(), once.toString());
        Map<String, Object> isr = once.events().get(0);
        assertEquals(
                List.of(24, 24, 8, 8, 0),
                List.of(
                        isr.get("inSync"),
                        isr.get("replicas"),
                        isr.get("online"),
                        isr.get("partitions"),
                        isr.get("underReplicated")));
        assertEquals(List.of(1, 2, 3), isr.get("brokers"));
        assertEquals(
                Map.of("inSync", 24, "replicas", 24, "online", 8, "partitions", 8),
                ((Map<?, ?>) isr.get("topics")).get("test_topic"));
        assertEquals(TestCluster.controller(), isr.get("controller"));
        assertTrue(TestCluster.run(WatchIsr::run, "--once", "--topic", "test_topic, none,nor:this")
                .out()
                .contains("in-sync replicas 24 of 24 (no topic none, no topic nor:this, test_topic 24 of 24)"));
        until(0, "in-sync", "30s");
        TestCluster.Run not = until(15, "offline", "1s");
        assertTrue(not.err().startsWith("The cluster didn't reach the state offline within 1000 ms"), not.err());
        assertEquals(
                15,
                TestCluster.run(WatchIsr::run, "--once", "--until", "no-quorum").code());
    }

    private static TestCluster.Run until(int code, String condition, String timeout) {
        return until(code, condition, timeout, EVENTS);
    }

    public static TestCluster.Run until(int code, String condition, String timeout, Path events) {
        TestCluster.Run run = TestCluster.run(
                WatchIsr::run,
                "--topic",
                "test_topic",
                "--until",
                condition,
                "--timeout",
                timeout,
                "--events",
                events.toString());
        assertEquals(code, run.code(), run.toString());
        return run;
    }
}
