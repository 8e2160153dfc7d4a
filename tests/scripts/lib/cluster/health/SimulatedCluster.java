package scripts.lib.cluster.health;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import scripts.lib.core.forecast.Progress;
import scripts.lib.core.kafka.PartitionReplicas;
import scripts.lib.core.kafka.PortState;
import scripts.lib.core.kafka.QuorumSample;
import scripts.lib.core.kafka.QuorumSample.Replica;

/** A random cluster whose true state is known. It produces the evidence that health would see, and simulates stops. */
final class SimulatedCluster {
    /** The true state of a node, and how it appears from outside. */
    enum State {
        HEALTHY(true, true, false, PortState.RESPONDS),
        LONG_DEAD(false, false, true, PortState.CLOSED),
        JUST_DIED(false, false, false, PortState.CLOSED),
        JUST_PAUSED(false, false, false, PortState.SILENT),
        JUST_ISOLATED(false, false, false, PortState.RESPONDS),
        LOADING_LOGS(true, false, true, PortState.CLOSED),
        RESTARTED_WITHIN_SESSION(true, false, false, PortState.CLOSED),
        JUST_UNFENCED(true, true, true, PortState.RESPONDS),
        BEHIND_ON_METADATA(false, true, false, PortState.RESPONDS),
        WRONG_ADDRESS(true, true, false, PortState.CLOSED);

        final boolean votes;
        final boolean serves;
        final boolean isListedAsFenced;
        final PortState response;

        State(boolean votes, boolean serves, boolean isListedAsFenced, PortState response) {
            this.votes = votes;
            this.serves = serves;
            this.isListedAsFenced = isListedAsFenced;
            this.response = response;
        }
    }

    /** How much of the cluster a client can see. */
    enum View {
        FULL,
        /** Kafka lists fenced brokers only since version 4.0. */
        WITHOUT_FENCED_BROKERS,
        QUORUM_HIDDEN,
        /** The brokers don't reach the active controller, whether or not there is one. */
        NO_CONTROLLER,
        NO_CONTROLLER_BEHIND_FIREWALL
    }

    private static final long START_MS = 1_000_000;
    private static final int FETCH_WAIT_MS = 500;
    private static final int SAMPLE_INTERVAL_MS = 100;
    private static final double HEALTHY_SHARE = 0.7;

    final List<Integer> voters;
    final List<Integer> brokers;
    final Map<Integer, State> states = new TreeMap<>();
    final List<PartitionReplicas> partitions = new ArrayList<>();

    private final Random random;
    private final int controller;

    /** Kafka can be configured not to append records to an idle metadata log. */
    private final boolean isLogGrowing;

    /** When each node failed, if it did. */
    private final Map<Integer, Long> failureMs = new TreeMap<>();

    SimulatedCluster(long seed) {
        random = new Random(seed * 7_919);
        int firstVoter = random.nextInt(3) == 0 ? 11 : 1;
        voters = range(firstVoter, 1 + random.nextInt(5));
        brokers = range(1, 3 + random.nextInt(3));
        controller = voters.get(random.nextInt(voters.size()));
        isLogGrowing = random.nextBoolean();

        Set<Integer> nodes = new TreeSet<>(voters);
        nodes.addAll(brokers);
        for (int node : nodes) {
            states.put(node, randomState(node));
            long agoMs = states.get(node) == State.LONG_DEAD ? 60_000 : random.nextInt(3_000);
            failureMs.put(node, START_MS - agoMs);
        }

        for (int number = random.nextInt(4); number >= 0; number--) {
            partitions.add(randomPartition(number));
        }
    }

    /** Returns the same result as a health check of this cluster. */
    ClusterHealth check(View view) {
        QuorumObservation seen = observe();
        QuorumHealth quorum = switch (view) {
            case FULL, WITHOUT_FENCED_BROKERS -> seen.toHealth();
            case QUORUM_HIDDEN -> QuorumHealth.UNKNOWN;
            case NO_CONTROLLER, NO_CONTROLLER_BEHIND_FIREWALL -> withoutController(view);
        };
        boolean isObserved = quorum.isKnown() && !quorum.isLost();
        IntFunction<Progress> progress = id -> isObserved ? seen.progressOf(id) : Progress.UNKNOWN;

        List<BrokerStatus> statuses = brokers.stream()
                .map(id -> new BrokerStatus(
                        new Node(id, "host", id, null, states.get(id).isListedAsFenced), states.get(id).response))
                .filter(broker ->
                        view != View.WITHOUT_FENCED_BROKERS || !broker.node().isFenced())
                .toList();
        var nodes = new NodeDiagnosis(
                new NodeDiagnosis.Evidence(quorum, progress, statuses, Map.of(), partitions, Set.of(), true));

        List<Unchecked> unchecked = new ArrayList<>(nodes.unchecked());
        if (view == View.QUORUM_HIDDEN) {
            unchecked.add(Unchecked.of("the quorum", Unchecked.NEEDS_DESCRIBE));
        }
        return new ClusterHealth(
                quorum,
                nodes.brokers(),
                nodes.problems(),
                nodes.uncertainBrokers(),
                partitions,
                Replication.UNOBSERVED,
                List.of(),
                unchecked,
                Optional.empty(),
                List.of(),
                Set.of(),
                List.of());
    }

    private QuorumObservation observe() {
        QuorumSample first = sampleAt(START_MS);
        QuorumObservation seen = new QuorumObservation(first, first);
        for (long nowMs = START_MS; !seen.isComplete(); nowMs += SAMPLE_INTERVAL_MS) {
            seen = new QuorumObservation(first, sampleAt(nowMs));
        }
        return seen;
    }

    /** Like find-controller, this probes a combined node on its broker port. */
    private QuorumHealth withoutController(View view) {
        Map<Integer, PortState> controllerPorts = new TreeMap<>();
        List<Integer> responsive = new ArrayList<>();
        for (int id : voters) {
            State state = states.get(id);
            boolean isOpen = view == View.NO_CONTROLLER && state != State.LONG_DEAD && state != State.JUST_DIED;
            controllerPorts.put(id, isOpen ? PortState.OPEN : PortState.CLOSED);

            if (brokers.contains(id) ? state.response == PortState.RESPONDS : isOpen && state != State.JUST_PAUSED) {
                responsive.add(id);
            }
        }
        return QuorumHealth.lost(voters, responsive, controllerPorts, "No active controller");
    }

    boolean hasQuorumWithout(Set<Integer> stopped) {
        long voting = voters.stream()
                .filter(id -> states.get(id).votes && !stopped.contains(id))
                .count();
        return voting * 2 > voters.size();
    }

    /** Returns true if the partition accepts writes with acks=all once the controller has reacted. */
    boolean isWritableWithout(PartitionReplicas partition, Set<Integer> stopped) {
        List<Integer> working = partition.isr().stream()
                .filter(id -> states.get(id).serves && !stopped.contains(id))
                .toList();
        if (hasQuorumWithout(stopped)) {
            return working.size() >= partition.minIsr();
        }

        // Without a controller, the leader stays the same and waits for the whole ISR.
        return working.equals(partition.isr()) && working.size() >= partition.minIsr();
    }

    @Override
    public String toString() {
        return "voters " + voters + ", controller " + controller + ", " + states + ", " + partitions;
    }

    private State randomState(int node) {
        State state = State.values()[random.nextInt(State.values().length)];
        boolean isPossible = node != controller || state.votes;
        return isPossible && random.nextDouble() > HEALTHY_SHARE ? state : State.HEALTHY;
    }

    /** A broker stays in the ISR until it is fenced. Healthy followers sometimes lag as well. */
    private PartitionReplicas randomPartition(int number) {
        List<Integer> shuffled = new ArrayList<>(brokers);
        Collections.shuffle(shuffled, random);
        List<Integer> replicas = shuffled.subList(0, random.nextInt(8) == 0 ? 1 + random.nextInt(2) : 3);

        List<Integer> isr = replicas.stream()
                .filter(id -> states.get(id).serves || !states.get(id).isListedAsFenced)
                .filter(id -> id.equals(replicas.get(0)) || random.nextInt(10) > 0)
                .toList();
        int leader = isr.isEmpty() ? PartitionReplicas.NO_LEADER_ID : isr.get(0);
        int minIsr = Math.min(replicas.size(), 1 + random.nextInt(2));
        return new PartitionReplicas(
                new TopicPartition("t", number), leader, isr, replicas, isr, minIsr, List.of(), List.of());
    }

    private QuorumSample sampleAt(long nowMs) {
        var observers = brokers.stream().filter(node -> !voters.contains(node)).map(node -> replicaAt(node, nowMs));
        return new QuorumSample(
                controller,
                1,
                logEndAt(nowMs),
                voters.stream().map(node -> replicaAt(node, nowMs)).toList(),
                observers.toList(),
                List.of());
    }

    private Replica replicaAt(int node, long nowMs) {
        if (node == controller) {
            return new Replica(node, Uuid.ZERO_UUID, logEndAt(nowMs), nowMs, nowMs);
        }

        long fetchMs = nowMs - (nowMs + node * 37L) % FETCH_WAIT_MS;
        if (states.get(node).votes) {
            return new Replica(node, Uuid.ZERO_UUID, logEndAt(fetchMs), fetchMs, fetchMs);
        }
        if (states.get(node) == State.BEHIND_ON_METADATA) {
            return new Replica(node, Uuid.ZERO_UUID, 0, fetchMs, START_MS - 60_000);
        }

        // The controller updates the times once more when it responds to the fetch that it was holding.
        long failedMs = failureMs.get(node);
        long updatedMs = nowMs >= failedMs + FETCH_WAIT_MS ? failedMs + FETCH_WAIT_MS : failedMs;
        return new Replica(node, Uuid.ZERO_UUID, logEndAt(failedMs), updatedMs, updatedMs);
    }

    private long logEndAt(long timeMs) {
        return isLogGrowing ? timeMs / FETCH_WAIT_MS : 1;
    }

    private static List<Integer> range(int first, int count) {
        return IntStream.range(first, first + count).boxed().toList();
    }
}
