package scripts.lib.steps.createtopic;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.AbstractOptions;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.CreateTopic;
import scripts.common.connection.ReachTest;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.connection.ConnectedAdmin;
import scripts.lib.core.util.ExitCodes.Exit;
import support.PlantedBrokers;
import support.TestCluster;

/** Tests the engine of create-topic. The mock brokers start with the topic "t", which has three partitions. */
class TopicCreatorTest {
    private static final TopicLayout ANY_LAYOUT =
            new TopicLayout(Optional.empty(), Optional.empty(), List.of(), Map.of());

    private PlantedBrokers brokers;

    @BeforeEach
    void startBrokers() throws Exception {
        brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0);
        brokers.takesTopics = true;
    }

    @AfterEach
    void stopBrokers() throws Exception {
        brokers.close();
    }

    private List<ReadyTopic> create(TopicLayout layout, Creator.Listener listener, String... topics) throws Exception {
        var settings = new Creator.Settings(List.of(topics), layout, true, Duration.ofMinutes(1));
        try (var admin = ConnectedAdmin.open(brokers.clients())) {
            return new Creator(admin, brokers.clients(), settings, listener).create();
        }
    }

    @Test
    void comparesOnlyTheRequestedPartsOfTheLayout() throws Exception {
        brokers.replicas = List.of(1);
        brokers.isr = List.of(1);
        var brokerDefaults = new TopicLayout(Optional.of(-1), Optional.of((short) -1), List.of(), Map.of());

        assertEquals(
                ReadyTopic.Origin.EXISTED,
                create(ANY_LAYOUT, topic -> {}, "t").get(0).origin());
        assertEquals(
                ReadyTopic.Origin.EXISTED,
                create(brokerDefaults, topic -> {}, "t").get(0).origin());
    }

    @Test
    void succeedsWithOnlyThePermissionToCreateAndSaysWhatItCouldNotCheck() {
        brokers.deniesDescribingTopics = true;

        var run = TestCluster.run(CreateTopic::run, "new", "-b", brokers.address())
                .exits(Cli.OK);

        assertTrue(run.err().contains("Created topic new. Its replicas weren't checked"), run.err());
        assertEquals("", run.out());
    }

    @Test
    void ignoresTheSpacesAroundASetting() throws Exception {
        var run = TestCluster.run(
                CreateTopic::run, "new", "--config", "retention.ms = 5", "--json", "-b", brokers.address());

        assertEquals(
                Map.of("retention.ms", "5"), run.exits(Cli.OK).event("topic").get("configs"));
    }

    @Test
    void completesTheOtherTopicsBeforeItReportsADifference() {
        var layout = new TopicLayout(Optional.of(8), Optional.empty(), List.of(), Map.of());
        List<String> ready = new ArrayList<>();

        var exit = assertThrows(Exit.class, () -> create(layout, topic -> ready.add(topic.name()), "t", "new"));

        assertEquals(Cli.FAILED, exit.code);
        assertTrue(exit.getMessage().endsWith("the partition count is 3 instead of 8."), exit.getMessage());
        assertEquals(List.of("new"), ready);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "0.10 | 0.1 | true",
                "1 | 1.0 | true",
                "0.0001 | 1.0E-4 | true",
                "+060000 | 60000 | true",
                "TRUE | true | true",
                "' zstd' | zstd | true",
                "delete, compact | compact,delete | true",
                "'' | '' | true",
                "0.11 | 0.1 | false",
                "9223372036854775806 | 9223372036854775807 | false",
                "delete | compact,delete | false",
                "ZSTD | zstd | false"
            })
    void comparesValuesAsTheBrokerReadsThem(String requested, String reported, boolean isSame) {
        var layout = new TopicLayout(Optional.empty(), Optional.empty(), List.of(), Map.of("name", requested));
        var config = new Config(List.of(new ConfigEntry("name", reported)));

        assertEquals(isSame, layout.differences(List.of(), config).isEmpty());
    }

    @Test
    void requestsAndComparesAnAssignment() {
        var layout =
                new TopicLayout(Optional.empty(), Optional.empty(), List.of(List.of(1, 2), List.of(2, 3)), Map.of());
        var first = new ReadyTopic.Partition(0, 1, List.of(1, 2), List.of(1, 2));
        var second = new ReadyTopic.Partition(1, 2, List.of(2, 3), List.of(2, 3));

        assertEquals(
                Map.of(0, List.of(1, 2), 1, List.of(2, 3)),
                layout.toNewTopic("t").replicasAssignments());
        assertEquals(List.of(), layout.differences(List.of(first, second), new Config(List.of())));
        assertEquals(
                List.of("the replica assignment is [[1, 2], [1, 2]] instead of [[1, 2], [2, 3]]"),
                layout.differences(List.of(first, first), new Config(List.of())));
    }

    @Test
    void namesAMissingBrokerWhileThereIsStillTimeToStartIt() throws Exception {
        brokers.fenced = Set.of(3);
        brokers.isr = List.of(1, 2);
        List<String> progress = new ArrayList<>();
        var listener = new Creator.Listener() {
            @Override
            public void onReady(ReadyTopic topic) {
                progress.add(topic.name());
            }

            @Override
            public void onBrokersDown(Map<String, ReadyTopic.Origin> topics, List<Integer> down) {
                progress.add(topics + " wait for " + down);
                brokers.fenced = Set.of();
                brokers.isr = List.of(1, 2, 3);
            }
        };

        create(ANY_LAYOUT, listener, "new", "t");

        assertEquals(List.of("{new=CREATED, t=EXISTED} wait for [3]", "new", "t"), progress);
    }

    @Test
    void aDeadFollowerInTheIsrIsReported() throws Exception {
        brokers.onlyLeader = OptionalInt.of(1);
        brokers.portOfThird = OptionalInt.of(1);

        assertEquals(List.of(3), create(ANY_LAYOUT, topic -> {}, "new").get(0).silentFollowers());
    }

    @Test
    void ctrlCSaysThatTheRequestStands() throws Exception {
        brokers.fenced = Set.of(3);
        brokers.isr = List.of(1, 2);
        TestCluster.Child child =
                TestCluster.child(CreateTopic.class, "new", "-b", brokers.address(), TestCluster.PATIENT);
        TestCluster.await("the notice", () -> child.text().contains("node 3"));

        assertEquals(Cli.INTERRUPTED, child.interrupt());
        assertTrue(child.text().contains("doesn't cancel the request"), child.text());
    }

    @Test
    void theEventListsTheIsr() {
        String event = TestCluster.run(CreateTopic::run, "a", "--json", "-b", brokers.address())
                .out();

        assertTrue(event.contains("\"isr\":[1,2,3]"), event);
    }

    @Test
    void noMessageInterruptsTheTable() {
        StringWriter notebookCell = new StringWriter();
        PrintWriter both = new PrintWriter(notebookCell, true);

        CreateTopic.run(both, both, "a", "b", "-b", brokers.address(), TestCluster.PATIENT);

        var firstWords = notebookCell.toString().lines().map(line -> line.split(" ")[0]);
        assertEquals(List.of("Created", "Created", "TOPIC", "a", "a", "a", "b", "b", "b"), firstWords.toList());
    }

    @Test
    void waitsForAnExternalClusterThatIsSilentAtFirst() throws Exception {
        var clients = brokers.clients();
        var settings = new Creator.Settings(List.of("new"), ANY_LAYOUT, false, Duration.ofMinutes(1));
        var creations = new AtomicInteger();

        try (var mute = new ReachTest.Planted(ReachTest.Kind.MUTE);
                Admin silent = Admin.create(Map.<String, Object>of("bootstrap.servers", mute.address()));
                var responding = ConnectedAdmin.open(clients)) {
            InvocationHandler silentUntilThirdAttempt = (proxy, method, args) -> {
                if (creations.addAndGet(method.getName().equals("createTopics") ? 1 : 0) >= 3) {
                    return method.invoke(responding.admin(), args);
                }

                ((AbstractOptions<?>) args[args.length - 1]).timeoutMs(1);
                return method.invoke(silent, args);
            };
            var admin = (Admin) Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {Admin.class}, silentUntilThirdAttempt);

            List<ReadyTopic> ready = new Creator(
                            new ConnectedAdmin(admin, responding.contact()), clients, settings, topic -> {})
                    .create();

            assertEquals(ReadyTopic.Origin.CREATED, ready.get(0).origin());
        }
    }
}
