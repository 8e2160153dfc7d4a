package scripts.lib.core.cli;

import static java.util.stream.Collectors.*;
import static scripts.lib.core.cli.ExitCodes.*;

import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.clients.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.InterruptException;
import scripts.lib.core.kafka.NodeView;
import scripts.lib.core.kafka.PortState;

/**
 * A node that has responded to Kafka's client. Every command connects this way. A paused broker looks just like a
 * slow handshake, so a late attempt keeps its whole timeout while the next address is tried beside it.
 *
 * @param handshakeMs how long the node took to connect, authenticate and respond
 */
public record Contact(Node node, NodeClient client, NodeView view, int handshakeMs) implements AutoCloseable {
    private static final int NEXT_ADDRESS_AFTER_MS = 800;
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
            addresses.remove(bootstrap.node);
            return withOtherBrokers(clients, addresses, bootstrap.view.nodes()).orElseThrow(() -> e);
        }
    }

    /** Another Kafka may have taken a dead node's port, so the remaining addresses may lead to other brokers. */
    private static Optional<Contact> withOtherBrokers(Clients clients, List<Node> addresses, List<Node> unreachable) {
        if (addresses.isEmpty()) {
            return Optional.empty();
        }
        try {
            Contact bootstrap = first(clients, addresses, EndpointType.BROKER);
            if (bootstrap.view.nodes().equals(unreachable)) {
                bootstrap.close();
                return Optional.empty();
            }
            return Optional.of(withAdvertisedBroker(clients, bootstrap));
        } catch (Unreachable e) {
            return Optional.empty();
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
            return new Contact(same.orElse(bootstrap.node), bootstrap.client, bootstrap.view, bootstrap.handshakeMs);
        }

        try (bootstrap) {
            return first(clients, brokers, EndpointType.BROKER);
        } catch (Unreachable e) {
            String text = "the cluster advertises the address " + Endpoint.address(brokers.get(0))
                    + ", which is unreachable. Check advertised.listeners on the brokers";
            boolean isRejected = e.problems.stream().anyMatch(problem -> problem.state() == PortState.REJECTS);
            throw isRejected ? e : new Unreachable(clients, Set.of(new Endpoint.Problem(PortState.NO_ROUTE, text)));
        }
    }

    /** Kerberos behind a DNS alias needs the canonical names, if the user has asked for them. */
    static List<Node> bootstrapNodes(Clients clients) {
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

    /** Returns the first of the nodes that responds. This fails at once if every port is closed. */
    public static Contact first(Clients clients, List<Node> nodes, EndpointType type) {
        var search = new Search(clients, type, new CompletableFuture<>(), ConcurrentHashMap.newKeySet());
        List<CompletableFuture<?>> attempts = new ArrayList<>();
        try {
            for (int i = 0; i < Math.max(nodes.size(), MIN_ATTEMPTS) && !search.winner.isDone(); i++) {
                Node node = nodes.get(i % nodes.size());
                attempts.add(CompletableFuture.runAsync(() -> search.attempt(node), Daemons.NEW_THREAD));
                if (attempts.size() == nodes.size()) {
                    CompletableFuture.allOf(attempts.toArray(CompletableFuture<?>[]::new))
                            .thenRun(search::giveUp);
                }

                boolean hasNext = attempts.size() < nodes.size();
                var next = hasNext ? CompletableFuture.anyOf(search.winner, attempts.get(i)) : search.winner.copy();
                next.completeOnTimeout(
                                null, hasNext ? NEXT_ADDRESS_AFTER_MS : SAME_ADDRESS_AFTER_MS, TimeUnit.MILLISECONDS)
                        .get();
            }
            return search.winner.get();
        } catch (InterruptedException e) {
            search.giveUp();
            throw new InterruptException(e);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : new CompletionException(e.getCause());
        }
    }

    /** An attempt that has lost isn't aborted, because a broker may log a broken handshake as a failed login. */
    private record Search(
            Clients clients, EndpointType type, CompletableFuture<Contact> winner, Set<Endpoint.Problem> problems) {
        void attempt(Node node) {
            try {
                NodeClient client = new NodeClient(clients, node);
                if (reach(client).filter(winner::complete).isEmpty()) {
                    client.close();
                }
            } catch (InterruptedException | RuntimeException | Error e) {
                winner.completeExceptionally(e);
            }
        }

        /** A proxy closes each connection while its broker is starting, so that is retried until the timeout. */
        private Optional<Contact> reach(NodeClient client) throws InterruptedException {
            long firstNanos = System.nanoTime();
            Endpoint.Problem problem;
            for (int attempt = 1; ; attempt++) {
                long startNanos = System.nanoTime();
                try {
                    NodeView view = client.describe(clients.timeoutMs() - millisSince(firstNanos));
                    if (!view.isController() || type == EndpointType.CONTROLLER) {
                        return Optional.of(new Contact(client.node, client, view, millisSince(startNanos)));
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
                        || winner.isDone()
                        || millisSince(firstNanos) > clients.timeoutMs()) {
                    problems.add(problem);
                    return Optional.empty();
                }
                Thread.sleep(RETRY_INTERVAL_MS);
            }
        }

        private Endpoint.Problem explainDisconnects(Node node) {
            boolean lacksTls =
                    clients.protocol().endsWith("SSL") && !winner.isDone() && Endpoint.respondsInPlaintext(node);
            String text = "security.protocol requires TLS, but the listener doesn't use it";
            return lacksTls ? new Endpoint.Problem(PortState.REJECTS, text) : Endpoint.SILENT;
        }

        void giveUp() {
            winner.completeExceptionally(new Unreachable(clients, Set.copyOf(problems)));
        }
    }

    /** Extends a timeout that suits a local cluster by the time that a new connection to this one may take. */
    public int extend(int localTimeoutMs) {
        return localTimeoutMs + 2 * handshakeMs;
    }

    private static int millisSince(long startNanos) {
        return (int) TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    }

    @Override
    public void close() {
        client.close();
    }
}
