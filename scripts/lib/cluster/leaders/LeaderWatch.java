package scripts.lib.cluster.leaders;

import java.util.*;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.common.*;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.*;
import scripts.lib.core.cli.BrokenPipeDetector;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.connection.ClusterConnection;
import scripts.lib.core.connection.RoundTrip;
import scripts.lib.core.events.LeaderEvent;
import scripts.lib.core.kafka.ClusterState;
import scripts.lib.core.observer.ClusterObserver;
import scripts.lib.core.util.AwakeClock;
import scripts.lib.core.util.Reporter;

/**
 * Polls the controllers and the brokers for each change of the active controller, a leader or an ISR. It holds a
 * connection to each, which a killed process closes. While an election may be running, each controller is asked every
 * 10 ms. While a partition is degraded and there is a controller, each broker is asked as often for its metadata.
 * Otherwise, or if nothing has changed for a minute, each is asked four times a second.
 */
public final class LeaderWatch implements LeaderLink.Owner, LeaderView.Changes {
    private static final long MS = LeaderLink.MS;
    private static final long FAST = 10 * MS;
    /** A partition that stays degraded for this long without any change will not recover soon. */
    private static final long PATIENCE = 60_000 * MS;

    /** Each partition adds this much to the time between two requests to a broker, which spares a large cluster. */
    private static final long INTERVAL_PER_PARTITION_NANOS = MS / 10;

    private final ClusterConnection connection;
    private final Reporter reporter;
    private final Set<String> topics;
    private final boolean internal;
    private final List<LeaderLink> links = new ArrayList<>();
    private final LeaderView view = new LeaderView(this);
    private NetworkClient client;
    private RoundTrip roundTrip = new RoundTrip(0);
    private int partitionsPerResponse;
    private String clusterId;

    /** The brokers on whose ports another cluster responds. */
    private final Set<Integer> takenPorts = new HashSet<>();

    private final Set<String> missingTopics = new HashSet<>();

    /** When the known state of each partition was last confirmed, by System.nanoTime(). */
    private final Map<TopicPartition, Long> stateSeenNanos = new HashMap<>();

    private ControllerWatch controllers;

    /** The controllers may be in a separate network, or need another protocol or other credentials. */
    private boolean areControllersHidden;

    private final BooleanSupplier isUnread;
    private volatile long shortestInterval = FAST;

    /** @param topics to watch; empty for all, with Kafka's own if internal is set */
    public LeaderWatch(ClusterConnection connection, Reporter reporter, Set<String> topics, boolean internal) {
        this.connection = connection;
        this.reporter = reporter;
        this.topics = topics;
        this.internal = internal;
        isUnread = new BrokenPipeDetector(reporter.out(), reporter.isJson())::isBroken;
    }

    /** Prints and emits every change until stdout closes (true), or the thread is interrupted (false). */
    public boolean watch() throws Exception {
        roundTrip = RoundTrip.measure(connection.clients());
        try (ClusterObserver observer = ClusterObserver.open(connection.clients(), ClusterObserver.Scope.ALL_NODES);
                NetworkClient opened = LeaderLink.client(connection.client(), roundTrip)) {
            client = opened;
            controllers = new ControllerWatch(observer, reporter);
            clusterId = observer.clusterId().isEmpty() ? null : observer.clusterId();
            while (!isUnread.getAsBoolean()) {
                look();
                if (Thread.interrupted()) {
                    return false; // an interrupt closes connections: no node is lost
                }
                links.forEach(LeaderLink::polled);
            }
            return true;
        } catch (InterruptedException | InterruptException e) {
            Thread.interrupted(); // the second of them sets it again
            return false;
        }
    }

    /** Makes the shortest time between two requests this many times as long as usual. */
    public void slowDown(int factor) {
        shortestInterval = factor * FAST;
    }

    /** Returns about how many requests it has sent so far: the loop goes on meanwhile. */
    public int requests() {
        return List.copyOf(links).stream().mapToInt(link -> link.requests).sum();
    }

    /** Keeps one link to each broker and each voter whose address the observer knows. */
    private void updateLinks() {
        List<LeaderLink> voters = linksTo(LeaderLink.Kind.CONTROLLER);
        areControllersHidden |= !voters.isEmpty() && voters.stream().allMatch(link -> link.unreachable);

        ClusterState state = controllers.state();
        state.brokers().forEach(broker -> link(LeaderLink.Kind.BROKER, broker));
        if (areControllersHidden) {
            voters.forEach(this::unlink);
        } else {
            state.voters().stream()
                    .filter(voter -> !voter.isEmpty())
                    .forEach(voter -> link(LeaderLink.Kind.CONTROLLER, voter));
        }
    }

    private void link(LeaderLink.Kind kind, Node node) {
        Optional<LeaderLink> known = linksTo(kind).stream()
                .filter(link -> link.node.id() == node.id())
                .findAny();
        if (known.filter(link ->
                        link.node.port() == node.port() && link.node.host().equals(node.host()))
                .isEmpty()) {
            known.ifPresent(this::unlink);
            links.add(new LeaderLink(kind, node, client, this));
        }
    }

    private void unlink(LeaderLink link) {
        link.end();
        links.remove(link);
    }

    private List<LeaderLink> linksTo(LeaderLink.Kind kind) {
        return links.stream().filter(link -> link.kind == kind).toList();
    }

    /** Sends the requests that are due, then waits for an answer, a closed connection, or the next due request. */
    private void look() throws InterruptedException {
        long now = AwakeClock.nanoTime();
        boolean patient = Math.min(now - view.changedAt(), now - controllers.changedNanos()) < PATIENCE;
        long controllerInterval = Math.max(shortestInterval, patient && mayElect(now) ? FAST : LeaderLink.CALM);
        controllers.look(controllerInterval);
        updateLinks();

        // Without a controller, metadata does not change.
        boolean askForPartitions =
                view.isDegraded(liveBrokers()) && !controllers.state().status().isLeaderless();
        long brokerInterval = Math.max(shortestInterval, patient && askForPartitions ? FAST : LeaderLink.CALM);
        brokerInterval = Math.max(brokerInterval, partitionsPerResponse * INTERVAL_PER_PARTITION_NANOS);

        long wake = now + Math.min(controllerInterval, LeaderLink.CALM);
        for (LeaderLink link : links) {
            wake = Math.min(
                    wake, link.tick(now, link.kind == LeaderLink.Kind.BROKER ? brokerInterval : controllerInterval));
        }
        client.poll(Math.max(1, (wake - now) / MS), System.currentTimeMillis());
    }

    /** This decides only how often to ask. It is true if the leader is in doubt, and enough voters respond. */
    private boolean mayElect(long now) {
        List<LeaderLink> voters = linksTo(LeaderLink.Kind.CONTROLLER);
        boolean isLeaderLate = voters.stream()
                .filter(voter -> voter.node.id() == controllers.controller())
                .anyMatch(voter -> !voter.live || (voter.pending && now - voter.askedAt > LeaderLink.DOUBT));
        long live = voters.stream().filter(voter -> voter.live).count();
        boolean isElectable = voters.isEmpty() || live * 2 > voters.size();
        return isElectable && (isLeaderLate || controllers.isInDoubt());
    }

    private Set<Integer> liveBrokers() {
        return links.stream()
                .filter(link -> link.kind == LeaderLink.Kind.BROKER && link.live)
                .map(link -> link.node.id())
                .collect(Collectors.toSet());
    }

    // ---- Answers ----

    @Override
    public Collection<String> topics() {
        return topics;
    }

    @Override
    public RoundTrip roundTrip() {
        return roundTrip;
    }

    @Override
    public void answered(LeaderLink link, AbstractResponse response) {
        int id = link.node.id();
        if (response instanceof MetadataResponse metadata) {
            if (isClusterGone()) {
                clusterId = metadata.clusterId();
            }
            if (clusterId == null || metadata.clusterId() == null || clusterId.equals(metadata.clusterId())) {
                takenPorts.remove(id);
                see(link, metadata);
            } else if (takenPorts.add(id)) {
                reporter.say("Another cluster responds on the port of node %d, so that node is ignored.", id);
            }
        } else if (!takenPorts.contains(id)) {
            controllers.add(link, (DescribeQuorumResponse) response);
        }
    }

    /** A new cluster on the same ports then takes the place of the old one. */
    private boolean isClusterGone() {
        return !takenPorts.isEmpty()
                && links.stream()
                        .filter(link -> link.kind == LeaderLink.Kind.BROKER)
                        .allMatch(link ->
                                takenPorts.contains(link.node.id()) || client.connectionFailed(link.connection));
    }

    @Override
    public void lost(LeaderLink link) {
        if (link.node.id() == controllers.controller()) {
            controllers.suspect();
        }
    }

    @Override
    public void found(LeaderLink link) {
        if (link.kind == LeaderLink.Kind.CONTROLLER) reporter.emit("voter-back", "node", link.node.id());
    }

    private void see(LeaderLink link, MetadataResponse metadata) {
        partitionsPerResponse = 0;
        for (MetadataResponse.TopicMetadata topic : metadata.topicMetadata()) {
            partitionsPerResponse += topic.partitionMetadata().size();
            if (topic.error() == Errors.UNKNOWN_TOPIC_OR_PARTITION && missingTopics.add(topic.topic())) {
                reporter.say("Topic %s doesn't exist. It will be shown if it is created.", topic.topic());
            }
            if (topics.isEmpty() && topic.isInternal() && !internal) continue;
            for (MetadataResponse.PartitionMetadata partition : topic.partitionMetadata()) {
                int leader = partition.leaderId.orElse(-1);
                int epoch = partition.leaderEpoch.orElse(-1);
                List<Integer> isr = sorted(partition.inSyncReplicaIds);
                List<Integer> replicas = sorted(partition.replicaIds);
                var seen = new LeaderView.Leader(leader, epoch, isr, replicas);
                view.seePartition(link.node.id(), partition.topicPartition, seen);
                if (view.isCurrent(partition.topicPartition, seen)) {
                    stateSeenNanos.merge(partition.topicPartition, link.askedNanos, Math::max);
                }
            }
        }
    }

    private static List<Integer> sorted(Collection<Integer> ids) {
        return ids.stream().sorted().toList();
    }

    @Override
    public void leader(TopicPartition partition, LeaderView.Leader leader) {
        Long unseenMs = LeaderLink.msSince(stateSeenNanos.get(partition));
        reporter.emit(new LeaderEvent(
                partition.topic(),
                partition.partition(),
                leader.node(),
                leader.epoch(),
                leader.isr(),
                leader.replicas(),
                unseenMs == null ? true : null,
                unseenMs));
        String node = leader.node() < 0 ? "none" : "" + leader.node();
        String isr = leader.isr().stream().map(String::valueOf).collect(Collectors.joining(","));
        String leaderEpoch = leader.epoch() < 0 ? "unknown" : String.valueOf(leader.epoch());
        print(Cli.printable(partition) + " leader " + node + " epoch " + leaderEpoch + " ISR " + isr);
    }

    private void print(String change) {
        if (!reporter.isJson()) reporter.out().println(Cli.timestamp() + " " + change);
    }
}
