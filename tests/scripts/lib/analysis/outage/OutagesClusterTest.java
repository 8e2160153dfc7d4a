package scripts.lib.analysis.outage;

import static org.junit.jupiter.api.Assertions.*;

import java.nio.file.*;
import java.time.*;
import java.time.temporal.ChronoUnit;
import java.util.*;
import java.util.concurrent.*;
import java.util.regex.*;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.Tag;
import scripts.CreateTopic;
import scripts.KillNode;
import scripts.ResilientConsumer;
import scripts.lib.cluster.leaders.LeaderWatch;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Connection;
import scripts.lib.steps.resilientproducer.SendSummary;
import scripts.lib.steps.resilientproducer.Sender;
import scripts.lib.steps.resilientproducer.TestSenders;
import support.TestCluster;
import toolkit.EventSchema;

/**
 * Tests watch-leaders and outages with real SIGKILLs: compares the election with the winner's log, and the sum of the
 * phases with the producer's own clock.
 */
@Tag("faults")
class OutagesClusterTest {
    private static final int RATE = 50;

    /** A calm watcher sends four requests a second on each of its six connections. The rest allows for rounding. */
    private static final int MAX_CALM_REQUESTS_PER_SECOND = 6 * 4 + 4;

    /** A thread may be suspended between measuring a time and writing the event that reports it. */
    private static final int TIMESTAMP_TOLERANCE_MS = 1_000;

    /**
     * The watcher dates an election by the request that revealed it, but only if the response took less than 500 ms.
     * Otherwise it uses the time of the response. The rest allows for the log's rounding to milliseconds.
     */
    private static final int MAX_ELECTION_BACKDATING_MS = 500 + 2;

    /** A member reports only commits that took at least 200 ms. The client's log may show a slightly shorter pause. */
    private static final int MIN_COMMIT_PAUSE_MS = 150;

    private final List<Map<String, Object>> events = Collections.synchronizedList(new ArrayList<>());
    private final ExecutorService background = Executors.newCachedThreadPool();
    private LeaderWatch watch;
    private Future<Boolean> watching;

    @BeforeEach
    void healthyAndWatched() throws Exception {
        TestCluster.healthy();
        TestCluster.run(CreateTopic::run, "phases", "--if-not-exists").exits(0);
        List<String> lab = List.of("-b", Cli.Common.LAB_NODES);
        Cli.Common common = Connection.of("watch-leaders", TestCluster.quiet(), events::add, lab);
        watch = new LeaderWatch(common, common, Set.of("phases"), false);
        watching = background.submit(watch::watch);
        TestCluster.await(
                "controller and partitions are seen",
                () -> ofType("controller").size() > 0 && ofType("leader").size() == 8);
    }

    @AfterEach
    void end() throws Exception {
        if (watching != null) watching.cancel(true);
        background.shutdown();
        assertTrue(background.awaitTermination(60, TimeUnit.SECONDS), "the watcher ends when it is interrupted");
    }

    private List<Map<String, Object>> ofType(String type) {
        synchronized (events) {
            return TestCluster.ofType(List.copyOf(events), type);
        }
    }

    private void node(String... args) {
        String[] all = TestCluster.with(
                args, "--json", "--data-dir", TestCluster.DATA, TestCluster.PATIENT, "-b", Cli.Common.LAB_NODES);
        assertDoesNotThrow(() ->
                events.addAll(TestCluster.run(KillNode::run, all).exits(Cli.OK).events()));
    }

    /** Returns when the election was won, according to the winner's own log. */
    private static Instant wonAt(int node, long epoch) throws Exception {
        Matcher m = Pattern.compile("(?m)^(\\S+) .*Completed transition to Leader\\(.*?, epoch=" + epoch + ",")
                .matcher(TestCluster.log(node));
        assertTrue(m.find(), "node " + node + "'s log has no election of epoch " + epoch);
        return OffsetDateTime.parse(m.group(1)).toInstant();
    }

    /** Returns when the new controller was first reported. */
    private Instant answered(long epoch) {
        return ofType("controller").stream()
                .filter(e -> (int) e.get("controller") > 0 && ((Number) e.get("epoch")).longValue() == epoch)
                .map(e -> Instant.parse((String) e.get("ts")))
                .findFirst()
                .orElseThrow();
    }

    /** Compares the reported election with the winner's log. None of these bounds depends on the machine's speed. */
    private void assertElectionMatchesLog(Outage outage) throws Exception {
        Outage.Elected elected = outage.moments().elected();
        assertNotNull(elected, outage.toString());

        Instant won = wonAt(elected.node(), elected.epoch());
        Instant answered = answered(elected.epoch());
        String times = "won at " + won + ", reported at " + answered + ": " + outage;

        assertTrue(ms(won, answered) > -2, "no answer before there was a leader (the log has milliseconds); " + times);
        assertTrue(elected.at().isAfter(outage.fault().applied()), "the election follows the fault; " + times);
        assertTrue(ms(elected.at(), won) <= MAX_ELECTION_BACKDATING_MS, "the election is dated too early; " + times);
        assertFalse(elected.at().isAfter(answered), "the election is dated too late; " + times);
    }

    /** Returns from how many ISRs a node was seen to be missing. */
    private long out(int node) {
        return out(node, 0);
    }

    private long out(int node, int since) {
        return ofType("leader").stream()
                .skip(since)
                .filter(e -> !((List<?>) e.get("isr")).contains(node))
                .map(e -> e.get("partition"))
                .distinct()
                .count();
    }

    private static double ms(Instant from, Instant to) {
        return ChronoUnit.MICROS.between(from, to) / 1e3;
    }

    private void awaitBackInSync(int outages) throws Exception {
        TestCluster.await(
                "back in every ISR",
                () -> OutageEvents.found(events()).outages().stream()
                                .filter(o -> o.moments().inSync() != null)
                                .count()
                        == outages);
    }

    private List<Map<String, Object>> events() {
        synchronized (events) {
            return List.copyOf(events);
        }
    }

    @Test
    @Order(0)
    void fewRequestsAreSentWhileNothingIsWrong() throws Exception {
        TestCluster.await("it has asked", () -> watch.requests() > 20);

        // Late responses on a busy machine cause additional requests, so wait for a period without them.
        TestCluster.await("a period with few requests", () -> {
            long startNanos = System.nanoTime();
            int before = watch.requests();
            Thread.sleep(2000);
            int requests = watch.requests() - before;
            double seconds = (System.nanoTime() - startNanos) / 1e9;

            return requests > 0 && requests / seconds <= MAX_CALM_REQUESTS_PER_SECOND;
        });
    }

    @Tag("nightly")
    @Test
    @Order(2)
    void aKilledController() throws Exception {
        killTheController(1);
    }

    @Tag("soak") // Repeats the kill 15 times.
    @Test
    void manyKillsOfTheController() throws Exception {
        killTheController(15);
    }

    private void killTheController(int kills) throws Exception {
        Sender producer = TestSenders.emitting(
                events::add,
                "--topic",
                "phases",
                "--rate",
                "" + RATE,
                "--send-timeout",
                "1h",
                "-b",
                Cli.Common.LAB_NODES);
        Future<SendSummary> producing = background.submit(producer::produce);
        int asked = watch.requests();
        long began = System.nanoTime();
        for (int times = 1; times <= kills; times++) {
            long before = System.nanoTime();
            for (int p = 0; p < 8; p++)
                assertTrue(awaitAck(producer, p, before), "partition " + p + " acknowledges before the kill");
            node("controller");
            long killed = System.nanoTime();
            for (int p = 0; p < 8; p++)
                assertTrue(awaitAck(producer, p, killed), "partition " + p + " acknowledges again");
            Outage o = OutageEvents.found(events()).outages().get(times - 1);
            assertElectionMatchesLog(o);
            node("" + o.fault().node(), "--restore");
            awaitBackInSync(times);
        }
        double perSecond = (watch.requests() - asked) / ((System.nanoTime() - began) / 1e9);
        assertTrue(perSecond < 6 * 100, "at most one question in 10 ms to each: " + perSecond + " a second");
        producer.stop();
        SendSummary sent = producing.get(60, TimeUnit.SECONDS);

        for (Map<String, Object> e : events()) EventSchema.validate(e);
        OutageFindings seen = OutageEvents.found(events());
        assertEquals(kills, seen.outages().size());
        for (Outage o : seen.outages()) {
            assertEquals(8, o.partitions().size(), o.toString());
            for (Gap g : o.partitions()) {
                assertPhasesAddUp(g);
            }
            assertPhasesAddUp(o.all());
            assertEachPhaseWasSeen(o);
            assertTrue(
                    o.since(o.moments().led()) > o.since(o.moments().elected().at())
                            && o.since(o.moments().inSync())
                                    > o.since(o.moments().restored()),
                    o.toString());
            assertNull(o.fault().during());
        }

        double longest =
                seen.outages().stream().mapToDouble(o -> o.worst().ms()).max().orElseThrow();
        assertEquals(
                sent.partitionGaps().stream()
                        .mapToLong(g -> g.length().toMillis())
                        .max()
                        .orElseThrow(),
                longest,
                TIMESTAMP_TOLERANCE_MS,
                "the longest of all");
        assertTrue(
                seen.availability().share() > 0 && seen.availability().share() < 1,
                seen.availability().toString());
    }

    private static void assertPhasesAddUp(Gap gap) {
        assertEquals(gap.ms(), gap.phases().sum(), 1, gap.toString());
    }

    /** On a busy machine, the watcher can see a change too late to assign it to the gap of every partition. */
    private static void assertEachPhaseWasSeen(Outage outage) {
        Set<Gap.Phase> phases = Set.of(Gap.Phase.ELECT, Gap.Phase.LEAD, Gap.Phase.ACK);
        assertTrue(
                outage.partitions().stream()
                        .anyMatch(gap -> gap.phases().ms().keySet().containsAll(phases)),
                "each phase was seen: " + outage);
    }

    private static boolean awaitAck(Sender producer, int partition, long after) throws Exception {
        TestCluster.await("the producer has begun", () -> producer.partitions() == 8);
        return producer.awaitAckAfter(partition, after, TestCluster.PATIENCE);
    }

    @Tag("nightly")
    @Test
    @Order(3)
    void aPausedController() throws Exception {
        int paused = TestCluster.controller(),
                seen = ofType("controller").size(),
                seenOut = ofType("leader").size();
        long epoch = ofType("controller").stream()
                .mapToLong(e -> ((Number) e.get("epoch")).longValue())
                .max()
                .orElseThrow();
        node("controller", "--mode", "pause");
        try {
            // Long enough for it to be fenced and to leave the ISRs: its return to them shows that it is back.
            TestCluster.await("out of every ISR", () -> out(paused, seenOut) == 8);
            TestCluster.await(
                    "another is elected",
                    () -> ofType("controller").stream()
                            .skip(seen)
                            .anyMatch(e -> (int) e.get("controller") > 0 && (int) e.get("controller") != paused));
            Outage outage = OutageEvents.found(events()).outages().get(0);
            assertElectionMatchesLog(outage);
            assertNotEquals(paused, outage.moments().elected().node());
        } finally {
            node("" + paused, "--restore");
        }
        awaitBackInSync(1);
        List<Map<String, Object>> since =
                ofType("controller").subList(seen, ofType("controller").size());
        assertTrue(
                since.stream()
                        .skip(2)
                        .noneMatch(e ->
                                (int) e.get("controller") == paused && ((Number) e.get("epoch")).longValue() == epoch),
                "the paused one, which for a moment still believes in its epoch, is not believed: " + since);
    }

    @Tag("nightly")
    @Test
    @Order(1) // Runs before the kills, which can leave a follower without any partition to lead.
    void aBrokerStopped() throws Exception {
        int node = TestCluster.follower();
        node("" + node, "--mode", "stop");
        TestCluster.await("out of every ISR", () -> out(node) == 8);
        node("" + node, "--restore");
        awaitBackInSync(1);
        Outage o = OutageEvents.found(events()).outages().get(0);
        assertNull(o.moments().elected(), "the controller is another: " + o);
        assertTrue(
                o.notes().stream().anyMatch(n -> n.contains("there was no controller election")),
                o.notes().toString());
        assertTrue(o.since(o.moments().led()) > 0, o.toString());
    }

    /** Compares when the group could commit again with the commits that its client logs. */
    @Tag("nightly")
    @Test
    @Order(4)
    void aGroupsCoordinator() throws Exception {
        String[] args = {"--topic", "phases", "--rate", "" + RATE, "--send-timeout", "1h", "-b", Cli.Common.LAB_NODES};
        Sender producer = TestSenders.emitting(events::add, args);
        Future<SendSummary> producing = background.submit(producer::produce);
        Path file = TestCluster.HOME.resolve("coordinator.jsonl");
        String group = "timed";
        TestCluster.Child member = TestCluster.child(
                Map.of("JAVA_TOOL_OPTIONS", LOGGING),
                ResilientConsumer.class,
                TestCluster.with(
                        new String[] {"--topic", "phases", "--group", group, "--members", "1", "--events", "" + file},
                        "-b",
                        Cli.Common.LAB_NODES));
        awaitProcessed(file);

        node("coordinator:" + group);
        awaitProcessed(file);
        node("" + ofType("fault").get(0).get("node"), "--restore");
        awaitBackInSync(1);
        Outage outage = withGroup(file).outages().get(0);

        producer.stop();
        producing.get(60, TimeUnit.SECONDS);
        assertEquals(130, member.interrupt(), member.text());

        GroupOutage cost = outage.consumers().get(0);
        assertPhasesAddUp(OutageConsumersTest.worst(cost));
        Instant committed = cost.moments().committed();
        assertNotNull(committed, cost.toString());

        // On a busy machine, the slowest commit doesn't have to be the one that ends the longest pause.
        List<Instant> logged =
                commitsThatEndAPause(member.text(), outage.fault().applied());
        assertTrue(
                logged.stream().anyMatch(at -> Math.abs(ms(at, committed)) < TIMESTAMP_TOLERANCE_MS),
                "the client's log shows that commits resumed at " + logged + ": " + cost);
    }

    /** Has the client of a child process log its commits. */
    private static final String LOGGING = "-Dorg.slf4j.simpleLogger.showDateTime=true"
            + " -Dorg.slf4j.simpleLogger.dateTimeFormat=\"yyyy-MM-dd'T'HH:mm:ss.SSSXXX\""
            + " -Dorg.slf4j.simpleLogger.log.org.apache.kafka.clients.consumer.internals.ConsumerCoordinator=debug";

    /** Returns the times after the fault at which the client logged a commit that followed a pause. */
    private static List<Instant> commitsThatEndAPause(String log, Instant fault) {
        List<Instant> commits = Pattern.compile("(?m)^(\\S+) .*Committed offset")
                .matcher(log)
                .results()
                .map(line -> OffsetDateTime.parse(line.group(1)).toInstant())
                .toList();

        List<Instant> pauseEnds = new ArrayList<>();
        Instant previous = fault;
        for (Instant commit : commits) {
            if (commit.isAfter(fault) && ms(previous, commit) >= MIN_COMMIT_PAUSE_MS) {
                pauseEnds.add(commit);
            }
            previous = commit;
        }
        return pauseEnds;
    }

    private OutageFindings withGroup(Path file) throws Exception {
        List<Map<String, Object>> all = new ArrayList<>(events());
        all.addAll(TestCluster.events(Files.readAllLines(file)));
        return OutageEvents.found(all);
    }

    /** Waits until a record of each partition is processed that was sent after this call. */
    private static void awaitProcessed(Path file) throws Exception {
        String now = Instant.now().toString();
        TestCluster.await(
                "records of each partition are processed",
                () -> Files.exists(file)
                        && TestCluster.ofType(TestCluster.events(Files.readAllLines(file)), "processed").stream()
                                        .filter(e -> ((String) e.get("from")).compareTo(now) > 0)
                                        .map(e -> e.get("partition"))
                                        .distinct()
                                        .count()
                                == 8);
    }
}
