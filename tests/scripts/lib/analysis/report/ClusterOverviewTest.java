package scripts.lib.analysis.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import scripts.lib.cluster.health.TopicDetails;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.connection.ConnectedAdmin;
import scripts.lib.steps.watchisr.Findings;
import scripts.lib.steps.watchisr.Recovery;
import scripts.lib.steps.watchisr.ReplicaCounts;
import scripts.lib.steps.watchisr.Snapshot;
import scripts.lib.steps.watchisr.Until;
import support.Browser;
import support.PlantedBrokers;
import support.PlantedIncident;
import support.PlantedRun;
import support.TestCluster;

/** Tests the dashboard's figures and topics without a cluster. */
class ClusterOverviewTest {
    private static final Node ONE = new Node(1, "localhost", 1);
    private static final Node TWO = new Node(2, "localhost", 2);
    private static final List<Node> BOTH = List.of(ONE, TWO);
    private static final List<TopicPartitionInfo> HEALTHY =
            List.of(new TopicPartitionInfo(0, ONE, BOTH, BOTH), new TopicPartitionInfo(1, TWO, BOTH, BOTH));

    /** Nodes 1 and 2 are brokers, and node 9 is a dedicated controller. */
    private static Snapshot snapshot(Snapshot.Port second, Map<String, List<TopicPartitionInfo>> topics) {
        return snapshot(Cli.timestamp(), second, topics);
    }

    private static Snapshot snapshot(String time, Snapshot.Port second, Map<String, List<TopicPartitionInfo>> topics) {
        Map<Integer, Snapshot.Port> ports = Map.of(1, Snapshot.Port.ANSWERS, 2, second, 9, Snapshot.Port.ANSWERS);
        return new Snapshot(time, Snapshot.Quorum.ledBy(9, 1), List.of(1, 2), ports, Set.of(9), topics);
    }

    @Test
    void theFiguresCountADeadBrokerBeforeItIsFenced() {
        var records = Map.of(new TopicPartition("t", 0), 5L, new TopicPartition("t", 1), 7L);
        var details = new TopicDetails(records, Map.of());
        assertFalse(ClusterOverview.of(snapshot(Snapshot.Port.ANSWERS, Map.of("t", HEALTHY)), Duration.ZERO, details)
                .outdated());

        var overview =
                ClusterOverview.of(snapshot(Snapshot.Port.REFUSES, Map.of("t", HEALTHY)), Duration.ZERO, details);

        assertFalse(overview.outdated());
        assertEquals(new ReplicaCounts(2, 2, 2, 2, 4), overview.total());
        assertEquals(2, overview.topics().get(0).outOfSync());
        assertEquals(List.of(1), overview.topics().get(0).partitions().get(0).inSync());
        assertEquals("1 of 2", overview.brokersOnline() + " of " + overview.brokers());
        assertEquals(5, overview.topics().get(0).partitions().get(0).records());
        assertNull(overview.topics().get(0).partitions().get(1).records());
    }

    @Test
    void metadataIsOutdatedIfNoBrokerRefreshesIt() {
        var seen = snapshot(Snapshot.Port.ANSWERS, Map.of("t", HEALTHY));

        assertTrue(ClusterOverview.of(seen, Duration.ofSeconds(6), TopicDetails.UNKNOWN)
                .outdated());
    }

    @Test
    void aMissingPermissionHidesOnlyItsOwnValues() throws Exception {
        try (var brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0)) {
            brokers.startOffset = 10;
            brokers.endOffset = 17;
            brokers.storedTopic = Optional.empty();

            ClusterOverview.Topic topic = fetch(brokers).topics().get(0);

            assertEquals(2, topic.minIsr());
            assertEquals(7, topic.partitions().get(0).records());
            assertNull(topic.partitions().get(0).bytes());
        }
    }

    @Test
    void aThousandTopicsTakeAsManyRequestsAsOne() throws Exception {
        assertEquals(requestsFor(1), requestsFor(1000));
    }

    /** Leaves out the requests with which a client connects and finds the brokers. */
    private static List<ApiKeys> requestsFor(int topics) throws Exception {
        try (var brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0)) {
            for (int i = 1; i < topics; i++) {
                brokers.topics.add("t" + i);
            }
            assertEquals(
                    0,
                    fetch(brokers).topics().get(topics - 1).partitions().get(0).records());

            var counted = Set.of(ApiKeys.DESCRIBE_CONFIGS, ApiKeys.LIST_OFFSETS, ApiKeys.DESCRIBE_LOG_DIRS);
            return List.copyOf(brokers.asked).stream().filter(counted::contains).toList();
        }
    }

    private static ClusterOverview fetch(PlantedBrokers brokers) throws Exception {
        Snapshot seen = TestCluster.awaitSnapshot(brokers.address(), Set.of(), Until.IN_SYNC);
        try (Admin admin = ConnectedAdmin.open(brokers.clients()).admin()) {
            var leaders = ClusterOverview.respondingLeaders(seen);
            return ClusterOverview.of(seen, Duration.ZERO, TopicDetails.fetch(admin, leaders));
        }
    }

    @Tag("browser")
    @Test
    void aThousandTopicsCanBeFilteredAndOpened() throws Exception {
        Browser.required();
        Map<String, List<TopicPartitionInfo>> topics = new TreeMap<>();
        for (int i = 1; i < 1000; i++) {
            topics.put("t" + i, HEALTHY);
        }
        topics.put("z-offline", List.of(new TopicPartitionInfo(0, null, BOTH, List.of())));
        ReportRun run = new ReportRun("live");
        LiveCluster cluster = new LiveCluster(run);

        // These snapshots can't expire, so only the server's end can mark the figures as old.
        String future = PlantedRun.UTC.format(Instant.now().plusSeconds(3_600));
        cluster.publish(snapshot(future, Snapshot.Port.ANSWERS, topics));

        try (Browser browser = new Browser()) {
            try (LivePage page = new LivePage(List.of(run), 0)) {
                browser.open(page.address());
                assertEquals("z-offline", browser.text(".topic button"));
                assertTrue(browser.text("#topics").contains("25 of 1,000 topics"));

                browser.click("#topic-filter");
                for (String digit : List.of("9", "8", "7")) {
                    browser.key(digit);
                }
                browser.click(".topic button");
                topics.put("t987", topics.get("z-offline"));
                cluster.publish(snapshot(future, Snapshot.Port.ANSWERS, topics));

                TestCluster.await(
                        "the update", () -> browser.text(".partitions").contains("none"));
                assertEquals("t987", browser.js("return document.activeElement.textContent"));
                assertEquals(List.of(), browser.complaints());
            }

            TestCluster.await(
                    "the marks on a page without a server",
                    () -> browser.number("return document.querySelectorAll('#cluster .old').length") == 5);
        }
    }

    @Tag("browser")
    @Test
    void aNewTopicHasNoPastInTheTimeline() throws Exception {
        Browser.required();
        ReportRun run = new ReportRun("live");
        for (int replicas : List.of(0, 24, 48)) {
            String time = Instant.now().minusSeconds(60 - replicas).toString();
            run.accept(Map.of(
                    "ts",
                    time,
                    "type",
                    "isr",
                    "online",
                    replicas / 3,
                    "partitions",
                    replicas / 3,
                    "underReplicated",
                    0,
                    "inSync",
                    replicas,
                    "replicas",
                    replicas,
                    "brokers",
                    List.of(1, 2)));
        }
        new LiveCluster(run).recordLeaderChanges(snapshot(Snapshot.Port.ANSWERS, Map.of("t", HEALTHY)));

        try (Browser browser = new Browser();
                LivePage page = new LivePage(List.of(run), 0)) {
            browser.open(page.address());

            String timeline = browser.text("#timeline");
            assertTrue(timeline.contains("no replica left an ISR") && timeline.contains("2 partitions"), timeline);
            assertFalse(timeline.contains("leader unknown"), timeline);
        }
    }

    @Tag("browser")
    @Test
    void anIncidentHasTheHeadlineAndTheOrderOfWatchIsr() throws Exception {
        Browser.required();
        var recovery = new Recovery(2, 7, Recovery.Progress.SHRINKING, 3L << 29, 20L << 20);
        Snapshot seen = PlantedIncident.withOthers(10, "a%d", recovery);
        ReportRun run = new ReportRun("live");
        LiveCluster cluster = new LiveCluster(run);
        cluster.recordLeaderChanges(seen);
        cluster.publish(seen);

        try (Browser browser = new Browser();
                LivePage page = new LivePage(List.of(run), 0)) {
            browser.open(page.address());
            browser.click(".topic button");

            String headline = new Findings(seen).headlineText().orElseThrow();
            TestCluster.await(headline, () -> headline.equals(browser.text(".verdict.fail > :first-child")));
            assertTrue(browser.text("[data-now]")
                    .contains("Node 2 lacks an estimated 1.5 GiB in 7 partitions, shrinking by 20 MiB/s."));
            assertEquals("vault", browser.text(".topic button"));
            assertEquals("none", browser.text(".partitions td:nth-child(2)"));
            assertEquals(
                    0,
                    browser.number("return document.querySelectorAll('.topic:has([data-topic=alone]) .bad').length"));
            assertTrue(browser.text("#timeline").contains("14 partitions in 13 topics"), browser.text("#timeline"));
            assertEquals(List.of(), browser.complaints());
        }
    }
}
