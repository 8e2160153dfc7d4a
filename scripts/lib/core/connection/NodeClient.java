//DEPS org.apache.kafka:kafka-clients:4.4.0

package scripts.lib.core.connection;

import java.io.*;
import java.net.*;
import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.clients.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.Selectable;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.*;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;
import scripts.lib.core.kafka.NodeView;
import scripts.lib.core.kafka.PortState;
import scripts.lib.core.util.AwakeClock;
import scripts.lib.core.util.Daemons;

/**
 * A lasting connection to one node, through Kafka's own network client with the user's settings. An admin client
 * can't do this job, because it chooses the node itself. Use it from one thread at a time.
 */
public final class NodeClient implements AutoCloseable {
    private static final String CLIENT_ID = "kraft-lab";
    private static final int POLL_MS = 100;
    private static final int NO_IDLE_TIMEOUT = -1;
    private static final short LISTS_FENCED_BROKERS = 2;

    /** Without a limit, the client would take the first bytes of TLS or HTTP for a size, and run out of memory. */
    private static final int MAX_RESPONSE_BYTES = 1 << 24;

    /** A proxy without a node behind it closes a connection sooner than this. */
    private static final long HELD_CONNECTION_NANOS = 900_000_000;

    private static final Set<Map<Object, Object>> KEPT_LOGINS = ConcurrentHashMap.newKeySet();

    public final Node node;

    /** Whether the other side has closed a connection that it had kept. Even the quickest restart does that. */
    public volatile boolean wasDisconnected;

    private final Clients clients;
    private final NetworkClient network;

    /** Whether the node has ever accepted these settings. */
    public boolean wasServed;

    private boolean hasFailedToConnect;

    /** A request has got no response. */
    public static final class Failure extends IOException {
        public final transient Endpoint.Problem problem;

        Failure(Endpoint.Problem problem) {
            super(problem.text());
            this.problem = problem;
        }
    }

    public NodeClient(Clients clients, Node node) {
        this(clients, node, MAX_RESPONSE_BYTES);
    }

    public NodeClient(Clients clients, Node node, int maxResponseBytes) {
        this.clients = clients;
        this.node = node;
        network = Clients.create(properties -> newNetwork(properties, maxResponseBytes), clients.properties());
    }

    /** It has one request in flight, no backoff, and no timeout for requests, because each call brings its own. */
    private static NetworkClient newNetwork(Properties properties, int maxResponseBytes) {
        var config = new AdminClientConfig(properties);
        var log = new LogContext();
        var channels = ClientUtils.createChannelBuilder(config, Time.SYSTEM, log);
        if (config.getString("security.protocol").startsWith("SASL") && KEPT_LOGINS.add(Map.copyOf(properties))) {
            // Kafka discards a login and its OAuth token with the last client, so one user of it is never closed.
            ClientUtils.createChannelBuilder(config, Time.SYSTEM, log);
        }

        var selector = new org.apache.kafka.common.network.Selector(
                maxResponseBytes,
                NO_IDLE_TIMEOUT,
                new Metrics(),
                Time.SYSTEM,
                CLIENT_ID,
                Map.of(),
                false,
                channels,
                log);
        return new NetworkClient(
                selector,
                new ManualMetadataUpdater(),
                properties.getProperty("client.id", CLIENT_ID),
                1,
                0,
                0,
                Selectable.USE_DEFAULT_BUFFER_SIZE,
                Selectable.USE_DEFAULT_BUFFER_SIZE,
                Integer.MAX_VALUE,
                config.getLong("socket.connection.setup.timeout.ms"),
                config.getLong("socket.connection.setup.timeout.max.ms"),
                Time.SYSTEM,
                true,
                new ApiVersions(),
                log,
                MetadataRecoveryStrategy.NONE,
                BootstrapConfiguration.DISABLED,
                false);
    }

    /** Checks the nodes in parallel, and returns their states in the same order. */
    public static Map<Node, PortState> checkAll(Clients clients, Collection<Node> nodes, int timeoutMs) {
        Map<Node, CompletableFuture<PortState>> checks = new LinkedHashMap<>();
        for (Node node : nodes) {
            checks.put(node, CompletableFuture.supplyAsync(() -> check(clients, node, timeoutMs), Daemons.NEW_THREAD));
        }

        Map<Node, PortState> ports = new LinkedHashMap<>();
        checks.forEach((node, check) -> ports.put(node, check.join()));
        return ports;
    }

    /** Asks a node once, on a connection of its own. Another Kafka node on its port doesn't count. */
    public static PortState check(Clients clients, Node node, int timeoutMs) {
        try (NodeClient client = new NodeClient(clients, node)) {
            return client.describe(timeoutMs).mayComeFrom(node.id()) || node.id() < 0
                    ? PortState.RESPONDS
                    : PortState.SILENT;
        } catch (Failure e) {
            return e.problem.state();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return PortState.UNKNOWN;
        }
    }

    /** In KRaft, the epoch of the finalized features is the node's offset in the metadata log. */
    public NodeView describe(int timeoutMs) throws Failure, InterruptedException {
        ApiVersionsResponse apis;
        try {
            apis = (ApiVersionsResponse) send(new ApiVersionsRequest.Builder(), timeoutMs);
        } catch (UnsupportedVersionException e) {
            // A server may accept this request only in the handshake.
            return readMetadata(-1, false, timeoutMs);
        }

        long offset = apis.data().finalizedFeaturesEpoch();
        boolean isController = apis.apiVersion(ApiKeys.METADATA.id) == null;
        boolean isApacheKafka = apis.apiVersion(ApiKeys.DESCRIBE_QUORUM.id) != null
                || apis.apiVersion(ApiKeys.LEADER_AND_ISR.id) != null;
        var describeCluster = apis.apiVersion(ApiKeys.DESCRIBE_CLUSTER.id);

        if (describeCluster != null && (isController || describeCluster.maxVersion() >= LISTS_FENCED_BROKERS)) {
            EndpointType type = isController ? EndpointType.CONTROLLER : EndpointType.BROKER;
            var request =
                    new DescribeClusterRequestData().setEndpointType(type.id()).setIncludeFencedBrokers(!isController);
            var cluster = (DescribeClusterResponse) send(new DescribeClusterRequest.Builder(request), timeoutMs);
            if (cluster.data().errorCode() == 0) {
                return new NodeView(
                        cluster.data().clusterId(),
                        offset,
                        sorted(cluster.nodes()),
                        isController,
                        isApacheKafka,
                        !isController);
            }
        }
        return isController
                ? new NodeView("", offset, List.of(), true, isApacheKafka, false)
                : readMetadata(offset, isApacheKafka, timeoutMs);
    }

    private NodeView readMetadata(long offset, boolean isApacheKafka, int timeoutMs)
            throws Failure, InterruptedException {
        MetadataResponse metadata = metadata(timeoutMs);
        return new NodeView(
                Objects.toString(metadata.clusterId(), ""),
                offset,
                sorted(metadata.brokersById()),
                false,
                isApacheKafka,
                false);
    }

    /** Returns the metadata without any topics. */
    public MetadataResponse metadata(int timeoutMs) throws Failure, InterruptedException {
        return (MetadataResponse) send(new MetadataRequest.Builder(List.of(), true), timeoutMs);
    }

    /** Reads some settings of this client's broker. */
    public List<DescribeConfigsResponseData.DescribeConfigsResult> describeSettings(List<String> names, int timeoutMs)
            throws Failure, InterruptedException {
        var resource = new DescribeConfigsRequestData.DescribeConfigsResource()
                .setResourceType(ConfigResource.Type.BROKER.id())
                .setResourceName(node.idString())
                .setConfigurationKeys(names);
        var request = new DescribeConfigsRequestData().setResources(List.of(resource));
        return ((DescribeConfigsResponse) send(new DescribeConfigsRequest.Builder(request), timeoutMs))
                .data()
                .results();
    }

    private static List<Node> sorted(Map<Integer, Node> nodesById) {
        return List.copyOf(new TreeMap<>(nodesById).values());
    }

    /** Connects if necessary. Throws UnsupportedVersionException if the server doesn't know the request. */
    public AbstractResponse send(AbstractRequest.Builder<?> request, int timeoutMs)
            throws Failure, InterruptedException {
        long deadlineNanos = AwakeClock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);

        // An open connection may have been closed since its last use, so a second one gets a chance.
        for (int attempt = 1; attempt <= 2; attempt++) {
            connect(deadlineNanos);
            long nowMs = Time.SYSTEM.milliseconds();
            network.send(network.newClientRequest(node.idString(), request, nowMs, true), nowMs);

            List<ClientResponse> responses = List.of();
            while (responses.isEmpty()) {
                responses = poll(deadlineNanos);
            }
            if (responses.get(0).versionMismatch() != null) {
                throw responses.get(0).versionMismatch();
            } else if (responses.get(0).hasResponse()) {
                wasServed |= request.apiKey() != ApiKeys.API_VERSIONS;
                return responses.get(0).responseBody();
            }
            wasDisconnected |= wasServed;
        }

        // A SASL listener reports its versions to any client, and disconnects at the next request.
        String protocol = clients.protocol();
        throw new Failure(
                protocol.startsWith("SASL")
                        ? Endpoint.SILENT
                        : Endpoint.needsProtocol("the broker requires authentication", "SASL_" + protocol));
    }

    /** With each attempt, the client moves on to the next IP address of the host. */
    private void connect(long deadlineNanos) throws Failure, InterruptedException {
        long startNanos = AwakeClock.nanoTime();
        int failures = 0;
        while (!network.ready(node, Time.SYSTEM.milliseconds())) {
            poll(deadlineNanos);
            if (network.authenticationException(node) != null) {
                // The client would keep this error until a later connection is ready.
                String reason = Failures.reason(network.authenticationException(node));
                network.close(node.idString());
                throw new Failure(new Endpoint.Problem(PortState.REJECTS, reason));
            } else if (network.connectionFailed(node) && ++failures >= countAddresses()) {
                long failedNanos = AwakeClock.nanoTime();
                Endpoint.Problem problem = Endpoint.explain(node, clients.protocol());

                // A slow refusal, or a proxy that drops every connection, isn't a held connection.
                long refusalNanos = problem.state().acceptsConnections() ? 0 : AwakeClock.nanoTime() - failedNanos;
                wasDisconnected |= !hasFailedToConnect
                        && problem.state() != PortState.NO_ROUTE
                        && failedNanos - startNanos - refusalNanos > HELD_CONNECTION_NANOS;
                hasFailedToConnect = true;
                throw new Failure(problem);
            }
        }
    }

    private long countAddresses() throws Failure {
        try {
            InetAddress[] all = InetAddress.getAllByName(node.host());
            return Arrays.stream(all)
                    .filter(address -> address.getClass() == all[0].getClass())
                    .count();
        } catch (UnknownHostException e) {
            throw new Failure(new Endpoint.Problem(PortState.NO_ROUTE, "the host name is unknown"));
        }
    }

    private List<ClientResponse> poll(long deadlineNanos) throws Failure, InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        } else if (AwakeClock.nanoTime() - deadlineNanos > 0) {
            network.close(node.idString());
            throw new Failure(Endpoint.SILENT);
        }

        try {
            return network.poll(POLL_MS, Time.SYSTEM.milliseconds());
        } catch (RuntimeException invalidResponse) {
            network.close(node.idString());
            throw new Failure(Endpoint.explain(node, clients.protocol()));
        }
    }

    @Override
    public void close() {
        network.close();
    }
}
