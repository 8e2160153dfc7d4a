package scripts.lib.core.connection;

import static java.util.stream.Collectors.*;
import static scripts.lib.core.util.ExitCodes.*;

import java.util.*;
import java.util.Collections;
import java.util.concurrent.*;
import org.apache.kafka.common.Node;
import scripts.lib.core.kafka.NodeView;

/** Compares the clusters behind a list of addresses. Another cluster may have taken a dead node's port. */
public final class ClusterChoice {
    private static final int SETTINGS_TIMEOUT_MS = 3_000;

    /** The view at each address that has responded. Late responses are added too. */
    public final Map<String, NodeView> views = new ConcurrentSkipListMap<>();

    /** The addresses lead to several clusters, of which Kafka's clients would use a random one. */
    public static final class Ambiguous extends Exit {
        public final transient ClusterChoice choice;

        Ambiguous(ClusterChoice choice, String clusters) {
            super(REFUSED, "The addresses lead to different clusters: " + clusters + ". List only one in -b.");
            this.choice = choice;
        }
    }

    public void requireOnly(NodeView view) {
        if (views.values().stream().anyMatch(view::isOtherCluster)) {
            var ids = views.keySet().stream()
                    .map(at -> at + " has the ID " + views.get(at).clusterId());
            throw new Ambiguous(this, ids.collect(joining(", ")));
        }
    }

    /** Separate quorums can share a cluster ID, but they have no broker in common. */
    void requireOneQuorum(Clients clients, NodeView view) throws InterruptedException {
        for (NodeView other : views.values()) {
            boolean areListed = view.isApacheKafka()
                    && !view.isController()
                    && !view.nodes().isEmpty()
                    && !other.nodes().isEmpty();
            if (areListed && Collections.disjoint(view.nodes(), other.nodes()) && !shareBroker(clients, view, other)) {
                throw new Ambiguous(this, "they share an ID, but each has its own quorum and its own brokers");
            }
        }
    }

    /** Two listeners show one broker at different addresses. Only its settings tell that from a copy of the broker. */
    private static boolean shareBroker(Clients clients, NodeView view, NodeView other) throws InterruptedException {
        for (Node broker : view.nodes()) {
            for (Node namesake : other.nodes()) {
                if (broker.id() == namesake.id()) {
                    List<String> own = listenersOf(clients, broker);
                    List<String> theirs = listenersOf(clients, namesake);
                    return own.isEmpty() || theirs.isEmpty() || own.equals(theirs);
                }
            }
        }
        return false;
    }

    private static List<String> listenersOf(Clients clients, Node broker) throws InterruptedException {
        try (NodeClient client = new NodeClient(clients, broker)) {
            return client.describeSettings(List.of("listeners", "advertised.listeners"), SETTINGS_TIMEOUT_MS).stream()
                    .flatMap(result -> result.configs().stream())
                    .map(setting -> String.valueOf(setting.value()))
                    .toList();
        } catch (NodeClient.Failure e) {
            return List.of();
        }
    }

    /** A cluster is meant if it alone advertises all of the addresses, and serves at least half of them. */
    public boolean isMeant(NodeView view) {
        List<NodeView> others =
                views.values().stream().filter(view::isOtherCluster).toList();
        return advertisesAll(view)
                && others.size() * 2 <= views.size()
                && others.stream().noneMatch(this::advertisesAll);
    }

    private boolean advertisesAll(NodeView view) {
        String advertised = view.nodes().stream().map(Endpoint::address).collect(joining(","));
        return views.keySet().stream().allMatch(address -> LabCluster.leadsTo(advertised, address));
    }
}
