package scripts.lib.core.kafka;

import static java.util.stream.Collectors.*;

import java.util.*;
import org.apache.kafka.common.Node;

/**
 * Judges the nodes and the quorum from timed observations. A missing response proves little, because the network
 * may be slow. The best evidence is the metadata log, to which an active controller adds a record twice a second.
 *
 * <pre>
 * ACTIVE       A leader that a majority follows has just described the quorum.
 * NOT_SHOWN    The quorum doesn't respond, but the brokers' metadata advances, so there is a controller.
 * NO_LEADER    The leader or most voters are down, or the metadata has stalled. An election may be running.
 * LOST         The metadata has stalled for longer than any election, or for 3 s while most voters are down.
 * DENIED       The principal may not describe the quorum. This says nothing about its state.
 * FAILED       A broker has returned an unexpected error.
 * UNSUPPORTED  The server doesn't know the request. This says nothing about its state either.
 * UNKNOWN      None of this evidence has arrived.
 * </pre>
 *
 * <p>A node is <em>silent</em> if a request has waited much longer than its previous one. It is <em>down</em> if
 * its port is closed, or is silent while another node responds. A port that this client could never reach doesn't
 * count if a firewall may be the reason.
 *
 * @param trustsSilence true if the nodes are local or may be paused, so that this client's network isn't the
 *     suspect
 */
public record ClusterJudge(Observations seen, long nowMs, boolean trustsSilence) {
    private static final long FIRST_RESPONSE_MS = 1_000;
    private static final long NEXT_RESPONSE_MS = 1_900;
    private static final long QUORUM_RESPONSE_MS = 3_000;

    /** A node that fetches metadata is alive, so its first handshake is worth a longer wait. */
    private static final long RUNNING_NODE_RESPONSE_MS = 5_000;

    /** In addition to those times, a response may take this many times as long as an earlier one. */
    private static final int SLOWDOWN_TOLERATED = 2;

    /** For this long after a failure, earlier records and responses may still be arriving. */
    private static final long PROPAGATION_MS = 1_000;

    private static final long MIN_STALL_MS = 2_000;
    private static final long STALL_WITHOUT_MAJORITY_MS = 3_000;
    private static final long MAX_ELECTION_MS = 10_000;

    public ClusterState judge() {
        Map<Integer, PortState> ports = new TreeMap<>();
        seen.brokers.forEach(broker -> ports.put(broker.id(), portOf(broker.id())));
        seen.voters.values().stream()
                .filter(voter -> !voter.isEmpty())
                .forEach(voter -> ports.put(voter.id(), portOf(voter.id())));

        QuorumStatus status = status();
        List<Node> usable = respondingBrokers().stream()
                .filter(broker -> !broker.isFenced() && !seen.historyOf(broker.id()).isOutdated)
                .toList();
        return new ClusterState(
                status,
                unansweredMs(),
                seen.sample,
                seen.brokers,
                List.copyOf(seen.voters.values()),
                ports,
                hiddenControllers(status),
                runningNodes(status),
                Set.copyOf(seen.seenFetching),
                usable);
    }

    private QuorumStatus status() {
        boolean isReplyCurrent = unansweredMs()
                <= QUORUM_RESPONSE_MS + SLOWDOWN_TOLERATED * Math.min(seen.quorumResponseTimeMs, MAX_ELECTION_MS);
        if (isReplyCurrent && seen.reply == Observations.Reply.LEADER && !hasLeaderFailed()) {
            return QuorumStatus.ACTIVE;
        } else if (isReplyCurrent && seen.reply == Observations.Reply.DENIED) {
            return QuorumStatus.DENIED;
        } else if (isReplyCurrent && seen.reply == Observations.Reply.FAILED) {
            return QuorumStatus.FAILED;
        } else if (seen.reply == Observations.Reply.UNSUPPORTED) {
            return QuorumStatus.UNSUPPORTED;
        }

        OptionalLong stallMs = stallMs();
        boolean hasAdvanced = seen.advanceFromMs > nowMs - unansweredMs() + PROPAGATION_MS;
        if (hasAdvanced && stallMs.isPresent() && stallMs.getAsLong() <= MIN_STALL_MS) {
            return QuorumStatus.NOT_SHOWN;
        }

        // If no broker can show the stall, it has lasted as long as other evidence rules out a leader.
        boolean isLeaderRuledOut = isMajorityDown(seen.voters.keySet())
                || (seen.reply == Observations.Reply.NO_LEADER && nowMs - seen.replyMs < QUORUM_RESPONSE_MS);
        long frozenMs = Math.min(unansweredMs(), stallMs.orElse(isLeaderRuledOut ? Long.MAX_VALUE : 0));
        if (seen.reply == Observations.Reply.NO_LEADER && isMajorityDown(seen.voters.keySet())) {
            // The last survivor describes itself as the leader for a while, although the stall has begun.
            frozenMs = stallMs.orElse(frozenMs);
        }

        var likelyVoters = seen.voters.isEmpty() ? ClusterNodes.ids(seen.brokers) : seen.voters.keySet();
        if (frozenMs > (isMajorityDown(likelyVoters) ? STALL_WITHOUT_MAJORITY_MS : MAX_ELECTION_MS)) {
            return QuorumStatus.LOST;
        }

        boolean isElecting = hasLeaderFailed() && unansweredMs() < MAX_ELECTION_MS;
        return isLeaderRuledOut || isElecting || frozenMs > MIN_STALL_MS
                ? QuorumStatus.NO_LEADER
                : QuorumStatus.UNKNOWN;
    }

    private long unansweredMs() {
        return nowMs - Math.min(nowMs, seen.quorumUnansweredSinceMs);
    }

    /** Only responses show a stall, and the slowest broker may be the one that has the news. */
    private OptionalLong stallMs() {
        return respondingBrokers().stream()
                .map(broker -> seen.historyOf(broker.id()))
                .filter(port -> port.offset >= 0)
                .mapToLong(port -> port.answeredRequestMs - seen.advanceToMs)
                .min();
    }

    /** A leader that has described the quorum after its port failed is only out of this client's reach. */
    private boolean hasLeaderFailed() {
        return seen.sample
                .map(QuorumSample::leader)
                .filter(id -> isDown(id) && seen.historyOf(id).unansweredSinceMs >= seen.sampleAskedMs)
                .filter(id -> seen.historyOf(id).wasReached && seen.quorumUnansweredSinceMs <= nowMs)
                .isPresent();
    }

    private boolean isMajorityDown(Collection<Integer> voters) {
        return !voters.isEmpty() && voters.stream().filter(this::isDown).count() * 2 >= voters.size();
    }

    private boolean isDown(int id) {
        PortState state = portOf(id);
        Observations.PortHistory port = seen.historyOf(id);
        boolean mayBeHidden = seen.seenFetching.contains(id) || (!isBroker(id) && state != PortState.CLOSED);
        if (!state.hasFailed() || (mayBeHidden && !port.wasReached)) {
            return false;
        }

        boolean hasAnotherResponded = seen.ports.entrySet().stream()
                .filter(other -> other.getValue().answeredRequestMs >= port.unansweredSinceMs + PROPAGATION_MS)
                .anyMatch(other -> portOf(other.getKey()) == PortState.RESPONDS);
        return state == PortState.CLOSED || trustsSilence || hasAnotherResponded;
    }

    private PortState portOf(int id) {
        Observations.PortHistory port = seen.historyOf(id);
        if (port.pendingSinceMs < nowMs - patienceMs(id, port)) {
            return PortState.SILENT;
        } else if (port.latest == PortState.OPEN && !isQuorumWithheld()) {
            // A dedicated controller's port is left alone while the leader hears from that controller.
            return seen.sample.filter(quorum -> quorum.followers().contains(id)).isPresent()
                    ? PortState.RESPONDS
                    : PortState.UNKNOWN;
        }

        // A controller needn't accept the credentials for the brokers, and only a running one can reject them.
        return port.latest == PortState.REJECTS && !isBroker(id) ? PortState.RESPONDS : port.latest;
    }

    /** No description will come, so an open port is all that can be known about a dedicated controller. */
    private boolean isQuorumWithheld() {
        return switch (seen.reply) {
            case DENIED, FAILED, UNSUPPORTED -> true;
            case NONE, LEADER, NO_LEADER -> false;
        };
    }

    private long patienceMs(int id, Observations.PortHistory port) {
        if (port.latest == PortState.RESPONDS) {
            return NEXT_RESPONSE_MS + SLOWDOWN_TOLERATED * port.responseTimeMs;
        }

        boolean isRunning = isBroker(id)
                && seen.sample
                        .filter(quorum -> quorum.runningNodes().contains(id))
                        .isPresent();
        return (isRunning ? RUNNING_NODE_RESPONSE_MS : FIRST_RESPONSE_MS)
                + SLOWDOWN_TOLERATED * seen.fastestHandshakeMs;
    }

    /**
     * If the quorum doesn't say who is running, a broker counts as alive until it is fenced. That needs a leader.
     */
    private Set<Integer> runningNodes(QuorumStatus status) {
        if (status == QuorumStatus.ACTIVE) {
            return seen.sample.orElseThrow().runningNodes();
        }
        return seen.brokers.stream()
                .filter(broker -> !status.isLeaderless() && !broker.isFenced())
                .map(Node::id)
                .collect(toSet());
    }

    private Set<Integer> hiddenControllers(QuorumStatus status) {
        return seen.sample.stream()
                .flatMap(quorum -> quorum.followers().stream())
                .filter(id -> !status.isLeaderless() && !isBroker(id) && !seen.historyOf(id).wasReached)
                .collect(toSet());
    }

    private List<Node> respondingBrokers() {
        return seen.brokers.stream()
                .filter(broker -> portOf(broker.id()) == PortState.RESPONDS)
                .toList();
    }

    private boolean isBroker(int id) {
        return seen.brokers.stream().anyMatch(broker -> broker.id() == id);
    }
}
