package scripts.lib.steps.killnode;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toCollection;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.apache.kafka.common.Node;
import scripts.lib.core.forecast.Progress;
import scripts.lib.core.forecast.SeenBroker;
import scripts.lib.core.forecast.StopEvidence;
import scripts.lib.core.forecast.StopForecast;
import scripts.lib.core.kafka.ClusterState;
import scripts.lib.core.kafka.ImpactModel;
import scripts.lib.core.kafka.PartitionReplicas;
import scripts.lib.core.kafka.PortState;
import scripts.lib.core.kafka.QuorumSample;
import scripts.lib.core.peers.Mismatch;
import scripts.lib.core.peers.SettingsResponse;
import scripts.lib.core.util.Phrases;

/**
 * What the {@link Planner} has seen of the cluster. This turns it into a plan, and sends no request.
 *
 * @param settings the result of asking each reachable, unfenced broker for its settings
 * @param obstacle why nothing can be predicted for the partitions, if that is so
 */
record FaultEvidence(
        List<Target> known,
        Optional<ImpactModel.LinkFaults> links,
        ClusterState state,
        Map<Integer, SettingsResponse.Outcome> settings,
        List<Mismatch> mismatches,
        TopicEvidence topics,
        Optional<String> obstacle) {
    Plan plan(FaultRequest fault, List<Target> targets, String clusterId) {
        List<Integer> failing = Target.ids(targets);
        StopEvidence evidence = toStopEvidence();
        StopForecast forecast = new StopForecast(evidence, failing);

        List<Effect> effects = quorumEffects(forecast.after);
        if (obstacle.isPresent()) {
            effects.add(Effect.unknown(obstacle.get()));
        } else {
            effects.addAll(
                    ForecastText.aboutPartitions(forecast, topics.partitions().size()));
            effects.addAll(findGaps());
        }
        if (forecast.reliesOnReplicas && effects.stream().noneMatch(Effect::isHarmful)) {
            String check = "./jbang health --restart "
                    + failing.stream().map(String::valueOf).collect(joining(" "));
            effects.add(Effect.note(
                    Effect.ASSUMPTION,
                    "This assumes that the other in-sync replicas work, which '" + check + "' checks."));
        }
        return new Plan(
                fault, targets, effects, forecast.impacts, evidence.cluster().controller(), clusterId);
    }

    StopEvidence toStopEvidence() {
        List<SeenBroker> brokers = seeBrokers();
        return new StopEvidence(
                modelOf(brokers),
                mismatches,
                obstacle.isEmpty() ? topics.partitions() : List.of(),
                topics.unclean(),
                brokers.stream()
                        .filter(SeenBroker::isDoubtful)
                        .map(SeenBroker::id)
                        .collect(toCollection(TreeSet::new)),
                topics.unlisted(),
                StopEvidence.Survey.NONE);
    }

    private List<SeenBroker> seeBrokers() {
        Map<Integer, SeenBroker> brokers = new TreeMap<>();
        for (Node broker : state.brokers()) {
            brokers.put(broker.id(), SeenBroker.listed(broker, portOf(broker.id()), progressOf(broker.id())));
        }
        for (PartitionReplicas partition : topics.partitions()) {
            for (int id : partition.replicas()) {
                brokers.computeIfAbsent(
                        id, _ -> SeenBroker.unlisted(id, topics.unlisted().contains(id), progressOf(id)));
            }
        }
        return List.copyOf(brokers.values());
    }

    private PortState portOf(int id) {
        if (isAny(id, node -> node.isGoneIn(state))) {
            return PortState.CLOSED;
        } else if (state.portOf(id) == PortState.REJECTS) {
            return PortState.REJECTS;
        }
        return switch (settings.getOrDefault(id, SettingsResponse.Outcome.READ)) {
            case READ, DENIED, FAILED -> PortState.RESPONDS;
            case NO_RESPONSE -> PortState.SILENT;
            case OTHER_BROKER -> PortState.CLOSED;
        };
    }

    /** One sample of the quorum has to be enough here, because watching the nodes would delay the fault. */
    private Progress progressOf(int id) {
        if (isAny(id, node -> node.state() != Target.State.UNKNOWN && !node.isRunning())) {
            return Progress.SILENT;
        } else if (state.activeQuorum().isEmpty()) {
            boolean hasStopped = state.status().isLeaderless() && state.portOf(id) == PortState.CLOSED;
            return hasStopped ? Progress.SILENT : Progress.UNKNOWN;
        } else if (state.running().contains(id) || isAny(id, node -> node.isSeenFetchingIn(state))) {
            return isBehind(id) ? Progress.BEHIND : Progress.CAUGHT_UP;
        }

        // One late fetch doesn't show that a broker has stopped, unless it is gone or fenced too.
        boolean isUnfenced = state.brokers().stream().anyMatch(broker -> broker.id() == id && !broker.isFenced());
        if (isAny(id, node -> node.isGoneIn(state)) || (isBehind(id) && !isUnfenced)) {
            return Progress.SILENT;
        }
        return isBehind(id) ? Progress.BEHIND : Progress.UNKNOWN;
    }

    /** A new leader hasn't heard from any broker yet, so only an old time counts. */
    private boolean isBehind(int id) {
        return state.activeQuorum()
                .filter(sample -> sample.brokerReplica(id).lastCaughtUpMs() >= 0
                        && !sample.isRecent(sample.brokerReplica(id).lastCaughtUpMs()))
                .isPresent();
    }

    private boolean isAny(int id, Predicate<Target> condition) {
        return idsOf(condition).contains(id);
    }

    private List<Effect> quorumEffects(ImpactModel after) {
        List<Effect> effects = new ArrayList<>();
        effects.add(
                switch (state.status()) {
                    case DENIED -> Effect.harm("quorum-denied", Effect.QUORUM_DENIED);
                    case NOT_SHOWN, UNKNOWN, FAILED ->
                        Effect.harm(
                                "quorum-unknown",
                                "The quorum is unknown, because the active controller didn't respond.");
                    case ACTIVE, NO_LEADER, LOST, UNSUPPORTED -> ForecastText.aboutQuorum(after);
                });
        if (links.isEmpty() && after.hasQuorum() && after.controller() != ImpactModel.ZOOKEEPER) {
            effects.add(Effect.note("links-unknown", "The links between the remaining nodes can't be checked."));
        }
        return effects;
    }

    /** Says what the forecast of the partitions couldn't see. */
    private List<Effect> findGaps() {
        List<Effect> gaps = new ArrayList<>();
        if (topics.hiddenCount() > 0) {
            String sentence = "The impact on " + Phrases.countOf(topics.hiddenCount(), "topic")
                    + " is unknown, because the principal lacks DESCRIBE.";
            gaps.add(Effect.harm("hidden", sentence, topics.hiddenCount()));
        }
        if (settings.values().stream().anyMatch(outcome -> outcome != SettingsResponse.Outcome.READ)) {
            gaps.add(Effect.note(
                    "defaults-unknown",
                    "A broker may have a higher min ISR or other listeners, because its settings couldn't be read."));
        }
        if (!topics.outsideSharedIsrs()
                        .containsAll(settings.keySet().stream()
                                .filter(this::isBehind)
                                .toList())
                && !topics.partitions().isEmpty()) {
            gaps.add(Effect.note("outdated", "The ISRs may be outdated, because a broker is behind on the metadata."));
        }
        return gaps;
    }

    /** If the quorum can't be described, the forecast for the partitions assumes that it holds. */
    private ImpactModel modelOf(List<SeenBroker> brokers) {
        var faults = links.orElse(ImpactModel.LinkFaults.NONE);
        List<Integer> voters = idsOf(Target::isVoter);
        List<Integer> gone = idsOf(node -> node.isGoneIn(state) && !node.isSeenFetchingIn(state));
        Set<Integer> down = new TreeSet<>(gone);
        brokers.stream().filter(SeenBroker::isDown).forEach(broker -> down.add(broker.id()));
        state.brokers().stream().filter(Node::isFenced).forEach(broker -> down.add(broker.id()));
        return switch (state.status()) {
            case ACTIVE -> {
                // An isolated broker doesn't know that it is fenced, but the others no longer have it in their ISRs.
                QuorumSample quorum = state.sample().orElseThrow();
                topics.outsideSharedIsrs().stream()
                        .filter(id -> quorum.replica(id).lastFetchMs() >= 0 && !quorum.isFetching(id))
                        .forEach(down::add);
                yield new ImpactModel(quorum.voterIds(), quorum.caughtUp(), quorum.leader(), gone, down, faults);
            }
            case DENIED, UNSUPPORTED, NOT_SHOWN, UNKNOWN, FAILED ->
                new ImpactModel(List.of(), List.of(), ImpactModel.ZOOKEEPER, gone, down, faults);
            case NO_LEADER, LOST -> new ImpactModel(voters, voters, ImpactModel.NONE, gone, down, faults);
        };
    }

    private List<Integer> idsOf(Predicate<Target> condition) {
        return Target.ids(known.stream().filter(condition).toList());
    }
}
