package scripts.lib.steps.killnode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import org.apache.kafka.common.Node;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.connection.ConnectedAdmin;
import scripts.lib.core.connection.Contact;
import scripts.lib.core.connection.Endpoint;
import scripts.lib.core.kafka.ClusterNodes;
import scripts.lib.core.kafka.ClusterState;
import scripts.lib.core.kafka.ImpactModel;
import scripts.lib.core.kafka.PortState;
import scripts.lib.core.kafka.QuorumSample;
import scripts.lib.core.kafka.QuorumStatus;
import scripts.lib.core.observer.ClusterObserver;
import scripts.lib.core.peers.Mismatch;

/** Compares the cluster without the nodes that are already gone, and the cluster without the targets too. */
public record Predictor(Clients clients, List<Target> known, Optional<ImpactModel.LinkFaults> links) {
    Plan predict(FaultRequest fault, List<Target> targets) throws Exception {
        try (ClusterObserver observer = ClusterObserver.open(clients, scopeFor(known))) {
            ClusterState state = observer.await(this::isEnough, clients.timeout());
            if (state.status() == QuorumStatus.FAILED) {
                Effect failed =
                        Effect.unknown("the request for the quorum failed: " + observer.quorumError.getMessage());
                return new Plan(fault, targets, List.of(failed), ImpactModel.NONE, null);
            }
            return predict(fault, targets, state, observer.contact);
        } catch (Contact.Unreachable e) {
            if (!e.problems.contains(Endpoint.SILENT)) {
                throw e;
            }
            return new Plan(
                    fault,
                    targets,
                    List.of(Effect.unknown("no broker responded within --timeout")),
                    ImpactModel.NONE,
                    null);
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

    private Plan predict(FaultRequest fault, List<Target> targets, ClusterState state, Contact contact)
            throws InterruptedException {
        List<Integer> failing = Target.ids(targets);
        List<Integer> liveBrokers = idsOf(node -> node.isBroker() && !node.isGoneIn(state));
        Node broker = state.usableBrokers().stream().findFirst().orElse(contact.node());
        PeerQuery peers = new PeerQuery(state, failing);

        List<Mismatch> mismatches = List.of();
        List<Effect> effects = new ArrayList<>();
        try (var client = new ConnectedAdmin(ConnectedAdmin.create(clients, broker), contact)) {
            ConnectedAdmin.turnTo(client.admin(), broker, clients.timeoutMs());
            mismatches = peers.findMismatches(client.admin(), liveBrokers, clients.timeoutMs());
            TopicForecast topics = TopicForecast.query(client.admin(), liveBrokers, failing, clients.timeoutMs());
            List<Integer> listed = ClusterNodes.ids(state.brokers());
            if (topics.partitions().stream()
                    .allMatch(each -> each.followsKafkasRules(contact.view().isApacheKafka(), listed))) {
                ImpactModel before = modelOf(state, mismatches);
                effects.addAll(topics.effects(before, before.without(failing)));
                topics.unreachableLeaders(before.without(failing), failing, findOutOfReach(state, peers, failing))
                        .ifPresent(effects::add);
            } else {
                effects.add(Effect.unknown("the server's metadata doesn't follow Apache Kafka's rules"));
            }
        } catch (ExecutionException e) {
            effects.add(Effect.unknown(String.valueOf(e.getCause().getMessage())));
        }

        ImpactModel after = modelOf(state, mismatches).without(failing);
        effects.addAll(0, quorumEffects(state, after));
        return new Plan(
                fault, targets, effects, after.controller(), contact.view().clusterId());
    }

    /** Returns the brokers that Kafka would still make leaders, although this client can't use them. */
    private List<Integer> findOutOfReach(ClusterState state, PeerQuery peers, List<Integer> failing) {
        return idsOf(node -> !failing.contains(node.id())
                && (state.portOf(node.id()) == PortState.REJECTS
                        || peers.hasFailedToRespond(node.id())
                        || (node.isGoneIn(state) && isFetching(node, state))));
    }

    private static boolean isFetching(Target node, ClusterState state) {
        return node.state() == Target.State.UNKNOWN && state.seenFetching().contains(node.id());
    }

    private List<Effect> quorumEffects(ClusterState state, ImpactModel after) {
        if (state.status() == QuorumStatus.DENIED) {
            return List.of(new Effect(Effect.Risk.HARM, Effect.QUORUM_DENIED, "quorum-denied", List.of()));
        } else if (links.isEmpty() && after.hasQuorum() && after.controller() != ImpactModel.ZOOKEEPER) {
            String sentence = "The links between the remaining nodes can't be checked.";
            return List.of(quorumEffect(after), new Effect(Effect.Risk.NONE, sentence, "links-unknown", List.of()));
        }
        return List.of(quorumEffect(after));
    }

    /** If the quorum can't be described, the forecast for the partitions assumes that it holds. */
    private ImpactModel modelOf(ClusterState state, List<Mismatch> mismatches) {
        var faults = Mismatch.addTo(links.orElse(ImpactModel.LinkFaults.NONE), mismatches);
        List<Integer> voters = idsOf(Target::isVoter);
        List<Integer> gone = idsOf(node -> node.isGoneIn(state));
        List<Integer> notVoting = idsOf(node -> node.isGoneIn(state) && !isFetching(node, state));
        return switch (state.status()) {
            case ACTIVE -> {
                QuorumSample quorum = state.sample().orElseThrow();
                yield new ImpactModel(quorum.voterIds(), quorum.caughtUp(), quorum.leader(), notVoting, gone, faults);
            }
            case DENIED, UNSUPPORTED ->
                new ImpactModel(List.of(), List.of(), ImpactModel.ZOOKEEPER, gone, gone, faults);
            default -> new ImpactModel(voters, voters, ImpactModel.NONE, gone, gone, faults);
        };
    }

    static Effect quorumEffect(ImpactModel after) {
        long left = after.connectedVoters();
        int voters = after.voters().size();
        List<Object> counts = List.of(left, voters);
        String obstacle =
                after.links().cut().isEmpty() ? " able to reach each other" : " connected despite the cut links";
        String remaining = "With this fault, " + left + " of " + voters + " voters remain" + (left == 1 ? "s" : "")
                + (left < after.remainingVoters().size() ? obstacle : "");

        if (after.controller() == ImpactModel.ZOOKEEPER) {
            String sentence = "The cluster reports no KRaft quorum.";
            return new Effect(Effect.Risk.NONE, sentence, "zookeeper", counts);
        } else if (voters == 0) {
            return new Effect(
                    Effect.Risk.HARM, "The active controller and the voters are unknown.", "no-voters", counts);
        } else if (after.controller() == ImpactModel.NONE) {
            String sentence = "No active controller was found. " + remaining + ".";
            return new Effect(Effect.Risk.HARM, sentence, "no-controller", counts);
        } else if (!after.hasQuorum()) {
            return new Effect(Effect.Risk.HARM, remaining + ", so the quorum is lost.", "lost", counts);
        } else if (!after.withSlowLinksCut().hasQuorum()) {
            return new Effect(Effect.Risk.HARM, remaining + ", but slow links may cost the quorum.", "slow", counts);
        }
        return new Effect(Effect.Risk.NONE, remaining + ", so the quorum holds.", "holds", counts);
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
