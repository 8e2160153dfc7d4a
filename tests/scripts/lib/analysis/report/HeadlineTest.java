package scripts.lib.analysis.report;

import static org.junit.jupiter.api.Assertions.*;

import java.time.Duration;
import java.time.Instant;
import java.util.*;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.junit.jupiter.api.*;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.kafka.QuorumStatus;
import scripts.lib.core.observer.ClusterObserver;
import scripts.lib.steps.watchisr.Snapshot;
import support.Browser;
import support.PlantedBrokers;
import support.PlantedEvents;
import support.PlantedRun;
import support.TestCluster;

/** Tests in a browser that a live page says on top only what it can know, and is green only while that is good. */
@Tag("browser")
class HeadlineTest {
    private static Browser browser;

    private final ReportRun run = new ReportRun("run");

    /** The times of each producer's start and of its coverage events. */
    private final Map<String, List<Instant>> reportTimes = new HashMap<>();

    @BeforeAll
    static void open() throws Exception {
        Browser.required();
        browser = new Browser();
        browser.viewport(1440, 900, false);
    }

    @AfterAll
    static void close() throws Exception {
        if (browser != null) browser.close();
    }

    private void event(Instant at, String type, Object... fields) {
        Map<String, Object> event = new TreeMap<>(Map.of("ts", PlantedEvents.UTC.format(at), "type", type));
        for (int i = 0; i < fields.length; i += 2) event.put((String) fields[i], fields[i + 1]);
        run.accept(event);
    }

    /** A producer that sends every 100 ms had its last acknowledgement so many seconds ago. */
    private void producer(String id, Instant began, double silentSeconds) {
        event(began, "producer", "state", "start", "producer", id, "topic", "t");
        Instant end = Instant.now().minusMillis((long) (silentSeconds * 1000));
        for (Instant at = began; at.isBefore(end); at = at.plusMillis(100)) {
            event(at, "ack", "topic", "t", "partition", 0, "seq", 1, "latencyUs", 5000, "producer", id, "writer", id);
        }

        Instant from = reportTimes
                .computeIfAbsent(id, _ -> new ArrayList<>(List.of(began)))
                .getLast();
        long lastAckMs = Duration.between(from, end).toMillis();
        report(id, "acknowledged", lastAckMs < 0 ? List.of() : List.of(List.of(0, 0, lastAckMs)));
    }

    /** Adds a producer whose records have waited for the last five seconds, and returns since when. */
    private Instant stalledProducer(String id, Instant began) {
        Instant since = Instant.now().minusSeconds(5);
        producer(id, began, 5);
        reportStall(id, since);
        return since;
    }

    private void reportStall(String id, Instant since) {
        long ms = Duration.between(since, Instant.now()).toMillis();
        report(id, "waiting", PlantedStall.ofAllPartitions(PlantedEvents.UTC.format(since), ms));
    }

    /** Adds a producer's next coverage event, which has this value in one field. */
    private void report(String id, String field, Object value) {
        List<Instant> times = reportTimes.get(id);
        Instant now = Instant.now();
        long ms = Duration.between(times.getLast(), now).toMillis();

        List<Object> fields = new ArrayList<>(List.of("writer", id, "topic", "t", "number", times.size()));
        fields.addAll(List.of("from", PlantedEvents.UTC.format(times.getLast()), "ms", ms, "last", false));
        fields.addAll(List.of("partitions", 1, "slowestMs", 5, "stalls", 0));
        fields.addAll(List.of("acknowledged", List.of(), "waiting", List.of(), field, value));
        event(now, "coverage", fields.toArray());
        times.add(now);
    }

    private void healthy(Instant at) {
        event(at, "controller", "controller", 2, "epoch", 7);
        isr(at, null);
    }

    private void isr(Instant at, String frozenSince) {
        Object[] counts = {"online", 16, "partitions", 16, "underReplicated", 0, "inSync", 48, "replicas", 48};
        List<Object> fields = new ArrayList<>(Arrays.asList(counts));
        fields.addAll(Arrays.asList("brokers", List.of(1, 2, 3), "frozenSince", frozenSince));
        event(at, "isr", fields.toArray());
    }

    /** Returns the colour's class, the headline and what stands below it. */
    private String shown() throws Exception {
        try (LivePage page = new LivePage(List.of(run), 0)) {
            browser.open(page.address());
            return verdict();
        }
    }

    /** Waits until the verdict has all the parts. Events keep arriving meanwhile, however long the page takes. */
    private void awaitShown(Runnable addEvents, String... parts) throws Exception {
        try (LivePage page = new LivePage(List.of(run), 0)) {
            browser.open(page.address());
            TestCluster.await(List.of(parts) + "; at first the page showed " + verdict(), () -> {
                addEvents.run();
                return Arrays.stream(parts).allMatch(verdict()::contains);
            });
        }
    }

    /** Keeps reporting a stall until the open page shows it. */
    private void awaitStall(String producerId, Instant since) throws Exception {
        TestCluster.await("the stall", () -> {
            reportStall(producerId, since);
            return browser.text("h1").startsWith("No write acknowledged for ");
        });
    }

    private Runnable writing(String producerId) {
        return () -> producer(producerId, Instant.now().minusMillis(300), 0);
    }

    private static String verdict() throws Exception {
        return browser.js("const v = document.querySelector('.verdict');"
                        + " return [v.className, ...[...v.children].map(c => c.textContent)].join(' | ')")
                .toString();
    }

    private static void assertShows(String shown, String... parts) {
        for (String part : parts) assertTrue(shown.contains(part), part + " in: " + shown);
    }

    @Test
    void itIsGreenWhileAProducerIsAcknowledged() throws Exception {
        Instant began = Instant.now().minusSeconds(20);
        healthy(began);
        producer("p1", began, 0);
        awaitShown(
                writing("p1"),
                "verdict pass | Writes are being acknowledged. | Node 2 is the active controller in epoch 7. 48 of 48"
                        + " replicas");
    }

    @Test
    void itIsNotGreenWhileNoWriteIsAcknowledged() throws Exception {
        Instant began = Instant.now().minusSeconds(20);
        healthy(began);
        Instant since = stalledProducer("p1", began);
        awaitShown(
                () -> reportStall("p1", since),
                "verdict fail | No write acknowledged for ",
                "Node 2 is the active controller in epoch 7. 48 of 48 replicas are in sync");
        producer("p2", began, 0);
        awaitShown(
                () -> {
                    reportStall("p1", since);
                    writing("p2").run();
                },
                "verdict incomplete | Some writes have been waiting for ");
        report("p1", "last", true);
        event(Instant.now(), "producer", "state", "end", "producer", "p1", "topic", "t");
        awaitShown(writing("p2"), "verdict pass | Writes are being acknowledged.");
    }

    /** The events lie in the future, so that the report is current however slow the test is. */
    @Test
    void writesAreStalledWhileALoadTestReportsAStall() throws Exception {
        PlantedRun planted = new PlantedRun(Instant.now().plusSeconds(3600), "en").controller(0, 2, 7);
        PlantedStall.lasting(planted, "perf", 10, 30).events.forEach(run);

        String shown = shown();

        assertShows(shown, "verdict fail | No write acknowledged for 20.0\u00a0s.");
        assertFalse(browser.text("body").contains("no events from a producer"), browser.text("body"));
    }

    /** On a busy machine, events may come late: the writes go on, and the count of them grows. */
    @Test
    void nothingIsRedWhileTheCountGrows() throws Exception {
        Instant began = Instant.now().minusSeconds(20);
        healthy(began);
        Instant since = stalledProducer("p1", began);
        try (LivePage page = new LivePage(List.of(run), 0)) {
            browser.open(page.address());
            awaitStall("p1", since);
            TestCluster.await("the next events", () -> {
                producer("p1", Instant.now().minusMillis(7_300), 7);
                return browser.text("h1").equals("Writes are being acknowledged.");
            });
            awaitStall("p1", since);
        }
    }

    /** On a busy machine, the data itself is late: what it does not have may have happened all the same. */
    @Test
    void theClockStandsStillWhileTheDataIsLate() throws Exception {
        Instant began = Instant.now().minusSeconds(20);
        healthy(began);
        Instant since = stalledProducer("p1", began);
        try (LivePage page = new LivePage(List.of(run), 0)) {
            browser.open(page.address());
            awaitStall("p1", since);
            browser.js("window.fetch = () => new Promise(() => window.isBlocked = true)");

            // The page loads one response at a time, so no earlier request can still bring data after this one.
            TestCluster.await(
                    "the blocked request",
                    () -> browser.js("return window.isBlocked === true").equals(true));
            String isLate = "return Date.now() - knownUntil > arguments[0]";
            TestCluster.await("two seconds", () -> browser.js(isLate, 2_500).equals(true));
            String first = browser.text("h1");
            TestCluster.await("two more", () -> browser.js(isLate, 5_000).equals(true));
            assertEquals(first, browser.text("h1"));
        }
    }

    @Test
    void theRunningStepIsSaidAndTheScaleGrowsWithTheRun() throws Exception {
        Instant began = Instant.now().minusSeconds(20);
        event(began, "phase", "phase", "Load test", "state", "start");
        try (LivePage page = new LivePage(List.of(run), 0)) {
            browser.open(page.address());
            assertEquals("Step 1: Load test", browser.text(".step"));
            assertEquals("Waiting for a controller.", browser.text("h1"));
            assertEquals("", browser.text("#timeline"), "no excuse for what may come");
            event(began, "ack", "topic", "t", "partition", 0, "seq", 1, "latencyUs", 5000, "producer", "p1");
            String scale = "return views[0].plots.find(p => p.kind === 'rate')?.u.scales.y.max ?? 0";
            TestCluster.await("the first acknowledgement", () -> browser.number(scale) > 0);
            producer("p1", began, 0);
            TestCluster.await("ten in a second", () -> browser.number(scale) > 10);
        }
    }

    @Test
    void aControllerThatIsBackAnswers() throws Exception {
        Instant began = Instant.now().minusSeconds(20);
        healthy(began);
        event(began.plusSeconds(2), "fault", "node", 2, "mode", "kill", "name", "kafka02");
        event(began.plusSeconds(3), "node", "node", 2, "state", "refuses");
        producer("p1", began, 0);
        awaitShown(writing("p1"), "verdict incomplete", "Node 2 was the active controller, but it isn't responding.");
        event(began.plusSeconds(9), "restored", "node", 2, "name", "kafka02");
        event(began.plusSeconds(10), "node", "node", 2, "state", "answers");
        awaitShown(writing("p1"), "verdict pass", "Node 2 is the active controller in epoch 7.");
    }

    @Test
    void theStallGrowsWithEachReportAndEndsWithTheRun() throws Exception {
        Instant began = Instant.now().minusSeconds(20);
        healthy(began);
        Instant since = stalledProducer("p1", began);
        try (LivePage page = new LivePage(List.of(run), 0)) {
            browser.open(page.address());
            awaitStall("p1", since);
            String first = browser.text("h1");
            TestCluster.await("a longer stall", () -> {
                reportStall("p1", since);
                return !browser.text("h1").equals(first);
            });
            assertTrue(verdict().matches(".*\\| No write acknowledged for \\d+\\.\\d\u00a0s\\. \\|.*"), verdict());
            event(Instant.now(), "verdict", "verdict", "pass", "topic", "t", "acknowledged", 151, "lost", 0);
        }
        TestCluster.await("its end", () -> browser.text("#state").startsWith("The run has ended."));
        assertEquals(
                "Nothing was lost. All 151 acknowledged records are in the log. The check covered t.",
                browser.text("h1"));
    }

    /** The events lie in the future, so that the page's clock stands at the last one however slow the test is. */
    @Test
    void writesCountOnlyIfTheyWereSentAfterTheFault() throws Exception {
        PlantedRun planted = new PlantedRun(Instant.now().plusSeconds(3600), "en").boot("fast", "all", 0);
        PlantedStall.withoutRecords(planted, 9, 9.05).events.forEach(run);
        assertShows(shown(), "verdict none | Waiting for the first acknowledgement.");

        planted.events.clear();
        planted.writes(10).fault(19, 2, "kill").ack(0, 18.99, 19.1).with("producer", "p1");
        planted.events.forEach(run);
        assertShows(
                shown(),
                "verdict incomplete | Waiting to see whether new writes are acknowledged.",
                "The metadata still lists all 18 replicas as in sync, although node 2 isn't responding.");
        assertShows("" + browser.js("return document.querySelector('.faults').textContent"), "not known yet");

        planted.events.clear();
        planted.ack(0, 19.2, 19.21).with("producer", "p1").events.forEach(run);
        assertShows(shown(), "verdict incomplete | 1 of 6 partitions has acknowledged a write since ");

        planted.events.clear();
        planted.fault(19.3, 1, "kill").controller(19.4, -1, -1).events.forEach(run);
        run.cluster(cluster(planted.ts(19.4), false));
        assertShows(
                shown(), "verdict fail | The quorum is lost", "Waiting to see whether new writes are acknowledged.");

        planted.events.clear();
        PlantedStall.lasting(planted, "resilient-producer", 19.3, 24.3).events.forEach(run);
        assertShows(
                shown(),
                "| No write acknowledged for 5.0\u00a0s. | Only 1 of 3 controllers is responding, so there is no"
                        + " quorum.");
    }

    @Test
    void theRunIsLiveWhileItsChecksRun() throws Exception {
        PlantedRun planted = new PlantedRun(Instant.now().plusSeconds(3600), "en").boot("fast", "all", 0);
        planted.writes(10).producer(20, "end", "p1").delivery("pass", 100, 0).phase(30, "Check the load", "start");
        planted.events.forEach(run);
        try (LivePage page = new LivePage(List.of(run), 0)) {
            browser.open(page.address());
            assertShows(verdict(), "verdict none | The verdict is pending.");
            TestCluster.await("the connection", () -> browser.text("#state").equals("Live"));

            planted.events.clear();
            planted.load("fail", 1000, 7).events.forEach(run);
            TestCluster.await(
                    "the loss", () -> verdict().startsWith("verdict fail | 7 acknowledged records were lost."));
        }
    }

    @Test
    void aStreamThatIsQuietSaysWhatWas() throws Exception {
        healthy(Instant.now().minusSeconds(60));
        assertShows(shown(), "verdict none | No new events since ", "Node 2 was the active controller in epoch 7.");
    }

    @Test
    void aWatcherThatCameLateDoesNotKnowSinceWhenTheMetadataIsFrozen() throws Exception {
        Instant began = Instant.now();
        String since = PlantedEvents.UTC.format(began);
        event(began, "controller", "controller", -1);
        isr(began, since);
        assertShows(
                shown(),
                "verdict fail | The quorum is lost",
                "frozen since before " + since.substring(11, 23) + " UTC, when monitoring started");
        healthy(began.minusSeconds(30));
        assertShows(shown(), "frozen since " + since.substring(11, 23) + " UTC, and still lists 48 of 48");
    }

    @Test
    void aDashboardThatCameLateSaysSo() throws Exception {
        String since = "2026-11-23T12:00:03.123456Z";
        run.cluster(cluster(since, true));
        String late = shown();
        assertShows(late, "verdict fail | The quorum is lost. Nodes 2, 3 are down. | 1 of 3 voters is responding.");
        assertShows(browser.text("#now"), "frozen since before 12:00:03.123 UTC, when this dashboard started");
        run.cluster(cluster(since, false));
        shown();
        assertShows(browser.text("#now"), "frozen since 12:00:03.123 UTC.");
    }

    @Test
    void aVoterThatNeverFetchedHasNoLag() throws Exception {
        try (PlantedBrokers brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0);
                var observer = ClusterObserver.open(brokers.clients(), ClusterObserver.Scope.QUORUM)) {
            brokers.lastFetchMs.put(1, -1L);
            Snapshot seen = TestCluster.awaitSnapshot(brokers.address(), Set.of(), any -> true);
            ClusterView view = new ClusterView();
            while (observer.poll(1_000).activeQuorum().isEmpty()) {
                assertFalse(observer.judge().status().isLeaderless());
            }
            view.voters(observer.judge().activeQuorum().orElseThrow());

            List<?> nodes = (List<?>) view.forPage(seen).get("nodes");

            assertEquals(
                    List.of(false, true, true),
                    nodes.stream()
                            .map(node -> ((Map<?, ?>) node).containsKey("lag"))
                            .toList());
        }
    }

    static Map<String, Object> cluster(String frozenSince, boolean mayBeEarlier) {
        Node one = new Node(1, "localhost", 29192);
        Snapshot seen = new Snapshot(
                Cli.timestamp(),
                new Snapshot.Quorum(QuorumStatus.LOST, -1, -1, Instant.parse(frozenSince), mayBeEarlier),
                List.of(1, 2, 3),
                new TreeMap<>(Map.of(1, Snapshot.Port.ANSWERS, 2, Snapshot.Port.REFUSES, 3, Snapshot.Port.REFUSES)),
                Set.of(),
                Map.of("t", List.of(new TopicPartitionInfo(0, one, List.of(one), List.of(one)))));
        Map<String, Object> cluster = new LinkedHashMap<>(new ClusterView().forPage(seen));
        cluster.put("asOf", seen.ts());
        return cluster;
    }
}
