package scripts.lib.steps.watchisr;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import scripts.lib.core.kafka.PartitionState;
import scripts.lib.core.kafka.QuorumStatus;
import scripts.lib.steps.watchisr.Finding.Sentence;
import support.PlantedStates;

/** Checks that the counts, the conditions, the events and the sentences of a snapshot all say the same. */
class OneStateTest {
    private static final List<Integer> BROKERS = List.of(1, 2, 3);

    private static List<String> findContradictions(Snapshot now) {
        ReplicaCounts total = now.total();
        List<Finding> headline = new Findings(now).headline();
        int offline = count(headline, Sentence.OFFLINE, Sentence.MANY_OFFLINE);
        int atRisk = count(headline, Sentence.STUCK, Sentence.LACKING, Sentence.OTHERS_LACKING);
        long blockedAndLacking = now.affected().stream()
                .filter(each -> each.state().blocksWrites() && !each.missing().isEmpty())
                .count();
        Map<String, Object> event = new IsrEvents((_, _) -> {}).isrFields(now);

        Map<String, Boolean> agreements = Map.of(
                "online", total.online() == total.partitions() - offline,
                "URP", total.underReplicated() == atRisk + blockedAndLacking,
                "in sync", total.inSync() == total.replicas() || !headline.isEmpty(),
                "--until offline", Until.OFFLINE.test(now) == offline > 0,
                "--until under-replicated", Until.UNDER_REPLICATED.test(now) == total.underReplicated() > 0,
                "--until in-sync", !Until.IN_SYNC.test(now) || (offline == 0 && total.underReplicated() == 0),
                "the topics",
                        now.countsByTopic().values().stream()
                                        .mapToInt(ReplicaCounts::offline)
                                        .sum()
                                == offline,
                "the event",
                        event.get("online").equals(total.online())
                                && event.get("inSync").equals(total.inSync()));
        return agreements.keySet().stream()
                .filter(name -> !agreements.get(name))
                .map(name -> name + " in " + total + " beside " + headline)
                .toList();
    }

    private static int count(List<Finding> headline, Sentence... sentences) {
        return headline.stream()
                .filter(finding -> List.of(sentences).contains(finding.sentence()))
                .mapToInt(finding -> (Integer) finding.arguments().getFirst())
                .sum();
    }

    @Test
    @Tag("slow")
    void everyPlantedStateAgreesWithItself() throws Exception {
        var settings = new WatchSettings(Set.of(), false, Duration.ofMillis(100), false);
        var states = new ArrayList<>(PlantedStates.all());
        states.addAll(PlantedStates.combinations(20));

        // The command fails if it may not describe a topic, so it shows no state.
        states.removeIf(state -> state.changes().contains("deniesDescribingTopics"));

        assertEquals(
                List.of(),
                PlantedStates.findFaults(
                        states, brokers -> findContradictions(new Watcher(brokers::clients, settings).snapshot())));
    }

    @Test
    void randomStatesAgreeWithThemselves() {
        Random random = new Random(1);
        int offlineWithoutQuorum = 0;
        for (int trial = 0; trial < 2_000; trial++) {
            Map<Integer, Snapshot.Port> ports = new TreeMap<>();
            BROKERS.forEach(id -> ports.put(id, Snapshot.Port.values()[Math.max(0, random.nextInt(6) - 3)]));
            List<Integer> unfenced =
                    BROKERS.stream().filter(_ -> random.nextInt(4) > 0).toList();
            var partitions = IntStream.range(0, 4)
                    .mapToObj(number -> partition(
                            number,
                            unfenced.stream().filter(_ -> random.nextInt(4) > 0).toList()))
                    .toList();
            Snapshot now = snapshot(random.nextBoolean(), unfenced, ports, partitions);

            assertEquals(List.of(), findContradictions(now), now::toString);
            offlineWithoutQuorum += now.total().online() < now.listed().online() && !now.alive() ? 1 : 0;
        }
        assertTrue(offlineWithoutQuorum > 100, offlineWithoutQuorum + " states");
    }

    @Test
    void withoutAQuorumADeadLeadersPartitionIsOfflineAlthoughTheMetadataListsIt() {
        Snapshot now = withDeadFirstBroker(false);

        assertEquals(new ReplicaCounts(1, 2, 2, 4, 6), now.total());
        assertEquals(new ReplicaCounts(2, 2, 1, 5, 6), now.listed());
        assertEquals(PartitionState.NO_LEADER, now.affected().getFirst().state());
        assertTrue(Until.OFFLINE.endsWait(now));
        assertTrue(StateText.describe(now).contains("metadata still lists 2 online, 5 in sync"));
    }

    @Test
    void aWaitLastsUntilADeadBrokerIsFenced() {
        Snapshot now = withDeadFirstBroker(true);

        assertEquals(new ReplicaCounts(2, 2, 2, 4, 6), now.total());
        assertTrue(Until.UNDER_REPLICATED.test(now));
        assertFalse(Until.UNDER_REPLICATED.endsWait(now));
    }

    private static Snapshot withDeadFirstBroker(boolean hasQuorum) {
        var ports = Map.of(1, Snapshot.Port.REFUSES, 2, Snapshot.Port.ANSWERS, 3, Snapshot.Port.ANSWERS);
        return snapshot(hasQuorum, BROKERS, ports, List.of(partition(0, BROKERS), partition(1, List.of(2, 3))));
    }

    private static Snapshot snapshot(
            boolean hasQuorum,
            List<Integer> unfenced,
            Map<Integer, Snapshot.Port> ports,
            List<TopicPartitionInfo> partitions) {
        var quorum = hasQuorum
                ? Snapshot.Quorum.ledBy(2, 1)
                : new Snapshot.Quorum(QuorumStatus.LOST, -1, -1, Instant.EPOCH, false);
        return new Snapshot("", quorum, unfenced, ports, Set.of(), Map.of("t", partitions));
    }

    private static TopicPartitionInfo partition(int number, List<Integer> isr) {
        return new TopicPartitionInfo(number, isr.isEmpty() ? null : nodes(isr).getFirst(), nodes(BROKERS), nodes(isr));
    }

    private static List<Node> nodes(List<Integer> ids) {
        return ids.stream().map(id -> new Node(id, "host", id)).toList();
    }
}
