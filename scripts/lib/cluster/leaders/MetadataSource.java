//DEPS org.apache.kafka:kafka-clients:4.4.0

package scripts.lib.cluster.leaders;

import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Node;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.kafka.ClusterState;
import scripts.lib.core.kafka.PortState;
import scripts.lib.core.observer.ClusterObserver;

/**
 * The broker with the newest metadata, and how far that metadata can be trusted. An active controller adds a record to
 * the metadata log twice a second, so the offset of a broker that follows it must advance. If those records are
 * turned off, the broker must have the whole log instead.
 */
record MetadataSource(Node broker, Freshness freshness, ClusterState state) {
    /** This is enough to confirm that the quorum is lost if most voters are down, or that a broker is paused. */
    private static final int MAX_WAIT_MS = 6_000;

    enum Freshness {
        CURRENT,
        /** The quorum is lost, so the metadata can't change. */
        FROZEN,
        /** The metadata is behind or didn't advance, but there is no proof that the quorum is lost. */
        MAYBE_FROZEN,
        /** The quorum wasn't described to this client, or the cluster uses ZooKeeper. */
        UNKNOWN
    }

    static MetadataSource find(Clients clients) throws InterruptedException {
        try (ClusterObserver observer = ClusterObserver.open(clients, ClusterObserver.Scope.BROKERS)) {
            Map<Integer, Long> firstOffsets = new HashMap<>();
            Duration limit = Duration.ofMillis(observer.contact.extend(MAX_WAIT_MS));

            ClusterState last = observer.await(
                    state -> choose(observer, state, firstOffsets).isSettled(),
                    Collections.min(List.of(clients.timeout(), limit)));
            return choose(observer, last, firstOffsets);
        }
    }

    /** A broker that replays a backlog advances too, so every broker must have had its chance to respond. */
    private boolean isSettled() {
        return freshness != Freshness.MAYBE_FROZEN
                && state.brokers().stream().noneMatch(node -> state.portOf(node.id()) == PortState.UNKNOWN);
    }

    private static MetadataSource choose(
            ClusterObserver observer, ClusterState state, Map<Integer, Long> firstOffsets) {
        List<Node> responding = state.brokers().stream()
                .filter(node -> state.portOf(node.id()) == PortState.RESPONDS)
                .toList();
        responding.forEach(node -> firstOffsets.putIfAbsent(node.id(), observer.offsetOf(node)));

        Node newest = responding.stream()
                .max(Comparator.comparingLong(observer::offsetOf))
                .orElse(observer.contact.node());
        boolean hasAdvanced = observer.offsetOf(newest) > firstOffsets.getOrDefault(newest.id(), Long.MAX_VALUE);
        boolean hasWholeLog = observer.offsetOf(newest) >= 0
                && state.activeQuorum()
                        .filter(quorum -> observer.offsetOf(newest) + 1 >= quorum.highWatermark())
                        .isPresent();
        boolean isFollowing =
                (hasAdvanced || hasWholeLog) && state.usableBrokers().contains(newest);
        return new MetadataSource(newest, judge(state, isFollowing), state);
    }

    private static Freshness judge(ClusterState state, boolean isFollowing) {
        return switch (state.status()) {
            case LOST -> Freshness.FROZEN;
            case UNSUPPORTED -> Freshness.UNKNOWN;
            // Until the quorum has replied, nothing shows whether even the newest broker is behind.
            case UNKNOWN, NO_LEADER -> Freshness.MAYBE_FROZEN;
            case ACTIVE -> isFollowing ? Freshness.CURRENT : Freshness.MAYBE_FROZEN;
            // A broker that replays a backlog advances too, and only the quorum's offset would reveal that.
            case NOT_SHOWN, DENIED, FAILED -> isFollowing ? Freshness.UNKNOWN : Freshness.MAYBE_FROZEN;
        };
    }
}
