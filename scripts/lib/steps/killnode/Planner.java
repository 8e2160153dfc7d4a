package scripts.lib.steps.killnode;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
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
import scripts.lib.core.kafka.QuorumStatus;
import scripts.lib.core.observer.ClusterObserver;
import scripts.lib.core.peers.Mismatch;
import scripts.lib.core.peers.Peers;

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

        return new FaultEvidence(known, links, state, brokers.outcomes(), mismatches, topics, obstacle)
                .plan(fault, targets, contact.view().clusterId());
    }

    /** Returns the brokers whose ports have failed, although the cluster still counts them as running. */
    private List<Integer> outOfReach(ClusterState state) {
        return idsOf(node -> node.isBroker()
                && node.state() == Target.State.UNKNOWN
                && node.isGoneIn(state)
                && (node.isSeenFetchingIn(state) || state.running().contains(node.id())));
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
