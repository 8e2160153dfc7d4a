package scripts.lib.steps.killnode;

import static scripts.lib.core.util.ExitCodes.INCOMPLETE;
import static scripts.lib.core.util.ExitCodes.MISSED;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.connection.Contact;
import scripts.lib.core.kafka.ClusterState;
import scripts.lib.core.kafka.QuorumStatus;
import scripts.lib.core.observer.ClusterObserver;
import scripts.lib.core.util.ExitCodes.Exit;

/** Waits until restored nodes follow the active controller. An open port doesn't prove that the quorum accepts them. */
record Rejoining(Clients clients, List<Target> nodes) {
    /** Dedicated controllers must be able to start before the first broker, so they don't wait long for one. */
    private static final Duration BROKER_SEARCH_LIMIT = Duration.ofSeconds(10);

    /** Returns false if there is no quorum, or if this client has no way to describe it. */
    boolean await() throws Exception {
        Clients searching = nodes.stream().anyMatch(Target::isBroker)
                ? clients
                : clients.withTimeout(Collections.min(List.of(clients.timeout(), BROKER_SEARCH_LIMIT)));
        try (ClusterObserver observer = ClusterObserver.open(searching, ClusterObserver.Scope.ALL_NODES)) {
            List<Target> brokers = findBrokers(observer.contact.view().listsFenced());
            ClusterState state = observer.await(
                    now -> now.isConclusive() && findLeftOut(now, brokers).isEmpty(), clients.timeout());

            Optional<Target> leftOut = findLeftOut(state, brokers);
            if (leftOut.isPresent()) {
                throw new Exit(
                        MISSED,
                        leftOut.get().name()
                                + " hasn't rejoined the cluster within --timeout. Check its log, or run './jbang"
                                + " health'.");
            } else if (state.status() == QuorumStatus.NOT_SHOWN || state.status() == QuorumStatus.FAILED) {
                throw new Exit(INCOMPLETE, "The active controller didn't say whether the nodes have rejoined.");
            }
            return state.activeQuorum().isPresent();
        } catch (Contact.Unreachable noBroker) {
            return false;
        }
    }

    /** Before Kafka 4.0, only its replicas show that a fenced node is a broker. */
    private List<Target> findBrokers(boolean areFencedListed) throws Exception {
        List<Target> brokers = new ArrayList<>();
        for (Target node : nodes) {
            boolean mayBeUnlisted = !areFencedListed && node.state() == Target.State.UNKNOWN;
            if (node.isBroker()
                    || (mayBeUnlisted && new Selector(clients, nodes).hasReplicas(String.valueOf(node.id())))) {
                brokers.add(node);
            }
        }
        return brokers;
    }

    private Optional<Target> findLeftOut(ClusterState state, List<Target> brokers) {
        return nodes.stream()
                .filter(node -> node.isLeftOutIn(state, brokers.contains(node)))
                .findFirst();
    }
}
