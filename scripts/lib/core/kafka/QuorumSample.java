//DEPS org.apache.kafka:kafka-clients:4.4.0

package scripts.lib.core.kafka;

import static java.util.stream.Collectors.*;

import java.util.*;
import java.util.function.*;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeQuorumResponseData;

/**
 * The leader's view of the metadata quorum at one moment. All times are from that controller's clock.
 *
 * @param observers the nodes that fetch the log without a vote, which includes every other broker
 * @param endpoints the voters at their controller ports, which Kafka reports since version 3.9
 */
public record QuorumSample(
        int leader,
        long epoch,
        long highWatermark,
        List<Replica> voters,
        List<Replica> observers,
        List<Node> endpoints) {
    public static final long NEVER = -1;

    /**
     * The leader holds a fetch for up to 500 ms, and then updates its time. So a dead node's time can still
     * advance.
     */
    public static final long HELD_FETCH_MS = 750;

    private static final long MAX_FOLLOWER_AGE_MS = 3_000;

    /** A running node fetches the metadata log twice a second. */
    private static final long MAX_RUNNING_AGE_MS = 1_500;

    /** A node's copy of the metadata log. */
    public record Replica(int id, Uuid directoryId, long logEndOffset, long lastFetchMs, long lastCaughtUpMs) {}

    public static QuorumSample of(DescribeQuorumResponseData response) {
        List<Node> endpoints = new ArrayList<>();
        for (var node : response.nodes()) {
            node.listeners().forEach(port -> endpoints.add(new Node(node.nodeId(), port.host(), port.port())));
        }

        Function<DescribeQuorumResponseData.ReplicaState, Replica> toReplica = state -> new Replica(
                state.replicaId(),
                state.replicaDirectoryId(),
                state.logEndOffset(),
                state.lastFetchTimestamp(),
                state.lastCaughtUpTimestamp());
        var log = response.topics().get(0).partitions().get(0);
        var voters = log.currentVoters().stream().map(toReplica).toList();
        var observers = log.observers().stream().map(toReplica).toList();
        return new QuorumSample(log.leaderId(), log.leaderEpoch(), log.highWatermark(), voters, observers, endpoints);
    }

    /** The last surviving node remains the leader for several seconds, so a leader's ID alone proves nothing. */
    public boolean isFollowed() {
        return leader >= 0 && followers().size() * 2 > voters.size();
    }

    /** Only a dynamic quorum records its voters' directories. An upgraded one may still have the static setting. */
    public boolean isDynamic() {
        return voters.stream().anyMatch(voter -> !voter.directoryId.equals(Uuid.ZERO_UUID));
    }

    public List<Integer> voterIds() {
        return voters.stream().map(Replica::id).sorted().toList();
    }

    /** The leader keeps listing an observer for minutes after its last fetch. */
    public Set<Integer> observerIds() {
        return idsOf(observers.stream());
    }

    public boolean isFetching(int node) {
        return isRecent(replica(node).lastFetchMs);
    }

    /** Returns the leader and the voters that have recently fetched from it. */
    public Set<Integer> followers() {
        return idsOf(voters.stream().filter(voter -> isRecent(voter.lastFetchMs)));
    }

    public Set<Integer> absentVoters() {
        return idsOf(voters.stream().filter(voter -> !isRecent(voter.lastFetchMs)));
    }

    /** If a voter has returned with an empty disk, it fetches as an observer with another directory ID. */
    public Optional<Replica> replacementOf(int voter) {
        return observers.stream()
                .filter(observer -> observer.id == voter && isRecent(observer.lastFetchMs))
                .filter(observer ->
                        absentVoters().contains(voter) && !observer.directoryId.equals(replica(voter).directoryId))
                .findAny();
    }

    /** A node with a new disk serves as a broker, although its voter is gone. */
    public Replica brokerReplica(int id) {
        return replacementOf(id).orElse(replica(id));
    }

    /** Returns the leader and the voters that recently had its whole log. Only these can help to commit at once. */
    public Set<Integer> caughtUp() {
        return idsOf(voters.stream().filter(voter -> isRecent(voter.lastCaughtUpMs)));
    }

    /** Returns the voters and the brokers that were running a moment ago, whether or not clients can reach them. */
    public Set<Integer> runningNodes() {
        return fetchedSince(timeMs() - MAX_RUNNING_AGE_MS);
    }

    public Set<Integer> fetchedSince(long timeMs) {
        return idsOf(Stream.concat(voters.stream(), observers.stream()).filter(node -> node.lastFetchMs >= timeMs));
    }

    /** A node whose disk was replaced is listed twice. If one entry is a voter, only that one counts. */
    public Replica replica(int id) {
        var newestObservers = observers.stream()
                .sorted(Comparator.comparingLong(Replica::lastFetchMs).reversed());
        return Stream.concat(voters.stream(), newestObservers)
                .filter(replica -> replica.id == id)
                .findFirst()
                .orElse(new Replica(id, Uuid.ZERO_UUID, NEVER, NEVER, NEVER));
    }

    public boolean isRecent(long eventMs) {
        return timeMs() - eventMs <= MAX_FOLLOWER_AGE_MS;
    }

    /** The leader reports its current time as its own last fetch, so this machine's clock doesn't matter. */
    public long timeMs() {
        return voters.stream().mapToLong(Replica::lastFetchMs).reduce(NEVER, Math::max);
    }

    private static Set<Integer> idsOf(Stream<Replica> replicas) {
        return replicas.map(Replica::id).collect(toCollection(TreeSet::new));
    }
}
