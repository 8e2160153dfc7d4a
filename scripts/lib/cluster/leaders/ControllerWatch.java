package scripts.lib.cluster.leaders;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeQuorumResponse;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.events.ControllerEvent;
import scripts.lib.core.kafka.ClusterState;
import scripts.lib.core.kafka.QuorumSample;
import scripts.lib.core.kafka.QuorumStatus;
import scripts.lib.core.observer.ClusterObserver;
import scripts.lib.core.util.AwakeClock;
import scripts.lib.core.util.Reporter;

/**
 * Reports each change of the active controller, as {@code ClusterJudge} sees it. The controllers' own responses are
 * further evidence for that judge, and give the time of an election.
 */
final class ControllerWatch {
    private static final int NONE = -1;

    /** During an election, the observer asks this often. */
    private static final long SHORT_INTERVAL_NANOS = 50 * LeaderLink.MS;

    /** After a node has stopped responding, the quorum is watched closely for this long. */
    private static final long SUSPICION_NANOS = 1_000 * LeaderLink.MS;

    private final ClusterObserver observer;
    private final Reporter reporter;

    /** When each voter was last asked and wasn't the active controller, by System.nanoTime(). */
    private final Map<Integer, Long> followerSeenNanos = new HashMap<>();

    private ClusterState state;
    private int controller = NONE;
    private long epoch = NONE;
    private boolean hasReported;
    private boolean hasSaidUnsupported;
    private boolean wasHidden;

    /** The latest epoch that a controller has described itself, and when it was first asked in that epoch. */
    private long describedEpoch = NONE;

    private Instant describedAt;

    private long askedNanos = AwakeClock.nanoTime() - LeaderLink.CALM;
    private long suspectedNanos = AwakeClock.nanoTime();
    private long ledNanos = AwakeClock.nanoTime();
    private long changedNanos = AwakeClock.nanoTime();

    ControllerWatch(ClusterObserver observer, Reporter reporter) {
        this.observer = observer;
        this.reporter = reporter;
        observer.followNewCluster();
        state = observer.judge();
    }

    ClusterState state() {
        return state;
    }

    /** Returns the controller that was reported last, or -1. */
    int controller() {
        return controller;
    }

    long changedNanos() {
        return changedNanos;
    }

    /** Returns true if an election may be running. */
    boolean isInDoubt() {
        boolean isUnexplained = !state.isConclusive() || state.status() == QuorumStatus.LOST;
        return isUnexplained || AwakeClock.nanoTime() - suspectedNanos < SUSPICION_NANOS;
    }

    /** Call this if a node has closed its connection, or has stopped responding. */
    void suspect() {
        suspectedNanos = AwakeClock.nanoTime();
        askedNanos = suspectedNanos;
        observer.askAll();
    }

    /** Takes a controller's own response. Only the leader describes the quorum. */
    void add(LeaderLink link, DescribeQuorumResponse response) {
        if (!Set.of(Errors.NONE).containsAll(response.errorCounts().keySet())) {
            followerSeenNanos.put(link.node.id(), link.askedNanos);
            if (link.node.id() == controller && !isInDoubt()) {
                suspect();
            }
            return;
        }

        QuorumSample sample = QuorumSample.of(response.data());
        if (sample.epoch() > describedEpoch) {
            describedEpoch = sample.epoch();
            describedAt = link.asked();
        }
        observer.add(sample, link.askedAt);
    }

    /** Sends the observer's requests if they are due, and reports any change. It doesn't wait for a response. */
    void look(long intervalNanos) throws InterruptedException {
        long nowNanos = AwakeClock.nanoTime();
        boolean isDue = nowNanos - askedNanos >= Math.max(intervalNanos, SHORT_INTERVAL_NANOS);
        askedNanos = isDue ? nowNanos : askedNanos;
        state = isDue ? observer.poll(0) : observer.judge();
        ledNanos = state.status().isLeaderless() ? ledNanos : nowNanos;

        if (state.status() == QuorumStatus.DENIED) {
            throw new Cli.Exit(
                    Cli.FAILED,
                    "You aren't authorized to describe the metadata quorum. Grant your principal the DESCRIBE"
                            + " permission on the cluster.");
        } else if (state.status() == QuorumStatus.UNSUPPORTED && !hasSaidUnsupported) {
            hasSaidUnsupported = true;
            reporter.say("This cluster reports no KRaft quorum, so controller elections won't be shown.");
        } else if (state.isLeaderHidden() && !wasHidden) {
            reporter.say(ClusterState.HIDDEN_LEADER);
        }
        wasHidden = state.isLeaderHidden() || (wasHidden && !state.isConclusive());

        // The responses of one round arrive one by one, so the last of them may still show that there is a leader.
        if (state.status().isLeaderless() && nowNanos - ledNanos > LeaderLink.CALM) {
            report(NONE, epoch);
        }
        state.activeQuorum().ifPresent(quorum -> report(quorum.leader(), quorum.epoch()));
    }

    private void report(int node, long newEpoch) {
        if (hasReported && node == controller && newEpoch == epoch) {
            return;
        }

        Instant at = newEpoch == describedEpoch && newEpoch != epoch ? describedAt : null;
        if (!hasReported && node != NONE && at == null) {
            // The first controller was in office by now, whether or not it has been asked directly.
            at = Instant.now().truncatedTo(ChronoUnit.MICROS);
        }

        hasReported = true;
        controller = node;
        epoch = newEpoch;
        describedEpoch = node == NONE ? describedEpoch : newEpoch;
        changedNanos = AwakeClock.nanoTime();

        String clusterId = observer.clusterId().isEmpty() ? null : observer.clusterId();
        reporter.emit(
                new ControllerEvent(node, epoch, at, clusterId, LeaderLink.msSince(followerSeenNanos.remove(node))));
        if (!reporter.isJson()) {
            String none = "no active controller" + (epoch < 0 ? "" : " after epoch " + epoch);
            reporter.out()
                    .println(Cli.timestamp() + " " + (node < 0 ? none : "controller " + node + " epoch " + epoch));
        }
    }
}
