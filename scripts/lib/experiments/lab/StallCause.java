package scripts.lib.experiments.lab;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import scripts.lib.analysis.outage.Gap;
import scripts.lib.analysis.outage.Outage;
import scripts.lib.cluster.embedded.Timeouts;
import scripts.lib.faults.model.Fault.Effect;
import scripts.lib.faults.timeline.InjectedFault;

/**
 * Explains the longest phase of an outage's longest write stall. A phase says only what the writes waited for. A
 * timeout is named as the cause only if the events rule out the other reasons for that phase.
 */
enum StallCause {
    BEFORE_FAULT("conclusion.before", "change.before"),
    NO_QUORUM_UNTIL_RESTORED("conclusion.quorum", "change.quorum"),
    NO_QUORUM_UNTIL_HEALED("conclusion.cut-quorum", "change.cut-quorum"),
    NO_QUORUM_AT_END("conclusion.open-quorum", "change.open-quorum"),
    NODE_STARTUP("conclusion.start", "change.start"),
    FETCH_TIMEOUT("conclusion.elect", "change.elect"),
    UNEXPLAINED_ELECTION("conclusion.elect", "change.unknown"),
    SESSION_TIMEOUT("conclusion.lead", "change.lead"),
    REPLICA_LAG_TIMEOUT("conclusion.cut-lead", "change.cut-lead"),
    OVERLAPPING_FAULTS("conclusion.overlap", "change.overlap"),
    UNEXPLAINED_REPLICAS("conclusion.replicas", "change.unknown"),
    REQUEST_TIMEOUT("conclusion.ack", "change.ack"),
    UNEXPLAINED_RESPONSE("conclusion.response", "change.unknown"),
    AFTER_RECOVERY("conclusion.later", "change.later"),
    NOT_ENDED("conclusion.open", "change.open");

    private static final Map<Timeouts, Duration> SESSION_TIMEOUTS =
            Map.of(Timeouts.DEFAULT, Duration.ofSeconds(9), Timeouts.FAST, Duration.ofSeconds(3));

    /** The session timeout doesn't explain a phase that is more than this many times as long. */
    private static final int MAX_SESSION_TIMEOUTS_PER_PHASE = 2;

    final String descriptionKey;
    final String adviceKey;

    StallCause(String descriptionKey, String adviceKey) {
        this.descriptionKey = descriptionKey;
        this.adviceKey = adviceKey;
    }

    /** Returns true if the cause is one of the broker settings that {@code --timeouts fast} shortens. */
    boolean isBrokerTimeout() {
        return this == FETCH_TIMEOUT || this == SESSION_TIMEOUT || this == REPLICA_LAG_TIMEOUT;
    }

    static Gap.Phase longestPhase(Gap gap) {
        return Collections.max(gap.phases().ms().entrySet(), Map.Entry.comparingByValue())
                .getKey();
    }

    /**
     * @param outage an outage that stalled a partition
     * @param all every outage of the run
     * @param timeouts the cluster's timeouts, or empty if they are unknown
     */
    static StallCause of(Outage outage, List<Outage> all, Optional<Timeouts> timeouts) {
        if (outage.isWorstALaterWait()) {
            return AFTER_RECOVERY;
        }

        return switch (longestPhase(outage.worst())) {
            case BEFORE -> BEFORE_FAULT;
            case QUORUM -> ofLostQuorum(outage, all);
            case ELECT -> ofElection(outage, all);
            case LEAD -> ofFailover(outage, all, timeouts);
            case OPEN -> outage.hasRemark(Outage.Note.NO_QUORUM) ? NO_QUORUM_AT_END : NOT_ENDED;
            case ACK, COMMIT, OWNER, RECORD -> ofResponse(outage, all);
        };
    }

    private static StallCause ofLostQuorum(Outage outage, List<Outage> all) {
        Instant end = endOf(Gap.Phase.QUORUM, outage.worst());
        List<Outage> reverted = all.stream()
                .filter(other -> isActiveUntil(end, other, outage.worst()) && isRevertedBy(end, other))
                .toList();

        boolean isHealed = !reverted.isEmpty()
                && reverted.stream().allMatch(other -> other.fault().links().isPresent());
        return isHealed ? NO_QUORUM_UNTIL_HEALED : NO_QUORUM_UNTIL_RESTORED;
    }

    private static StallCause ofElection(Outage outage, List<Outage> all) {
        InjectedFault fault = outage.fault().first();
        if (phaseMs(Gap.Phase.QUORUM, outage.worst()) > 0) {
            // Nodes must restart before they can vote, which takes longer than the election.
            return fault.endsProcess() ? NODE_STARTUP : UNEXPLAINED_ELECTION;
        }

        boolean isTimedOut = isDetectedByTimeout(fault) && endedUnaided(Gap.Phase.ELECT, outage, all);
        return isTimedOut ? FETCH_TIMEOUT : UNEXPLAINED_ELECTION;
    }

    private static StallCause ofFailover(Outage outage, List<Outage> all, Optional<Timeouts> timeouts) {
        Instant end = endOf(Gap.Phase.LEAD, outage.worst());
        if (hasOverlap(end, outage, all) && all.stream().anyMatch(other -> isRevertedDuring(end, other, outage))) {
            return OVERLAPPING_FAULTS;
        }
        if (!endedUnaided(Gap.Phase.LEAD, outage, all)) {
            return UNEXPLAINED_REPLICAS;
        }

        InjectedFault fault = outage.fault().first();
        if (fault.has(Effect.PARTITION)) {
            return REPLICA_LAG_TIMEOUT;
        }

        double failoverMs = phaseMs(Gap.Phase.LEAD, outage.worst());
        boolean fitsSessionTimeout = timeouts.map(SESSION_TIMEOUTS::get)
                .map(timeout -> failoverMs <= MAX_SESSION_TIMEOUTS_PER_PHASE * timeout.toMillis())
                .orElse(true);
        return isDetectedByTimeout(fault) && fitsSessionTimeout ? SESSION_TIMEOUT : UNEXPLAINED_REPLICAS;
    }

    /** A node that shuts down notifies the other nodes, so they don't have to wait for a timeout. */
    private static boolean isDetectedByTimeout(InjectedFault fault) {
        return fault.effect()
                .map(effect -> switch (effect) {
                    case CRASH, POWER_LOSS, UNRESPONSIVE -> true;
                    case SHUTDOWN, PARTITION, SLOWDOWN, CLIENT -> false;
                })
                .orElse(false);
    }

    /** The client's timeout is the cause only if a new leader was ready while the client waited for the old one. */
    private static StallCause ofResponse(Outage outage, List<Outage> all) {
        Integer movedPartitions = outage.fault().moved();
        boolean hadNewLeader = movedPartitions != null
                && movedPartitions > 0
                && phaseMs(Gap.Phase.LEAD, outage.worst()) > 0
                && !isRevertedBy(endOf(Gap.Phase.LEAD, outage.worst()), outage);

        boolean isTimedOut = hadNewLeader
                && outage.fault().first().has(Effect.UNRESPONSIVE)
                && !hasOverlap(outage.worst().to(), outage, all);
        return isTimedOut ? REQUEST_TIMEOUT : UNEXPLAINED_RESPONSE;
    }

    /** Returns true if the phase ended while this fault was still active, and no other fault interfered. */
    private static boolean endedUnaided(Gap.Phase phase, Outage outage, List<Outage> all) {
        Instant end = endOf(phase, outage.worst());
        return !isRevertedBy(end, outage) && !hasOverlap(end, outage, all);
    }

    /** Returns true if more than one fault was active between the start of the stall and the given time. */
    private static boolean hasOverlap(Instant end, Outage outage, List<Outage> all) {
        boolean isOneOfSeveralNodes = outage.fault().nodes().size() > 1 && isRevertedBy(end, outage);
        return isOneOfSeveralNodes
                || all.stream()
                        .anyMatch(other ->
                                other.number() != outage.number() && isActiveUntil(end, other, outage.worst()));
    }

    private static boolean isRevertedDuring(Instant end, Outage other, Outage outage) {
        return isRevertedBy(end, other) && isActiveUntil(end, other, outage.worst());
    }

    /** Returns true if the fault was active at any time between the start of the stall and the given time. */
    private static boolean isActiveUntil(Instant end, Outage outage, Gap stall) {
        return outage.fault().applied().isBefore(end) && !isRevertedBy(stall.from(), outage);
    }

    private static boolean isRevertedBy(Instant time, Outage outage) {
        Instant restored = outage.moments().restored();
        return restored != null && !restored.isAfter(time);
    }

    private static Instant endOf(Gap.Phase phase, Gap stall) {
        double offsetMs = stall.phases().ms().entrySet().stream()
                .filter(entry -> entry.getKey().compareTo(phase) <= 0)
                .mapToDouble(Map.Entry::getValue)
                .sum();

        // A phase can end exactly when a fault is reverted, so rounding must not move its end before that.
        return stall.from().plusMillis((long) Math.ceil(offsetMs));
    }

    private static double phaseMs(Gap.Phase phase, Gap stall) {
        return stall.phases().ms().getOrDefault(phase, 0.0);
    }
}
