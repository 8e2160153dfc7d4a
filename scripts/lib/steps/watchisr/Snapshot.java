package scripts.lib.steps.watchisr;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;
import static java.util.stream.Collectors.toMap;

import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import scripts.lib.core.kafka.AffectedPartition;
import scripts.lib.core.kafka.BrokerState;
import scripts.lib.core.kafka.PartitionReplicas;
import scripts.lib.core.kafka.PortState;
import scripts.lib.core.kafka.QuorumStatus;

/**
 * The state of the cluster at one time.
 *
 * @param brokers the brokers that are registered and not fenced
 * @param controllers the voters that aren't brokers
 * @param running the nodes that count as alive, even if this client can't reach them
 * @param absentVoters the voters that don't follow the active controller
 * @param rejecting the brokers that respond only to reject this client. Their released state is "silent".
 */
public record Snapshot(
        String ts,
        Quorum quorum,
        List<Integer> brokers,
        Map<Integer, Port> nodes,
        Set<Integer> controllers,
        Set<Integer> running,
        Set<Integer> absentVoters,
        Set<Integer> rejecting,
        WatchedTopics watched,
        List<Recovery> recoveries) {
    static final Snapshot EMPTY = new Snapshot("", Quorum.ledBy(0, -1), List.of(), Map.of(), Set.of(), Map.of());

    /** Creates a snapshot from the metadata and the ports alone. */
    public Snapshot(
            String ts,
            Quorum quorum,
            List<Integer> brokers,
            Map<Integer, Port> nodes,
            Set<Integer> controllers,
            Map<String, List<TopicPartitionInfo>> topics) {
        this(
                ts,
                quorum,
                brokers,
                nodes,
                controllers,
                Set.of(),
                Set.of(),
                Set.of(),
                WatchedTopics.of(topics),
                List.of());
    }

    public Map<String, List<TopicPartitionInfo>> topics() {
        return watched.described();
    }

    public int controller() {
        return quorum.controller;
    }

    /** Returns false if the quorum is lost, so that the metadata is frozen. */
    public boolean alive() {
        return quorum.status != QuorumStatus.LOST;
    }

    public Stream<TopicPartitionInfo> partitions() {
        return topics().values().stream().flatMap(List::stream);
    }

    /** A dead broker's replicas count as missing even before Kafka has fenced it, or if it never can. */
    public ReplicaCounts total() {
        return ReplicaCounts.of(watched.partitions(), downBrokers(), alive());
    }

    /** Returns the counts as the brokers last listed them, which change only when the active controller reacts. */
    public ReplicaCounts listed() {
        return ReplicaCounts.of(watched.partitions(), Set.of(), true);
    }

    public Map<String, ReplicaCounts> countsByTopic() {
        Set<Integer> down = downBrokers();
        var byTopic = watched.partitions().stream().collect(groupingBy(partition -> partition.topic()));
        Map<String, ReplicaCounts> counts = new TreeMap<>();
        topics().keySet()
                .forEach(name ->
                        counts.put(name, ReplicaCounts.of(byTopic.getOrDefault(name, List.of()), down, alive())));
        return counts;
    }

    /** Returns true if a broker is down, and the controller may still be about to remove it from the metadata. */
    boolean isAwaitingFencing() {
        return alive() && !Collections.disjoint(downBrokers(), brokers);
    }

    /** Returns the unhealthy partitions, worst first. */
    public List<AffectedPartition> affected() {
        return AffectedPartition.worstFirst(watched.partitions(), downBrokers(), alive());
    }

    List<AffectedPartition> unusableInternal() {
        return AffectedPartition.worstFirst(watched.uncounted(), downBrokers(), alive()).stream()
                .filter(partition -> partition.state().blocksWrites())
                .toList();
    }

    /** Adds the unusable partitions of the internal topics, after the user's own in the same state. */
    public List<AffectedPartition> allAffected() {
        return Stream.concat(affected().stream(), unusableInternal().stream())
                .sorted(Comparator.comparing(AffectedPartition::state))
                .toList();
    }

    public boolean isUnderstood() {
        return !watched.gaps().contains(WatchedTopics.Gap.FOREIGN_METADATA);
    }

    public Set<Integer> allNodes() {
        Set<Integer> all = allBrokers();
        all.addAll(nodes.keySet());
        return all;
    }

    /** An unlisted broker has no address to try. */
    public String describePort(int id) {
        return Objects.toString(nodes.get(id), "unknown");
    }

    /** The topics that don't exist come first. The others are in the order of their worst partitions. */
    public List<String> topicsWorstFirst() {
        Set<String> names = new LinkedHashSet<>(missingTopics());
        affected().forEach(partition -> names.add(partition.topic()));
        reassigned().forEach(partition -> names.add(partition.topic()));
        names.addAll(new TreeSet<>(topics().keySet()));
        return List.copyOf(names);
    }

    List<String> missingTopics() {
        return topics().keySet().stream()
                .filter(name -> topics().get(name).isEmpty())
                .toList();
    }

    List<PartitionReplicas> reassigned() {
        return watched.partitions().stream()
                .filter(PartitionReplicas::isBeingReassigned)
                .toList();
    }

    /** Before Kafka 4.0, a fenced broker appears only in the lists of replicas. */
    public Set<Integer> allBrokers() {
        Set<Integer> all = new TreeSet<>(nodes.keySet());
        all.removeAll(controllers);
        watched.partitions().forEach(partition -> all.addAll(partition.replicas()));
        return all;
    }

    /** A broker that only this client can't reach still serves its replicas. */
    Set<Integer> downBrokers() {
        Set<Integer> down = allBrokers();
        down.removeIf(id -> stateOf(id) == BrokerState.SERVING || stateOf(id) == BrokerState.UNREACHABLE);
        return down;
    }

    Map<NodeProblem, List<Integer>> nodeProblems() {
        Set<Integer> down = downBrokers();
        Set<Integer> troubled = new TreeSet<>(down);
        nodes.keySet().stream().filter(id -> !responds(id)).forEach(troubled::add);

        Function<Integer, NodeProblem> ofPort = id -> rejecting.contains(id) ? NodeProblem.REJECTS : NodeProblem.SILENT;
        Function<Integer, NodeProblem> problem = id -> down.contains(id) ? problemOfBroker(id) : ofPort.apply(id);
        Map<NodeProblem, List<Integer>> problems =
                troubled.stream().collect(groupingBy(problem, TreeMap::new, toList()));

        List<Integer> onlyAbsent =
                absentVoters.stream().filter(id -> !troubled.contains(id)).toList();
        if (!onlyAbsent.isEmpty()) {
            problems.put(NodeProblem.NOT_VOTING, onlyAbsent);
        }
        return problems;
    }

    private NodeProblem problemOfBroker(int id) {
        return switch (stateOf(id)) {
            case FENCED, STARTING -> NodeProblem.FENCED;
            case DEAD -> NodeProblem.DOWN;
            default -> isFenced(id) ? NodeProblem.DOWN : NodeProblem.SILENT;
        };
    }

    /** An unlisted broker has no address, so its registration has to be trusted. */
    private BrokerState stateOf(int id) {
        Port port = nodes.getOrDefault(id, isFenced(id) ? Port.REFUSES : Port.ANSWERS);
        return BrokerState.of(
                isFenced(id),
                rejecting.contains(id) ? PortState.RESPONDS : port.state,
                running.contains(id) ? BrokerState.Fetching.YES : BrokerState.Fetching.NO);
    }

    /** A broker that lacks the client's listener isn't probed, so its registration has to be trusted. */
    public boolean responds(int id) {
        return nodes.getOrDefault(id, Port.ANSWERS) == Port.ANSWERS;
    }

    boolean hasRespondingBroker() {
        return brokers.stream().anyMatch(this::responds);
    }

    /** Returns the number of ISRs that each broker is in. */
    public Map<Integer, Integer> isrs() {
        var members = partitions().flatMap(partition -> partition.isr().stream());
        return members.collect(toMap(Node::id, member -> 1, Integer::sum, TreeMap::new));
    }

    List<Integer> nodesWith(Port state) {
        return nodes.keySet().stream().filter(id -> nodes.get(id) == state).toList();
    }

    boolean isFenced(int id) {
        return !brokers.contains(id) && !controllers.contains(id);
    }

    /** A dead broker stays in the ISR until it is fenced. A broker without this listener isn't probed. */
    List<Integer> failedNodes() {
        Set<Integer> members = isrs().keySet();
        Set<Integer> needed = members.isEmpty() ? nodes.keySet() : members;
        return needed.stream().filter(id -> !responds(id) || isFenced(id)).toList();
    }

    /** This also waits for a reassignment, because a restart in the middle of one is risky. */
    boolean isInSync() {
        boolean areTopicsInSync = missingTopics().isEmpty()
                && watched.partitions().stream().allMatch(partition -> partition.isOnline() && partition.hasFullIsr());
        boolean hasController =
                !quorum.isLeaderless() && quorum.status != QuorumStatus.UNKNOWN && quorum.status != QuorumStatus.FAILED;
        return isUnderstood()
                && areTopicsInSync
                && hasController
                && failedNodes().isEmpty();
    }

    /** A new leader for a partition isn't a change. */
    boolean hasSameStateAs(Snapshot other) {
        return quorum.equals(other.quorum)
                && brokers.equals(other.brokers)
                && nodes.equals(other.nodes)
                && controllers.equals(other.controllers)
                && countsByTopic().equals(other.countsByTopic())
                && listed().equals(other.listed())
                && reassigned().size() == other.reassigned().size()
                && isUnderstood() == other.isUnderstood()
                && nodeProblems().equals(other.nodeProblems())
                && partitionStates().equals(other.partitionStates());
    }

    private List<?> partitionStates() {
        return allAffected().stream()
                .map(each -> List.of(each.replicas().partition(), each.state(), each.liveIsr()))
                .toList();
    }

    /**
     * The controller and the epoch are -1 unless the status is ACTIVE.
     *
     * @param since when the quorum stopped responding, or null if it responds
     * @param mayBeEarlier whether it didn't respond from the start of the watch
     */
    public record Quorum(QuorumStatus status, int controller, long epoch, Instant since, boolean mayBeEarlier) {
        public static Quorum ledBy(int controller, long epoch) {
            return new Quorum(QuorumStatus.ACTIVE, controller, epoch, null, false);
        }

        public boolean isLeaderless() {
            return status.isLeaderless();
        }
    }

    enum NodeProblem {
        DOWN,
        FENCED,
        SILENT,
        REJECTS,
        NOT_VOTING
    }

    /** The states of a port that the output distinguishes. */
    public enum Port {
        ANSWERS(PortState.RESPONDS),
        REFUSES(PortState.CLOSED),
        SILENT(PortState.SILENT);

        private final PortState state;

        Port(PortState state) {
            this.state = state;
        }

        static Port of(PortState state) {
            return Stream.of(values())
                    .filter(port -> port.state == state)
                    .findFirst()
                    .orElse(SILENT);
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
