package scripts.lib.steps.killnode;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.kafka.ClusterState;
import scripts.lib.core.kafka.PortState;
import scripts.lib.core.kafka.QuorumSample;
import scripts.lib.core.observer.ClusterObserver;
import scripts.lib.core.util.Await;
import scripts.lib.core.util.Daemons;

/**
 * Looks for evidence that the user's kill command has affected the nodes. It watches while the command runs,
 * because a supervisor such as Kubernetes may have replaced a node by the time that the command returns.
 */
final class EffectWatch implements AutoCloseable {
    private static final int POLL_INTERVAL_MS = 200;

    private final Clients clients;
    private final Plan plan;
    private final Set<Integer> affectedIds = ConcurrentHashMap.newKeySet();
    private volatile boolean isOver;

    EffectWatch(Clients clients, Plan plan) {
        this.clients = clients;
        this.plan = plan;
    }

    /** Returns once the state before the command is known. Only a change from that state is evidence. */
    void start() throws InterruptedException {
        ClusterObserver observer = ClusterObserver.open(clients, ClusterObserver.Scope.ALL_NODES);
        Predicate<ClusterState> isQuorumKnown = now -> now.isConclusive()
                || (plan.activeController() < 0 && now.ports().keySet().containsAll(Target.ids(plan.nodes())));
        try {
            ClusterState before = observer.await(isQuorumKnown.and(ClusterState::hasTriedAllPorts), clients.timeout());
            observer.takeDisconnected();
            Daemons.start("effect-watch", () -> watch(observer, before));
        } catch (InterruptedException e) {
            observer.close();
            throw e;
        }
    }

    private void watch(ClusterObserver observer, ClusterState before) {
        try (observer) {
            while (!isOver) {
                Thread.sleep(POLL_INTERVAL_MS);
                ClusterState now = observer.poll(POLL_INTERVAL_MS);
                affectedIds.addAll(observer.takeDisconnected());
                Target.ids(plan.nodes()).stream()
                        .filter(id -> showsEffectOn(id, before, now))
                        .forEach(affectedIds::add);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns true if the node's port has failed, or if the others have fenced it, replaced it, or miss it. */
    static boolean showsEffectOn(int node, ClusterState before, ClusterState now) {
        if (before.portOf(node) == PortState.CLOSED && !before.running().contains(node)) {
            // The node was dead already, and its fencing is the effect of an earlier fault.
            return false;
        }

        boolean hasResponded = before.portOf(node) == PortState.RESPONDS;
        if ((hasResponded && now.portOf(node).hasFailed()) || (isUnfenced(node, before) && !isUnfenced(node, now))) {
            return true;
        }

        QuorumSample earlier = before.activeQuorum().orElse(null);
        QuorumSample later = now.activeQuorum().orElse(null);
        if (earlier == null || !earlier.isFetching(node)) {
            return false;
        } else if (later == null) {
            // A lost quorum speaks only for a node that is out of reach, and without which there is no majority.
            boolean isNeeded = earlier.followers().contains(node)
                    && (earlier.followers().size() - 1) * 2 <= earlier.voters().size();
            return now.status().isLeaderless() && !hasResponded && isNeeded;
        }

        // A new leader hasn't heard from any follower yet, so an election says nothing about those.
        return later.epoch() > earlier.epoch() ? earlier.leader() == node : !later.isFetching(node);
    }

    private static boolean isUnfenced(int node, ClusterState state) {
        return state.brokers().stream().anyMatch(broker -> broker.id() == node && !broker.isFenced());
    }

    /** Waits until every node is affected or the time is up, and returns how long that took. */
    Duration await(Duration timeout) throws InterruptedException {
        long startNanos = System.nanoTime();
        Await.within(timeout, () -> plan.nodes().stream().allMatch(this::isAffected));
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    boolean isAffected(Target node) {
        return affectedIds.contains(node.id());
    }

    @Override
    public void close() {
        isOver = true;
    }
}
