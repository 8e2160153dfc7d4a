//DEPS org.apache.kafka:kafka-clients:4.4.0

package scripts.lib.core.observer;

import java.time.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.function.*;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.*;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.connection.ClusterChoice;
import scripts.lib.core.connection.Contact;
import scripts.lib.core.connection.Endpoint;
import scripts.lib.core.connection.LabCluster;
import scripts.lib.core.connection.NodeClient;
import scripts.lib.core.connection.QuorumRequests;
import scripts.lib.core.kafka.ClusterJudge;
import scripts.lib.core.kafka.ClusterNodes;
import scripts.lib.core.kafka.ClusterState;
import scripts.lib.core.kafka.NodeView;
import scripts.lib.core.kafka.Observations;
import scripts.lib.core.kafka.PortState;
import scripts.lib.core.kafka.QuorumSample;
import scripts.lib.core.kafka.QuorumStatus;
import scripts.lib.core.util.AwakeClock;

/**
 * Asks the nodes and the quorum, and records the results for {@link ClusterJudge}. It keeps one connection to each
 * node. A request for the quorum has another one, because it blocks its connection while there is no controller.
 */
public final class ClusterObserver implements AutoCloseable {
    private static final int AWAIT_INTERVAL_MS = 100;

    /** After this long, the quorum is late, and the ports have to explain why. */
    private static final int LATE_MS = 1_000;

    /** After this long, another way to the quorum is tried, even if nothing shows that it has a leader. */
    private static final int DETOUR_MS = 5_000;

    private static final String STATIC_VOTERS = "controller.quorum.voters";
    private static final String DYNAMIC_VOTERS = "controller.quorum.bootstrap.servers";

    public enum Scope {
        /** The nodes are asked only if the quorum is late. */
        QUORUM,
        ALL_NODES,
        /** No controller's port is contacted, as if a firewall hid them all. */
        BROKERS
    }

    public final Contact contact;

    /** Set this if the caller may pause or disconnect all nodes. See {@link ClusterJudge}. */
    private boolean trustsSilence;

    /** The reason for the status FAILED. */
    private volatile RuntimeException quorumError;

    private final Clients clients;
    private final Observations seen;
    private final long startNanos = AwakeClock.nanoTime();
    private final Map<Route, NodeLine> lines = new HashMap<>();

    /** The lines' threads leave their results here, so that only the polling thread touches the observations. */
    private final Queue<Runnable> results = new ConcurrentLinkedQueue<>();

    private final List<CompletableFuture<?>> round = new ArrayList<>();
    private Scope scope;
    private Route quorumRoute;
    private long quorumAskedMs;
    private long votersAskedMs = -DETOUR_MS;

    private enum Purpose {
        PORT,
        QUORUM,
        VOTERS,
        BOOTSTRAP
    }

    private record Route(Purpose purpose, int id, String address, boolean isController) {
        static Route toBroker(Purpose purpose, Node node) {
            return new Route(purpose, node.id(), Endpoint.address(node), false);
        }

        static Route toController(Purpose purpose, Node node) {
            return new Route(purpose, node.id(), Endpoint.address(node), true);
        }
    }

    /** Takes over the contact's connection. */
    public ClusterObserver(Clients clients, Contact contact, Scope scope) {
        this.clients = clients;
        this.contact = contact;
        this.scope = scope;
        trustsSilence = LabCluster.isAt(clients.addresses());
        seen = new Observations(contact.view(), contact.handshakeMs());

        Node first = contact.node();
        quorumRoute = new Route(
                Purpose.QUORUM,
                first.id(),
                Endpoint.address(first),
                contact.view().isController());
        lineOf(quorumRoute).adopt(contact.client());
    }

    /** An observer checks the cluster ID on each port, so it can tolerate another cluster on some of them. */
    public static ClusterObserver open(Clients clients, Scope scope) {
        try {
            return new ClusterObserver(clients, Contact.withBroker(clients), scope);
        } catch (ClusterChoice.Ambiguous e) {
            String meant = e.choice.views.keySet().stream()
                    .filter(address -> e.choice.isMeant(e.choice.views.get(address)))
                    .findFirst()
                    .orElseThrow(() -> e);
            Contact contact = Contact.withBroker(clients.with(Map.of("bootstrap.servers", meant)));
            return new ClusterObserver(clients, contact, scope);
        }
    }

    /** This is the request that reveals the active controller. */
    private Runnable describeQuorum(Route route, long askedMs, NodeClient client, int timeoutMs)
            throws NodeClient.Failure, InterruptedException {
        Set<Errors> errors;
        try {
            var response = (DescribeQuorumResponse) client.send(QuorumRequests.request(), timeoutMs);
            errors = response.errorCounts().keySet();
            if (Set.of(Errors.NONE).containsAll(errors)) {
                QuorumSample sample = QuorumSample.of(response.data());
                long atMs = nowMs();
                return () -> {
                    seen.onQuorumDescribed(sample, askedMs, atMs);
                    quorumRoute = sample.isFollowed() ? route : quorumRoute;
                };
            }
        } catch (UnsupportedVersionException e) {
            errors = Set.of(Errors.UNSUPPORTED_VERSION);
        }

        long atMs = nowMs();
        Optional<Observations.Reply> reply = replyFor(errors, route);
        return () -> reply.ifPresent(result -> seen.onQuorumReplied(result, askedMs, atMs));
    }

    public RuntimeException quorumError() {
        return quorumError;
    }

    public void trustSilenceIf(boolean mayBePaused) {
        trustsSilence |= mayBePaused;
    }

    /** Call this for a watch without an end. See {@link Observations#followsNewCluster}. */
    public void followNewCluster() {
        seen.followsNewCluster = true;
    }

    /** Polls until the state meets the condition or the time is up, and returns the last state. */
    public ClusterState await(Predicate<ClusterState> condition, Duration timeout) throws InterruptedException {
        long deadlineMs = nowMs() + timeout.toMillis();
        ClusterState state = judge();
        while (true) {
            long nextMs = nowMs() + AWAIT_INTERVAL_MS;
            state = poll(state, AWAIT_INTERVAL_MS);
            if (condition.test(state) || nowMs() > deadlineMs) {
                return state;
            }
            TimeUnit.MILLISECONDS.sleep(nextMs - nowMs());

            // A slow response may have arrived since the poll, and then no further request is needed.
            state = judge();
            if (condition.test(state)) {
                return state;
            }
        }
    }

    /**
     * Waits until the voters' addresses are known, or until neither the quorum nor a broker's settings reveal them.
     */
    public ClusterState awaitVoters() throws InterruptedException {
        return await(
                state -> {
                    boolean areAddressesKnown = state.voters().stream().anyMatch(voter -> !voter.isEmpty());
                    boolean hasSearched = votersAskedMs >= 0
                            && lines.entrySet().stream()
                                    .noneMatch(line -> line.getKey().purpose == Purpose.VOTERS
                                            && !line.getValue().isFree());
                    if (state.isConclusive() && !hasSearched) {
                        askForVoters(state);
                    }
                    return areAddressesKnown || (state.isConclusive() && hasSearched);
                },
                clients.timeout());
    }

    /** Sends each request that isn't still pending, and waits up to the given time for those. */
    public ClusterState poll(long waitMs) throws InterruptedException {
        return poll(judge(), waitMs);
    }

    /** Asks every node at once, because the caller has a reason of its own to doubt the active controller. */
    public void askAll() {
        ask(judge(), true);
        round.clear();
    }

    /** Adds a description of the quorum that the caller has requested itself, at a time on the {@link AwakeClock}. */
    public void add(QuorumSample sample, long askedNanos) {
        seen.onQuorumDescribed(sample, TimeUnit.NANOSECONDS.toMillis(askedNanos - startNanos), nowMs());
    }

    private ClusterState poll(ClusterState state, long waitMs) throws InterruptedException {
        ask(state, state.unansweredMs() > LATE_MS || state.status().isLeaderless());
        try {
            CompletableFuture.allOf(round.toArray(CompletableFuture<?>[]::new)).get(waitMs, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | java.util.concurrent.TimeoutException e) {
            // The judge sees which requests have no response.
        }
        round.clear();
        return judge();
    }

    private void ask(ClusterState state, boolean isLate) {
        if (isLate && scope == Scope.QUORUM) {
            scope = Scope.ALL_NODES;
        }

        // Before version 3.9, the quorum doesn't report the address of a dedicated controller.
        boolean hasDedicated = !ClusterNodes.ids(state.brokers()).containsAll(ClusterNodes.ids(state.voters()));
        if (isLate || (scope == Scope.ALL_NODES && hasDedicated && votersAskedMs < 0)) {
            askForVoters(state);
        }
        if (scope != Scope.QUORUM) {
            askNodes(state, isLate);
        }
        askQuorum(state);

        // Before version 4.0, the list omits fenced brokers, and those may be the only ones that return.
        if (seen.haveAllBrokersFailed()) {
            Endpoint.parse(clients.addresses())
                    .forEach(node ->
                            start(Route.toBroker(Purpose.BOOTSTRAP, node), this::bootstrapAgain, port -> () -> {}));
        }
    }

    public String clusterId() {
        return seen.cluster.clusterId();
    }

    /** See {@link Observations#offsetOf}. */
    public long offsetOf(Node broker) {
        return seen.offsetOf(broker.id());
    }

    /** Returns the nodes that have closed a connection since the previous call. */
    public Set<Integer> takeDisconnected() {
        Set<Integer> ids = new TreeSet<>();
        lines.forEach((route, line) -> {
            if (route.purpose == Purpose.PORT && line.takeDisconnect()) {
                ids.add(route.id);
            }
        });
        return ids;
    }

    /** Judges the results that have arrived, without sending anything. */
    public ClusterState judge() {
        // A slow bootstrap server may have responded only now.
        if (!contact.choice().isMeant(contact.view())) {
            contact.choice().requireOnly(contact.view());
        }

        while (!results.isEmpty()) {
            results.remove().run();
        }
        return new ClusterJudge(seen, nowMs(), trustsSilence).judge();
    }

    /** A controller may reject the credentials for the brokers, so it gets a request only to explain a failure. */
    private void askNodes(ClusterState state, boolean isLate) {
        state.brokers().forEach(broker -> askNode(Route.toBroker(Purpose.PORT, broker), this::describeNode));
        for (Node voter : scope == Scope.BROKERS ? List.<Node>of() : state.voters()) {
            PortState latest = seen.latestReaction(voter.id());
            boolean isLeftAlone = (latest == PortState.OPEN || latest == PortState.REJECTS)
                    && !isLate
                    && (state.status() != QuorumStatus.ACTIVE || state.running().contains(voter.id()));
            if (!voter.isEmpty() && !ClusterNodes.ids(state.brokers()).contains(voter.id()) && !isLeftAlone) {
                askNode(
                        Route.toController(Purpose.PORT, voter),
                        latest.acceptsConnections() ? this::describeNode : this::knock);
            }
        }
    }

    private void askNode(Route route, NodeLine.Request request) {
        // A node can return with another address, and only one of its ports is asked at a time.
        for (Route old : List.copyOf(lines.keySet())) {
            boolean isRival = old.purpose == Purpose.PORT || old.isController == route.isController;
            if (old.id == route.id && isRival && !old.address.equals(route.address)) {
                lines.remove(old).close();
            }
        }

        NodeLine line = lineOf(route);
        if (line.isFree()) {
            seen.onNodeAsked(route.id, nowMs());
            start(route, request, state -> () -> seen.onNodeReacted(route.id, state));
        }
    }

    private Runnable describeNode(NodeClient client, int timeoutMs) throws NodeClient.Failure, InterruptedException {
        NodeView view = client.describe(timeoutMs);
        long atMs = nowMs();
        return () -> seen.onNodeResponded(client.node.id(), view, atMs);
    }

    private Runnable bootstrapAgain(NodeClient client, int timeoutMs) throws NodeClient.Failure, InterruptedException {
        NodeView view = client.describe(timeoutMs);
        return () -> seen.onBootstrapResponded(view);
    }

    private Runnable knock(NodeClient client, int timeoutMs) {
        PortState state = Endpoint.knock(client.node);
        return () -> seen.onNodeReacted(client.node.id(), state);
    }

    /**
     * A broker forwards the request, and waits 30 s for a silent controller, even if another has been elected. So
     * further brokers are asked one by one, and the controllers themselves if they seem to have a leader.
     */
    private void askQuorum(ClusterState state) {
        seen.onQuorumAsked(nowMs());
        List<Route> brokers = state.brokers().stream()
                .filter(broker -> state.portOf(broker.id()) == PortState.RESPONDS)
                .map(broker -> Route.toBroker(Purpose.QUORUM, broker))
                .toList();
        boolean hasLeader = state.status() == QuorumStatus.NOT_SHOWN;
        boolean isStuck = nowMs() - quorumAskedMs > (hasLeader ? LATE_MS : DETOUR_MS);
        boolean hasFailed =
                state.portOf(quorumRoute.id).hasFailed() || (lineOf(quorumRoute).isFree() && state.unansweredMs() > 0);
        if ((isStuck || hasFailed) && state.unansweredMs() > 0 && !brokers.isEmpty()) {
            quorumRoute = brokers.get((brokers.indexOf(quorumRoute) + 1) % brokers.size());
            quorumAskedMs = nowMs();
        }
        if (lineOf(quorumRoute).isFree()) {
            quorumAskedMs = nowMs();
            askQuorumAt(quorumRoute);
        }

        boolean mayHaveLeader = state.votersWhosePort(PortState::hasFailed).size() * 2
                < state.voters().size();
        if (hasLeader || (mayHaveLeader && state.unansweredMs() > (brokers.isEmpty() ? LATE_MS : DETOUR_MS))) {
            state.voters().stream()
                    .filter(voter -> !voter.isEmpty())
                    .forEach(voter -> askQuorumAt(Route.toController(Purpose.QUORUM, voter)));
        }
    }

    /** The quorum's description has no cluster ID, so that is checked first if the port may have been taken. */
    private void askQuorumAt(Route route) {
        long askedMs = nowMs();
        NodeLine.Request trusting = (client, timeoutMs) -> describeQuorum(route, askedMs, client, timeoutMs);
        NodeLine.Request checking = (client, timeoutMs) -> {
            NodeView view = client.describe(timeoutMs);
            Runnable result = trusting.send(client, timeoutMs);
            return () -> {
                if (seen.isOwn(view)) {
                    result.run();
                }
            };
        };

        boolean mayBeTaken = route.isController || seen.latestReaction(route.id).hasFailed();
        start(route, mayBeTaken ? checking : trusting, state -> () -> {});
    }

    /**
     * A controller's own error says little, because it may be a follower, be starting, or see another principal.
     */
    private Optional<Observations.Reply> replyFor(Set<Errors> errors, Route route) {
        if (errors.contains(Errors.CLUSTER_AUTHORIZATION_FAILED)
                && route.isController == contact.view().isController()) {
            return Optional.of(Observations.Reply.DENIED);
        } else if (route.isController) {
            return Optional.empty();
        } else if (errors.contains(Errors.UNSUPPORTED_VERSION)) {
            return Optional.of(Observations.Reply.UNSUPPORTED);
        } else if (errors.contains(Errors.NOT_LEADER_OR_FOLLOWER)) {
            return Optional.of(Observations.Reply.NO_LEADER);
        }

        var unexpected = errors.stream()
                .map(Errors::exception)
                .filter(e -> e != null && !(e instanceof RetriableException))
                .findAny();
        unexpected.ifPresent(error -> quorumError = error);
        return unexpected.map(error -> Observations.Reply.FAILED);
    }

    /** Even without a quorum, a broker's configuration names the static voters, or controllers that know them. */
    private void askForVoters(ClusterState state) {
        boolean isDue = state.voters().stream().allMatch(Node::isEmpty) && nowMs() - votersAskedMs >= DETOUR_MS;
        if (isDue && !contact.view().isController()) {
            votersAskedMs = nowMs();
            start(
                    Route.toBroker(
                            Purpose.VOTERS,
                            state.usableBrokers().stream().findFirst().orElse(contact.node())),
                    this::readVoterSettings,
                    port -> () -> {});
        }
    }

    private Runnable readVoterSettings(NodeClient broker, int timeoutMs)
            throws NodeClient.Failure, InterruptedException {
        Map<String, String> settings = new HashMap<>();
        for (var result : broker.describeSettings(List.of(STATIC_VOTERS, DYNAMIC_VOTERS), timeoutMs)) {
            result.configs().forEach(setting -> settings.put(setting.name(), setting.value()));
        }

        List<Node> voters = ClusterNodes.parseVoters(settings.get(STATIC_VOTERS));
        String servers = Objects.toString(settings.get(DYNAMIC_VOTERS), "");
        if (!voters.isEmpty() || servers.isBlank()) {
            return () -> seen.addVoters(voters);
        }
        List<Node> controllers = Endpoint.parse(servers);
        return () -> controllers.forEach(
                node -> start(Route.toController(Purpose.VOTERS, node), this::listControllers, port -> () -> {}));
    }

    private Runnable listControllers(NodeClient client, int timeoutMs) throws NodeClient.Failure, InterruptedException {
        NodeView view = client.describe(timeoutMs);
        return () -> seen.addVoters(
                view.isController() && view.clusterId().equals(contact.view().clusterId()) ? view.nodes() : List.of());
    }

    private void start(Route route, NodeLine.Request request, Function<PortState, Runnable> onFailure) {
        NodeLine line = lineOf(route);
        if (line.isFree() && !(route.isController && scope == Scope.BROKERS)) {
            round.add(line.start(request, onFailure).thenAccept(results::add));
        }
    }

    private NodeLine lineOf(Route route) {
        return lines.computeIfAbsent(route, any -> {
            Node address = Endpoint.parse(route.address).get(0);
            return new NodeLine(
                    clients, new Node(route.id, address.host(), address.port()), route.isController, contact);
        });
    }

    private long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(AwakeClock.nanoTime() - startNanos);
    }

    @Override
    public void close() {
        lines.values().forEach(NodeLine::close);
    }
}
