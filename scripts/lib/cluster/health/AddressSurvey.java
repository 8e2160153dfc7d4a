package scripts.lib.cluster.health;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeQuorumResponse;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.connection.ClusterChoice;
import scripts.lib.core.connection.ClusterConnection;
import scripts.lib.core.connection.Endpoint;
import scripts.lib.core.connection.NodeClient;
import scripts.lib.core.connection.QuorumRequests;
import scripts.lib.core.kafka.NodeView;
import scripts.lib.core.kafka.QuorumSample;

/** Asks each bootstrap address and each advertised address which cluster and which quorum it belongs to. */
final class AddressSurvey {
    /** By this time, a leader without a majority has stepped down. */
    private static final Duration CONFIRMATION_TIME = Duration.ofSeconds(5);

    private static final int RETRY_INTERVAL_MS = 500;

    private final Clients clients;
    private final NodeView reference;
    private final int timeoutMs;
    private final ExecutorService executor;

    /** The reference is the view of the broker that supplies the metadata. */
    AddressSurvey(HealthConnection connection, NodeView reference, ExecutorService executor) {
        this.reference = reference;
        this.executor = executor;
        clients = connection.cluster().clients();
        timeoutMs = connection.requestTimeoutMs();
    }

    /** Returns one problem for each cluster, or none if all addresses that respond belong to the same one. */
    List<NodeProblem> findSeparateClusters() throws ExecutionException, InterruptedException {
        Map<String, Node> addresses = new LinkedHashMap<>();
        Stream.concat(Endpoint.parse(clients.addresses()).stream(), reference.nodes().stream())
                .forEach(node -> addresses.putIfAbsent(Endpoint.address(node), node));
        if (addresses.size() == 1) {
            return List.of();
        }

        List<Respondent> respondents =
                addresses.values().stream().map(Respondent::new).toList();
        try {
            List<AddressView> clusters = findClusters(respondents);
            return clusters.size() < 2 ? List.of() : toProblems(clusters);
        } finally {
            respondents.forEach(Respondent::close);
        }
    }

    /** Returns one problem for each cluster, if the bootstrap addresses already disagree. */
    static List<NodeProblem> explain(ClusterChoice.Ambiguous failure, ClusterConnection cluster)
            throws ExecutionException, InterruptedException {
        List<AddressView> views = failure.choice.views.entrySet().stream()
                .map(each -> new AddressView(each.getKey(), each.getValue(), Optional.empty(), Optional.empty()))
                .toList();
        if (!failure.choice.hasSeparateQuorums) {
            return toProblems(AddressView.distinctClusters(views));
        }

        ExecutorService executor = Executors.newCachedThreadPool();
        try {
            var connection = new HealthConnection(cluster, views.get(0).address(), Duration.ZERO);
            return Optional.of(new AddressSurvey(connection, views.get(0).view(), executor).findSeparateClusters())
                    .filter(problems -> !problems.isEmpty())
                    .orElseThrow(() -> failure);
        } finally {
            executor.shutdownNow();
        }
    }

    private List<AddressView> findClusters(List<Respondent> respondents)
            throws ExecutionException, InterruptedException {
        long deadlineNanos = System.nanoTime() + CONFIRMATION_TIME.toNanos();
        askAll(respondents);
        while (true) {
            List<AddressView> clusters = AddressView.distinctClusters(askAll(respondents));
            if (clusters.size() < 2
                    || clusters.get(0).isSeparateFrom(clusters.get(1))
                    || System.nanoTime() - deadlineNanos > 0) {
                return clusters;
            }
            Thread.sleep(RETRY_INTERVAL_MS);
            askAll(respondents);
        }
    }

    private List<AddressView> askAll(List<Respondent> respondents) throws ExecutionException, InterruptedException {
        List<AddressView> views = new ArrayList<>();
        for (Future<Optional<AddressView>> result : executor.invokeAll(respondents)) {
            result.get().ifPresent(views::add);
        }
        return views;
    }

    private static List<NodeProblem> toProblems(List<AddressView> clusters) {
        boolean shareId = clusters.stream()
                .noneMatch(each -> each.view().isOtherCluster(clusters.get(0).view()));
        NodeProblem.Kind kind = shareId ? NodeProblem.Kind.SEPARATE_QUORUM : NodeProblem.Kind.SEPARATE_CLUSTER;
        return clusters.stream()
                .map(each -> new NodeProblem(kind, each.node(), each.address()))
                .toList();
    }

    /** One address. After a failure, it isn't asked again, because the diagnosis of the nodes explains failures. */
    private final class Respondent implements Callable<Optional<AddressView>> {
        private final NodeClient client;
        private Optional<NodeView> view = Optional.empty();
        private Optional<QuorumSample> latest = Optional.empty();
        private boolean hasFailed;

        Respondent(Node node) {
            client = new NodeClient(clients, node);
        }

        @Override
        public synchronized Optional<AddressView> call() throws InterruptedException {
            Optional<QuorumSample> previous = latest;
            latest = Optional.empty();
            try {
                if (!hasFailed) {
                    view = Optional.of(client.describe(timeoutMs)).filter(this::counts);
                    latest = describeQuorum();
                }
            } catch (NodeClient.Failure | UnsupportedVersionException e) {
                hasFailed = true;
            }
            return view.map(seen -> new AddressView(Endpoint.address(client.node), seen, previous, latest));
        }

        /** If a foreign node has only taken an advertised port, that is a problem of the one broker. */
        private boolean counts(NodeView seen) {
            List<Node> owners = reference.nodes().stream()
                    .filter(node -> Endpoint.address(node).equals(Endpoint.address(client.node)))
                    .toList();
            boolean isOwner = owners.isEmpty() || owners.stream().anyMatch(node -> seen.mayComeFrom(node.id()));
            boolean isBootstrap = client.node.id() < 0;
            return !seen.isController() && isOwner && (isBootstrap || !seen.isOtherCluster(reference));
        }

        private Optional<QuorumSample> describeQuorum() throws NodeClient.Failure, InterruptedException {
            var response = (DescribeQuorumResponse) client.send(QuorumRequests.request(), timeoutMs);
            return Set.of(Errors.NONE).containsAll(response.errorCounts().keySet())
                    ? Optional.of(QuorumSample.of(response.data())).filter(QuorumSample::isFollowed)
                    : Optional.empty();
        }

        synchronized void close() {
            client.close();
        }
    }
}
