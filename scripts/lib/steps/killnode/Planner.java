package scripts.lib.steps.killnode;

import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import org.apache.kafka.common.Node;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.connection.ConnectedAdmin;
import scripts.lib.core.connection.Contact;
import scripts.lib.core.connection.Endpoint;
import scripts.lib.core.forecast.StopEvidence;
import scripts.lib.core.forecast.StopForecast;
import scripts.lib.core.kafka.ClusterNodes;
import scripts.lib.core.kafka.ClusterState;
import scripts.lib.core.kafka.ImpactModel;
import scripts.lib.core.kafka.QuorumSample;
import scripts.lib.core.kafka.QuorumStatus;
import scripts.lib.core.observer.ClusterObserver;
import scripts.lib.core.peers.Mismatch;
import scripts.lib.core.peers.Peers;
import scripts.lib.core.peers.SettingsResponse;
import scripts.lib.core.util.Phrases;

/** Collects the evidence for the forecast of a fault. Unlike health, it doesn't watch the replicas. */
public record Planner(Clients clients, List<Target> known, Optional<ImpactModel.LinkFaults> links) {
    Plan plan(FaultRequest fault, List<Target> targets) throws Exception {
        try (ClusterObserver observer = ClusterObserver.open(clients, scopeFor(known))) {
            ClusterState state = observer.await(this::isEnough, clients.timeout());
            if (state.status() == QuorumStatus.FAILED) {
                String reason = "the request for the quorum failed: "
                        + observer.quorumError().getMessage();
                return Plan.unknown(fault, targets, reason);
            }
            return plan(fault, targets, state, observer.contact);
        } catch (Contact.Unreachable e) {
            if (!e.problems.contains(Endpoint.SILENT)) {
                throw e;
            }
            return Plan.unknown(fault, targets, "no broker responded within --timeout");
        }
    }

    /** An election is worth waiting for only if a majority of the voters is left. */
    private boolean isEnough(ClusterState state) {
        boolean mayElect =
                idsOf(node -> node.isVoter() && !node.isGoneIn(state)).size() * 2
                        > idsOf(Target::isVoter).size();
        boolean areNodesKnown = scopeFor(known) == ClusterObserver.Scope.QUORUM || state.hasTriedAllPorts();
        return areNodesKnown
                && known.stream().noneMatch(node -> isInDoubt(node, state))
                && (state.isConclusive() || (state.status().isLeaderless() && !mayElect));
    }

    /** A node that has just failed still has a recent fetch, and a running node's port may be out of reach. */
    private static boolean isInDoubt(Target node, ClusterState state) {
        boolean seemsAlive = state.activeQuorum()
                .filter(quorum -> quorum.timeMs() >= 0 && quorum.followers().contains(node.id()))
                .isPresent();
        return node.state() == Target.State.UNKNOWN
                && (!node.isBroker() || state.portOf(node.id()).hasFailed())
                && (seemsAlive
                        || (state.activeQuorum().isPresent() && state.running().contains(node.id())))
                && !state.seenFetching().contains(node.id());
    }

    private Plan plan(FaultRequest fault, List<Target> targets, ClusterState state, Contact contact)
            throws InterruptedException {
        List<Integer> failing = Target.ids(targets);
        List<Integer> reachable = idsOf(node -> node.isBroker() && !node.isGoneIn(state));
        List<Node> serving = state.brokers().stream()
                .filter(node -> !node.isFenced() && reachable.contains(node.id()))
                .toList();
        BrokerEvidence brokers = new BrokerEvidence(clients, state, serving, failing);

        List<Mismatch> mismatches = List.of();
        TopicEvidence topics = new TopicEvidence(List.of(), 0, Set.of(), Set.of());
        Optional<String> obstacle;
        Node source = state.usableBrokers().stream().findFirst().orElse(contact.node());
        try (var client = new ConnectedAdmin(ConnectedAdmin.create(clients, source), contact)) {
            ConnectedAdmin.turnTo(client.admin(), source, clients.timeoutMs());
            Peers peers = brokers.peers();
            mismatches = brokers.findMismatches(peers);

            // If a target can't list its topics, the other brokers' disks reveal those that have further replicas.
            List<Integer> disks = Collections.disjoint(outOfReach(state), failing)
                    ? reachable.stream().filter(failing::contains).toList()
                    : ClusterNodes.ids(serving);
            topics = TopicEvidence.query(client.admin(), peers, disks, clients.timeoutMs());
            List<Integer> unlisted = idsOf(
                    node -> failing.contains(node.id()) && !node.isBroker() && node.state() == Target.State.UNKNOWN);
            obstacle = topics.findObstacle(contact.view().isApacheKafka(), ClusterNodes.ids(state.brokers()), unlisted);
        } catch (ExecutionException e) {
            obstacle = Optional.of(String.valueOf(e.getCause().getMessage()));
        }

        ImpactModel cluster = modelOf(state, topics);
        var evidence = new StopEvidence(
                cluster,
                mismatches,
                obstacle.isEmpty() ? topics.partitions() : List.of(),
                topics.unclean(),
                obstacle.isEmpty() ? findDoubtful(state, brokers, topics) : Set.of(),
                topics.unlisted(),
                StopEvidence.Survey.NONE);
        StopForecast forecast = new StopForecast(evidence, failing);

        List<Effect> effects = quorumEffects(state, forecast.after);
        if (obstacle.isPresent()) {
            effects.add(Effect.unknown(obstacle.get()));
        } else {
            effects.addAll(
                    ForecastText.aboutPartitions(forecast, topics.partitions().size()));
            effects.addAll(findGaps(topics, brokers));
        }
        if (forecast.reliesOnReplicas && effects.stream().noneMatch(Effect::isHarmful)) {
            String check = "./jbang health --restart "
                    + failing.stream().map(String::valueOf).collect(joining(" "));
            effects.add(Effect.note(
                    Effect.ASSUMPTION,
                    "This assumes that the other in-sync replicas work, which '" + check + "' checks."));
        }
        return new Plan(
                fault,
                targets,
                effects,
                forecast.impacts,
                cluster.controller(),
                contact.view().clusterId());
    }

    /** Returns the brokers that Kafka still counts on, although this client can't use them or they lack metadata. */
    private Set<Integer> findDoubtful(ClusterState state, BrokerEvidence brokers, TopicEvidence topics) {
        Set<Integer> doubtful = new TreeSet<>(topics.unlisted());
        doubtful.addAll(brokers.brokersWhose(
                Set.of(SettingsResponse.Outcome.NO_RESPONSE, SettingsResponse.Outcome.OTHER_BROKER)::contains));
        doubtful.addAll(outOfReach(state));
        doubtful.addAll(brokers.behindOnMetadata());

        // A running broker may have been unfenced since it was listed.
        List<Integer> running =
                idsOf(node -> !node.isGoneIn(state) && state.running().contains(node.id()));
        state.brokers().stream()
                .filter(broker -> broker.isFenced() && running.contains(broker.id()))
                .forEach(broker -> doubtful.add(broker.id()));
        return doubtful;
    }

    /** Returns the brokers whose ports have failed, although the cluster still counts them as running. */
    private List<Integer> outOfReach(ClusterState state) {
        return idsOf(node -> node.isBroker()
                && node.state() == Target.State.UNKNOWN
                && node.isGoneIn(state)
                && (isFetching(node, state) || state.running().contains(node.id())));
    }

    private static boolean isFetching(Target node, ClusterState state) {
        return node.state() == Target.State.UNKNOWN && state.seenFetching().contains(node.id());
    }

    private List<Effect> quorumEffects(ClusterState state, ImpactModel after) {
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
    private static List<Effect> findGaps(TopicEvidence topics, BrokerEvidence brokers) {
        List<Effect> gaps = new ArrayList<>();
        if (topics.hiddenCount() > 0) {
            String sentence = "The impact on " + Phrases.countOf(topics.hiddenCount(), "topic")
                    + " is unknown, because the principal lacks DESCRIBE.";
            gaps.add(Effect.harm("hidden", sentence, topics.hiddenCount()));
        }
        if (!brokers.brokersWhose(outcome -> outcome != SettingsResponse.Outcome.READ)
                .isEmpty()) {
            gaps.add(Effect.note(
                    "defaults-unknown",
                    "A broker may have a higher min ISR or other listeners, because its settings couldn't be read."));
        }
        if (!topics.outsideSharedIsrs().containsAll(brokers.behindOnMetadata())
                && !topics.partitions().isEmpty()) {
            gaps.add(Effect.note("outdated", "The ISRs may be outdated, because a broker is behind on the metadata."));
        }
        return gaps;
    }

    /** If the quorum can't be described, the forecast for the partitions assumes that it holds. */
    private ImpactModel modelOf(ClusterState state, TopicEvidence topics) {
        var faults = links.orElse(ImpactModel.LinkFaults.NONE);
        List<Integer> voters = idsOf(Target::isVoter);
        List<Integer> gone = idsOf(node -> node.isGoneIn(state) && !isFetching(node, state));
        Set<Integer> down = new TreeSet<>(gone);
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

    /** Returns the nodes that have failed. */
    public static List<Target> findGone(Clients clients, List<Target> nodes) throws InterruptedException {
        if (scopeFor(nodes) == ClusterObserver.Scope.QUORUM) {
            return nodes.stream().filter(node -> !node.isRunning()).toList();
        }

        try (ClusterObserver observer = ClusterObserver.open(clients, ClusterObserver.Scope.ALL_NODES)) {
            ClusterState state = observer.await(now -> now.isConclusive() && now.hasTriedAllPorts(), clients.timeout());
            return nodes.stream().filter(node -> node.isGoneIn(state)).toList();
        }
    }

    /** The ports matter only if the runtime can't see the processes. */
    private static ClusterObserver.Scope scopeFor(List<Target> nodes) {
        boolean isAnyUnknown = nodes.stream().anyMatch(node -> node.state() == Target.State.UNKNOWN);
        return isAnyUnknown ? ClusterObserver.Scope.ALL_NODES : ClusterObserver.Scope.QUORUM;
    }
}
