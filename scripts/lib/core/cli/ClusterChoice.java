package scripts.lib.core.cli;

import static java.util.stream.Collectors.*;
import static scripts.lib.core.cli.ExitCodes.*;

import java.util.*;
import java.util.concurrent.*;
import scripts.lib.core.kafka.NodeView;

/** Decides which cluster a list of addresses means. Another cluster may have taken a dead node's port. */
public final class ClusterChoice {
    /** The view at each address that has responded. Late responses are added too. */
    final Map<String, NodeView> views = new ConcurrentSkipListMap<>();

    /** The addresses lead to several clusters, and nothing shows which one is meant. */
    public static final class Ambiguous extends Exit {
        public final List<String> addresses;

        Ambiguous(Map<String, NodeView> views) {
            super(REFUSED, describe(views));
            addresses = List.copyOf(views.keySet());
        }

        private static String describe(Map<String, NodeView> views) {
            return views.keySet().stream()
                    .map(address -> address + " to " + views.get(address).clusterId())
                    .collect(joining(", ", "The addresses lead to different clusters: ", ". List only one in -b."));
        }
    }

    /** Among several clusters, one is meant if it alone advertises all of the addresses, and serves half of them. */
    boolean isMeant(NodeView view) {
        List<NodeView> others =
                views.values().stream().filter(view::isOtherCluster).toList();
        return others.isEmpty()
                || (advertisesAll(view)
                        && others.size() * 2 <= views.size()
                        && others.stream().noneMatch(this::advertisesAll));
    }

    private boolean advertisesAll(NodeView view) {
        String advertised = view.nodes().stream().map(Endpoint::address).collect(joining(","));
        return views.keySet().stream().allMatch(address -> LabCluster.leadsTo(advertised, address));
    }
}
