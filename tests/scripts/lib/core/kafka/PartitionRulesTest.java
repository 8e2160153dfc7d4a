package scripts.lib.core.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the rules for a partition's state on every combination of the conditions of four brokers. */
class PartitionRulesTest {
    private static final int BROKERS = 4;

    /** What is really the case on one broker. The metadata is derived from this. */
    private enum Copy {
        NONE,
        IN_SYNC,
        LAGGING,
        DEAD_IN_ISR,
        FENCED,
        NEW_AND_FILLING,
        NEW_AND_IN_SYNC
    }

    private record Situation(List<Copy> copies, int configuredMinIsr, MinIsrCap cap) {
        List<Integer> brokersWith(Copy... kinds) {
            return IntStream.range(0, BROKERS)
                    .filter(id -> List.of(kinds).contains(copies.get(id)))
                    .boxed()
                    .toList();
        }

        Set<Integer> down() {
            return Set.copyOf(brokersWith(Copy.DEAD_IN_ISR, Copy.FENCED));
        }

        int goodCopies() {
            return brokersWith(Copy.IN_SYNC, Copy.NEW_AND_IN_SYNC).size();
        }

        /** A broker that caps the min ISR is satisfied if every replica has the record. */
        boolean acceptsWritesWith(int good) {
            boolean areAllGood = good + brokersWith(Copy.NONE).size() == BROKERS;
            return good >= configuredMinIsr || (cap == MinIsrCap.CAPPED && areAllGood);
        }

        PartitionReplicas metadata() {
            List<Node> isr = nodes(brokersWith(Copy.IN_SYNC, Copy.DEAD_IN_ISR, Copy.NEW_AND_IN_SYNC));
            List<Node> replicas = new ArrayList<>(isr);
            replicas.addAll(nodes(brokersWith(Copy.LAGGING, Copy.FENCED, Copy.NEW_AND_FILLING)));
            return PartitionReplicas.of(
                            "t", new TopicPartitionInfo(0, isr.isEmpty() ? null : isr.get(0), replicas, isr))
                    .withReassignment(brokersWith(Copy.NEW_AND_FILLING, Copy.NEW_AND_IN_SYNC), List.of())
                    .withMinIsr(configuredMinIsr, cap);
        }

        private static List<Node> nodes(List<Integer> ids) {
            return ids.stream().map(id -> new Node(id, "localhost", 1)).toList();
        }
    }

    private static List<Situation> situations() {
        Stream<List<Copy>> combinations = Stream.of(List.of());
        for (int broker = 0; broker < BROKERS; broker++) {
            combinations = combinations.flatMap(start -> Stream.of(Copy.values())
                    .map(copy -> Stream.concat(start.stream(), Stream.of(copy)).toList()));
        }

        List<Situation> all = new ArrayList<>();
        combinations.skip(1).forEach(copies -> {
            for (int minIsr = 1; minIsr <= BROKERS; minIsr++) {
                all.add(new Situation(copies, minIsr, MinIsrCap.CAPPED));
                all.add(new Situation(copies, minIsr, MinIsrCap.UNCAPPED));
            }
        });
        return all;
    }

    @Test
    void theStateSaysWhatAClientWouldExperience() {
        Set<PartitionState> seen = new HashSet<>();
        for (Situation truth : situations()) {
            PartitionState state = truth.metadata().state(truth.down(), true);
            int good = truth.goodCopies();
            boolean accepts = truth.acceptsWritesWith(good);
            boolean lacksCopy = !truth.brokersWith(Copy.LAGGING, Copy.DEAD_IN_ISR, Copy.FENCED)
                    .isEmpty();
            seen.add(state);

            assertEquals(good == 0, state == PartitionState.NO_LEADER, truth::toString);
            assertEquals(!accepts, state.blocksWrites(), truth::toString);
            assertEquals(accepts && !lacksCopy, state == PartitionState.HEALTHY, truth::toString);
            assertEquals(accepts && lacksCopy && good == 1, state == PartitionState.ONE_COPY_LEFT, truth::toString);
            assertEquals(
                    lacksCopy && truth.acceptsWritesWith(good - 1),
                    state == PartitionState.UNDER_REPLICATED,
                    truth::toString);
        }
        assertEquals(Set.of(PartitionState.values()), seen);
    }

    @Test
    void theCountsLeaveOutNewReplicas() {
        for (Situation truth : situations()) {
            int inIsr = truth.brokersWith(Copy.IN_SYNC, Copy.DEAD_IN_ISR).size();

            assertEquals(inIsr, truth.metadata().inSyncCount(Set.of()), truth::toString);
            assertEquals(
                    inIsr + truth.brokersWith(Copy.LAGGING, Copy.FENCED).size(),
                    truth.metadata().replicationFactor(),
                    truth::toString);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {9, ImpactModel.NONE})
    void aForecastAgreesWithTheLaterState(int controller) {
        var cluster =
                new ImpactModel(Set.of(9), Set.of(9), controller, Set.of(), Set.of(), ImpactModel.LinkFaults.NONE);
        for (Situation truth : situations()) {
            PartitionReplicas partition = truth.metadata();
            PartitionState state = partition.state(truth.down(), controller >= 0);

            assertEquals(!state.blocksWrites(), partition.isWritableIn(cluster.without(truth.down())), truth::toString);
            assertEquals(
                    state != PartitionState.NO_LEADER,
                    partition.stateIn(cluster.without(truth.down())) != PartitionState.NO_LEADER,
                    truth::toString);
        }
    }

    @Test
    void aStopThatLosesTheQuorumBlocksWritesWhateverTheMinIsr() {
        Set<Integer> voters = Set.of(0, 1, 2);
        var cluster = new ImpactModel(voters, voters, 0, Set.of(), Set.of(), ImpactModel.LinkFaults.NONE);
        List<Copy> onTwo = List.of(Copy.IN_SYNC, Copy.IN_SYNC, Copy.NONE, Copy.NONE);
        List<Copy> onOne = List.of(Copy.IN_SYNC, Copy.NONE, Copy.NONE, Copy.NONE);
        PartitionReplicas replicated = new Situation(onTwo, 1, MinIsrCap.CAPPED).metadata();
        PartitionReplicas single = new Situation(onOne, 1, MinIsrCap.CAPPED).metadata();

        assertEquals(
                List.of(true, false, true),
                List.of(
                        replicated.isWritableIn(cluster.without(Set.of(1))),
                        replicated.isWritableIn(cluster.without(Set.of(1, 2))),
                        single.isWritableIn(cluster.without(Set.of(1, 2)))));
    }
}
