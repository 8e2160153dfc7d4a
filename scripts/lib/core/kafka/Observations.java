package scripts.lib.core.kafka;

import java.util.*;
import org.apache.kafka.common.Node;

/** What a client has asked a cluster, what came back, and when. The times are in milliseconds, on any one clock. */
public final class Observations {
    /** The start of a wait that isn't in progress. */
    static final long NOT_WAITING = Long.MAX_VALUE;

    /** A broker that hears from the controller is never more than this many metadata records behind. */
    private static final int MAX_LAG_RECORDS = 10;

    /** A former leader's response may arrive late. After this long, a lower epoch means a new cluster. */
    private static final long MAX_REORDERING_MS = 5_000;

    /** The results of a request for the quorum. */
    public enum Reply {
        NONE,
        LEADER,
        NO_LEADER,
        DENIED,
        FAILED,
        UNSUPPORTED
    }

    /** The requests to one node. A combined node is asked on its client port. */
    static final class PortHistory {
        PortState latest = PortState.UNKNOWN;
        long pendingSinceMs = NOT_WAITING;

        /** When the first request after the latest response was sent. */
        long unansweredSinceMs = NOT_WAITING;

        long answeredRequestMs = Long.MIN_VALUE;
        long responseTimeMs;
        boolean wasReached;
        long offset = -1;
        long expectedOffset;

        boolean isOutdated;

        /** Whether the latest response came from another cluster. */
        boolean isTaken;
    }

    final Map<Integer, PortHistory> ports = new TreeMap<>();
    final Map<Integer, Node> voters = new TreeMap<>();

    /** These nodes have fetched metadata since the observation began. */
    final Set<Integer> seenFetching = new HashSet<>();

    List<Node> brokers = List.of();
    long fastestHandshakeMs;

    // The metadata log last grew between these two times.
    long advanceFromMs = Long.MIN_VALUE;
    long advanceToMs;

    Optional<QuorumSample> sample = Optional.empty();
    long sampleAskedMs;
    Reply reply = Reply.NONE;
    long replyMs;
    long quorumResponseTimeMs;
    long quorumUnansweredSinceMs = NOT_WAITING;

    /** Whether a new cluster on the same ports may replace a stopped cluster. A wait never allows that. */
    public boolean followsNewCluster;

    public NodeView cluster;
    private long firstLeaderTimeMs;

    /** The first view comes from a bootstrap server, which took this long to connect, authenticate and respond. */
    public Observations(NodeView first, long handshakeMs) {
        cluster = first;
        fastestHandshakeMs = handshakeMs;
        if (first.isController()) {
            addVoters(first.nodes());
        } else {
            brokers = first.nodes();
        }
    }

    public void onNodeAsked(int id, long nowMs) {
        PortHistory port = historyOf(id);
        port.pendingSinceMs = nowMs;
        port.unansweredSinceMs = Math.min(port.unansweredSinceMs, nowMs);
        port.expectedOffset = Math.max(
                highestOffset(), sample.map(QuorumSample::highWatermark).orElse(-1L));
    }

    /** Records a request that has ended without a response. */
    public void onNodeReacted(int id, PortState state) {
        PortHistory port = historyOf(id);
        port.latest = state;
        port.pendingSinceMs = NOT_WAITING;
        port.offset = -1;
        port.isTaken = false;
        if (!state.hasFailed()) {
            port.wasReached = true;
            port.unansweredSinceMs = NOT_WAITING;
        }
    }

    public void onNodeResponded(int id, NodeView view, long nowMs) {
        if (followsNewCluster
                && view.isController() == cluster.isController()
                && view.mayComeFrom(id)
                && isClusterGone()) {
            cluster = view;
        }
        if (!view.mayComeFrom(id) || !isOwn(view) || hasSuccessor(id, view)) {
            onNodeReacted(id, PortState.SILENT);
            historyOf(id).isTaken = true;
            return;
        }

        PortHistory port = historyOf(id);
        if (!view.isController()) {
            followMetadata(port, view, nowMs);
        }

        port.answeredRequestMs = port.pendingSinceMs;
        port.responseTimeMs = nowMs - port.pendingSinceMs;
        if (port.latest == PortState.UNKNOWN) {
            fastestHandshakeMs = Math.min(fastestHandshakeMs, port.responseTimeMs);
        }
        onNodeReacted(id, PortState.RESPONDS);
        port.offset = view.isController() ? -1 : view.offset();
    }

    /** A fenced broker that is still registered may have left its address to a broker with another ID. */
    private boolean hasSuccessor(int id, NodeView view) {
        boolean isRunning =
                sample.filter(quorum -> quorum.runningNodes().contains(id)).isPresent();
        return !isRunning
                && view.nodes().stream()
                        .filter(own -> own.id() == id && own.isFenced())
                        .anyMatch(own -> view.nodes().stream()
                                .filter(other -> !other.isFenced())
                                .anyMatch(other -> other.port() == own.port()
                                        && other.host().equals(own.host())));
    }

    /** An isolated broker keeps serving its old metadata, so only the most advanced view counts. */
    private void followMetadata(PortHistory port, NodeView view, long nowMs) {
        long highest = highestOffset();
        port.isOutdated = view.offset() >= 0 && port.expectedOffset - view.offset() > MAX_LAG_RECORDS;
        if (view.offset() >= highest && !port.isOutdated && !view.nodes().isEmpty()) {
            // In a rolling upgrade, a fenced broker must not vanish whenever an older broker responds.
            Map<Integer, Node> byId = new TreeMap<>();
            brokers.stream()
                    .filter(broker -> broker.isFenced() && !view.listsFenced())
                    .forEach(broker -> byId.put(broker.id(), broker));
            view.nodes().forEach(broker -> byId.put(broker.id(), broker));
            brokers = List.copyOf(byId.values());
        }
        if (view.offset() > highest) {
            advanceFromMs = Math.max(advanceFromMs, port.answeredRequestMs);
            advanceToMs = nowMs;
        }
    }

    public void onBootstrapResponded(NodeView view) {
        if (haveAllBrokersFailed() && !view.isController() && isOwn(view)) {
            brokers = view.nodes();
        }
    }

    public void onQuorumAsked(long nowMs) {
        quorumUnansweredSinceMs = Math.min(quorumUnansweredSinceMs, nowMs);
    }

    public void onQuorumDescribed(QuorumSample described, long askedMs, long nowMs) {
        boolean isOlder =
                sample.filter(known -> described.epoch() < known.epoch()).isPresent();
        if (isOlder && askedMs - sampleAskedMs < MAX_REORDERING_MS) {
            return;
        }

        voters.keySet().retainAll(described.voterIds());
        described.voterIds().forEach(id -> voters.putIfAbsent(id, new Node(id, "", -1)));
        described.endpoints().forEach(endpoint -> voters.replace(endpoint.id(), endpoint));
        if (!described.isFollowed()) {
            onQuorumReplied(Reply.NO_LEADER, askedMs, nowMs);
            return;
        }

        if (sample.isEmpty()) {
            firstLeaderTimeMs = described.timeMs();
        }
        seenFetching.addAll(described.fetchedSince(firstLeaderTimeMs + QuorumSample.HELD_FETCH_MS));
        sample = Optional.of(described);
        sampleAskedMs = askedMs;
        onQuorumReplied(Reply.LEADER, askedMs, nowMs);
    }

    public void onQuorumReplied(Reply result, long askedMs, long nowMs) {
        // A description of the quorum outweighs a broker that doesn't know the request, and an older denial of a
        // leader.
        boolean isRefuted = result == Reply.UNSUPPORTED || (result == Reply.NO_LEADER && askedMs <= sampleAskedMs);
        if (sample.isPresent() && isRefuted) {
            return;
        }

        reply = result;
        replyMs = nowMs;
        if (result == Reply.NO_LEADER) {
            onQuorumAsked(askedMs);
        } else {
            quorumResponseTimeMs = nowMs - askedMs;
            quorumUnansweredSinceMs = NOT_WAITING;
        }
    }

    /** Adds the controllers that a configuration names. If the quorum has listed its voters, only those count. */
    public void addVoters(List<Node> controllers) {
        boolean areIdsKnown = !voters.isEmpty();
        controllers.stream()
                .filter(node -> !areIdsKnown || voters.containsKey(node.id()))
                .forEach(node -> voters.put(node.id(), node));
    }

    public PortState latestReaction(int id) {
        return historyOf(id).latest;
    }

    /** Returns a broker's latest offset in the metadata log, or -1 if it has reported none. */
    public long offsetOf(int id) {
        return historyOf(id).offset;
    }

    PortHistory historyOf(int id) {
        return ports.computeIfAbsent(id, any -> new PortHistory());
    }

    public boolean haveAllBrokersFailed() {
        return brokers.stream().allMatch(broker -> latestReaction(broker.id()).hasFailed());
    }

    public boolean isOwn(NodeView view) {
        return !cluster.isOtherCluster(view);
    }

    /** A broker that is merely silent may be paused, so its cluster may return. */
    private boolean isClusterGone() {
        return haveAllBrokersFailed()
                && brokers.stream()
                        .map(broker -> historyOf(broker.id()))
                        .allMatch(port -> port.latest != PortState.SILENT || port.isTaken);
    }

    private long highestOffset() {
        return brokers.stream().mapToLong(node -> historyOf(node.id()).offset).reduce(-1, Math::max);
    }
}
