package scripts.lib.steps.watchisr;

import static java.util.stream.Collectors.toSet;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.RetriableException;
import scripts.lib.core.cli.Output;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.connection.Failures;
import scripts.lib.core.kafka.ClusterNodes;
import scripts.lib.core.kafka.ClusterState;
import scripts.lib.core.kafka.MinIsrs;
import scripts.lib.core.kafka.PartitionReplicas;
import scripts.lib.core.kafka.PortState;
import scripts.lib.core.kafka.QuorumSample;
import scripts.lib.core.kafka.QuorumStatus;
import scripts.lib.core.observer.ClusterObserver;

/** Reads the topics from a broker that the observer has found usable, and combines both results into snapshots. */
final class Poller implements AutoCloseable {
    private static final int CONTROLLER_TIMEOUT_MS = 1_500;

    private final Clients clients;
    final ClusterObserver observer;
    final TopicReader topicReader;
    private final RecoveryTracker recoveries = new RecoveryTracker();
    private final RestartedBrokers restarted = new RestartedBrokers();
    private final AdminPoll<WatchedTopics> topics;
    private final AdminPoll<Void> sizes;

    ClusterState state;

    /** When the quorum stopped responding, or null while it responds. */
    private Instant unansweredSince;

    Poller(Clients clients, WatchSettings settings) {
        this.clients = clients;
        observer = ClusterObserver.open(clients, ClusterObserver.Scope.ALL_NODES);
        observer.trustSilenceIf(settings.injectsFaults());
        topicReader = new TopicReader(settings, observer.contact.view().isApacheKafka());
        topics = new AdminPoll<>(clients, observer.contact);
        sizes = new AdminPoll<>(clients, observer.contact);
        state = observer.judge();
    }

    /** Starts the requests that aren't still running, and collects the responses that arrive in the given time. */
    void poll(Duration wait) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + wait.toNanos();
        List<Node> brokers = state.brokers();
        int controllerTimeoutMs = state.status().isLeaderless() || state.unansweredMs() > CONTROLLER_TIMEOUT_MS
                ? 0
                : observer.contact.extend(CONTROLLER_TIMEOUT_MS);
        topics.start(state, (admin, timeoutMs) -> topicReader.read(admin, brokers, timeoutMs, controllerTimeoutMs));

        observer.poll(wait.toMillis());
        Optional<Throwable> error = topics.collect(deadlineNanos);
        sizes.collect(System.nanoTime());
        state = observer.judge();
        restarted.update(state.ports(), state.running());

        if (state.status() == QuorumStatus.FAILED && state.sample().isEmpty()) {
            throw observer.quorumError();
        }

        boolean isPermanent = error.filter(e -> e instanceof RuntimeException && !(e instanceof RetriableException))
                .isPresent();
        if (topics.latest == null && isPermanent) {
            throw (RuntimeException) error.get();
        }
    }

    /** Returns true once every port has been tried, and it is known whether there is an active controller. */
    boolean isComplete() {
        boolean isQuorumKnown = state.isConclusive() || state.sample().isPresent() || state.isLeaderHidden();
        return topics.latest != null && state.hasTriedAllPorts() && isQuorumKnown;
    }

    Snapshot snapshot() {
        if (topics.latest == null) {
            throw Failures.unreachable(clients.clusterName(), "no metadata was received within --timeout");
        }

        Set<Integer> dedicated = new TreeSet<>(state.ports().keySet());
        dedicated.removeAll(ClusterNodes.ids(state.brokers()));
        Map<Integer, Snapshot.Port> nodes = new TreeMap<>();
        state.ports().forEach((id, port) -> nodes.put(id, Snapshot.Port.of(port)));
        nodes.keySet().removeIf(id -> state.hiddenControllers().contains(id) || state.portOf(id) == PortState.OPEN);

        // The list of brokers omits those without this listener and, before Kafka 4.0, the fenced ones.
        Set<Integer> unfenced = new TreeSet<>();
        state.brokers().stream().filter(broker -> !broker.isFenced()).forEach(broker -> unfenced.add(broker.id()));
        for (PartitionReplicas partition : topics.latest.partitions()) {
            partition.replicas().forEach(dedicated::remove);
            if (partition.isr().size() > 1) {
                unfenced.addAll(partition.isr());
            }
        }

        // An unlisted broker's controller port may be inside Docker, and then says nothing about that broker.
        List<Integer> listed = ClusterNodes.ids(state.brokers());
        nodes.keySet()
                .removeIf(id ->
                        state.portOf(id) == PortState.NO_ROUTE && !listed.contains(id) && !dedicated.contains(id));

        trackRecoveries();
        String time = Output.timestamp(Instant.now());
        return new Snapshot(
                time,
                quorum(),
                List.copyOf(unfenced),
                nodes,
                dedicated,
                restarted.withoutStarting(state.running(), unfenced),
                state.activeQuorum().map(QuorumSample::absentVoters).orElse(Set.of()),
                nodes.keySet().stream()
                        .filter(id -> state.portOf(id) == PortState.REJECTS)
                        .collect(toSet()),
                topics.latest,
                recoveries.current());
    }

    private Snapshot.Quorum quorum() {
        if (state.isConclusive() && state.status() != QuorumStatus.LOST) {
            unansweredSince = null;
        } else if (unansweredSince == null) {
            unansweredSince = Instant.now().minusMillis(state.unansweredMs());
        }
        return state.activeQuorum()
                .map(active -> Snapshot.Quorum.ledBy(active.leader(), active.epoch()))
                .orElse(new Snapshot.Quorum(
                        state.status(), -1, -1, unansweredSince, state.sample().isEmpty()));
    }

    private void trackRecoveries() {
        List<Node> serving = state.status() == QuorumStatus.LOST ? List.of() : state.usableBrokers();
        recoveries.follow(topics.latest.partitions(), Set.copyOf(ClusterNodes.ids(serving)));
        if (recoveries.isDue()) {
            sizes.start(state, this::requestSizes);
        } else if (recoveries.current().isEmpty()) {
            sizes.reset();
        }
    }

    private Void requestSizes(Admin admin, int timeoutMs) throws ExecutionException, InterruptedException {
        try {
            recoveries.measure(admin, timeoutMs, topicReader.minIsrs.topicsWith(MinIsrs.Policy::isCompacted));
            return null;
        } catch (ExecutionException e) {
            recoveries.forgetSizes(
                    e.getCause() instanceof AuthorizationException
                            ? Recovery.Progress.DENIED
                            : Recovery.Progress.UNKNOWN);
            throw e;
        }
    }

    @Override
    public void close() {
        observer.close();
        topics.close();
        sizes.close();
    }
}
