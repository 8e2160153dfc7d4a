package scripts.lib.steps.watchisr;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import scripts.WatchIsr;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.events.Event;
import scripts.lib.core.kafka.PartitionState;
import scripts.lib.core.kafka.QuorumStatus;
import support.Inconclusive;
import support.PlantedBrokers;
import support.TestCluster;

/** Tests the engine of watch-isr. The mock brokers have one topic with nine replicas. */
class IsrWatcherTest {
    private PlantedBrokers brokers;
    private Watcher watcher;

    @BeforeEach
    void startBrokers() throws Exception {
        brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0);
        var settings = new WatchSettings(Set.of(), false, Duration.ofMillis(20), true);
        watcher = new Watcher(brokers::clients, settings);
    }

    @AfterEach
    void stopBrokers() throws Exception {
        brokers.close();
    }

    private Snapshot await(Until condition) throws Exception {
        return watcher.await(condition, TestCluster.PATIENCE, new Watcher.Listener() {});
    }

    @Test
    void aStartingControllerIsNotMistakenForZooKeeper() throws Exception {
        Set<QuorumStatus> seen = new HashSet<>();
        watcher.watchUntil(() -> seen.size() > 1, new Watcher.Listener() {
            @Override
            public void onSnapshot(Snapshot now) {
                seen.add(now.quorum().status());
                brokers.quorumError = Errors.UNSUPPORTED_VERSION;
            }
        });

        assertFalse(seen.contains(QuorumStatus.UNSUPPORTED), seen.toString());
    }

    @Test
    void reportsAShrinkingIsrAsAChange() throws Exception {
        List<Integer> counts = new ArrayList<>();
        var listener = new Watcher.Listener() {
            @Override
            public void onChange(Snapshot before, Snapshot now) {
                counts.add(now.total().inSync());
                brokers.isr = List.of(1, 2);
            }
        };

        Snapshot last = watcher.await(Until.UNDER_REPLICATED, TestCluster.PATIENCE, listener);

        assertEquals(List.of(9, 6), List.of(counts.get(0), counts.get(counts.size() - 1)));
        assertEquals(new ReplicaCounts(3, 3, 3, 6, 9), last.total());
    }

    /** An isolated broker keeps serving its old metadata. Snapshots share their topics until a response is used. */
    @Test
    void ignoresABrokerUntilItHasCaughtUpWithTheQuorum() throws Exception {
        brokers.isMetadataAdvancing = true;
        brokers.quorumHighWatermark = 1_000_000;
        Set<Object> staleResponses = Collections.newSetFromMap(new IdentityHashMap<>());
        AtomicInteger stalePollsLeft = new AtomicInteger(30);

        watcher.await(
                now -> {
                    if (stalePollsLeft.getAndDecrement() > 0) {
                        staleResponses.add(now.topics());
                        return false;
                    }
                    brokers.quorumHighWatermark = 0;
                    return true;
                },
                TestCluster.PATIENCE,
                new Watcher.Listener() {});

        // One response may precede the quorum's, and another may already be on its way.
        assertTrue(staleResponses.size() <= 2, staleResponses.size() + " stale responses were used");
    }

    @Test
    void aFullIsrWithADeadBrokerIsNotInSync() throws Exception {
        brokers.portOfThird = OptionalInt.of(1);

        Snapshot now = watcher.snapshot();

        assertEquals(9, now.total().inSync());
        assertEquals(Snapshot.Port.REFUSES, now.nodes().get(3));
        assertFalse(Until.IN_SYNC.test(now));
    }

    @Test
    void aMissingPermissionIsNotALostQuorum() throws Exception {
        brokers.quorumError = Errors.CLUSTER_AUTHORIZATION_FAILED;

        assertEquals(QuorumStatus.DENIED, await(Until.IN_SYNC).quorum().status());
    }

    @Test
    void aSingleSnapshotNamesTheMissingPermissionEvenIfTheFirstRequestTimesOut() throws Exception {
        brokers.quorumError = Errors.CLUSTER_AUTHORIZATION_FAILED;
        brokers.ignoredQuorumRequests.set(1);
        brokers.isMetadataAdvancing = true;

        assertEquals(QuorumStatus.DENIED, watcher.snapshot().quorum().status());
    }

    @Test
    void onlyAClusterWithAnAuthorizerMayHideTopics() throws Exception {
        assertTrue(watcher.mayHideTopics(), "the broker doesn't report whether it has an authorizer");

        brokers.settings.put("authorizer.class.name", "");
        assertFalse(watcher.mayHideTopics());

        brokers.settings.put("authorizer.class.name", "StandardAuthorizer");
        assertTrue(watcher.mayHideTopics());
    }

    @Test
    void aChangeContinuesOnTheNextLineOfANarrowTerminal() throws Exception {
        Snapshot before = await(Until.IN_SYNC);
        brokers.fenced = Set.of(3);
        brokers.isr = List.of(1, 2);

        List<String> lines = StateText.news(before, await(Until.UNDER_REPLICATED), 59);

        assertEquals(
                List.of("broker 3 left 3 ISRs | in-sync replicas 6 of 9", "brokers 1,2 | URP 3"),
                lines.stream()
                        .map(line -> line.substring("12:00:00.000 ".length()))
                        .toList());
    }

    private TestCluster.Run run(String... args) {
        return TestCluster.run(WatchIsr::run, TestCluster.with(args, "-b", brokers.address()));
    }

    private int countRequests(ApiKeys api) {
        return Collections.frequency(List.copyOf(brokers.asked), api);
    }

    @Test
    void aReassignmentIsNotUnderReplicationButDelaysInSync() throws Exception {
        brokers.isr = List.of(1, 2);
        brokers.adding = List.of(3);

        Snapshot now =
                watcher.await(seen -> !seen.reassigned().isEmpty(), TestCluster.PATIENCE, new Watcher.Listener() {});

        assertEquals(new ReplicaCounts(3, 3, 0, 6, 6), now.total());
        assertEquals(List.of(), now.affected());
        assertFalse(Until.IN_SYNC.test(now));
    }

    @Test
    void theEventListsEveryAffectedPartition() throws Exception {
        brokers.isr = List.of(1);
        IntStream.range(0, 99).forEach(number -> brokers.topics.add("t" + number));

        var faults = new Event(run("--once", "--json").exits(Cli.OK).event("isr")).objects("partitionFaults");

        assertEquals(
                Collections.nCopies(300, "under-min-isr"),
                faults.stream().map(fault -> fault.text("state")).toList());
    }

    @Test
    void saysWhatAMissingPermissionHides() {
        brokers.isr = List.of(1, 2);
        brokers.configsError = Errors.TOPIC_AUTHORIZATION_FAILED;
        brokers.reassignmentsError = Errors.CLUSTER_AUTHORIZATION_FAILED;
        brokers.storedTopic = Optional.empty();

        String out = run("--once").exits(Cli.OK).out();

        for (String expected : List.of(
                "3 partitions may refuse acks=all",
                "min ISR needs DESCRIBE_CONFIGS",
                "The reassignments are unknown",
                "An estimate needs DESCRIBE")) {
            assertTrue(out.contains(expected), out);
        }
    }

    @Test
    void aBrokerThatOnlyThisClientCannotReachIsNotDown() throws Exception {
        brokers.portOfThird = OptionalInt.of(1);
        assertEquals(Optional.of("Node 3 doesn't respond."), new Findings(watcher.snapshot()).headlineText());

        brokers.lastFetchMs.put(3, 1L);
        assertEquals(
                Optional.of("Node 3 is down. 3 partitions lack a replica."),
                new Findings(watcher.snapshot()).headlineText());
    }

    @Test
    void aMissingTopicFailsASingleLook() {
        assertTrue(run("--once", "--topic", "t,typo").exits(Cli.FAILED).err().contains("no topic typo"));
    }

    @Test
    void aWaitSucceedsEvenIfTheIntervalExceedsTheTimeout() {
        assertTimeoutPreemptively(
                TestCluster.PATIENCE,
                () -> run("--until", "in-sync", "--interval", "1h", "--timeout", "1m")
                        .exits(Cli.OK));
    }

    @Test
    void asksForNoSizesWhileTheMissingBrokerIsDown() throws Exception {
        brokers.fenced = Set.of(3);
        brokers.isr = List.of(1, 2);

        assertEquals(List.of(), watcher.snapshot().recoveries());
        assertEquals(0, countRequests(ApiKeys.DESCRIBE_LOG_DIRS));
    }

    @Tag("slow")
    @Test
    void estimatesWhatAReturningBrokerLacks() throws Exception {
        try (var third = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0)) {
            for (PlantedBrokers each : List.of(brokers, third)) {
                each.isr = List.of(1, 2);
                each.proxyPort = OptionalInt.of(brokers.port());
                each.portOfThird = OptionalInt.of(third.port());
            }
            brokers.replicaBytes = 9_000_000;
            Map<Recovery.Progress, Long> estimates = new HashMap<>();
            long startNanos = System.nanoTime();

            watcher.await(
                    now -> {
                        now.recoveries().stream()
                                .filter(recovery -> recovery.bytes() != null)
                                .forEach(recovery -> {
                                    estimates.put(recovery.progress(), recovery.bytes());
                                    third.replicaBytes = 4_000_000;
                                });
                        return estimates.size() == 2;
                    },
                    TestCluster.PATIENCE,
                    new Watcher.Listener() {});

            assertEquals(
                    Map.of(Recovery.Progress.FIRST_ESTIMATE, 27_000_000L, Recovery.Progress.SHRINKING, 15_000_000L),
                    estimates);
            assertTrue(
                    Duration.ofNanos(System.nanoTime() - startNanos).toSeconds() >= 5,
                    "The sizes were requested too soon.");
        }
    }

    @Test
    void describesALargeClusterLessOftenThanItPolls() throws Exception {
        IntStream.range(0, 2_000).forEach(number -> brokers.topics.add("t" + number));
        List<Object> responses = new ArrayList<>();
        long startNanos = System.nanoTime();

        watcher.watchUntil(() -> responses.size() >= 20, new Watcher.Listener() {
            @Override
            public void onSnapshot(Snapshot now) {
                responses.add(System.identityHashCode(now.topics()));
            }
        });

        long allowed = 1 + Duration.ofNanos(System.nanoTime() - startNanos).toSeconds() / 3;
        assertTrue(Set.copyOf(responses).size() <= allowed, responses.toString());
    }

    @Tag("slow")
    @Test
    void aDeadlineDuringTheFirstProbeOfAPausedBrokerIsNotASuccess() throws Exception {
        try (var paused = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            brokers.portOfThird = OptionalInt.of(paused.getLocalPort());

            int code = Inconclusive.ask("a paused broker", Duration.ofMillis(700), timeout -> {
                int answer = run("--once", "--until", "in-sync", "--timeout", timeout.toMillis() + "ms")
                        .code();
                Inconclusive.throwIf(answer == Cli.UNREACHABLE, "the timeout expired before the first response");
                return answer;
            });

            assertEquals(Cli.MISSED, code);
        }
    }

    @Test
    void withoutAViewOfTheQuorumAnUnreachableBrokerCountsUntilItIsFenced() throws Exception {
        brokers.quorumError = Errors.CLUSTER_AUTHORIZATION_FAILED;
        brokers.isMetadataAdvancing = true;
        brokers.portOfThird = OptionalInt.of(1);

        assertEquals(List.of(), watcher.snapshot().affected());
    }

    @Tag("nightly")
    @Test
    @Timeout(120)
    void aNetworkThatSlowsDownIsNotALostQuorum() throws Exception {
        brokers.isMetadataAdvancing = true;
        Set<Object> responses = Collections.newSetFromMap(new IdentityHashMap<>());

        var isBack = new AtomicBoolean();
        watcher.watchUntil(isBack::get, new Watcher.Listener() {
            @Override
            public void onSnapshot(Snapshot now) {
                brokers.responseDelayMs = 1_600;
                responses.add(now.topics());
                assertFalse(now.quorum().isLeaderless(), now.toString());
                assertEquals(List.of(), now.affected());
                isBack.set(responses.size() > 2 && now.controller() == 2);
            }
        });
    }

    @Test
    void aSingleLookReadsTheMinIsrsOnlyIfTheyMatter() throws Exception {
        brokers.minInSync = 3;
        watcher.snapshot();
        assertEquals(0, countRequests(ApiKeys.DESCRIBE_CONFIGS));

        brokers.portOfThird = OptionalInt.of(1);
        brokers.lastFetchMs.put(3, 1L);
        assertEquals(
                PartitionState.UNDER_MIN_ISR,
                watcher.snapshot().affected().get(0).state());
    }

    @Test
    void aSingleLookStartsWithAHeadlineAndNamesFiveTopics() {
        List<String> topics = IntStream.rangeClosed(1, 7)
                .mapToObj(number -> "orders" + number)
                .toList();
        brokers.topics.addAll(topics);
        brokers.isr = List.of(1, 2);

        String text = run("--once").exits(Cli.OK).out();
        String json = run("--once", "--json").exits(Cli.OK).out();

        assertFalse(text.startsWith("controller 2"), text);
        assertEquals(5, topics.stream().filter(text::contains).count(), text);
        assertTrue(topics.stream().allMatch(json::contains), json);
    }

    @Test
    void aRunningWatchOpensNoFurtherConnections() throws Exception {
        List<Integer> counts = new ArrayList<>();
        watcher.watchUntil(() -> counts.size() >= 30, new Watcher.Listener() {
            @Override
            public void onSnapshot(Snapshot now) {
                counts.add(brokers.connections.get());
            }
        });

        assertEquals(counts.get(5), counts.get(29), counts.toString());
    }
}
