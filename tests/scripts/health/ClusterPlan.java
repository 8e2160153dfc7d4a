package scripts.health;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The cluster that a seed stands for.
 *
 * @param assignment the replicas of each partition
 * @param restartOrder the order in which health is asked about the nodes. Those without a fault come first.
 */
record ClusterPlan(
        Topology topology,
        boolean usesTls,
        List<List<Integer>> assignment,
        int minIsr,
        int recordsPerSecond,
        List<Injection> faults,
        List<Integer> restartOrder,
        boolean stopsCleanly) {
    private static final List<Integer> RATES = List.of(0, 20, 20, 200, 2_000);
    private static final List<Integer> FAULT_COUNTS = List.of(0, 1, 1, 1, 2, 2, 2);

    enum Topology {
        STATIC_QUORUM,
        DYNAMIC_QUORUM,
        DEDICATED_CONTROLLER,
        EXTRA_BROKER;

        List<Integer> voters() {
            return this == DEDICATED_CONTROLLER ? List.of(4) : List.of(1, 2, 3);
        }

        List<Integer> brokers() {
            return this == EXTRA_BROKER ? List.of(1, 2, 3, 4) : List.of(1, 2, 3);
        }

        List<Integer> nodes() {
            return Stream.concat(brokers().stream(), voters().stream())
                    .distinct()
                    .toList();
        }
    }

    record Injection(ClusterFault fault, int node) {
        @Override
        public String toString() {
            return fault + " on " + node;
        }
    }

    static ClusterPlan of(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        List<ClusterFault> kinds = new ArrayList<>();
        for (int count = pick(random, FAULT_COUNTS); count > 0; count--) {
            kinds.add(pick(random, ClusterFault.weighted()));
        }

        List<Topology> topologies = Stream.of(Topology.values())
                .filter(topology -> kinds.stream().allMatch(fault -> fault.fits(topology)))
                .toList();
        Topology topology = pick(random, topologies);
        List<Integer> victims = shuffled(random, topology.brokers()).subList(0, kinds.size());
        List<Injection> faults = IntStream.range(0, kinds.size())
                .mapToObj(index -> new Injection(kinds.get(index), victims.get(index)))
                .sorted(Comparator.comparing(Injection::fault))
                .toList();

        // A fault stays hidden most easily on a broker that leads nothing.
        Comparator<Integer> victimsLast = Comparator.comparing(victims::contains);
        boolean hidesVictims = random.nextInt(3) > 0;
        int replicationFactor = pick(random, List.of(2, 3, 3, 3));
        List<List<Integer>> assignment = new ArrayList<>();
        for (int partitions = random.nextInt(2, 7); partitions > 0; partitions--) {
            List<Integer> replicas = shuffled(random, topology.brokers()).subList(0, replicationFactor);
            if (hidesVictims) {
                Collections.swap(replicas, 0, replicas.indexOf(Collections.min(replicas, victimsLast)));
            }
            assignment.add(List.copyOf(replicas));
        }

        List<Integer> restartOrder = shuffled(random, topology.nodes());
        restartOrder.sort(victimsLast);
        return new ClusterPlan(
                topology,
                kinds.contains(ClusterFault.EXPIRED_CERTIFICATE) || random.nextInt(5) == 0,
                assignment,
                pick(random, replicationFactor == 3 ? List.of(1, 2, 2, 2) : List.of(1, 1, 2)),
                pick(random, RATES),
                faults,
                restartOrder,
                random.nextBoolean());
    }

    /** Returns true if a cluster without faults keeps its quorum and its writes while this node is down. */
    boolean canSpare(int node) {
        boolean keepsQuorum = !topology.voters().equals(List.of(node));
        return keepsQuorum
                && assignment.stream().noneMatch(replicas -> replicas.contains(node) && replicas.size() <= minIsr);
    }

    boolean has(ClusterFault fault) {
        return faults.stream().anyMatch(injection -> injection.fault == fault);
    }

    private static <T> T pick(SplittableRandom random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private static List<Integer> shuffled(SplittableRandom random, List<Integer> nodes) {
        List<Integer> copy = new ArrayList<>(nodes);
        Collections.shuffle(copy, new Random(random.nextLong()));
        return copy;
    }
}
