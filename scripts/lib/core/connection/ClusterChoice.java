package scripts.lib.core.connection;

import static java.util.stream.Collectors.*;
import static scripts.lib.core.util.ExitCodes.*;

import java.util.*;
import java.util.concurrent.*;
import scripts.lib.core.kafka.NodeView;

/** Compares the clusters behind a list of addresses. Another cluster may have taken a dead node's port. */
public final class ClusterChoice {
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
