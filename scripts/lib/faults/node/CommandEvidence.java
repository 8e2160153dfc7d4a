package scripts.lib.faults.node;

import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.connection.NodeClient;
import scripts.lib.core.connection.QuorumRequests;
import scripts.lib.core.kafka.PortState;
import scripts.lib.core.util.Await;
import scripts.lib.steps.killnode.Injector;
import scripts.lib.steps.killnode.Target;

/** Keeps an experiment from passing if the user's kill or start command has succeeded without an effect. */
public final class CommandEvidence {
    private static final int PROBE_TIMEOUT_MS = 10_000;
    private static final int POLL_INTERVAL_MS = 500;

    /** A running voter fetches from the leader several times in this time. */
    private static final Duration FETCH_TIMEOUT = Duration.ofSeconds(2);

    /** The run has no evidence of a fault or a restart, but its records can still be checked. */
    public static final class Missing extends Cli.Exit {
        private static final long serialVersionUID = 1;

        public Missing(String message) {
            super(Cli.INCOMPLETE, message);
        }
    }

    private final ExperimentCluster cluster;

    /** The nodes whose start command has run, and that haven't been seen since, by their IDs. */
    private final Map<Integer, Target> starting = new ConcurrentHashMap<>();

    /** For each of those nodes that is a voter, its last fetch from the leader at the first look. */
    private final Map<Integer, Long> firstFetchesMs = new ConcurrentHashMap<>();

    private volatile Optional<String> unaffectedNodes = Optional.empty();

    CommandEvidence(ExperimentCluster cluster) {
        this.cluster = cluster;
    }

    /** Throws {@link Missing} unless every one of the faults is confirmed. */
    void requireEffect(List<Injector.Done> faults) {
        faults.forEach(fault -> starting.remove(fault.node().id()));
        List<Target> unaffected = faults.stream()
                .filter(fault -> !fault.isConfirmed())
                .map(Injector.Done::node)
                .toList();
        if (unaffected.isEmpty()) {
            return;
        }

        unaffectedNodes = Optional.of(names(unaffected));
        long waitedSeconds = cluster.session.timeout().toSeconds();
        throw new Missing(cluster.words.text("external.unaffected", names(unaffected), waitedSeconds));
    }

    /** Returns the names of the nodes on which the latest kill command without an effect has run. */
    public Optional<String> unaffectedNodes() {
        return unaffectedNodes;
    }

    /** A node may need other nodes to finish starting, so its return is checked only later. */
    void expectBack(List<Target> nodes) {
        if (cluster.isExternal()) {
            nodes.forEach(node -> starting.put(node.id(), node));
            nodes.forEach(node -> firstFetchesMs.remove(node.id()));
        }
    }

    /** Waits for the nodes whose start command has run, and throws {@link Missing} if one doesn't come back. */
    public void requireRestarts() throws InterruptedException {
        if (!Await.within(cluster.patience(), POLL_INTERVAL_MS, this::areAllBack)) {
            throw new Missing(describeStarting());
        }
    }

    /** Returns a sentence about the nodes that are still down, although their start command has succeeded. */
    public Optional<String> describeMissingRestarts() throws InterruptedException {
        boolean areBack = Await.within(FETCH_TIMEOUT, POLL_INTERVAL_MS, this::areAllBack);
        return areBack ? Optional.empty() : Optional.of(describeStarting());
    }

    private String describeStarting() {
        return cluster.words.text("external.not-started", names(starting.values()));
    }

    private boolean areAllBack() throws InterruptedException {
        if (starting.isEmpty()) {
            return true;
        }

        Clients clients = cluster.session.clients();
        starting.values()
                .removeIf(node -> node.port() > 0
                        && NodeClient.check(clients, new Node(node.id(), node.host(), node.port()), PROBE_TIMEOUT_MS)
                                == PortState.RESPONDS);

        // This machine may be unable to reach a dedicated controller.
        if (!starting.isEmpty()) {
            starting.keySet().removeAll(findFetchingVoters());
        }
        return starting.isEmpty();
    }

    /** A recent fetch isn't enough, because it may have happened before the kill. */
    private Set<Integer> findFetchingVoters() throws InterruptedException {
        Set<Integer> fetching = new HashSet<>();
        try (Admin admin = cluster.session.admin()) {
            for (var voter : QuorumRequests.describe(admin).voters()) {
                long fetchMs = voter.lastFetchTimestamp().orElse(Long.MIN_VALUE);
                if (fetchMs > firstFetchesMs.computeIfAbsent(voter.replicaId(), id -> fetchMs)) {
                    fetching.add(voter.replicaId());
                }
            }
        } catch (ExecutionException | Cli.Exit noQuorum) {
            // The next look tries again.
        }
        return fetching;
    }

    private static String names(Collection<Target> nodes) {
        return nodes.stream().map(Target::name).sorted().collect(Collectors.joining(", "));
    }
}
