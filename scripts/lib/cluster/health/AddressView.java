package scripts.lib.cluster.health;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.Node;
import scripts.lib.core.connection.Endpoint;
import scripts.lib.core.kafka.ClusterNodes;
import scripts.lib.core.kafka.NodeView;
import scripts.lib.core.kafka.QuorumSample;

/**
 * What one address reports about its cluster. Every address is asked for the first sample of the quorum before any is
 * asked for the second. In one cluster, no second sample can therefore be older than a first one, even in an election.
 */
record AddressView(String address, NodeView view, Optional<QuorumSample> first, Optional<QuorumSample> second) {
    private static final Comparator<QuorumSample> BY_AGE =
            Comparator.comparingLong(QuorumSample::epoch).thenComparingLong(QuorumSample::highWatermark);

    /** Returns true if no timing can explain the difference. */
    boolean isSeparateFrom(AddressView other) {
        if (view.isOtherCluster(other.view)) {
            return true;
        } else if (second.isPresent() && other.second.isPresent()) {
            return Collections.disjoint(
                    second.get().voterIds(), other.second.get().voterIds());
        }
        return false;
    }

    /** A deposed leader keeps describing its quorum for a moment, so this counts only if it lasts. */
    boolean disagreesWith(AddressView other) {
        if (Stream.of(first, second, other.first, other.second).anyMatch(Optional::isEmpty)) {
            boolean areBrokersListed = !brokers().isEmpty() && !other.brokers().isEmpty();
            return isSeparateFrom(other) || (areBrokersListed && Collections.disjoint(brokers(), other.brokers()));
        }

        QuorumSample own = second.orElseThrow();
        QuorumSample theirs = other.second.orElseThrow();
        boolean isSameLeader = own.leader() == theirs.leader() && !haveOtherEndpoints(own, theirs);
        return isSeparateFrom(other)
                || (own.epoch() == theirs.epoch() && !isSameLeader)
                || BY_AGE.compare(own, other.first.orElseThrow()) < 0
                || BY_AGE.compare(theirs, first.orElseThrow()) < 0;
    }

    /** A broker before version 3.9 reports no endpoints, even if its controller knows them. */
    private static boolean haveOtherEndpoints(QuorumSample own, QuorumSample theirs) {
        return !own.endpoints().isEmpty()
                && !theirs.endpoints().isEmpty()
                && !Set.copyOf(own.endpoints()).equals(Set.copyOf(theirs.endpoints()));
    }

    List<Integer> brokers() {
        return ClusterNodes.ids(view.nodes());
    }

    /** An address that no broker advertises, such as a load balancer's, is attributed to its cluster's first broker. */
    int node() {
        return view.nodes().stream()
                .filter(node -> Endpoint.address(node).equals(address))
                .findAny()
                .or(() -> view.nodes().stream().findFirst())
                .map(Node::id)
                .orElse(-1);
    }

    /** Returns one view of each cluster. */
    static List<AddressView> distinctClusters(List<AddressView> views) {
        List<AddressView> distinct = new ArrayList<>();
        views.stream()
                .sorted(Comparator.comparing(view -> view.second.isEmpty()))
                .forEachOrdered(view -> {
                    if (distinct.stream().allMatch(view::disagreesWith)) {
                        distinct.add(view);
                    }
                });
        return distinct;
    }
}
