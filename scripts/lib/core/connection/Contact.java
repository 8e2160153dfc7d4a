package scripts.lib.core.connection;

import static java.util.stream.Collectors.*;
import static scripts.lib.core.util.ExitCodes.*;

import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.clients.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.InterruptException;
import scripts.lib.core.kafka.NodeView;
import scripts.lib.core.kafka.PortState;
import scripts.lib.core.util.AwakeClock;
import scripts.lib.core.util.Daemons;

/**
 * A node that has responded to Kafka's client. Every command connects this way. A paused broker looks just like a
 * slow handshake, so a late attempt keeps its whole timeout while the other addresses are tried in parallel.
 *
 * @param handshakeMs how long the node took to connect, authenticate and respond
 * @param choice the responses of the bootstrap servers
 */
public record Contact(Node node, NodeClient client, NodeView view, int handshakeMs, ClusterChoice choice)
        implements AutoCloseable {
    private static final int NEXT_BROKER_AFTER_MS = 800;

    /** After the first response, the other bootstrap servers get at least this long, and more on a slow network. */
    private static final int COMPARISON_MS = 400;

    /** An address that the cluster doesn't advertise gets longer, because it may lead to another cluster. */
    private static final int UNKNOWN_ADDRESS_MS = 3_000;

    private static final int RETRY_INTERVAL_MS = 500;

    /** A load balancer may have chosen a paused broker, so a single address gets further attempts too. */
    private static final int MIN_ATTEMPTS = 3;

    private static final int SAME_ADDRESS_AFTER_MS = 4_000;

    /** No address has led to a response. */
    public static final class Unreachable extends Exit {
        public final transient Set<Endpoint.Problem> problems;

        Unreachable(Clients clients, Set<Endpoint.Problem> problems) {
            super(
                    UNREACHABLE,
                    Failures.unreachable(clients.clusterName(), describe(problems))
                            .getMessage());
            this.problems = problems;
        }

        private static String describe(Set<Endpoint.Problem> problems) {
            return problems.stream()
                    .map(Endpoint.Problem::text)
                    .distinct()
                    .sorted()
                    .collect(joining(". At another address, "));
        }
    }

    /**
     * A client continues with the addresses that the bootstrap server advertises, so one of those must work too.
     */
    public static Contact withBroker(Clients clients) {
        List<Node> addresses = new ArrayList<>(bootstrapNodes(clients));
        Contact bootstrap = first(clients, addresses, EndpointType.BROKER);
        try {
            return withAdvertisedBroker(clients, bootstrap);
        } catch (Unreachable e) {
            // A server without a cluster ID may have taken a dead node's port, so other addresses may still work.
            addresses.removeIf(node -> bootstrap.choice.views.containsKey(Endpoint.address(node))
                    && bootstrap
                            .choice
                            .views
                            .get(Endpoint.address(node))
                            .nodes()
                            .equals(bootstrap.view.nodes()));
            try {
                if (!addresses.isEmpty()) {
                    return withAdvertisedBroker(clients, first(clients, addresses, EndpointType.BROKER));
                }
            } catch (Unreachable other) {
                e.addSuppressed(other);
            }
            throw e;
        }
    }

    private static Contact withAdvertisedBroker(Clients clients, Contact bootstrap) {
        List<Node> brokers = bootstrap.view.nodes().stream()
                .filter(broker -> !broker.isFenced())
                .sorted(Comparator.comparing(broker -> broker.port() != bootstrap.node.port()))
                .toList();
        Optional<Node> same = brokers.stream()
                .filter(broker -> Endpoint.address(broker).equals(Endpoint.address(bootstrap.node)))
                .findFirst();
        if (same.isPresent() || brokers.isEmpty()) {
            Node node = same.orElse(bootstrap.node);
            return new Contact(node, bootstrap.client, bootstrap.view, bootstrap.handshakeMs, bootstrap.choice);
        }

        try (bootstrap) {
            return new Search(clients, EndpointType.BROKER, Optional.of(bootstrap)).run(brokers);
        } catch (Unreachable e) {
            String text = "the cluster advertises the address " + Endpoint.address(brokers.get(0))
                    + ", which is unreachable. Check advertised.listeners on the brokers";
            boolean isRejected = e.problems.stream().anyMatch(problem -> problem.state() == PortState.REJECTS);
            throw isRejected ? e : new Unreachable(clients, Set.of(new Endpoint.Problem(PortState.NO_ROUTE, text)));
        }
    }

    /** Kerberos behind a DNS alias needs the canonical names, if the user has asked for them. */
    public static List<Node> bootstrapNodes(Clients clients) {
        List<Node> typed = Endpoint.parse(clients.addresses());
        String lookup =
                clients.properties().getProperty("client.dns.lookup", "").strip();
        if (!lookup.startsWith("resolve_canonical")) {
            return typed;
        }

        var resolved = ClientUtils.parseAndValidateAddresses(
                typed.stream().map(Endpoint::address).toList(), lookup);
        return resolved.stream()
                .map(address -> new Node(-1, address.getHostString(), address.getPort()))
                .toList();
    }

    /** Returns the first of the bootstrap servers that responds. This fails at once if every port is closed. */
    public static Contact first(Clients clients, List<Node> nodes, EndpointType type) {
        return new Search(clients, type, Optional.empty()).run(nodes);
    }

    /** Bootstrap servers are asked at once, to compare their clusters. The many brokers of a cluster take turns. */
    private static final class Search {
        private final Clients clients;
        private final EndpointType type;
        private final Optional<Contact> bootstrap;
        private final ClusterChoice choice;
        private final Map<Node, Contact> responders = new ConcurrentHashMap<>();
        private final Set<Endpoint.Problem> problems = ConcurrentHashMap.newKeySet();
        private final CompletableFuture<Contact> fastest = new CompletableFuture<>();
        private final CompletableFuture<NodeClient> kept = new CompletableFuture<>();

        /** @param bootstrap the server that has advertised the nodes, or nothing if they are bootstrap servers */
        Search(Clients clients, EndpointType type, Optional<Contact> bootstrap) {
            this.clients = clients;
            this.type = type;
            this.bootstrap = bootstrap;
            choice = bootstrap.map(Contact::choice).orElseGet(ClusterChoice::new);
        }

        Contact run(List<Node> nodes) {
            try {
                awaitResponses(nodes);
                Contact chosen = nodes.stream()
                        .map(responders::get)
                        .filter(Objects::nonNull)
                        .findFirst()
                        .orElseThrow();
                choice.requireOnly(chosen.view);
                choice.requireOneQuorum(clients, chosen.client, chosen.view);
                if (clients.isHomeDefault() && LabCluster.belongsToAnotherHome(chosen.view.clusterId())) {
                    throw new Exit(
                            REFUSED,
                            "The cluster at " + Endpoint.address(chosen.node) + " belongs to another KRAFT_LAB_HOME."
                                    + " Start your own with './jbang cluster up', or name that one with -b.");
                }
                kept.complete(chosen.client);
                return chosen;
            } catch (InterruptedException e) {
                giveUp();
                throw new InterruptException(e);
            } catch (ExecutionException e) {
                throw e.getCause() instanceof RuntimeException cause ? cause : new CompletionException(e.getCause());
            } finally {
                kept.complete(null);
            }
        }

        private void awaitResponses(List<Node> nodes) throws ExecutionException, InterruptedException {
            List<CompletableFuture<?>> attempts = new ArrayList<>();
            CompletableFuture<Void> all = new CompletableFuture<>();
            for (int i = 0; i < Math.max(nodes.size(), MIN_ATTEMPTS); i++) {
                Node node = nodes.get(i % nodes.size());
                attempts.add(CompletableFuture.runAsync(() -> attempt(node), Daemons.NEW_THREAD));
                if (attempts.size() == nodes.size()) {
                    all = CompletableFuture.allOf(attempts.toArray(CompletableFuture<?>[]::new));
                    all.thenRun(this::giveUp);
                }

                boolean hasNext = attempts.size() < nodes.size();
                if (!hasNext || bootstrap.isPresent()) {
                    var next = hasNext ? CompletableFuture.anyOf(fastest, attempts.get(i)) : fastest.copy();
                    int waitMs = hasNext ? NEXT_BROKER_AFTER_MS : SAME_ADDRESS_AFTER_MS;
                    next.completeOnTimeout(null, waitMs, TimeUnit.MILLISECONDS).get();
                    if (fastest.isDone()) {
                        break;
                    }
                }
            }

            Contact first = fastest.get();
            if (bootstrap.isEmpty()) {
                for (int i = 0; i < nodes.size(); i++) {
                    boolean isKnown = responders.containsKey(nodes.get(i))
                            || ClusterChoice.advertises(first.view, Endpoint.address(nodes.get(i)));
                    int waitMs = Math.max(isKnown ? COMPARISON_MS : UNKNOWN_ADDRESS_MS, first.handshakeMs / 2);
                    attempts.get(i).completeOnTimeout(null, waitMs, TimeUnit.MILLISECONDS);
                }
                all.get();
            }
        }

        /** A late attempt isn't aborted, because a broker may log a broken handshake as a failed login. */
        private void attempt(Node node) {
            try {
                NodeClient client = new NodeClient(clients, node);
                reach(client).ifPresent(this::add);
                kept.thenAccept(chosen -> {
                    if (chosen != client) {
                        client.close();
                    }
                });
            } catch (InterruptedException | RuntimeException | Error e) {
                fastest.completeExceptionally(e);
            }
        }

        private void add(Contact contact) {
            if (bootstrap.isEmpty()) {
                choice.views.put(Endpoint.address(contact.node), contact.view);
            } else if (bootstrap.get().view.isOtherCluster(contact.view)) {
                return;
            }
            responders.put(contact.node, contact);
            fastest.complete(contact);
        }

        /** A proxy closes each connection while its broker is starting, so that is retried until the timeout. */
        private Optional<Contact> reach(NodeClient client) throws InterruptedException {
            long firstNanos = AwakeClock.nanoTime();
            Endpoint.Problem problem;
            for (int attempt = 1; ; attempt++) {
                long startNanos = AwakeClock.nanoTime();
                try {
                    NodeView view = client.describe(clients.timeoutMs() - millisSince(firstNanos));
                    if (!view.isController() || type == EndpointType.CONTROLLER) {
                        return Optional.of(new Contact(client.node, client, view, millisSince(startNanos), choice));
                    }
                    problem = Endpoint.CONTROLLER;
                } catch (NodeClient.Failure e) {
                    // A listener without TLS disconnects at once. A paused one would log the probe as a failed
                    // login.
                    problem = attempt == MIN_ATTEMPTS && e.problem.equals(Endpoint.SILENT)
                            ? explainDisconnects(client.node)
                            : e.problem;
                }

                if (!problem.equals(Endpoint.SILENT)
                        || fastest.isDone()
                        || millisSince(firstNanos) > clients.timeoutMs()) {
                    problems.add(problem);
                    return Optional.empty();
                }
                Thread.sleep(RETRY_INTERVAL_MS);
            }
        }

        private Endpoint.Problem explainDisconnects(Node node) {
            boolean lacksTls =
                    clients.protocol().endsWith("SSL") && !fastest.isDone() && Endpoint.respondsInPlaintext(node);
            String text = "security.protocol requires TLS, but the listener doesn't use it";
            return lacksTls ? new Endpoint.Problem(PortState.REJECTS, text) : Endpoint.SILENT;
        }

        private void giveUp() {
            fastest.completeExceptionally(new Unreachable(clients, Set.copyOf(problems)));
        }
    }

    /** Extends a timeout that suits a local cluster by the time that a new connection to this one may take. */
    public int extend(int localTimeoutMs) {
        return localTimeoutMs + 2 * handshakeMs;
    }

    private static int millisSince(long startNanos) {
        return (int) TimeUnit.NANOSECONDS.toMillis(AwakeClock.nanoTime() - startNanos);
    }

    @Override
    public void close() {
        client.close();
    }
}
