package scripts.lib.core.connection;

import static java.util.stream.Collectors.*;
import static scripts.lib.core.util.ExitCodes.*;

import java.util.*;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.*;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeQuorumResponse;
import scripts.lib.core.kafka.NodeView;

/** Compares the clusters behind a list of addresses. Another cluster may have taken a dead node's port. */
public final class ClusterChoice {
    private static final int QUORUM_TIMEOUT_MS = 3_000;

    /** The view at each address that has responded. Late responses are added too. */
    public final Map<String, NodeView> views = new ConcurrentSkipListMap<>();

    /** Whether the addresses lead to several quorums that share a cluster ID. */
    public volatile boolean hasSeparateQuorums;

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

    /** Two listeners of one cluster can list different brokers too, so this also compares the quorums. */
    void requireOneQuorum(Clients clients, NodeClient client, NodeView view) throws InterruptedException {
        List<Node> brokers =
                view.nodes().stream().filter(node -> !node.isFenced()).toList();
        for (var other : views.entrySet()) {
            boolean isSuspect = !view.isController()
                    && !brokers.isEmpty()
                    && Collections.disjoint(brokers, other.getValue().nodes());
            if (isSuspect && hasOtherQuorum(clients, client, other.getKey())) {
                hasSeparateQuorums = true;
                throw new Ambiguous(this, "they share an ID, but each has its own quorum");
            }
        }
    }

    /** In one quorum, the high watermark that is read second lies between the first and the third. */
    private static boolean hasOtherQuorum(Clients clients, NodeClient own, String address) throws InterruptedException {
        List<DescribeQuorumResponseData.PartitionData> logs = new ArrayList<>();
        Set<Object> voters = new HashSet<>();
        Set<Object> endpoints = new HashSet<>();
        try (NodeClient other = new NodeClient(clients, Endpoint.parse(address).get(0))) {
            for (NodeClient client : List.of(own, other, own)) {
                var response = (DescribeQuorumResponse) client.send(QuorumRequests.request(), QUORUM_TIMEOUT_MS);
                if (!Set.of(Errors.NONE).containsAll(response.errorCounts().keySet())) {
                    return false;
                }
                var log = response.data().topics().get(0).partitions().get(0);
                logs.add(log);
                voters.add(log.currentVoters().stream()
                        .map(voter -> voter.replicaId())
                        .sorted()
                        .toList());
                endpoints.add(response.data().nodes());
            }
        } catch (NodeClient.Failure | UnsupportedVersionException e) {
            return false;
        }

        // A broker before version 3.9 reports no endpoints.
        endpoints.remove(new DescribeQuorumResponseData.NodeCollection());
        long second = logs.get(1).highWatermark();
        return voters.size() > 1
                || endpoints.size() > 1
                || second < logs.get(0).highWatermark()
                || second > logs.get(2).highWatermark();
    }

    /** A cluster is meant if it alone advertises all of the addresses, and serves at least half of them. */
    public boolean isMeant(NodeView view) {
        List<NodeView> others =
                views.values().stream().filter(view::isOtherCluster).toList();
        return !hasSeparateQuorums
                && advertisesAll(view)
                && others.size() * 2 <= views.size()
                && others.stream().noneMatch(this::advertisesAll);
    }

    private boolean advertisesAll(NodeView view) {
        return views.keySet().stream().allMatch(address -> advertises(view, address));
    }

    static boolean advertises(NodeView view, String address) {
        return LabCluster.leadsTo(view.nodes().stream().map(Endpoint::address).collect(joining(",")), address);
    }
}
