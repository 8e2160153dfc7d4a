package scripts.watchisr;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import scripts.Health;
import scripts.KillNode;
import scripts.PerfTest;
import scripts.ResilientProducer;
import scripts.WatchIsr;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.events.Event;
import scripts.lib.steps.watchisr.Until;
import support.ApacheTool;
import support.DashboardProcess;
import support.OwnCluster;
import support.TestCluster;

/**
 * Compares watch-isr, health and the dashboard with Apache's TopicCommand during an incident in a large cluster.
 *
 * <p>There is one intended difference. TopicCommand compares the ISR with the configured min ISR, so it lists a healthy
 * partition with one replica and a min ISR of 2. The broker caps the value, and the test shows that it accepts writes.
 */
@Tag("shapes")
@Tag("nightly")
class LargeClusterTest {
    private static final int TOPICS = 400;
    private static final Pattern APACHE_ROW = Pattern.compile("Topic: (\\S+)\\s+Partition: (\\d+)");

    private final Path data = TestCluster.HOME.resolve("large");
    private final OwnCluster cluster = new OwnCluster(data);
    private ApacheTool topicCommand;

    /** Like Apache's filters, each set includes the more severe ones. */
    private record Named(Set<String> offline, Set<String> underMinIsr, Set<String> underReplicated) {
        static Named of(Map<String, String> states) {
            return new Named(
                    select(states, "no-leader"),
                    select(states, "no-leader|under-min-isr"),
                    select(states, "(?!healthy).*"));
        }

        private static Set<String> select(Map<String, String> states, String pattern) {
            return states.keySet().stream()
                    .filter(name -> states.get(name).matches(pattern))
                    .collect(Collectors.toCollection(TreeSet::new));
        }
    }

    @AfterEach
    void stop() {
        TestCluster.cluster(data, "delete");
    }

    @Test
    void allToolsNameTheSamePartitions() throws Exception {
        topicCommand = new ApacheTool("TopicCommand");
        cluster.up("--heap", "512m");
        createTopics();
        cluster.run(ResilientProducer::run, "--topic", "capped", "--count", "1").exits(Cli.OK);
        startThrottledReassignment();

        try (var dashboard = new DashboardProcess(Map.of(), cluster.withAddress())) {
            assertEquals(Set.of(), assertAgreement(dashboard).underReplicated);
            cluster.run(WatchIsr::run, "--once", "--until", "in-sync").exits(Cli.MISSED);

            TestCluster.run(KillNode::run, "3", "--force", "--data-dir", data.toString())
                    .exits(Cli.OK);
            cluster.run(WatchIsr::run, "--until", "offline", TestCluster.PATIENT)
                    .exits(Cli.OK);
            Named broken = assertAgreement(dashboard);
            assertFalse(broken.offline.isEmpty());
            assertTrue(broken.offline.size() < broken.underMinIsr.size());
            assertTrue(broken.underMinIsr.size() < broken.underReplicated.size());

            TestCluster.run(KillNode::run, "3", "--restore", "--data-dir", data.toString(), TestCluster.PATIENT)
                    .exits(Cli.OK);
            TestCluster.awaitSnapshot(
                    cluster.bootstrap(), Set.of(), now -> now.affected().isEmpty());
            assertEquals(Set.of(), assertAgreement(dashboard).underReplicated);
        }
    }

    private void createTopics() throws Exception {
        Random random = new Random(1);
        List<NewTopic> topics =
                new ArrayList<>(List.of(topic("capped", List.of(1), 2), topic("moving", List.of(1), 1)));
        for (int i = 0; i < TOPICS; i++) {
            List<Integer> brokers = new ArrayList<>(List.of(1, 2, 3));
            Collections.shuffle(brokers, random);
            int factor = 1 + random.nextInt(3);
            topics.add(topic("topic" + i, brokers.subList(0, factor), 1 + random.nextInt(factor)));
        }

        try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()))) {
            admin.createTopics(topics).all().get();
        }
        TestCluster.awaitSnapshot(
                cluster.bootstrap(),
                Set.of(),
                Until.IN_SYNC.and(now -> now.topics().size() == topics.size()));
    }

    private static NewTopic topic(String name, List<Integer> replicas, int minIsr) {
        String throttled = name.equals("moving") ? "*" : "";
        return new NewTopic(name, Map.of(0, replicas))
                .configs(Map.of(
                        "min.insync.replicas",
                        String.valueOf(minIsr),
                        "follower.replication.throttled.replicas",
                        throttled));
    }

    /** Despite the throttle, a follower fetches a megabyte about every ten seconds. */
    private void startThrottledReassignment() throws Exception {
        cluster.run(PerfTest::run, "--topic=moving", "--num-records=600", "--record-size=100000", "--throughput=-1")
                .exits(Cli.OK);

        var broker = new ConfigResource(ConfigResource.Type.BROKER, "2");
        var rate = new AlterConfigOp(
                new ConfigEntry("follower.replication.throttled.rate", "1"), AlterConfigOp.OpType.SET);
        var target = Optional.of(new NewPartitionReassignment(List.of(2)));
        try (Admin admin = cluster.admin()) {
            admin.incrementalAlterConfigs(Map.of(broker, List.of(rate))).all().get();
            admin.alterPartitionReassignments(Map.of(new TopicPartition("moving", 0), target))
                    .all()
                    .get();
        }
        TestCluster.awaitSnapshot(
                cluster.bootstrap(),
                Set.of(),
                now -> now.watched().partitions().stream()
                        .anyMatch(partition -> !partition.adding().isEmpty()));
    }

    private Named assertAgreement(DashboardProcess dashboard) throws Exception {
        Named apache = new Named(
                askApache("--unavailable-partitions"),
                askApache("--under-min-isr-partitions"),
                askApache("--under-replicated-partitions"));
        assertTrue(apache.underMinIsr.remove("capped-0"));

        Event isr = new Event(
                cluster.run(WatchIsr::run, "--once", "--json").exits(Cli.OK).event("isr"));
        assertEquals(apache, Named.of(statesIn(isr)));
        assertEquals(apache.underReplicated.size(), isr.whole("underReplicated"));
        assertEquals(1, isr.whole("reassignments"));
        assertTrue(isr.objects("recoveries").get(0).whole("bytes") > 0);

        assertEquals(
                statesIn(isr),
                statesIn(new Event(cluster.run(Health::run, "--json").event("health"))));
        TestCluster.await(
                "the same partitions on the dashboard",
                () -> dashboard
                        .overview()
                        .map(LargeClusterTest::statesOnPage)
                        .map(Named::of)
                        .equals(Optional.of(apache)));
        return apache;
    }

    private Set<String> askApache(String filter) {
        String rows = topicCommand
                .run("--bootstrap-server", cluster.bootstrap(), "--describe", filter)
                .exits(0)
                .out();
        return APACHE_ROW
                .matcher(rows)
                .results()
                .map(row -> row.group(1) + "-" + row.group(2))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static Map<String, String> statesIn(Event event) {
        return event.objects("partitionFaults").stream()
                .collect(Collectors.toMap(
                        fault -> fault.text("topic") + "-" + fault.whole("partition"), fault -> fault.text("state")));
    }

    private static Map<String, String> statesOnPage(Event overview) {
        Map<String, String> states = new TreeMap<>();
        for (Event topic : overview.objects("topics")) {
            for (Event partition : topic.objects("partitions")) {
                states.put(
                        topic.text("name") + "-" + partition.whole("id"),
                        partition.object("state").orElseThrow().text("name"));
            }
        }
        return states;
    }
}
