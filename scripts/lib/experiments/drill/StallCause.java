package scripts.lib.experiments.drill;

import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import scripts.lib.analysis.outage.Gap;
import scripts.lib.analysis.outage.Outage;
import scripts.lib.analysis.outage.OutageFindings;
import scripts.lib.experiments.engine.LabJournal;
import scripts.lib.faults.model.Fault.Effect;
import scripts.lib.faults.timeline.InjectedFault;

/**
 * Explains a phase of an outage's longest stall. A phase says only what the records waited for. A
 * timeout is named as the cause only if the events rule out the other reasons for that phase.
 */
public enum StallCause {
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
    CONSUMERS_REQUEST_TIMEOUT("conclusion.response", "change.fetch"),
    CONNECTION_TIMEOUT("conclusion.ack", "change.connect"),
    CONSUMERS_CONNECTION_TIMEOUT("conclusion.response", "change.connect"),
    LIBRDKAFKA_TIMEOUT("conclusion.response", "change.librdkafka"),
    PLATFORMATIC_TIMEOUT("conclusion.response", "change.platformatic"),
    OTHER_LIBRARY("conclusion.response", "change.other-library"),
    TOO_FEW_REPLICAS("conclusion.replicas", "change.replicas"),
    TOO_FEW_OFFSET_REPLICAS("conclusion.replicas", "change.offset-replicas"),
    MEMBER_SESSION_TIMEOUT("conclusion.response", "change.member"),
    UNEXPLAINED_RESPONSE("conclusion.response", "change.unknown"),
    AFTER_RECOVERY("conclusion.later", "change.later"),
    NOT_ENDED("conclusion.open", "change.open");

    public final String descriptionKey;
    public final String adviceKey;

    StallCause(String descriptionKey, String adviceKey) {
        this.descriptionKey = descriptionKey;
        this.adviceKey = adviceKey;
    }

    Optional<GoverningSetting> setting() {
        return Optional.ofNullable(
                switch (this) {
                    case FETCH_TIMEOUT -> GoverningSetting.QUORUM_FETCH;
                    case SESSION_TIMEOUT -> GoverningSetting.BROKER_SESSION;
                    case REPLICA_LAG_TIMEOUT -> GoverningSetting.REPLICA_LAG;
                    case REQUEST_TIMEOUT -> GoverningSetting.PRODUCER_REQUEST;
                    case CONSUMERS_REQUEST_TIMEOUT -> GoverningSetting.CONSUMER_REQUEST;
                    case CONNECTION_TIMEOUT -> GoverningSetting.PRODUCER_CONNECTION;
                    case CONSUMERS_CONNECTION_TIMEOUT -> GoverningSetting.CONSUMER_CONNECTION;
                    case MEMBER_SESSION_TIMEOUT -> GoverningSetting.CONSUMER_SESSION;
                    default -> null;
                });
    }

    /** Returns true if the advice can name neither a setting nor a reason why none would help. */
    boolean isUnexplained() {
        return adviceKey.equals(UNEXPLAINED_RESPONSE.adviceKey)
                || Set.of(BEFORE_FAULT, AFTER_RECOVERY, NOT_ENDED).contains(this);
    }

    /** Returns true if a stall lasted until the node was back. */
    private static boolean outlastsFault(Gap stall, Outage outage) {
        return !stall.ended() || isRevertedBy(stall.to(), outage);
    }

    /** Returns true if the cause is one of the broker settings that {@code --timeouts fast} shortens. */
    public boolean isBrokerTimeout() {
        return setting()
                .filter(setting -> setting.owner == ShippedFile.Kind.BROKER)
                .isPresent();
    }

    public static Gap.Phase longestPhase(Gap gap) {
        return Collections.max(gap.phases().ms().entrySet(), Map.Entry.comparingByValue())
                .getKey();
    }

    /**
     * Explains the longest phase of the longest write stall.
     *
     * @param outage an outage that stalled a partition
     * @param all every outage of the run
     */
    public static StallCause of(Outage outage, List<Outage> all, LabJournal run) {
        return ofWrites(longestPhase(outage.worst()), outage, all, run);
    }

    static StallCause ofWrites(Gap.Phase phase, Outage outage, List<Outage> all, LabJournal run) {
        if (outage.isWorstALaterWait()) {
            return AFTER_RECOVERY;
        }

        boolean lacksReplicas = ReplicaShortage.of(run).ofTopics().isPresent() && outlastsFault(outage.worst(), outage);
        if (lacksReplicas && phase != Gap.Phase.BEFORE && phase != Gap.Phase.QUORUM) {
            return TOO_FEW_REPLICAS;
        }

        return switch (phase) {
            case BEFORE -> BEFORE_FAULT;
            case QUORUM -> ofLostQuorum(outage, all);
            case ELECT -> ofElection(outage, all, run);
            case LEAD -> ofFailover(outage, all, run);
            case OPEN -> outage.hasRemark(Outage.Note.NO_QUORUM) ? NO_QUORUM_AT_END : NOT_ENDED;
            case ACK, COMMIT, OWNER, RECORD -> ofResponse(outage, all, run);
        };
    }

    /** A consumer's fetch or commit waits for a silent node, although the cluster has already replaced that node. */
    static StallCause ofConsumers(Gap.Phase phase, Gap stall, Outage outage, List<Outage> all, LabJournal run) {
        // A fetch can wait for any silent node, so only the other phases show that it was the coordinator.
        boolean mayBeFetching = outage.fault().first().has(Effect.UNRESPONSIVE)
                && phase != Gap.Phase.COMMIT
                && phase != Gap.Phase.OWNER;
        if (ReplicaShortage.of(run).ofOffsets().isPresent() && outlastsFault(stall, outage) && !mayBeFetching) {
            return TOO_FEW_OFFSET_REPLICAS;
        }

        Instant replaced = outage.moments().led();
        boolean isTimedOut = (phase == Gap.Phase.COMMIT || phase == Gap.Phase.RECORD)
                && outage.fault().first().has(Effect.UNRESPONSIVE)
                && replaced != null
                && !isRevertedBy(replaced, outage)
                && all.stream().noneMatch(other -> other != outage && isActiveUntil(stall.to(), other, stall));
        return isTimedOut
                ? ofSilentNode(phase, stall, run, CONSUMERS_REQUEST_TIMEOUT, CONSUMERS_CONNECTION_TIMEOUT)
                : UNEXPLAINED_RESPONSE;
    }

    /** The result is empty for Java's client, whose causes depend on the length of the stall. */
    static Optional<StallCause> ofSilentNode(ClientLibrary library) {
        return switch (library) {
            case JAVA -> Optional.empty();
            case LIBRDKAFKA -> Optional.of(LIBRDKAFKA_TIMEOUT);
            case PLATFORMATIC -> Optional.of(PLATFORMATIC_TIMEOUT);
            case OTHER -> Optional.of(OTHER_LIBRARY);
        };
    }

    /** A client first gives up on its request. If the node's host is silent, it then waits for a new connection. */
    private static StallCause ofSilentNode(
            Gap.Phase phase, Gap stall, LabJournal run, StallCause request, StallCause connection) {
        Optional<StallCause> ofLibrary = (request == REQUEST_TIMEOUT ? run.producerSoftware : run.consumerSoftware)
                .map(ClientLibrary::of)
                .flatMap(StallCause::ofSilentNode);
        if (ofLibrary.isPresent()) {
            return ofLibrary.get();
        }

        boolean hasReconnected =
                run.hasSilentHost && request.setting().orElseThrow().couldExpireIn(stall.ms(), run);
        return Stream.of(request, connection)
                .filter(cause -> cause == request || hasReconnected)
                .filter(cause -> {
                    GoverningSetting timeout = cause.setting().orElseThrow();
                    return timeout.canExplain(phaseMs(phase, stall), run) && timeout.couldExpireIn(stall.ms(), run);
                })
                .findFirst()
                .orElse(UNEXPLAINED_RESPONSE);
    }

    /**
     * The group notices a killed or paused member by its session timeout. Only the classic protocol has the setting.
     */
    static StallCause ofFailedMember(double stallMs, OutageFindings findings, LabJournal run) {
        GoverningSetting session = GoverningSetting.CONSUMER_SESSION;
        boolean isClassic = run.clientSettings
                .consumers()
                .filter(settings -> !"consumer".equalsIgnoreCase(settings.get("group.protocol")))
                .isPresent();
        boolean isTimedOut = isClassic
                && findings.longestGroupStallMs() >= Math.floor(stallMs)
                && findings.unattributed().stream().noneMatch(write -> 2 * write.ms() > stallMs)
                && session.couldExpireIn(stallMs, run)
                && session.canExplain(stallMs, run);
        return isTimedOut ? MEMBER_SESSION_TIMEOUT : UNEXPLAINED_RESPONSE;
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

    private static StallCause ofElection(Outage outage, List<Outage> all, LabJournal run) {
        InjectedFault fault = outage.fault().first();
        if (phaseMs(Gap.Phase.QUORUM, outage.worst()) > 0) {
            // Nodes must restart before they can vote, which takes longer than the election.
            return fault.endsProcess() ? NODE_STARTUP : UNEXPLAINED_ELECTION;
        }

        boolean isTimedOut = isDetectedByTimeout(fault)
                && endedUnaided(Gap.Phase.ELECT, outage, all)
                && GoverningSetting.QUORUM_FETCH.canExplain(phaseMs(Gap.Phase.ELECT, outage.worst()), run);
        return isTimedOut ? FETCH_TIMEOUT : UNEXPLAINED_ELECTION;
    }

    private static StallCause ofFailover(Outage outage, List<Outage> all, LabJournal run) {
        Instant end = endOf(Gap.Phase.LEAD, outage.worst());
        if (hasOverlap(end, outage, all) && all.stream().anyMatch(other -> isRevertedDuring(end, other, outage))) {
            return OVERLAPPING_FAULTS;
        }
        if (!endedUnaided(Gap.Phase.LEAD, outage, all)) {
            return UNEXPLAINED_REPLICAS;
        }

        InjectedFault fault = outage.fault().first();
        double failoverMs = phaseMs(Gap.Phase.LEAD, outage.worst());
        boolean fitsSessionTimeout = GoverningSetting.BROKER_SESSION.canExplain(failoverMs, run);
        if (fault.has(Effect.PARTITION)) {
            // A node that can't reach the active controller is fenced before its replicas count as lagging.
            if (GoverningSetting.REPLICA_LAG.couldExpireIn(failoverMs, run)) {
                return REPLICA_LAG_TIMEOUT;
            }
            return fitsSessionTimeout ? SESSION_TIMEOUT : UNEXPLAINED_REPLICAS;
        }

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
    private static StallCause ofResponse(Outage outage, List<Outage> all, LabJournal run) {
        Integer movedPartitions = outage.fault().moved();
        boolean hadNewLeader = movedPartitions != null
                && movedPartitions > 0
                && phaseMs(Gap.Phase.LEAD, outage.worst()) > 0
                && !isRevertedBy(endOf(Gap.Phase.LEAD, outage.worst()), outage);

        boolean isTimedOut = hadNewLeader
                && outage.fault().first().has(Effect.UNRESPONSIVE)
                && !hasOverlap(outage.worst().to(), outage, all);
        return isTimedOut
                ? ofSilentNode(Gap.Phase.ACK, outage.worst(), run, REQUEST_TIMEOUT, CONNECTION_TIMEOUT)
                : UNEXPLAINED_RESPONSE;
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
